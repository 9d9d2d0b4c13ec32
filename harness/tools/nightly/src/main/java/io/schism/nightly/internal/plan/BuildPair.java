package io.schism.nightly.internal.plan;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.image.ImageStore;
import io.schism.api.spi.system.UpgradePaths;
import io.schism.api.spi.system.UpgradePaths.Flags;
import io.schism.api.spi.system.Upgrades;
import io.schism.api.system.Database;
import io.schism.api.system.SystemOptions;
import io.schism.base.InputException;
import io.schism.base.spi.text.VersionOrder;
import io.schism.checkers.UsageException;
import io.schism.core.spi.configuration.FromFile;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.assess.Upgrade;
import io.schism.nightly.internal.plan.PinnedBuilds.Build;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The two images or versions that a target compares, and the upgrade between them. Immutable.
 *
 * @param test the keys of the target, with which both builds start. Of two images, it tests the newer.
 */
record BuildPair(TestSpec test, PinnedBuilds builds) {
    private static final Duration PULL_TIMEOUT = Duration.ofSeconds(20);

    /**
     * Runs both builds of a target. Returns empty if {@link PinnedBuilds} says all: the user has named no reference, or
     * a program is compared with its own version or release.
     *
     * @throws UsageException if the reference cannot be used
     */
    static Optional<BuildPair> of(Plugins plugins, TestSpec target, Consumer<String> progress) {
        if (target.has(TestKey.COMPOSE)) {
            return reference(target)
                    .or(() -> target.find(TestKey.IMAGE)
                            .filter(_ -> !target.has(TestKey.AGAINST))
                            .flatMap(image ->
                                    imageOfCompose(plugins, target, progress).filter(own -> !own.equals(image))))
                    .map(against -> ofCompose(plugins, target, against, progress));
        }
        if (!target.has(TestKey.FROM)) {
            return of(plugins, target, List.of(), true, progress);
        }
        FromFile.Written file = FromFile.peek(target, plugins);
        TestSpec test = target.with(TestKey.SYSTEM, file.system())
                .withOptional(TestKey.IMAGE, target.find(TestKey.IMAGE).or(file::image));
        if (test.has(TestKey.IMAGE)) {
            test = test.withDefault(
                    TestKey.ENV, plugins.environmentForContainers().name());
        }
        if (test.has(TestKey.AGAINST) || file.image().isEmpty() || file.image().equals(test.find(TestKey.IMAGE))) {
            return of(plugins, test, file.flags(), true, progress);
        }
        // The file's image runs today, and --image names the next one, or merely a copy that can be pulled here.
        try {
            return of(plugins, test.with(TestKey.AGAINST, file.image().get()), file.flags(), false, progress);
        } catch (UsageException e) {
            progress.accept("no comparison with the file's own image: " + e.getMessage());
            return Optional.empty();
        }
    }

    private static Optional<String> reference(TestSpec target) {
        return target.find(TestKey.AGAINST).filter(against -> !against.equals(PinnedBuilds.NO_REFERENCE));
    }

    /** Returns the builds of a target as its keys suggest them, without running either; empty if it has no upgrade. */
    static Optional<PinnedBuilds> assumed(Plugins plugins, TestSpec target, Consumer<String> progress) {
        Optional<String> ownImage =
                target.has(TestKey.FROM) ? FromFile.peek(target, plugins).image() : Optional.empty();
        boolean ofFile = !target.has(buildKey(target)) && (target.has(TestKey.COMPOSE) || target.has(TestKey.FROM));
        String tested = target.find(buildKey(target))
                .or(() -> ownImage)
                .orElse(ofFile ? "the file's build" : "the default build");
        return reference(target)
                .or(() -> ownImage.filter(_ -> !target.has(TestKey.AGAINST)))
                .filter(against -> !against.equals(tested))
                .map(against -> {
                    progress.accept(
                            "--list runs neither build, so it assumes that an upgrade leads from one to the other");
                    return PinnedBuilds.assumed(
                            ofFile || (VersionOrder.isOlder(tested, against) && VersionOrder.isNumbered(against))
                                    ? new Upgrade(tested, against, "", Map.of(), "", "", 0, List.of())
                                    : new Upgrade(against, tested, "", Map.of(), "", "", 0, List.of()));
                });
    }

    private static Optional<String> imageOfCompose(Plugins plugins, TestSpec target, Consumer<String> progress) {
        return options(plugins, target.without(TestKey.IMAGE), progress).image();
    }

    /** The file's image runs today, unless the file builds it. */
    private static BuildPair ofCompose(Plugins plugins, TestSpec target, String against, Consumer<String> progress) {
        TestSpec kept = target.withDefault(TestKey.KEEP_SETTINGS, true);
        Function<TestSpec, String> versionOf = test -> versionInImage(plugins, test, progress);
        String own = target.find(TestKey.IMAGE)
                .or(() -> imageOfCompose(plugins, kept, progress))
                .orElseThrow();
        BuildPair pair = (target.has(TestKey.IMAGE) || own.startsWith(ImageStore.COMPOSE_BUILD)
                        ? ofImages(kept, own, against, versionOf)
                        : ofFileImage(kept, own, against, versionOf))
                .withImagesCompared(plugins, progress);
        return pair.builds.identical() ? pair : pair.withUpgradeOfCompose(plugins, progress);
    }

    /** Takes the reference for the next image, unless it has the same version, as the release of a patched build has. */
    static BuildPair ofFileImage(TestSpec target, String own, String against, Function<TestSpec, String> versionOf) {
        Map<String, String> versions = new HashMap<>();
        Function<TestSpec, String> once =
                test -> versions.computeIfAbsent(test.get(TestKey.IMAGE), _ -> versionOf.apply(test));
        BuildPair upgrade = ofImages(target, against, own, once);
        return upgrade.hasTwoVersions() || upgrade.builds.tested().version().isEmpty()
                ? upgrade
                : ofImages(target, own, against, once);
    }

    private BuildPair withImagesCompared(Plugins plugins, Consumer<String> progress) {
        return options(plugins, test, progress)
                .containers()
                .map(engine -> withImagesCompared(engine::idOf))
                .orElse(this);
    }

    /** Two tags may name one image, which has no upgrade to rehearse. */
    BuildPair withImagesCompared(Function<String, Optional<String>> idOf) {
        Optional<String> id = idOf.apply(test.get(TestKey.IMAGE));
        boolean same = id.isPresent() && id.equals(idOf.apply(builds.against()));
        return same
                ? new BuildPair(
                        test, new PinnedBuilds(builds.tested(), builds.reference(), builds.against(), false, true, ""))
                : this;
    }

    /** Reads the flags as {@code --from} does, because a member starts despite a variable that it no longer knows. */
    private BuildPair withUpgradeOfCompose(Plugins plugins, Consumer<String> progress) {
        if (!hasTwoVersions()) {
            return withUpgrade(plugins, Flags.NONE, List.of(), progress);
        }
        TestSpec file = test.only(key ->
                        List.of(TestKey.SYSTEM, TestKey.IMAGE, TestKey.AGAINST).contains(key))
                .with(TestKey.ENV, plugins.environmentForContainers().name())
                .with(TestKey.FROM, test.get(TestKey.COMPOSE));
        Flags flags;
        try {
            flags = new BuildPair(file, builds)
                    .withSettingsOfFile(plugins, _ -> {})
                    .flags(plugins, FromFile.peek(file, plugins).flags(), progress);
        } catch (InputException | EnvironmentException e) {
            progress.accept("flags: not checked: " + e.getMessage());
            return withUpgrade(
                    plugins,
                    Flags.NONE,
                    List.of("whether the newer version accepts your flags (" + e.getMessage() + ")"),
                    progress);
        }
        return withUpgrade(plugins, flags, List.of(), progress);
    }

    private Flags flags(Plugins plugins, List<String> deployed, Consumer<String> progress) {
        return paths(plugins, test)
                .flags(options(plugins, older(), progress), options(plugins, newer(), progress), deployed);
    }

    /** The user has {@code named} the reference, or else an image of the same version may be a mere copy of it. */
    private static Optional<BuildPair> of(
            Plugins plugins, TestSpec target, List<String> deployed, boolean named, Consumer<String> progress) {
        return reference(target)
                .flatMap(against -> target.has(TestKey.IMAGE)
                        ? Optional.of(ofImages(target, against, test -> versionInImage(plugins, test, progress))
                                .withImagesCompared(plugins, progress))
                        : Optional.of(new BuildPair(target, PinnedBuilds.of(plugins, target)))
                                .filter(programs -> !programs.builds.released() && programs.hasTwoVersions())
                                .filter(programs -> programs.canInstall(plugins, progress)))
                .map(pair -> pair.withSettingsOfFile(plugins, progress))
                .map(pair -> pair.hasTwoVersions()
                                || (pair.hasTwoImages()
                                        && (named
                                                || pair.builds
                                                        .tested()
                                                        .version()
                                                        .isEmpty()))
                        ? pair.withUpgrade(plugins, pair.flags(plugins, deployed, progress), List.of(), progress)
                        : pair);
    }

    /** Any system can change its image, but only some their binary. */
    private boolean canInstall(Plugins plugins, Consumer<String> progress) {
        boolean can = localSystem(plugins, test) instanceof Upgrades;
        if (!can) {
            progress.accept("the upgrade is not rehearsed, because " + test.get(TestKey.SYSTEM)
                    + " can change only its image; use --compose with --against IMAGE");
        }
        return can;
    }

    private static Database localSystem(Plugins plugins, TestSpec test) {
        return plugins.system(test.get(TestKey.SYSTEM))
                .create(SystemOptions.local(Map.of(), test.find(TestKey.BINARY)));
    }

    private static UpgradePaths paths(Plugins plugins, TestSpec target) {
        return UpgradePaths.of(plugins.system(target.get(TestKey.SYSTEM)));
    }

    private static SystemOptions options(Plugins plugins, TestSpec test, Consumer<String> progress) {
        return RunConfiguration.builder()
                .plugins(plugins)
                .with(test.without(TestKey.FROM).only(key -> key.section() == TestKey.Section.CLUSTER))
                .build()
                .systemOptions(false, progress);
    }

    /**
     * Returns an empty text if the system cannot tell.
     *
     * @throws EnvironmentException if there is no such image
     */
    private static String versionInImage(Plugins plugins, TestSpec test, Consumer<String> progress) {
        SystemOptions options = options(plugins, test, progress);
        options.containers()
                .flatMap(engine -> engine.pullIfMissing(test.get(TestKey.IMAGE), PULL_TIMEOUT))
                .ifPresent(reason -> {
                    throw new EnvironmentException("cannot pull " + test.get(TestKey.IMAGE) + " (" + reason + ")");
                });
        return paths(plugins, test).versionInImage(options).orElse("");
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
        return ofImages(target, target.get(TestKey.IMAGE), against, versionOf);
    }

    /** Takes two images in the order of their versions, or else of their tags, or else as they are given. */
    private static BuildPair ofImages(
            TestSpec target, String next, String today, Function<TestSpec, String> versionOf) {
        Build ofNext = build(target, next, versionOf);
        Build ofToday = build(target, today, versionOf);
        boolean swapped = (ofNext.version().isEmpty() || ofToday.version().isEmpty())
                ? VersionOrder.isOlder(versionInTag(next), versionInTag(today))
                : VersionOrder.isOlder(ofNext.version(), ofToday.version());
        return swapped
                ? new BuildPair(
                        target.with(TestKey.IMAGE, today).with(TestKey.AGAINST, next),
                        new PinnedBuilds(ofToday, ofNext, next, false, false, ""))
                : new BuildPair(
                        target.with(TestKey.IMAGE, next).with(TestKey.AGAINST, today),
                        new PinnedBuilds(ofNext, ofToday, today, false, next.equals(today), ""));
    }

    /** Returns the tag in a form in which a single number is a version too. */
    private static String versionInTag(String image) {
        String name = image.replaceFirst("@.*", "").replaceFirst(".*/", "");
        String tag = name.contains(":") ? name.substring(name.indexOf(':') + 1) : "";
        return tag.matches("v?\\d{1,6}") ? tag + ".0" : tag;
    }

    private static Build build(TestSpec target, String image, Function<TestSpec, String> versionOf) {
        try {
            String version = versionOf.apply(target.with(TestKey.IMAGE, image));
            return new Build((target.get(TestKey.SYSTEM) + " " + version).strip() + " (" + image + ")", version, "");
        } catch (EnvironmentException e) {
            if (!target.find(TestKey.AGAINST).equals(Optional.of(image))) {
                throw e;
            }
            throw new UsageException(
                    "--against (" + image + ") must be an image, as the tested build is: " + e.getMessage(), e);
        }
    }

    private boolean hasTwoVersions() {
        return !builds.tested().version().equals(builds.reference().version());
    }

    private boolean hasTwoImages() {
        return test.has(TestKey.IMAGE) && !builds.identical();
    }

    private BuildPair withUpgrade(Plugins plugins, Flags flags, List<String> unchecked, Consumer<String> progress) {
        String start = older().find(buildKey(test)).orElse("");
        String from = (testsOlder() ? builds.tested() : builds.reference()).version();
        String to = (testsOlder() ? builds.reference() : builds.tested()).version();
        String next = newer().find(buildKey(test))
                .orElseGet(() -> localSystem(plugins, newer()).description().getOrDefault("binary", to));
        UpgradePaths paths = paths(plugins, test);
        Upgrade upgrade = new Upgrade(
                hasTwoVersions() ? from : start,
                hasTwoVersions() ? to : next,
                start,
                Map.of(Upgrades.TO, next),
                paths.upgradeUnsupportedReason(from, to).orElse(""),
                paths.rollbackUnsupportedReason(from, to)
                        .or(() -> paths.rollbackDeniedReason(from, to, options(plugins, older(), progress)))
                        .orElse(""),
                flags.asked(),
                flags.rejected(),
                unchecked);
        boolean asWritten = test.has(TestKey.COMPOSE);
        if (asWritten) {
            upgrade = upgrade.withFixedFlags();
        }
        upgrade.describeFlags().forEach(clause -> progress.accept("flags: " + clause));
        return new BuildPair(
                asWritten ? test : test.withSettings(flags.omissions()),
                new PinnedBuilds(builds.tested(), builds.reference(), builds.against(), false, false, "", upgrade));
    }
}
