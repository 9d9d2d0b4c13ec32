package io.schism.core.spi.configuration;

import io.schism.api.environment.ContainerImages;
import io.schism.api.spi.image.ImageStore;
import io.schism.api.spi.storage.Medium;
import io.schism.api.spi.storage.Mounts;
import io.schism.api.spi.storage.Storage;
import io.schism.api.spi.system.ConfigurationImport;
import io.schism.api.spi.system.ConfigurationImport.Imported;
import io.schism.api.spi.system.ConfigurationImport.Reader;
import io.schism.api.spi.system.ConfigurationImport.Server;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.api.spi.system.KeyAccount;
import io.schism.api.spi.system.KeyAccount.Fate;
import io.schism.api.spi.system.PropertiesImport;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Tunable;
import io.schism.base.InputException;
import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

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
    private final String text;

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
        text = TextFiles.read(file);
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
     * @param dropped the file's settings that it does not test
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
        Found found = from.find();
        return new Written(
                found.system.name(),
                found.deployed
                        .image()
                        .filter(image -> from.obstacleToImage().isEmpty()
                                && !Section.PLACEHOLDER.matcher(image).find()),
                found.deployed.servers().stream()
                        .limit(1)
                        .flatMap(server -> server.keys().stream())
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
        Found found = from.find();
        List<String> taken = new ArrayList<>();
        Map<String, List<String>> dropped = new LinkedHashMap<>();
        TestSpec cluster = from.cluster(found, taken, dropped);
        dropped.putAll(found.deployed.account().byReason(Fate.DROPPED));
        from.report("took", Map.of("", taken));
        from.report("settings", Map.of("", from.settingsAsWritten(found)));
        from.report("dropped", dropped);
        return cluster;
    }

    private List<String> settingsAsWritten(Found found) {
        if (!(found.reader() instanceof ConfigurationImport importer)) {
            return importTimeouts(found).account().subjects(Fate.TAKEN);
        }
        return found.deployed.servers().stream()
                .limit(1)
                .flatMap(server -> server.keys().stream())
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

    /** @param model empty for a {@link PropertiesImport} */
    private record Found(DatabaseProvider system, Optional<TimeoutModel> model, Deployed deployed) {
        /** Returns what may implement {@link ConfigurationImport}. */
        Object reader() {
            return model.isPresent() ? model.get() : system;
        }
    }

    /** Returns the first system whose configuration the file is. */
    private Found find() {
        List<DatabaseProvider> candidates = test.find(TestKey.SYSTEM)
                .map(name -> List.of(plugins.system(name)))
                .orElseGet(plugins::systems);
        DatabaseProvider owner =
                PropertiesFile.systemOf(text, plugins.systems()).orElse(null);
        if (owner instanceof PropertiesImport properties) {
            if (candidates.stream().noneMatch(system -> system.name().equals(owner.name()))) {
                throw new UsageException(file + " configures " + owner.name() + ", not " + test.get(TestKey.SYSTEM)
                        + "; pass --system " + owner.name());
            }
            return new Found(owner, Optional.empty(), aboutFile(() -> PropertiesFile.read(file, text, properties)));
        }
        if (candidates.size() == 1 && candidates.getFirst() instanceof PropertiesImport properties) {
            throw new UsageException(file + " is not " + properties.fileDescription()
                    + "; pass that file by itself, as the server has it, or test a Compose file with --compose");
        }
        List<InputException> refusals = new ArrayList<>();
        List<String> names = new ArrayList<>();
        StringBuilder others = new StringBuilder();
        for (DatabaseProvider system : candidates) {
            if (system instanceof PropertiesImport properties) {
                others.append(", nor ").append(properties.fileDescription()).append(" by itself");
            } else if (system instanceof Tunable tunable) {
                TimeoutModel model = tunable.timeoutModel();
                names.add(model.displayName());
                try {
                    Optional<Deployed> deployed = aboutFile(() -> new DeployedReader(file, model).read(text));
                    if (deployed.isPresent()) {
                        return new Found(system, Optional.of(model), deployed.get());
                    }
                } catch (InputException e) {
                    refusals.add(e);
                }
            }
        }
        if (!refusals.isEmpty()) {
            throw refusals.getLast();
        }
        throw new UsageException(
                names.isEmpty()
                        ? "--from cannot read a configuration of " + test.get(TestKey.SYSTEM) + "; use --set"
                        : file + " is no configuration of a server of "
                                + String.join(" or ", names.stream().distinct().toList())
                                + others
                                + "; pass the file that starts or configures one");
    }

    private <T> T aboutFile(Supplier<T> step) {
        try {
            return step.get();
        } catch (InputException e) {
            throw new UsageException(file + " " + e.getMessage(), e);
        }
    }

    /** Returns the test with the system, the size, the image and the environment, and notes what it took and dropped. */
    private TestSpec cluster(Found found, List<String> taken, Map<String, List<String>> dropped) {
        Optional<Integer> size = found.deployed.size();
        TestSpec resolved = test.without(TestKey.FROM)
                .with(TestKey.SYSTEM, found.system.name())
                .withDefault(TestKey.KEEP_SETTINGS, true)
                .withOptional(TestKey.NODES, test.find(TestKey.NODES).or(() -> size));
        Optional<String> members = size.map(count -> count == 1 ? "1 member" : count + " members");
        if (resolved.find(TestKey.NODES).equals(size)) {
            members.ifPresentOrElse(
                    taken::add,
                    () -> progress.accept(file.getFileName()
                            + ": does not show how many members there are; --nodes overrides the default"));
        } else {
            members.ifPresent(count -> dropped.put("--nodes overrides it", List.of(count)));
        }
        if (found.reader() instanceof ConfigurationImport) {
            found.deployed.version().ifPresent(version -> accountForVersion(version, taken, dropped));
            Optional<String> image = found.deployed.image();
            Optional<String> obstacle = image.flatMap(any -> obstacleToImage());
            if (test.has(TestKey.IMAGE)
                    && image.isPresent()
                    && (image.equals(test.find(TestKey.IMAGE)) || image.equals(test.find(TestKey.AGAINST)))) {
                taken.add("image " + image.get());
            } else if (obstacle.isPresent()) {
                dropped.put(obstacle.get(), List.of("image " + image.orElseThrow()));
            } else if (image.isPresent()) {
                if (Section.PLACEHOLDER.matcher(image.get()).find()) {
                    throw new UsageException(
                            file + " leaves its image to " + image.get() + "; add --image or --binary");
                }
                resolved = resolved.with(TestKey.IMAGE, image.get());
                taken.add("image " + image.get());
            }
            if (resolved.has(TestKey.IMAGE) && !lockStep) {
                resolved = resolved.withDefault(
                        TestKey.ENV, plugins.environmentForContainers().name());
            }
        }
        return resolved;
    }

    /** Throws unless the user has chosen what to test, since the local binary may be any version. */
    private void accountForVersion(String version, List<String> taken, Map<String, List<String>> dropped) {
        if (!test.has(TestKey.BINARY) && !test.has(TestKey.IMAGE)) {
            throw new UsageException(file + " names version " + version + ", but no whole image; add --binary "
                    + version + ", or select another with --binary or --image");
        }
        if (test.find(TestKey.BINARY).equals(Optional.of(version))) {
            taken.add("version " + version);
        } else {
            dropped.put(obstacleToImage().orElseThrow(), List.of("version " + version));
        }
    }

    private Resolved resolve() {
        Found found = find();
        List<String> taken = new ArrayList<>();
        Map<String, List<String>> dropped = new LinkedHashMap<>();
        TestSpec resolved = cluster(found, taken, dropped);
        Imported imported;
        if (found.reader() instanceof ConfigurationImport importer) {
            imported = importServers(importer, found.deployed, resolved);
            List<String> storage = test.has(TestKey.STORAGE) ? List.of() : storage(importer, found, resolved, dropped);
            if (!storage.isEmpty() && lockStep) {
                dropped.put("lock-step keeps the data", List.of("storage"));
            } else if (!storage.isEmpty()) {
                resolved = resolved.with(TestKey.STORAGE, storage);
                taken.add("storage " + String.join(",", storage));
                if (resolved.find(TestKey.ENV)
                                .map(plugins::environment)
                                .filter(ContainerImages.class::isInstance)
                                .isEmpty()
                        && storage.stream().map(Storage::parse).anyMatch(FromFile::isLostOnlyWithContainer)) {
                    dropped.put("only --env docker replaces containers", List.of("the loss of the data directory"));
                }
            }
        } else {
            imported = importTimeouts(found);
        }
        KeyAccount account = new KeyAccount();
        taken.forEach(subject -> account.note(Fate.TAKEN, subject, ""));
        dropped.forEach((reason, subjects) -> subjects.forEach(subject -> account.note(Fate.DROPPED, subject, reason)));
        account.addAll(found.deployed.account());
        noteAdditions(found, account);
        account.addAll(imported.account());
        found.deployed.unread().forEach(name -> account.note(Fate.DROPPED, name, "not in the file or beside it"));
        found.deployed.servers().forEach(server -> RemainingKeys.settle(server, account));
        AccountText.lines(account).forEach(line -> progress.accept(file.getFileName() + ": " + line));
        List<ScopeItem> gaps = AccountText.scope(account);
        SettingFiles files = new SettingFiles(found.deployed.files());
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

    /** The file of an installer or a product has only what the user has changed. Schism does not guess the rest. */
    private static void noteAdditions(Found found, KeyAccount account) {
        Server server = found.deployed.servers().getFirst();
        if (server.reader() == Reader.SERVER) {
            return;
        }
        Optional<DeploymentProfile> product = server.deployment().filter(_ -> server.reader() == Reader.PRODUCT);
        String instead = product.flatMap(profile -> found.reader() instanceof ConfigurationImport importer
                        ? importer.renderedBy(profile)
                        : Optional.empty())
                .orElse("the rendered pod or unit, or docker inspect's output");
        account.note(
                Fate.DROPPED,
                "the flags that " + product.map(DeploymentProfile::id).orElse("the installer or chart") + " adds",
                "to test them, pass " + instead);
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

    private Imported importServers(ConfigurationImport importer, Deployed deployed, TestSpec resolved) {
        Optional<ContainerImages> images = resolved.find(TestKey.ENV)
                .map(plugins::environment)
                .filter(ContainerImages.class::isInstance)
                .map(ContainerImages.class::cast);
        SystemOptions options = new SystemOptions(
                test.get(TestKey.SET),
                test.find(TestKey.BINARY),
                "",
                images,
                resolved.find(TestKey.IMAGE),
                false,
                progress);
        Server server = RemainingKeys.withoutLimits(deployed.servers().getFirst());
        Imported first = aboutFile(() -> importer.importConfiguration(server, options, lockStep));
        deployed.servers().stream()
                .skip(1)
                .flatMap(other -> other.keys().stream())
                .filter(key -> !deployed.servers().get(0).keys().contains(key))
                .filter(importer::isSetting)
                .forEach(key -> first.account().drop(key, "other members' values; all get the first's"));
        return first;
    }

    /**
     * Returns the value of {@code --storage}; empty if the data of all servers is durable.
     *
     * @param dropped receives the storage that the run cannot test
     */
    private List<String> storage(
            ConfigurationImport importer, Found found, TestSpec resolved, Map<String, List<String>> dropped) {
        Deployed deployed = found.deployed;
        Optional<ImageStore.Defaults> image = deployed.image()
                .filter(name -> resolved.has(TestKey.IMAGE)
                        && !Section.PLACEHOLDER.matcher(name).find())
                .filter(_ -> deployed.unread().isEmpty()
                        && !deployed.containers().stream().allMatch(DeployedContainer.UNKNOWN::equals))
                .flatMap(name -> resolved.find(TestKey.ENV)
                        .map(plugins::environment)
                        .flatMap(environment -> environment instanceof ImageStore.Provider images
                                ? images.defaults(name)
                                : Optional.empty()));
        String program = found.model.map(ConfigurationReader::program).orElse(found.system.name());
        List<Storage> all = new ArrayList<>();
        for (int i = 0; i < deployed.servers().size(); i++) {
            DeployedContainer container = deployed.containers().get(i);
            Storage storage = container.storage(deployed.servers().get(i), importer, program, image);
            if (isLostOnlyWithContainer(storage) && container.mayPrepareData(program, image)) {
                dropped.put("its start script is not run", List.of("the loss of the data directory"));
                storage = new Storage(Medium.VOLUME, storage.directory());
            } else if (container.mounts().equals(Mounts.UNKNOWN) && !container.equals(DeployedContainer.UNKNOWN)) {
                dropped.put("its mounts cannot be read", List.of("storage"));
            }
            all.add(storage);
        }
        if (all.stream().allMatch(storage -> storage.medium() == Medium.VOLUME)) {
            return List.of();
        }
        // A comma separates the items of the list.
        List<String> items =
                all.stream().map(storage -> storage.format().replace(',', '?')).toList();
        return items.stream().distinct().count() == 1 ? items.subList(0, 1) : items;
    }

    private static boolean isLostOnlyWithContainer(Storage storage) {
        return storage.medium().isLostAt(Medium.Event.REPLACED)
                && !storage.medium().isLostAt(Medium.Event.POWER_LOST);
    }

    private Imported importTimeouts(Found found) {
        Configuration read =
                aboutFile(() -> Configuration.read(file.toString(), text, found.model.orElseThrow(), Optional.empty()));
        return TimeoutImport.of(
                read, found.deployed.servers().getFirst().keys(), found.model.orElseThrow(), test.get(TestKey.SET));
    }

    private void report(String verb, Map<String, List<String>> groups) {
        groups.forEach((reason, names) -> {
            if (!names.isEmpty()) {
                progress.accept(file.getFileName() + ": " + verb + " " + String.join(", ", names)
                        + (reason.isEmpty() ? "" : " (" + reason + ")"));
            }
        });
    }
}
