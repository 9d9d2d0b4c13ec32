package io.schism.kraft.internal;

import io.schism.api.cluster.Guarantees;
import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.bugs.Violation;
import io.schism.api.spi.client.ClientWorkloads;
import io.schism.api.spi.system.ComposeServers;
import io.schism.api.spi.system.ComposeSettings;
import io.schism.api.spi.system.ConfigurationImport;
import io.schism.api.spi.system.Documented;
import io.schism.api.spi.system.PropertiesImport;
import io.schism.api.spi.system.TimeoutProperties;
import io.schism.api.spi.system.UpgradePaths;
import io.schism.api.spi.system.Upgrades;
import io.schism.api.system.Binaries;
import io.schism.api.system.BuildFiles;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.SystemWorkloads;
import io.schism.api.system.TestDefaults;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.kraft.internal.KraftUpgrades.Kafka;
import io.schism.kraft.internal.client.SubscriptionWorkload;
import io.schism.kraft.internal.compose.ImageVersion;
import io.schism.kraft.internal.compose.ServiceVariables;
import io.schism.kraft.internal.configuration.ControllerFile;
import io.schism.kraft.internal.configuration.KraftImport;
import io.schism.kraft.internal.node.KnownProperties;
import io.schism.kraft.internal.node.KraftSettings;
import io.schism.kraft.internal.node.QuorumTimeouts;
import io.schism.kraft.internal.release.KafkaRelease;
import io.schism.nemesis.plan.Parameter;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.Workload;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The {@code kraft} system: the controllers of Apache Kafka, without brokers. */
public final class KraftProvider
        implements DatabaseProvider,
                SystemWorkloads,
                TestDefaults,
                Binaries,
                Documented,
                KnownBugs,
                ComposeServers,
                ComposeSettings,
                UpgradePaths,
                PropertiesImport,
                TimeoutProperties {
    private static final Parameter<?> UPGRADE_TO =
            Parameter.text(Upgrades.TO, "", "the target of an [upgrade](faults.md#upgrades)");

    /** Every controller reads from its own copy of the metadata, so Kafka allows a read to be stale. */
    private static final ClientWorkloads WORKLOADS =
            new ClientWorkloads(KraftSystem.CAPABILITIES, Guarantees.of("set", "eventual"));

    @Override
    public String name() {
        return KraftSystem.NAME;
    }

    @Override
    public Database create(SystemOptions options) {
        return system(
                options,
                options.program(),
                program -> new Kafka(KafkaRelease.select(program, options.progress()), Optional.empty()));
    }

    /** The client and the decoder take their classes from the release that the image has. */
    @Override
    public Database createForCompose(SystemOptions options) {
        if (options.image().isEmpty() || options.containers().isEmpty()) {
            return create(options);
        }
        return system(options, options.image(), name -> {
            ImageVersion image = ImageVersion.of(options.containers().orElseThrow(), name.orElseThrow());
            return new Kafka(
                    KafkaRelease.ofImage(image.image(), image.release(), options.progress()), Optional.of(image));
        });
    }

    private static KraftSystem system(
            SystemOptions options, Optional<String> selector, Function<Optional<String>, Kafka> builds) {
        Kafka initial = builds.apply(selector);
        Map<String, String> given = Upgrades.withoutTarget(options.settings());
        KraftSettings settings = KraftSettings.of(given);
        if (!given.isEmpty()) {
            KnownProperties.of(initial.release()).check(given, initial.image().isEmpty(), options.progress());
        }
        Optional<Kafka> target = Optional.ofNullable(options.settings().get(Upgrades.TO))
                .filter(name -> !name.isBlank())
                .map(name -> builds.apply(Optional.of(name)));
        return new KraftSystem(initial, target, initial.image().isPresent() ? settings.only(given.keySet()) : settings);
    }

    @Override
    public Optional<String> versionInImage(SystemOptions options) {
        return options.containers()
                .flatMap(engine -> options.image()
                        .map(image -> ImageVersion.of(engine, image).version()));
    }

    @Override
    public List<String> deviations(Map<String, String> settings) {
        return List.of("Brokers and topics are not tested; the clients talk only to the controllers");
    }

    @Override
    public List<String> notRehearsed() {
        return List.of("the upgrade of brokers", "raising metadata.version, which can end the way back");
    }

    @Override
    public Optional<ComposeServers.Server> serverOf(Map<String, String> variables) {
        return new ServiceVariables(variables).controller(QuorumTimeouts.NAMES);
    }

    @Override
    public List<ServerOption> serverOptions(Map<String, String> explicit) {
        return explicit.entrySet().stream()
                .map(setting -> ServiceVariables.option(setting.getKey(), Secrets.reveal(setting.getValue())))
                .toList();
    }

    @Override
    public String fileDescription() {
        return "Kafka's controller.properties or server.properties";
    }

    @Override
    public boolean recognizes(Set<String> keys) {
        return ControllerFile.isOfServer(keys);
    }

    @Override
    public Optional<Integer> voters(List<Assignment> keys) {
        return new ControllerFile(keys).voters();
    }

    @Override
    public boolean isSetting(Assignment key) {
        return KraftImport.isSetting(key);
    }

    @Override
    public Imported importConfiguration(ConfigurationImport.Server server, SystemOptions options, boolean lockStep) {
        KnownProperties known = KnownProperties.of(KafkaRelease.select(options.program(), options.progress()));
        return new KraftImport(new ControllerFile(server.keys()), known, options.settings()).run();
    }

    @Override
    public String timeoutName() {
        return "fetch timeout";
    }

    @Override
    public List<String> timeoutProperties(Map<String, String> settings) {
        return QuorumTimeouts.NAMES.stream()
                .map(name -> name + "=" + settings.get(name))
                .toList();
    }

    @Override
    public List<Parameter<?>> parameters() {
        return Stream.concat(Stream.of(UPGRADE_TO), KraftSettings.ALL.stream()).toList();
    }

    /** Kafka treats these as passwords, although their names do not say so. */
    @Override
    public Set<String> secretSettings() {
        return Set.of("sasl.jaas.config", "ssl.keystore.key");
    }

    @Override
    public Map<String, Predicate<Violation>> matchers() {
        return Map.of("idle-leader", IdleLeader::explains);
    }

    @Override
    public List<SessionWorkload> workloads() {
        return WORKLOADS.workloads().stream()
                .<SessionWorkload>map(SubscriptionWorkload::new)
                .toList();
    }

    @Override
    public CheckerOptions checkerOptions(Workload workload, Map<String, String> settings) {
        return WORKLOADS.checkerOptions(workload, Map.of());
    }

    @Override
    public int defaultNodeCount() {
        return 3;
    }

    @Override
    public Map<String, String> asReleasedSettings() {
        return KraftSettings.asReleased();
    }

    /** A campaign that names no system should not download Kafka. */
    @Override
    public boolean inDefaultCampaign() {
        return false;
    }

    @Override
    public Optional<String> unsupportedReason(String program) {
        return KafkaRelease.unsupportedReason(program);
    }

    @Override
    public Optional<String> pendingDownload() {
        return KafkaRelease.isInstalled(KafkaRelease.NEWEST)
                ? Optional.empty()
                : Optional.of(KraftSystem.SOFTWARE + " " + KafkaRelease.NEWEST);
    }

    /** A snapshot is named after a future release, so the newest one is taken as its base. */
    @Override
    public Optional<String> releaseOf(Optional<String> program) {
        String version = KafkaRelease.select(program, line -> {}).version();
        return Optional.of(version.endsWith("-SNAPSHOT") ? KafkaRelease.NEWEST : version.replaceFirst("-.*", ""));
    }

    @Override
    public Optional<BuildFiles> filesOf(String program) {
        return unsupportedReason(program).isPresent()
                ? Optional.empty()
                : Optional.of(
                        KafkaRelease.select(Optional.of(program), line -> {}).files());
    }

    @Override
    public String summary() {
        return "A quorum of [Apache Kafka](https://kafka.apache.org)'s KRaft controllers, from 3.9 on, without brokers."
                + " Kafka " + KafkaRelease.NEWEST + " is downloaded once, unless `--binary` names another release or a"
                + " directory. See [Test Kafka](../how-to/test-kafka.md).";
    }

    @Override
    public Set<Class<?>> defaultCapabilities() {
        return KraftSystem.CAPABILITIES;
    }
}
