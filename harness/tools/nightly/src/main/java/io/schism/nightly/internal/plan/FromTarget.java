package io.schism.nightly.internal.plan;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.base.InputException;
import io.schism.core.spi.configuration.FromFile;
import io.schism.core.spi.configuration.SettingOrigin;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.LockStepService;
import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A target with the key {@code from}. Its file is read when the campaign is planned, so that all runs have the same
 * settings, and no replay needs it.
 */
final class FromTarget {
    private final Matrix matrix;
    private final Plugins plugins;
    private final TestSpec written;
    private Optional<FromFile.Resolved> read = Optional.empty();

    /** Takes a target of a matrix, which is counted from 0. */
    FromTarget(Matrix matrix, int index) {
        this.matrix = matrix;
        this.plugins = matrix.plugins();
        TestSpec given = matrix.targets().get(index).test();
        // The usual name lists every setting.
        TestSpec test = given.withDefault(
                TestKey.TARGET_NAME,
                String.valueOf(Path.of(given.get(TestKey.FROM)).getFileName()));
        this.written = matrix.file().states(index, TestKey.ENV) ? test : test.without(TestKey.ENV);
    }

    /** Returns the keys of the target. The file decides its environment, unless the user has. */
    TestSpec written() {
        return written;
    }

    /** Returns the keys with those that the file implies. This may run its program or its image. */
    TestSpec resolve(Consumer<String> progress) {
        FromFile.Resolved resolved = FromFile.read(written, plugins, progress);
        read = Optional.of(resolved);
        return resolved.test();
    }

    /** Returns where the settings of the probed target stand. Of two builds, only one need accept the file. */
    List<SettingOrigin> origins(CampaignTarget target) {
        List<SettingOrigin> all = new ArrayList<>(read(target).origins());
        if (target.options().has(TestKey.STORAGE) && !written.has(TestKey.STORAGE)) {
            all.add(SettingOrigin.ofStorage(
                    String.valueOf(Path.of(written.get(TestKey.FROM)).getFileName())));
        }
        return all;
    }

    /** Returns the parts of the file that the runs of the probed target lack. */
    List<ScopeItem> dropped(CampaignTarget target) {
        List<ScopeItem> items = read(target).dropped();
        if (target.builds().upgrade() == null) {
            return items;
        }
        List<ScopeItem> onReference;
        try {
            onReference = FromFile.read(target.onReference(onBuildOf(target)), plugins, line -> {})
                    .dropped();
        } catch (InputException rejected) {
            return items; // the answer on the upgrade names what it rejects
        }
        return Stream.of(items.stream(), ignoredOnlyIn(items, onReference), ignoredOnlyIn(onReference, items))
                .flatMap(some -> some)
                .toList();
    }

    /** Both versions run with one set of settings, which is thus wrong for one of them. */
    private static Stream<ScopeItem> ignoredOnlyIn(List<ScopeItem> items, List<ScopeItem> others) {
        return items.stream()
                .filter(item -> item.cause() == Cause.EXCUSED
                        && others.stream().noneMatch(other -> other.id().equals(item.id())))
                .map(item -> item.because(Cause.TARGET, "only one version reads it, but the runs treat both alike"));
    }

    private TestSpec onBuildOf(CampaignTarget target) {
        return written.overriddenBy(target.options().only(List.of(TestKey.IMAGE, TestKey.ENV)::contains));
    }

    private FromFile.Resolved read(CampaignTarget target) {
        FromFile.Resolved resolved = read.orElseGet(() -> {
            TestSpec test = onBuildOf(target);
            try {
                return FromFile.read(test, plugins, line -> {});
            } catch (InputException rejected) {
                return FromFile.read(target.onReference(test), plugins, line -> {});
            }
        });
        read = Optional.of(resolved);
        return resolved;
    }

    /** Returns the probed target with its searches, or with the reason why it has none. */
    CampaignTarget explored(CampaignTarget target, Consumer<String> progress) {
        DatabaseProvider system = plugins.system(target.options().get(TestKey.SYSTEM));
        if (!matrix.explores()
                || target.options().has(TestKey.HOSTS)
                || LockStepService.installed()
                        .filter(service -> service.supports(system))
                        .isEmpty()) {
            return target;
        }
        TestSpec test = written.without(TestKey.IMAGE, TestKey.ENV, TestKey.AGAINST, TestKey.DATA);
        try {
            if (target.options().has(TestKey.IMAGE)) {
                String version = target.builds().tested().version();
                var _ = system.create(SystemOptions.local(Map.of(), Optional.of(version))); // requires that release
                test = test.with(TestKey.BINARY, version);
            }
            return target.exploredWith(FromFile.resolveForLockStep(test, plugins, line -> {}));
        } catch (InputException | EnvironmentException e) {
            progress.accept("skipped explore on " + target.name() + ": " + e.getMessage());
            return target.unexplored(String.valueOf(e.getMessage()));
        }
    }
}
