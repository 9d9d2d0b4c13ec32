package io.schism.core.spi.configuration;

import io.schism.api.environment.ContainerImages;
import io.schism.api.spi.storage.Medium;
import io.schism.api.spi.system.ConfigurationImport;
import io.schism.api.spi.system.ConfigurationImport.Imported;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.api.spi.system.KeyAccount;
import io.schism.api.spi.system.KeyAccount.Fate;
import io.schism.api.system.SystemOptions;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Replaces the key {@code from} of a test with the plain keys that its file implies: the system, the image and its
 * environment, the size, the storage and the settings. The test's own keys take precedence. A stored test thus never needs the file.
 */
public final class FromFile {

    private final TestSpec test;
    private final Plugins plugins;
    private final Consumer<String> progress;
    private final boolean lockStep;
    private final Path file;

    private FromFile(TestSpec test, Plugins plugins, Consumer<String> progress, boolean lockStep) {
        for (TestKey<?> key : List.of(TestKey.COMPOSE, TestKey.ENDPOINTS, TestKey.CLIENT)) {
            if (test.has(key)) {
                throw new UsageException(
                        "--from has no effect with " + key.option() + ", which has its own servers; remove one");
            }
        }
        this.test = test;
        this.plugins = plugins;
        this.progress = progress;
        this.lockStep = lockStep;
        file = Path.of(test.get(TestKey.FROM));
    }

    /**
     * Returns a real-time test without the key {@code from}. It starts no server, but may ask its program for help.
     *
     * @param progress receives the lines that say what was taken, replaced and dropped
     * @throws UsageException if the file is no complete configuration, or the tested version rejects it
     */
    public static TestSpec resolve(TestSpec test, Plugins plugins, Consumer<String> progress) {
        return read(test, plugins, progress).test();
    }

    /**
     * A test without the key {@code from}.
     *
     * @param dropped the parts of the file that it lacks, for the scope of a run
     * @param origins where the settings stand that it has taken
     */
    public record Resolved(TestSpec test, List<ScopeItem> dropped, List<SettingOrigin> origins) {}

    /** Like {@link #resolve(TestSpec, Plugins, Consumer)}, with what belongs in the scope of a run. */
    public static Resolved read(TestSpec test, Plugins plugins, Consumer<String> progress) {
        return test.has(TestKey.FROM)
                ? new FromFile(test, plugins, progress, false).resolve()
                : new Resolved(test, List.of(), List.of());
    }

    /** Like {@link #resolve(TestSpec, Plugins, Consumer)}, for lock-step, which has neither images nor TLS. */
    public static TestSpec resolveForLockStep(TestSpec test, Plugins plugins, Consumer<String> progress) {
        return test.has(TestKey.FROM)
                ? new FromFile(test, plugins, progress, true).resolve().test()
                : test;
    }

    /**
     * What a file says, whatever version is tested.
     *
     * @param image empty if it names none, or the test runs a local program
     * @param flags the first server's command line, without secrets
     * @param settings the first server's settings, without secrets, names, addresses and paths
     */
    public record Written(String system, Optional<String> image, List<String> flags, List<String> settings) {}

    /** Reads the file that a test names with {@code from}, without running any program. */
    public static Written peek(TestSpec test, Plugins plugins) {
        FromFile from = new FromFile(test.without(TestKey.IMAGE), plugins, line -> {}, false);
        ServerFile found = from.find();
        return new Written(
                found.system().name(),
                found.deployed()
                        .image()
                        .filter(image -> from.obstacleToImage().isEmpty()
                                && !Section.PLACEHOLDER.matcher(image).find()),
                found.first().keys().stream()
                        .filter(key -> key.syntax() == Syntax.FLAG
                                && Secrets.seal(key.name(), key.value()).equals(key.value()))
                        .map(key -> "--" + key.name() + (key.value().isEmpty() ? "" : "=" + key.value()))
                        .toList(),
                from.settingsAsWritten(found));
    }

    /**
     * Like {@link #resolve(TestSpec, Plugins, Consumer)}, without running any program or asking a container engine. The
     * result thus lacks the file's settings, which are only reported, and its storage.
     */
    public static TestSpec preview(TestSpec test, Plugins plugins, Consumer<String> progress) {
        FromFile from = new FromFile(test, plugins, progress, false);
        ServerFile found = from.find();
        KeyAccount account = new KeyAccount();
        TestSpec cluster = from.cluster(found, account);
        account.addAll(SettingsImport.beyondKeys(found));
        AccountText.lines(account).forEach(from::report);
        List<String> settings = from.settingsAsWritten(found);
        if (!settings.isEmpty()) {
            from.report("settings " + String.join(", ", settings));
        }
        return cluster;
    }

    private List<String> settingsAsWritten(ServerFile found) {
        if (found.importer().isEmpty()) {
            return TimeoutImport.of(found, test.get(TestKey.SET)).account().subjects(Fate.TAKEN);
        }
        ConfigurationImport importer = found.importer().get();
        return found.first().keys().stream()
                .filter(key -> importer.isSetting(key)
                        && Secrets.seal(key.name(), key.value()).equals(key.value()))
                .map(key -> (key.syntax() == ConfigurationImport.Syntax.FLAG ? "--" : "")
                        + key.name()
                        + (key.value().isEmpty() ? "" : "=" + key.value()))
                .distinct()
                .toList();
    }

    /**
     * Replaces the key {@code from} among the options of a replay. The file then supplies the image, the storage and the
     * settings, but not the size, which belongs to the recording.
     */
    public static TestSpec resolveForReplay(TestSpec given, Plugins plugins) {
        TestSpec resolved = resolve(given, plugins, line -> {});
        TestSpec supplied = resolved.only(key -> given.has(key)
                || List.of(TestKey.IMAGE, TestKey.ENV, TestKey.SET, TestKey.STORAGE)
                        .contains(key));
        // A file whose volumes have been fixed must override the storage of the recording.
        return given.has(TestKey.FROM) ? supplied.withDefault(TestKey.STORAGE, List.of(Medium.VOLUME.id())) : supplied;
    }

    private ServerFile find() {
        return ServerFile.of(file, test.find(TestKey.SYSTEM), plugins);
    }

    /** Returns the test with the system, the size, the image and the environment, and notes what it took and dropped. */
    private TestSpec cluster(ServerFile found, KeyAccount account) {
        Optional<Integer> size = found.deployed().size();
        TestSpec resolved = test.without(TestKey.FROM)
                .with(TestKey.SYSTEM, found.system().name())
                .withDefault(TestKey.KEEP_SETTINGS, true)
                .withOptional(TestKey.NODES, test.find(TestKey.NODES).or(() -> size));
        Optional<String> members = size.map(count -> count == 1 ? "1 member" : count + " members");
        if (resolved.find(TestKey.NODES).equals(size)) {
            members.ifPresentOrElse(
                    count -> account.note(Fate.TAKEN, count, ""),
                    () -> report("does not show how many members there are; --nodes overrides the default"));
        } else {
            members.ifPresent(count -> account.note(Fate.DROPPED, count, "--nodes overrides it"));
        }
        if (found.importer().isPresent()) {
            found.deployed().version().ifPresent(version -> accountForVersion(version, account));
            Optional<String> image = found.deployed().image();
            Optional<String> obstacle = image.flatMap(any -> obstacleToImage());
            if (test.has(TestKey.IMAGE)
                    && image.isPresent()
                    && (image.equals(test.find(TestKey.IMAGE)) || image.equals(test.find(TestKey.AGAINST)))) {
                account.note(Fate.TAKEN, "image " + image.get(), "");
            } else if (obstacle.isPresent()) {
                account.note(Fate.DROPPED, "image " + image.orElseThrow(), obstacle.get());
            } else if (image.isPresent()) {
                if (Section.PLACEHOLDER.matcher(image.get()).find()) {
                    throw new UsageException(
                            file + " leaves its image to " + image.get() + "; add --image or --binary");
                }
                resolved = resolved.with(TestKey.IMAGE, image.get());
                account.note(Fate.TAKEN, "image " + image.get(), "");
            }
            if (resolved.has(TestKey.IMAGE) && !lockStep) {
                resolved = resolved.withDefault(
                        TestKey.ENV, plugins.environmentForContainers().name());
            }
        }
        return resolved;
    }

    /** Throws unless the user has chosen what to test, since the local binary may be any version. */
    private void accountForVersion(String version, KeyAccount account) {
        if (!test.has(TestKey.BINARY) && !test.has(TestKey.IMAGE)) {
            throw new UsageException(file + " names version " + version + ", but no whole image; add --binary "
                    + version + ", or select another with --binary or --image");
        }
        if (test.find(TestKey.BINARY).equals(Optional.of(version))) {
            account.note(Fate.TAKEN, "version " + version, "");
        } else {
            account.note(Fate.DROPPED, "version " + version, obstacleToImage().orElseThrow());
        }
    }

    private Resolved resolve() {
        ServerFile found = find();
        KeyAccount account = new KeyAccount();
        TestSpec cluster = cluster(found, account);
        Imported imported = SettingsImport.of(found, options(cluster), lockStep);
        TestSpec resolved = StorageImport.addTo(cluster, found, plugins, lockStep, account);
        account.addAll(imported.account());
        AccountText.lines(account).forEach(this::report);
        List<ScopeItem> gaps = AccountText.scope(account);
        SettingFiles files = new SettingFiles(found.deployed().files());
        List<SettingOrigin> origins = account.sources().stream()
                .map(it -> files.origin(it.key(), TestSpec.SETTING + it.setting(), it.part(), it.otherwise()))
                .toList();
        if (resolved.has(TestKey.AGAINST) && lockStep) {
            Map<String, String> both = new LinkedHashMap<>(imported.settings());
            both.putAll(test.get(TestKey.SET_BOTH));
            return new Resolved(resolved.with(TestKey.SET_BOTH, both), gaps, origins);
        }
        return new Resolved(resolved.withSettings(imported.settings()), gaps, origins);
    }

    private Optional<String> obstacleToImage() {
        if (test.has(TestKey.BINARY) || test.has(TestKey.IMAGE)) {
            return Optional.of((test.has(TestKey.BINARY) ? "--binary" : "--image") + " overrides it");
        }
        if (lockStep) {
            return Optional.of("lock-step runs the local binary; select one with --binary");
        }
        return test.find(TestKey.ENV)
                .filter(name -> !(plugins.environment(name) instanceof ContainerImages))
                .map(name -> "--env " + name + " runs the local binary");
    }

    private SystemOptions options(TestSpec cluster) {
        Optional<ContainerImages> images = cluster.find(TestKey.ENV)
                .map(plugins::environment)
                .filter(ContainerImages.class::isInstance)
                .map(ContainerImages.class::cast);
        return new SystemOptions(
                test.get(TestKey.SET),
                test.find(TestKey.BINARY),
                "",
                images,
                cluster.find(TestKey.IMAGE),
                false,
                progress);
    }

    private void report(String line) {
        progress.accept(file.getFileName() + ": " + line);
    }
}
