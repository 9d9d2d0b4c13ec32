package io.schism.nightly.internal.plan;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.base.InputException;
import io.schism.core.spi.configuration.FromFile;
import io.schism.core.spi.configuration.SettingOrigin;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.LockStepService;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A target with the key {@code from}. Its file is read when the campaign is planned, so that all runs have the same
 * settings, and no replay needs it.
 */
final class FromTarget {
    private final Matrix matrix;
    private final Plugins plugins;
    private final TestSpec written;
    private Optional<List<SettingOrigin>> origins = Optional.empty();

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
        origins = Optional.of(resolved.origins());
        return resolved.test();
    }

    /** Returns where the settings of the probed target stand. Of two builds, only one need accept the file. */
    List<SettingOrigin> origins(CampaignTarget target) {
        List<SettingOrigin> all = new ArrayList<>(originsOfSettings(target));
        if (target.options().has(TestKey.STORAGE) && !written.has(TestKey.STORAGE)) {
            all.add(SettingOrigin.ofStorage(
                    String.valueOf(Path.of(written.get(TestKey.FROM)).getFileName())));
        }
        return all;
    }

    private List<SettingOrigin> originsOfSettings(CampaignTarget target) {
        return origins.orElseGet(() -> {
            TestSpec test = written.overriddenBy(target.options().only(List.of(TestKey.IMAGE, TestKey.ENV)::contains));
            try {
                return FromFile.read(test, plugins, line -> {}).origins();
            } catch (InputException rejected) {
                return FromFile.read(target.onReference(test), plugins, line -> {})
                        .origins();
            }
        });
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
