package io.schism.harness.custom;

import io.schism.harness.environment.Environment;
import io.schism.harness.environment.EnvironmentException;
import io.schism.nemesis.target.Node;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A cluster whose nodes are local processes. Subclasses implement {@link #command} and {@link #client}. Schism starts
 * the nodes, assigns their ports and directories, and can inject all process faults: kills, pauses, CPU throttling,
 * partitions and other network faults, clock faults, disk faults and power loss.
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
 * <p>Do not override the fault methods of {@link Cluster}, such as {@link #kill} and {@link #cut}. They would never be
 * called, so a run refuses such a class.
 *
 * <p>Each run starts new nodes with empty data directories. Implementations must be thread-safe.
 */
public abstract class ProcessCluster implements Cluster {
    private volatile @Nullable Environment environment;
    private volatile Map<String, String> overrides = Map.of();
    /** The client ports of the started nodes, by node name. */
    private final Map<String, Integer> clientPorts = new ConcurrentHashMap<>();

    /**
     * Returns the command line of a node. Called on every start. The node inherits the working directory of this JVM,
     * and its output goes to its log in the run directory.
     *
     * @param node the node to start
     * @param all all nodes, including {@code node}
     */
    protected abstract List<String> command(ProcessNode node, List<ProcessNode> all) throws Exception;

    /** Returns environment variables to add to those that the node inherits. Empty by default. */
    protected Map<String, String> environment(ProcessNode node) {
        return Map.of();
    }

    /** Returns the settings that {@code --set NAME=VALUE} accepts, with their default values. Empty by default. */
    protected Map<String, String> settings() {
        return Map.of();
    }

    /**
     * Returns the value of one of the {@link #settings} in this run.
     *
     * @throws IllegalArgumentException if there is no such setting
     */
    public final String setting(String name) {
        String defaultValue = settings().get(name);
        if (defaultValue == null) {
            throw new IllegalArgumentException(
                    "unknown setting " + name + "; declare it with a default value in settings()");
        }
        return overrides.getOrDefault(name, defaultValue);
    }

    final void set(Map<String, String> values) {
        overrides = Map.copyOf(values);
    }

    /** Returns the number of peer ports per node; 1 by default. */
    protected int peerPorts() {
        return 1;
    }

    /**
     * Returns regular expressions that find role changes in a node's log lines, keyed by {@code leader},
     * {@code follower} or {@code candidate}. Each must capture the group {@code term}, as in {@code "became leader at
     * term (?<term>\\d+)"}. They let faults target the leader and reports show leader changes. Empty by default.
     */
    protected Map<String, String> roles() {
        return Map.of();
    }

    /**
     * Returns this node's view of the membership as advertised addresses ({@link ProcessNode#advertisedAddress}).
     * Required, with {@link #roles} and {@link #changeMembers}, for the {@code membership}, {@code wipe} and
     * {@code corrupt-file} faults.
     */
    public List<String> members(String node) throws Exception {
        throw new UnsupportedOperationException("members");
    }

    /**
     * Replaces the membership in one step and waits for the change to complete. New members are already running with an
     * empty membership.
     *
     * @param leader the node to send the request to
     */
    public void changeMembers(String leader, List<ProcessNode> members) throws Exception {
        throw new UnsupportedOperationException("changeMembers");
    }

    /** Transfers leadership to another node. Required, with {@link #roles}, for the {@code leadership} fault. */
    public void transferLeadership(String leader, ProcessNode next) throws Exception {
        throw new UnsupportedOperationException("transferLeadership");
    }

    /** Triggers a snapshot and returns the node's response. Required for the {@code maintenance:snapshot} fault. */
    public String takeSnapshot(String node) throws Exception {
        throw new UnsupportedOperationException("takeSnapshot");
    }

    /**
     * Returns the log index and state hash of a replica. All replicas must be equal at the end of the run. Called once
     * per second, so the hash should be cheap. Replicas are not compared by default.
     */
    public StateHash stateHash(String node) throws Exception {
        Copy copy = copy(node);
        return new StateHash(copy.position(), copy.digest());
    }

    /**
     * The state of one replica.
     *
     * @param logIndex the log index, which increases with every change and is equal on all nodes after the same change
     * @param hash a hash of the state at exactly this index
     */
    public record StateHash(long logIndex, long hash) {}

    /**
     * Former name of {@link #stateHash}, which calls this method unless it is overridden.
     *
     * @deprecated override {@link #stateHash} instead
     */
    @Deprecated
    public Copy copy(String node) throws Exception {
        throw new UnsupportedOperationException("stateHash");
    }

    /**
     * Former name of {@link StateHash}.
     *
     * @deprecated use {@link StateHash} instead
     */
    @Deprecated
    public record Copy(long position, long digest) {}

    /**
     * Returns patterns for the Raft log files in {@link ProcessNode#data}, such as {@code "glob:log/*.log"}. Required,
     * with {@link #snapshotFiles}, for the {@code corrupt-file} fault. Empty by default.
     */
    protected List<String> logFiles() {
        return List.of();
    }

    /** Returns patterns for the snapshot files, in the syntax of {@link #logFiles}. */
    protected List<String> snapshotFiles() {
        return List.of();
    }

    /**
     * Returns the class path for nodes written in Java. With {@code ./schism --plugin} this is the plug-in's class path
     * without Schism; in a JUnit test it is the test class path.
     */
    protected final String classPath() {
        return getClass().getClassLoader() instanceof PluginClassLoader own
                ? own.path()
                : System.getProperty("java.class.path");
    }

    /**
     * Returns the client {@code host:port} of the node passed to {@link ClusterClient#open}. Available only during a
     * run.
     */
    public final String address(String node) {
        Environment running = environment;
        if (running == null) {
            throw new IllegalStateException("node addresses are available only during a run");
        }
        InetSocketAddress address = running.clientAddress(new Node(node));
        return address.getHostString() + ":" + address.getPort();
    }

    /** Returns the number of nodes; 3 by default. */
    @Override
    public int nodes() {
        return 3;
    }

    /** Checks whether a node serves requests. The default checks that its client port accepts connections. */
    @Override
    public boolean ready(String node) throws Exception {
        return accepts(node);
    }

    /** Checks whether a node has been started and accepts client connections. */
    final boolean accepts(String node) {
        Integer port = clientPorts.get(node);
        if (port == null) {
            return false;
        }
        try (Socket socket = new Socket(ProcessNode.HOST, port)) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    /** Does nothing, because the harness starts the nodes. */
    @Override
    public final void start() {}

    /** Does nothing, because the harness stops the nodes. */
    @Override
    public final void stop() {}

    final void attach(Environment runEnvironment) {
        environment = runEnvironment;
    }

    /** Calls {@link #command} and wraps any exception in an {@link EnvironmentException}. */
    final List<String> commandLine(ProcessNode node, List<ProcessNode> all) {
        clientPorts.put(node.name(), node.clientPort());
        try {
            return command(node, all);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EnvironmentException("interrupted while starting " + node.name(), e);
        } catch (Exception e) {
            throw new EnvironmentException(
                    getClass().getSimpleName() + ".command() failed for " + node.name() + ": " + e, e);
        }
    }
}
