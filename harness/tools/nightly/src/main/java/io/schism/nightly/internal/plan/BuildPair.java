package io.schism.nightly.internal.plan;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.system.UpgradePaths;
import io.schism.api.spi.system.UpgradePaths.RejectedFlag;
import io.schism.api.spi.system.UpgradePaths.UpgradePath;
import io.schism.api.system.SystemOptions;
import io.schism.base.spi.text.VersionOrder;
import io.schism.checkers.UsageException;
import io.schism.core.spi.configuration.FromFile;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.assess.Upgrade;
import io.schism.nightly.internal.plan.PinnedBuilds.Build;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The two images or versions that a target compares, and the upgrade between them. Immutable.
 *
 * @param test the keys of the target, with which both builds start. Of two images, it tests the newer.
 */
record BuildPair(TestSpec test, PinnedBuilds builds) {
    /**
     * Runs both builds of a target. Returns empty if {@link PinnedBuilds} says all: the user has named no reference, or
     * a program is compared with its own version or release.
     *
     * @throws UsageException if the reference cannot be used
     */
    static Optional<BuildPair> of(Plugins plugins, TestSpec target, Consumer<String> progress) {
        if (!target.has(TestKey.FROM)) {
            return of(plugins, target, List.of(), progress);
        }
        FromFile.Written file = FromFile.peek(target, plugins);
        TestSpec test = target.with(TestKey.SYSTEM, file.system())
                .withOptional(TestKey.IMAGE, target.find(TestKey.IMAGE).or(file::image));
        if (test.has(TestKey.IMAGE)) {
            test = test.withDefault(
                    TestKey.ENV, plugins.environmentForContainers().name());
        }
        if (test.has(TestKey.AGAINST) || file.image().isEmpty() || file.image().equals(test.find(TestKey.IMAGE))) {
            return of(plugins, test, file.flags(), progress);
        }
        // The file's image runs today, and --image names the next one, or merely a copy that can be pulled here.
        try {
            return of(plugins, test.with(TestKey.AGAINST, file.image().get()), file.flags(), progress);
        } catch (UsageException e) {
            progress.accept("no comparison with the file's own image: " + e.getMessage());
            return Optional.empty();
        }
    }

    private static Optional<BuildPair> of(
            Plugins plugins, TestSpec target, List<String> deployed, Consumer<String> progress) {
        if (!(plugins.system(target.get(TestKey.SYSTEM)) instanceof UpgradePaths system)
                || target.has(TestKey.COMPOSE)) {
            return Optional.empty();
        }
        Function<TestSpec, SystemOptions> options = test -> RunConfiguration.builder()
                .plugins(plugins)
                .with(test.without(TestKey.FROM).only(key -> key.section() == TestKey.Section.CLUSTER))
                .build()
                .systemOptions(false, progress);
        return target.find(TestKey.AGAINST)
                .filter(against -> !against.equals(PinnedBuilds.NO_REFERENCE))
                .flatMap(against -> target.has(TestKey.IMAGE)
                        ? Optional.of(ofImages(target, against, test -> system.versionOf(options.apply(test))))
                        : Optional.of(new BuildPair(target, PinnedBuilds.of(plugins, target)))
                                .filter(programs -> !programs.builds.released() && programs.hasTwoVersions()))
                .map(pair -> pair.withSettingsOfFile(plugins, progress))
                .map(pair -> pair.hasTwoVersions()
                        ? pair.withUpgrade(
                                system.upgradePath(options.apply(pair.older()), options.apply(pair.newer()), deployed),
                                progress)
                        : pair);
    }

    /** Reads the user's file for the older build, if that accepts it, since the newer may reject some of its flags. */
    private BuildPair withSettingsOfFile(Plugins plugins, Consumer<String> progress) {
        TestSpec resolved;
        try {
            resolved = FromFile.resolve(older(), plugins, progress);
        } catch (UsageException e) {
            resolved = FromFile.resolve(newer(), plugins, progress);
        }
        TestKey<String> key = buildKey(test);
        return new BuildPair(
                resolved.without(key)
                        .withOptional(key, test.find(key))
                        .with(TestKey.AGAINST, test.get(TestKey.AGAINST)),
                builds);
    }

    private boolean testsOlder() {
        return VersionOrder.isOlder(
                builds.tested().version(), builds.reference().version());
    }

    private TestSpec older() {
        return testsOlder() ? test : swapped();
    }

    private TestSpec newer() {
        return testsOlder() ? swapped() : test;
    }

    private TestSpec swapped() {
        TestKey<String> key = buildKey(test);
        return test.with(key, builds.against()).withOptional(TestKey.AGAINST, test.find(key));
    }

    /** Returns the key that selects a build of a target. */
    static TestKey<String> buildKey(TestSpec target) {
        return target.has(TestKey.IMAGE) ? TestKey.IMAGE : TestKey.BINARY;
    }

    /** A file names the image that runs today, so {@code --against} may well name the next one. */
    static BuildPair ofImages(TestSpec target, String against, Function<TestSpec, String> versionOf) {
        String image = target.get(TestKey.IMAGE);
        Build tested = build(target, image, versionOf);
        Build reference;
        try {
            reference = build(target, against, versionOf);
        } catch (EnvironmentException e) {
            throw new UsageException(
                    "--against (" + against + ") must be an image, as " + image + " is: " + e.getMessage(), e);
        }
        return VersionOrder.isOlder(tested.version(), reference.version())
                ? new BuildPair(
                        target.with(TestKey.IMAGE, against).with(TestKey.AGAINST, image),
                        new PinnedBuilds(reference, tested, image, false, false, ""))
                : new BuildPair(target, new PinnedBuilds(tested, reference, against, false, image.equals(against), ""));
    }

    private static Build build(TestSpec target, String image, Function<TestSpec, String> versionOf) {
        String version = versionOf.apply(target.with(TestKey.IMAGE, image));
        return new Build(target.get(TestKey.SYSTEM) + " " + version + " (" + image + ")", version, "");
    }

    private boolean hasTwoVersions() {
        return !builds.tested().version().equals(builds.reference().version());
    }

    private BuildPair withUpgrade(UpgradePath path, Consumer<String> progress) {
        Upgrade upgrade = new Upgrade(
                (testsOlder() ? builds.tested() : builds.reference()).version(),
                (testsOlder() ? builds.reference() : builds.tested()).version(),
                older().find(buildKey(test)).orElse(""),
                path.settings(),
                path.upgradeUnsupportedReason().orElse(""),
                path.rollbackUnsupportedReason().orElse(""),
                path.flags(),
                path.rejected());
        upgrade.describeFlags().forEach(clause -> progress.accept("flags: " + clause));
        return new BuildPair(
                test.withSettings(path.omissions()),
                new PinnedBuilds(
                        builds.tested(),
                        builds.reference(),
                        builds.against(),
                        false,
                        false,
                        problem(upgrade),
                        upgrade));
    }

    /**
     * Says why the runs cannot vouch for the user's cluster. Another spelling is no problem in a mere setting, which
     * Schism translates by design.
     */
    private String problem(Upgrade upgrade) {
        List<String> flags = upgrade.rejectedByNewer().stream()
                .filter(flag -> flag.replacement().isEmpty() || test.get(TestKey.KEEP_SETTINGS))
                .map(RejectedFlag::flag)
                .toList();
        return flags.isEmpty()
                ? ""
                : test.get(TestKey.SYSTEM) + " " + upgrade.to() + " rejects " + String.join(", ", flags)
                        + "; change your configuration before you upgrade";
    }
}
