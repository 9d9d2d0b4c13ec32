package io.schism.api.process;

import io.schism.api.cluster.Adapter;
import io.schism.api.cluster.Cluster;
import io.schism.api.cluster.ClusterClient;
import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.client.ClientSetUp;
import io.schism.api.spi.client.ClientWorkloads;
import io.schism.api.spi.client.UserCalls;
import io.schism.api.spi.process.LibraryBuild;
import io.schism.api.spi.system.Settings;
import io.schism.api.system.Administration;
import io.schism.api.system.Binaries;
import io.schism.api.system.ClientContext;
import io.schism.api.system.DataFiles;
import io.schism.api.system.DataLayout;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.Leadership;
import io.schism.api.system.Lifecycle;
import io.schism.api.system.LogPatterns;
import io.schism.api.system.Membership;
import io.schism.api.system.NodeRequirements;
import io.schism.api.system.Packaged;
import io.schism.api.system.Packaging;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.SystemWorkloads;
import io.schism.api.system.TestDefaults;
import io.schism.base.spi.linkage.Linkage;
import io.schism.base.spi.process.SearchPath;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.UsageException;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.nemesis.control.AdminControl;
import io.schism.nemesis.control.ClusterView;
import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.plan.Parameter;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.Workload;
import io.schism.workloads.client.Session;
import io.schism.workloads.spi.client.Replica;
import java.io.File;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A base class for a system whose nodes are processes, on this machine or in containers. Subclasses implement
 * {@link #client}, and {@link #command} unless a Compose file describes the nodes. Schism starts the nodes, assigns
 * their ports and directories, and injects the faults of the environment: kills, pauses, CPU throttling, partitions and
 * other network faults, clock faults, disk faults and power loss.
 *
 * <pre>{@code
 * public class MyStore extends ProcessCluster {
 *     protected List<String> command(ProcessNode node, List<ProcessNode> all) {
 *         return List.of("my-store", "--id", node.name(), "--data", node.data(),
 *                 "--listen", node.peerAddress(), "--clients", node.clientAddress(),
 *                 "--peers", String.join(",", all.stream().map(ProcessNode::advertisedAddress).toList()));
 *     }
 *
 *     public ClusterClient client() {
 *         return new MyClient(this::address);
 *     }
 * }
 * }</pre>
 *
 * <p>Override {@link #setUp(String)} to create tables, and {@link #supportedWorkloads} to declare the workloads.
 *
 * <p>This class is a {@link Database} and its own {@link DatabaseProvider}, so a subclass can implement any of their
 * optional interfaces, such as {@link Packaged} for containers and SSH hosts. It can also implement these simpler ones:
 * {@link LeaderQuery}, {@link Reconfigurable}, {@link LeadershipTransfer}, {@link SnapshotTrigger} and
 * {@link ReplicaState}.
 *
 * <p>An instance serves one run at a time. Each run starts new nodes with empty data directories. Implementations must
 * be thread-safe.
 */
public abstract class ProcessCluster
        implements Adapter,
                Database,
                DatabaseProvider,
                TestDefaults,
                SystemWorkloads,
                Lifecycle,
                NodeRequirements,
                DataLayout,
                LogPatterns,
                Leadership,
                Membership,
                Administration {
    private volatile Map<String, String> overrides = Map.of();
    private volatile Optional<String> program = Optional.empty();
    private volatile Optional<LibraryBuild> library = Optional.empty();
    private volatile Optional<String> libraryDigest = Optional.empty();
    private volatile @Nullable ProcessRun run;

    /**
     * Returns the command line of a node. Called in the harness on every start. A local node inherits the working
     * directory of this JVM, and its program {@code java} is that of this JDK. Its output goes to its log in the run
     * directory. Never called under {@code --compose}; an adapter that does not override it runs only there.
     *
     * @param node the node to start
     * @param all all nodes, including {@code node}
     */
    protected List<String> command(ProcessNode node, List<ProcessNode> all) throws Exception {
        throw new UsageException(
                name() + " has no command that starts a node; add --compose FILE, or override command()");
    }

    /**
     * Returns a new, unopened client. Each logical process of a run gets its own. To enable more workloads, let the
     * client implement typed interfaces, such as {@link io.schism.workloads.client.KeyValue}, and list them in
     * {@link #clientCapabilities}.
     */
    public abstract ClusterClient client();

    /** Returns the interfaces of the {@link #client} that workloads may use; only {@link ClusterClient} by default. */
    protected Set<Class<?>> clientCapabilities() {
        return Set.of(ClusterClient.class);
    }

    /** Returns the default number of nodes; 3 by default. */
    public int nodes() {
        return 3;
    }

    /** Returns the version of the software under test, for reports and known bugs. Empty by default. */
    protected String version() {
        return "";
    }

    /** Returns the number of peer ports per node; 1 by default. */
    protected int peerPorts() {
        return 1;
    }

    /** Returns environment variables to add to those that the node inherits. Empty by default. */
    protected Map<String, String> environment(ProcessNode node) {
        return Map.of();
    }

    /** Returns the settings that {@code --set NAME=VALUE} accepts, with their default values. Empty by default. */
    protected Map<String, String> settings() {
        return Map.of();
    }

    /** Checks whether a node serves requests. The default checks that its client port accepts connections. */
    public boolean ready(String node) throws Exception {
        return run().accepts(new Node(node));
    }

    /**
     * Returns regular expressions that find role changes in a node's log lines, keyed by {@code leader},
     * {@code follower} or {@code candidate}. Each must capture the group {@code term}, as in {@code "became leader at
     * term (?<term>\\d+)"}. They let faults target the leader and reports show leader changes. Empty by default, which
     * suffices if Schism recognizes the Raft library: the roles then come from its messages.
     */
    protected Map<String, String> roles() {
        return Map.of();
    }

    /**
     * Returns patterns for the Raft log files in {@link ProcessNode#data}, such as {@code "glob:log/*.log"}. Required,
     * with {@link Reconfigurable}, for the {@code corrupt-file} fault. Empty by default.
     */
    protected List<String> logFiles() {
        return List.of();
    }

    /** Returns patterns for the snapshot files, in the syntax of {@link #logFiles}. */
    protected List<String> snapshotFiles() {
        return List.of();
    }

    /** Returns why the system cannot run on this machine. JUnit tests are skipped with it. Empty by default. */
    public Optional<String> unsupportedReason() {
        return Optional.empty();
    }

    /**
     * Returns the value of one of the {@link #settings} in this run.
     *
     * @throws UsageException if there is no such setting
     */
    public final String setting(String name) {
        String value = overrides.getOrDefault(name, settings().get(name));
        if (value == null) {
            throw new UsageException("unknown setting " + name + "; declare it with a default value in settings()");
        }
        return value;
    }

    /**
     * Returns the program that {@code --binary} or {@code --against} selects for this run, or else the given one. To
     * accept these options, implement {@link Binaries}, and use this method or {@link #classPath} in {@link #command}.
     */
    protected final String binary(String byDefault) {
        return program.orElse(byDefault);
    }

    /**
     * Returns the class path for nodes written in Java. With {@code ./schism --plugin} this is the plug-in's class path
     * without Schism; in a JUnit test it is the test class path. If {@code --binary} or {@code --against} selects a
     * jar, or a directory of jars or classes, that build comes first.
     */
    protected final String classPath() {
        return Stream.concat(
                        library.stream()
                                .flatMap(build -> build.classPath().stream())
                                .map(Path::toString),
                        Stream.of(ownClassPath()))
                .collect(Collectors.joining(File.pathSeparator));
    }

    private String ownClassPath() {
        return getClass().getClassLoader() instanceof URLClassLoader own
                        && !own.equals(ProcessCluster.class.getClassLoader())
                ? Stream.of(own.getURLs())
                        .map(url -> Path.of(URI.create(url.toString())).toString())
                        .collect(Collectors.joining(File.pathSeparator))
                : System.getProperty("java.class.path");
    }

    /** Returns the {@code host:port} at which clients reach a node. Available only during a run. */
    public final String address(String node) {
        InetSocketAddress address = run().environment().clientAddress(new Node(node));
        return address.getHostString() + ":" + address.getPort();
    }

    /** Returns the nodes that bootstrapped the cluster, whatever has changed since. Available only during a run. */
    protected final List<ProcessNode> initialNodes() {
        return run().environment().nodeConfigs().stream().map(run()::node).toList();
    }

    // The remaining methods implement the API with those above.

    @Override
    public String name() {
        return Database.super.name();
    }

    /** Returns the name, the {@link #version}, the selected build and the value of every setting. */
    @Override
    public Map<String, String> description() {
        Map<String, String> description = new LinkedHashMap<>(Database.super.description());
        description.put("version", version());
        program.ifPresent(path -> description.put("binary", path));
        libraryDigest.ifPresent(digest -> description.put("sha256", digest));
        new TreeMap<>(settings()).keySet().forEach(name -> description.put(name, Secrets.seal(name, setting(name))));
        return description;
    }

    @Override
    public List<Parameter<?>> parameters() {
        List<Parameter<?>> parameters = new ArrayList<>();
        new TreeMap<>(settings())
                .forEach((name, value) -> parameters.add(Parameter.text(name, value, "A setting of " + name() + ".")));
        if (acceptsConsistency()) {
            parameters.add(ClientWorkloads.CONSISTENCY);
        }
        return List.copyOf(parameters);
    }

    @Override
    public final Database create(SystemOptions options) {
        unsupportedReason().ifPresent(reason -> {
            throw new EnvironmentException(name() + " cannot run here: " + reason);
        });
        if (this instanceof Cluster) {
            throw new UsageException(getClass().getSimpleName() + " is also a Cluster, but Schism starts the"
                    + " nodes and injects the faults of a ProcessCluster itself; use only one of the two");
        }
        overrides = Settings.of(parameters(), options.settings()).all();
        library = options.program()
                .filter(LibraryBuild::isNamedBy)
                .map(path -> LibraryBuild.of(Path.of(path).toAbsolutePath().normalize(), getClass()));
        libraryDigest = library.map(LibraryBuild::sha256);
        program = options.program().filter(path -> library.isEmpty()).map(ProcessCluster::findProgram);
        run = new ProcessRun(this);
        return this;
    }

    /** Makes the addresses of the nodes available. An override must call this method. */
    @Override
    public void prepare(Environment environment, Path runDirectory) {
        run().attach(environment);
    }

    @Override
    public LaunchSpec launch(NodeConfig config, List<NodeConfig> all) {
        ProcessNode node = run().starting(config);
        LaunchSpec spec;
        try {
            spec = new LaunchSpec(command(node, all.stream().map(run()::node).toList()), environment(node));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EnvironmentException("interrupted while starting " + node.name(), e);
        } catch (UsageException e) {
            throw e;
        } catch (Exception e) {
            throw new EnvironmentException(
                    getClass().getSimpleName() + ".command() failed for " + node.name() + ": " + Linkage.describe(e),
                    e);
        }
        requireSelectedBuild(spec);
        return spec;
    }

    /** A reference that silently started the tested build would make every failure old. */
    private void requireSelectedBuild(LaunchSpec spec) {
        Optional<String> selected =
                program.or(() -> library.map(build -> build.classPath().get(0).toString()));
        if (selected.isPresent()
                && Stream.concat(spec.command().stream(), spec.environment().values().stream())
                        .noneMatch(word -> word.contains(selected.get()))) {
            throw new EnvironmentException(getClass().getSimpleName() + ".command() ignores the build " + selected.get()
                    + "; start the node with " + (program.isPresent() ? "binary(DEFAULT)" : "classPath()"));
        }
        // An image has its programs under their file names, whatever the path in the command.
        if (program.isPresent()
                && this instanceof Packaged packaged
                && packaged.packaging() instanceof Packaging.NativePrograms files
                && !files.programs().contains(Path.of(program.get()))) {
            throw new EnvironmentException(getClass().getSimpleName() + ".packaging() ignores the build "
                    + program.get() + "; package binary(DEFAULT)");
        }
    }

    private static String findProgram(String name) {
        return SearchPath.resolve(name)
                .map(file -> file.toAbsolutePath().toString())
                .orElseThrow(() -> new UsageException("there is no program " + name
                        + "; name an executable file, a jar, or a directory of jars or classes"));
    }

    @Override
    public final boolean ready(ClientContext context) {
        return UserCalls.call(
                () -> {
                    UserCalls.useLoaderOf(this);
                    return ready(context.node().name());
                },
                context.timeout());
    }

    @Override
    public Session connect(ClientContext context) {
        List<Replica> replica = this instanceof ReplicaState state
                ? List.of(new HashedReplica(state, context.node(), context.timeout()))
                : List.of();
        UserCalls.useLoaderOf(this);
        return UserCalls.session(client(), context, replica);
    }

    @Override
    public Set<Class<?>> capabilities() {
        Set<Class<?>> all = new HashSet<>(clientCapabilities());
        if (this instanceof ReplicaState) {
            all.add(Replica.class);
        }
        return Set.copyOf(all);
    }

    @Override
    public List<SessionWorkload> workloads() {
        return clientWorkloads().workloads();
    }

    @Override
    public List<SessionWorkload> nightlyWorkloads() {
        return clientWorkloads().nightlyWorkloads();
    }

    @Override
    public CheckerOptions checkerOptions(Workload workload, Map<String, String> settings) {
        return clientWorkloads().checkerOptions(workload, acceptsConsistency() ? settings : Map.of());
    }

    private ClientWorkloads clientWorkloads() {
        return new ClientWorkloads(capabilities(), supportedWorkloads());
    }

    /** A state machine's guarantees are fixed, and a product's own setting of the same name takes precedence. */
    private boolean acceptsConsistency() {
        return !(this instanceof StateMachineCluster) && !settings().containsKey(ClientWorkloads.CONSISTENCY.name());
    }

    @Override
    public final void setUp(Environment environment, Node leader, Duration timeout) {
        ClientSetUp.run(
                node -> {
                    UserCalls.useLoaderOf(this);
                    setUp(node);
                },
                environment.nodes(),
                leader,
                timeout);
    }

    @Override
    public final int defaultNodeCount() {
        return nodes();
    }

    @Override
    public final int tcpPeerPorts() {
        return Math.max(1, peerPorts()); // peers may use the client port
    }

    @Override
    public DataFiles dataFiles() {
        return new DataFiles(logFiles(), snapshotFiles());
    }

    @Override
    public Optional<RoleChange> parseRoleChange(String logLine) {
        return run().roles().parse(logLine);
    }

    @Override
    public final boolean logsRoles() {
        return !roles().isEmpty();
    }

    @Override
    public final void observe(ClusterView cluster) {
        run().observe(cluster);
    }

    @Override
    public Optional<Node> leader(Environment environment, Duration timeout) {
        return knowsLeader()
                ? run().leader(environment, environment.nodes(), timeout)
                : Leadership.firstReadyNode(this).leader(environment, timeout);
    }

    @Override
    public boolean knowsLeader() {
        return this instanceof LeaderQuery || !roles().isEmpty();
    }

    @Override
    public MembershipControl membership(Environment environment) {
        return run().operator(environment).membership();
    }

    @Override
    public AdminControl admin(Environment environment) {
        return run().operator(environment);
    }

    private ProcessRun run() {
        ProcessRun current = run;
        if (current == null) {
            throw new IllegalStateException("the nodes of " + name() + " exist only during a run");
        }
        return current;
    }
}
