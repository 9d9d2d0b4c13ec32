package io.schism.kraft.internal;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.admin.NodePoll;
import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.client.UserCalls;
import io.schism.api.spi.environment.Placement;
import io.schism.api.spi.system.LoggedSettings;
import io.schism.api.spi.system.Upgrades;
import io.schism.api.spi.tap.WireProtocol;
import io.schism.api.spi.tap.WireProtocolSource;
import io.schism.api.system.ClientContext;
import io.schism.api.system.DataFiles;
import io.schism.api.system.DataLayout;
import io.schism.api.system.Database;
import io.schism.api.system.ElectionTimeout;
import io.schism.api.system.Leadership;
import io.schism.api.system.Lifecycle;
import io.schism.api.system.NodeRequirements;
import io.schism.api.system.Packaged;
import io.schism.api.system.Packaging;
import io.schism.api.system.RaftProtocol;
import io.schism.base.spi.file.KnownDigests;
import io.schism.base.spi.secret.Secrets;
import io.schism.kraft.internal.KraftUpgrades.Kafka;
import io.schism.kraft.internal.client.ControllerApi;
import io.schism.kraft.internal.client.ControllerApi.Quorum;
import io.schism.kraft.internal.client.ControllerConnection;
import io.schism.kraft.internal.client.SubscriptionSets;
import io.schism.kraft.internal.configuration.LoggedProperties;
import io.schism.kraft.internal.node.ControllerLauncher;
import io.schism.kraft.internal.node.KraftSettings;
import io.schism.kraft.internal.node.QuorumTimeouts;
import io.schism.kraft.internal.release.KafkaRelease;
import io.schism.kraft.internal.wire.KraftProtocol;
import io.schism.kraft.internal.wire.QuorumCodec;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.UpgradeControl;
import io.schism.workloads.client.Session;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A quorum of unmodified Kafka controllers in one run. Thread-safe. */
final class KraftSystem
        implements Database,
                Leadership,
                Lifecycle,
                LoggedSettings,
                ElectionTimeout,
                NodeRequirements,
                DataLayout,
                Packaged,
                RaftProtocol,
                Upgrades,
                WireProtocolSource {
    static final String NAME = "kraft";
    static final String SOFTWARE = "Apache Kafka";
    static final Set<Class<?>> CAPABILITIES = Set.of(ClusterClient.class);

    private final Kafka initial;
    private final Optional<Kafka> target;
    private final KafkaRelease release;
    private final KraftSettings settings;
    private final ControllerLauncher launcher;
    private final ControllerLauncher targetLauncher;
    private final Set<Node> upgraded = ConcurrentHashMap.newKeySet();
    private final ControllerApi api;
    private final SubscriptionSets sets;

    /** Takes the target if a fault of the run upgrades the controllers. */
    KraftSystem(Kafka initial, Optional<Kafka> target, KraftSettings settings) {
        this.initial = initial;
        this.target = target;
        this.release = initial.release();
        this.settings = settings;
        launcher = new ControllerLauncher(release, settings);
        targetLauncher = new ControllerLauncher(target.orElse(initial).release(), settings);
        api = release.bind(ControllerApi.class, ControllerApi.BINDING);
        sets = new SubscriptionSets(api);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Map<String, String> description() {
        Map<String, String> description = new LinkedHashMap<>();
        description.put("software", SOFTWARE);
        description.put("version", initial.version());
        initial.image()
                .ifPresentOrElse(image -> description.put("image", image.image()), () -> describeJars(description));
        boolean released = initial.isRelease() && target.stream().allMatch(Kafka::isRelease);
        description.put(KnownBugs.BUILD, released ? KnownBugs.RELEASE : KnownBugs.CUSTOM);
        settings.properties().forEach((name, value) -> description.put(name, Secrets.seal(name, value)));
        return description;
    }

    private void describeJars(Map<String, String> description) {
        try {
            description.put("sha256", KnownDigests.of(release.ownJars()));
        } catch (IOException e) {
            throw new EnvironmentException("cannot read the jars in " + release.directory() + " (" + e + ")", e);
        }
        description.put("java", System.getProperty("java.version"));
    }

    @Override
    public LaunchSpec launch(NodeConfig node, List<NodeConfig> cluster) {
        return (upgraded.contains(node.node()) ? targetLauncher : launcher).launch(node, cluster);
    }

    @Override
    public UpgradeControl.Steps upgrades(Environment environment, Placement placement) {
        return new KraftUpgrades(initial, target, upgraded, placement);
    }

    @Override
    public Packaging packaging() {
        return Packaging.ofJava(launcher.classPath());
    }

    /** Peers use the client port, which is proxied only together with a peer port. */
    @Override
    public int tcpPeerPorts() {
        return 1;
    }

    @Override
    public boolean ready(ClientContext context) {
        return ControllerConnection.isReady(context.address(), api, context.timeout());
    }

    /** Only a leader responds to DescribeQuorum. A stale one does too, so the highest epoch counts. */
    @Override
    public Optional<Node> leader(Environment environment, Duration timeout) {
        return leaders(environment, timeout).entrySet().stream()
                .max(Map.Entry.comparingByValue(Comparator.comparingInt(Quorum::epoch)))
                .map(Map.Entry::getKey);
    }

    private Map<Node, Quorum> leaders(Environment environment, Duration timeout) {
        return NodePoll.query(
                environment.nodes(),
                node -> ControllerConnection.once(environment.clientAddress(node), api.ledQuorum(), timeout));
    }

    @Override
    public void setUp(Environment environment, Node leader, Duration timeout) {
        VoterWait.await(
                environment.nodes().size(),
                () -> leaders(environment, timeout).values().stream().max(Comparator.comparingInt(Quorum::epoch)),
                timeout);
    }

    /** A secret and the value of a config provider are both references. */
    @Override
    public Map<String, String> intendedSettings() {
        Map<String, String> intended = Secrets.seal(settings.properties());
        intended.values().removeIf(value -> value.contains("${"));
        return intended;
    }

    @Override
    public Map<String, String> loggedSettings(List<String> log) {
        return LoggedProperties.of(log);
    }

    @Override
    public boolean isSameValue(String intended, String logged) {
        return LoggedProperties.isSame(intended, logged);
    }

    @Override
    public Duration electionTimeout() {
        return settings.timeout(KraftSettings.FETCH_TIMEOUT);
    }

    @Override
    public Map<String, String> timeoutSettings(Duration timeout) {
        return QuorumTimeouts.of(settings).withFetch(timeout).properties();
    }

    @Override
    public DataFiles dataFiles() {
        return new DataFiles(
                List.of("glob:__cluster_metadata-0/*.log"), List.of("glob:__cluster_metadata-0/*.checkpoint"));
    }

    /** The later release knows the messages of both. */
    @Override
    public WireProtocol wireProtocol() {
        return new KraftProtocol(() -> target.orElse(initial).release().bind(QuorumCodec.class, QuorumCodec.BINDING));
    }

    @Override
    public Session connect(ClientContext context) {
        return UserCalls.session(sets.client(context.address(), context.timeout()), context, List.of());
    }

    @Override
    public Set<Class<?>> capabilities() {
        return CAPABILITIES;
    }
}
