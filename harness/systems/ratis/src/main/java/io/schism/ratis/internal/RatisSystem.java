package io.schism.ratis.internal;

import io.schism.api.application.Application;
import io.schism.api.application.ApplicationCodec;
import io.schism.api.environment.Environment;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.admin.CatchUpMembership;
import io.schism.api.spi.admin.NodePoll;
import io.schism.api.spi.admin.OperatorClient;
import io.schism.api.spi.application.ApplicationSession;
import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.event.RunExtension;
import io.schism.api.spi.system.Settings;
import io.schism.api.spi.system.Snapshots;
import io.schism.api.system.Administration;
import io.schism.api.system.ClientContext;
import io.schism.api.system.DataFiles;
import io.schism.api.system.DataLayout;
import io.schism.api.system.Database;
import io.schism.api.system.ElectionTimeout;
import io.schism.api.system.Leadership;
import io.schism.api.system.Lifecycle;
import io.schism.api.system.LogPatterns;
import io.schism.api.system.Membership;
import io.schism.api.system.NodeRequirements;
import io.schism.api.system.Packaged;
import io.schism.api.system.Packaging;
import io.schism.api.system.RaftDecoder;
import io.schism.api.system.RaftProtocol;
import io.schism.base.spi.process.JvmOptions;
import io.schism.base.spi.process.SearchPath;
import io.schism.checkers.UsageException;
import io.schism.checkers.raft.RaftEvent.Configured;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.control.AdminControl;
import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.SnapshotControl;
import io.schism.ratis.spi.cluster.RatisCluster;
import io.schism.ratis.spi.cluster.RatisSettings;
import io.schism.ratis.spi.cluster.RatisSettings.Append;
import io.schism.ratis.spi.cluster.RatisSettings.Bootstrap;
import io.schism.ratis.spi.cluster.RatisSettings.ClientMode;
import io.schism.ratis.spi.cluster.RatisSettings.Flush;
import io.schism.ratis.spi.node.NodeOptions;
import io.schism.ratis.spi.node.PeerIds;
import io.schism.ratis.spi.node.RatisNode;
import io.schism.ratis.spi.store.NodeReport;
import io.schism.results.RoleChange.Role;
import io.schism.wire.spi.ratis.RatisDecoder;
import io.schism.workloads.client.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A Ratis cluster that runs the key-value store or a user's application. Each node is a JVM. */
final class RatisSystem
        implements Database,
                RatisCluster,
                Leadership,
                ElectionTimeout,
                LogPatterns,
                Packaged,
                DataLayout,
                NodeRequirements,
                Lifecycle,
                Membership,
                Administration,
                RaftProtocol,
                RunExtension,
                Snapshots {
    /**
     * Command for a small, fast-starting JVM from the same JDK as the harness. A request passes through thousands of
     * methods, and a node serves few requests in a short run. With the default thresholds, most of these methods would
     * stay in the interpreter.
     */
    static final List<String> JVM = List.of(
            SearchPath.JAVA,
            "-Xms128m",
            "-Xmx128m",
            "-Xss512k",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:CompileThresholdScaling=0.04",
            "-XX:MaxDirectMemorySize=64m",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:-UsePerfData",
            JvmOptions.ALLOW_NATIVE_ACCESS,
            JvmOptions.ALLOW_UNSAFE,
            "-Djava.net.preferIPv4Stack=true",
            "-Dorg.apache.ratis.thirdparty.io.netty.leakDetection.level=disabled");

    /** Overrides the limits of {@link #JVM}, which suit only the key-value store. */
    private static final List<String> APPLICATION_MEMORY = List.of("-Xmx1g", "-Xss1m", "-XX:MaxDirectMemorySize=1g");

    private static final Pattern ROLE =
            Pattern.compile("changes role from +\\w+ to (LEADER|FOLLOWER|CANDIDATE) at term (\\d+)");
    private static final Pattern ELECTION =
            Pattern.compile(" ELECTION round \\d+: submit vote requests at term (\\d+)");
    private static final Pattern LEADER =
            Pattern.compile("(\\S+)@\\S+: change Leader from \\S+ to (\\S+) at term (\\d+)");

    private final Settings settings;
    private final RatisBuild build;
    private final Optional<Application<?>> application;
    private final Map<String, String> properties;
    private final ArgumentFile argumentFile = new ArgumentFile();
    private final Set<Node> joining = ConcurrentHashMap.newKeySet();
    private final Map<Environment, OperatorClient<PinnedChannel>> operators = new ConcurrentHashMap<>();

    RatisSystem(Settings settings, RatisBuild build) {
        this(settings, build, Optional.empty(), settings.matching(RatisSettings.NATIVE));
    }

    /** Creates a cluster whose properties of Ratis override its settings. */
    RatisSystem(
            Settings settings, RatisBuild build, Optional<Application<?>> application, Map<String, String> properties) {
        this.application = application;
        this.properties = properties;
        NativeProperties.validate(settings.matching(RatisSettings.NATIVE), build);
        this.build = build;
        this.settings = settings;
    }

    @Override
    public Settings settings() {
        return settings;
    }

    @Override
    public List<Path> jars() {
        return build.jars();
    }

    @Override
    public String name() {
        return application.map(Application::name).orElse("ratis");
    }

    @Override
    public Map<String, String> description() {
        Map<String, String> description = new LinkedHashMap<>();
        description.put("software", "Apache Ratis");
        description.put("version", build.version());
        description.put("sha256", build.sha256());
        description.put(KnownBugs.BUILD, build.isRelease() ? KnownBugs.RELEASE : KnownBugs.CUSTOM);
        if (!build.jars().isEmpty()) {
            description.put("jars", build.jars().stream().map(Path::toString).collect(Collectors.joining(" ")));
        }
        description.put("java", System.getProperty("java.version"));
        description.putAll(settings.all());
        // The application's other properties may hold secrets.
        properties.forEach((key, value) -> {
            if (key.startsWith("raft.server.")) {
                description.put(key, value);
            }
        });
        return description;
    }

    @Override
    public Packaging packaging() {
        return Packaging.ofJava(build.classPath());
    }

    @Override
    public Duration electionTimeout() {
        return settings.get(RatisSettings.ELECTION_TIMEOUT);
    }

    @Override
    public Optional<String> monotonicClockUnsupportedReason() {
        return Optional.of("the JVM sleeps until absolute deadlines on the kernel's clock, so monotonic clock drift"
                + " would increasingly distort its sleeps; use wall-clock faults or another system");
    }

    @Override
    public void attach(RunExtension.Run run) {
        operator(run.environment()).countAttempts(run.events());
    }

    /** Rejects paths with a comma, which Ratis treats as a separator between storage directories. */
    @Override
    public void prepare(Environment environment, Path runDirectory) {
        if (runDirectory.toAbsolutePath().toString().contains(",")) {
            throw new UsageException("Ratis cannot store its data in " + runDirectory.toAbsolutePath()
                    + " because the path contains a comma; choose another directory with --runs");
        }
    }

    @Override
    public LaunchSpec launch(NodeConfig site, List<NodeConfig> all) {
        List<String> command = javaCommand();
        NodeOptions options = options(site, all, application.map(ApplicationCodec::encode));
        // Pass the class path in the environment; it would make the command line too long for the process table.
        Map<String, String> environment = Map.of("CLASSPATH", build.classPath());
        if (application.isPresent()) {
            return argumentFile.launch(command, options, environment);
        }
        command.addAll(options.arguments());
        return new LaunchSpec(command, environment);
    }

    @Override
    public NodeOptions options(NodeConfig node) {
        return options(node, List.of(), Optional.empty());
    }

    private NodeOptions options(NodeConfig site, List<NodeConfig> all, Optional<String> encodedApplication) {
        Map<String, String> peers = new LinkedHashMap<>();
        all.forEach(peer -> peers.put(peer.node().name(), peer.advertisedPeerAddress()));
        return new NodeOptions(
                site.node().name(),
                new NodeOptions.Addresses(
                        site.listenHost(), site.peerPort(), site.clientPort(), peers, site.forwardProxyPort()),
                Path.of(site.dataDirectory()),
                new NodeOptions.ElectionOptions(
                        settings.get(RatisSettings.HEARTBEAT),
                        settings.get(RatisSettings.ELECTION_TIMEOUT),
                        settings.get(RatisSettings.PRE_VOTE),
                        settings.get(RatisSettings.STEP_DOWN_WAIT)),
                new NodeOptions.WriteOptions(
                        settings.get(RatisSettings.SNAPSHOT_THRESHOLD),
                        settings.get(RatisSettings.FLUSH) == Flush.UNSAFE,
                        settings.get(RatisSettings.APPEND) == Append.COMPOSED),
                settings.get(RatisSettings.READ),
                joining.contains(site.node()),
                settings.get(RatisSettings.BOOTSTRAP) == Bootstrap.COMMON,
                RatisSettings.clients(settings),
                RatisSettings.log(settings),
                properties,
                encodedApplication);
    }

    private List<String> javaCommand() {
        List<String> command = new ArrayList<>(JVM);
        if (application.isPresent()) {
            command.addAll(APPLICATION_MEMORY);
            command.addAll(JvmOptions.moduleOptions());
        }
        command.addAll(build.classDataOptions());
        command.add(RatisNode.class.getName());
        return command;
    }

    @Override
    public List<String> spareCommand() {
        return settings.get(RatisSettings.SPARES) ? javaCommand() : List.of();
    }

    @Override
    public List<Configured> raftConfigurations(Environment environment, long time) {
        return operator(environment).queryAll(NodeRpc::members).entrySet().stream()
                .flatMap(view -> view.getValue().configured(time, view.getKey().name()).stream())
                .toList();
    }

    @Override
    public boolean raftSkipsSyncs() {
        return settings.get(RatisSettings.FLUSH) == RatisSettings.Flush.UNSAFE;
    }

    @Override
    public RaftDecoder raftDecoder() {
        return new RatisDecoder(application.map(PeerIds::of).orElse(PeerIds.NAMES)::name);
    }

    @Override
    public DataFiles dataFiles() {
        // The snapshot pattern excludes the checksum file, whose name has an extra suffix. An application names its own
        // files.
        return new DataFiles(
                List.of("glob:*/current/log_*"),
                application.isPresent() ? List.of() : List.of("regex:[^/]+/sm/snapshot\\.\\d+_\\d+"));
    }

    @Override
    public Optional<Node> leader(Environment environment, Duration deadline) {
        OperatorClient<PinnedChannel> operator = operator(environment);
        return NodePoll.leader(
                environment.nodes(),
                node -> operator.query(node, deadline, call -> NodeRpc.inspect(call, 0)),
                reports -> reports.values().stream()
                        .map(NodeReport::leader)
                        .filter(leader -> !leader.isEmpty())
                        .map(Node::new)
                        .filter(environment.nodes()::contains) // faults never target nodes that were added later
                        .toList());
    }

    /**
     * Parses a role change from a log line. Ratis logs a follower's new term only when the follower learns of the
     * leader, and a candidate's new term only when the candidate requests votes, so those lines count too.
     */
    @Override
    public Optional<RoleChange> parseRoleChange(String logLine) {
        if (!logLine.contains(" at term ")) {
            return Optional.empty(); // fast path for nearly all lines
        }
        Matcher role = ROLE.matcher(logLine);
        if (role.find()) {
            return Optional.of(new RoleChange(Role.valueOf(role.group(1)), Long.parseLong(role.group(2))));
        }
        Matcher election = ELECTION.matcher(logLine);
        if (election.find()) {
            return Optional.of(new RoleChange(Role.CANDIDATE, Long.parseLong(election.group(1))));
        }
        Matcher leader = LEADER.matcher(logLine);
        return leader.find() && !leader.group(2).equals("null")
                ? Optional.of(new RoleChange(
                        leader.group(1).equals(leader.group(2)) ? Role.LEADER : Role.FOLLOWER,
                        Long.parseLong(leader.group(3))))
                : Optional.empty();
    }

    @Override
    public Optional<String> snapshotInstalledMarker() {
        return Optional.of(RatisProvider.SNAPSHOT_INSTALLED);
    }

    @Override
    public boolean ready(ClientContext context) {
        // The node is healthy if a read succeeds. Reads fail without a leader and, except in the weak read modes,
        // without a quorum.
        var _ = operator(context.environment()).send(context.node(), context.timeout(), NodeRpc::ping);
        return true;
    }

    @Override
    public MembershipControl membership(Environment environment) {
        return new CatchUpMembership<>(operator(environment), new RatisMembers(), RatisMembers.TIMEOUT, joining);
    }

    @Override
    public AdminControl admin(Environment environment) {
        return new RatisMaintenance(operator(environment));
    }

    @Override
    public SnapshotControl snapshots(Environment environment) {
        return new RatisSnapshots(operator(environment), joining, application.isEmpty());
    }

    private OperatorClient<PinnedChannel> operator(Environment environment) {
        return operators.computeIfAbsent(
                environment,
                env -> new OperatorClient<>(
                        env,
                        (node, deadline) ->
                                PinnedChannel.open(env.clientAddress(node), deadline, PinnedChannel::transportError),
                        new MajorityLeaderFinder()));
    }

    @Override
    public Set<Class<?>> capabilities() {
        if (application.isPresent()) {
            return ApplicationSession.CAPABILITIES;
        }
        return usesLibrary() ? RatisSession.LIBRARY_CAPABILITIES : RatisSession.CAPABILITIES;
    }

    @Override
    public Optional<String> capabilitiesLimitedBy(List<Class<?>> missing) {
        return application.isEmpty() && RatisSession.LIBRARY_CAPABILITIES.containsAll(missing)
                ? Optional.of("--set client=" + settings.text(RatisSettings.CLIENT))
                : Optional.empty();
    }

    @Override
    public Session connect(ClientContext context) {
        PinnedChannel channel = PinnedChannel.open(context.address(), context.timeout(), PinnedChannel::transportError);
        if (application.isPresent()) {
            return RatisSession.ofApplication(channel);
        }
        return usesLibrary()
                ? RatisSession.withLibrary(context, channel)
                : RatisSession.create(channel, settings.get(RatisSettings.CLIENT) == ClientMode.RETRYING);
    }

    private boolean usesLibrary() {
        return settings.get(RatisSettings.CLIENT) == ClientMode.RATIS;
    }

    /** Finds the node that a majority reports as leader. Only the leader accepts admin changes. */
    private static final class MajorityLeaderFinder implements OperatorClient.QuorumFinder<PinnedChannel> {
        @Override
        public Optional<Node> find(OperatorClient<PinnedChannel> operator, Node avoided) {
            Map<Node, NodeReport> reports = operator.queryAll(channel -> NodeRpc.inspect(channel, 0));
            return operator.sites().stream()
                    .map(NodeConfig::node)
                    .filter(node -> reports.values().stream()
                                    .filter(report -> report.leader().equals(node.name()))
                                    .count()
                            > operator.environment().nodes().size() / 2)
                    .findFirst();
        }

        @Override
        public String noQuorumMessage() {
            return "no leader is recognized by a majority";
        }
    }
}
