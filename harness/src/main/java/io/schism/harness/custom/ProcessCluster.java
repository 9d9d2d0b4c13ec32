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
 * A cluster whose nodes are processes of this machine. Say with which {@link #command} a node is started, and write {@link #client}. Schism starts the nodes,
 * gives them ports and folders, and can inject every fault that it has for processes: it kills, pauses and slows them down, cuts and impairs each link,
 * changes their clocks, breaks their disks and takes their power.
 *
 * <pre>{@code
 * public class MyStore extends ProcessCluster {
 *     protected List<String> command(ProcessNode node, List<ProcessNode> all) {
 *         return List.of("my-store", "--id", node.name(), "--data", node.data(),
 *                 "--listen", node.peerAddress(), "--clients", node.clientAddress(),
 *                 "--peers", String.join(",", all.stream().map(ProcessNode::reachedAt).toList()));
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
 * <p>Each run starts new nodes with empty folders. Several threads may call the methods at once.
 */
public abstract class ProcessCluster implements Cluster {
    private volatile @Nullable Environment environment;
    private volatile Map<String, String> given = Map.of();
    /** Of the nodes that were started, by name. */
    private final Map<String, Integer> clientPorts = new ConcurrentHashMap<>();

    /**
     * Program and arguments that start a node; asked again at each start. The working directory is that of this program. What the node prints goes into its
     * log in the run's directory.
     *
     * @param node the one to start
     * @param all all nodes, this one included
     */
    protected abstract List<String> command(ProcessNode node, List<ProcessNode> all) throws Exception;

    /** Variables that a node gets beside those of this program; none by default. */
    protected Map<String, String> environment(ProcessNode node) {
        return Map.of();
    }

    /** What {@code --set NAME=VALUE} can set: each name with its default. None by default. */
    protected Map<String, String> settings() {
        return Map.of();
    }

    /**
     * The value that one of the {@link #settings} has in this run.
     *
     * @throws IllegalArgumentException when there is no such setting
     */
    public final String setting(String name) {
        String usual = settings().get(name);
        if (usual == null) {
            throw new IllegalArgumentException("there is no setting " + name + "; give it a default in settings()");
        }
        return given.getOrDefault(name, usual);
    }

    final void set(Map<String, String> values) {
        given = Map.copyOf(values);
    }

    /** How many ports a node opens for the other nodes; 1 by default. */
    protected int peerPorts() {
        return 1;
    }

    /**
     * What a line in the log of a node says when it becomes {@code leader}, {@code follower} or {@code candidate}: by these words, regular expressions that match
     * within the line, with the term as the group {@code term}: {@code "became leader at term (?<term>\\d+)"}. With them, faults can aim at the leader, and
     * reports show who led. None by default.
     */
    protected Map<String, String> roles() {
        return Map.of();
    }

    /**
     * The members as this node knows them, each by the address at which the others reach it ({@link ProcessNode#reachedAt}). With this, {@link #roles} and
     * {@link #changeMembers}, faults change the members: {@code membership}, {@code wipe} and {@code damage}.
     */
    public List<String> members(String node) throws Exception {
        throw new UnsupportedOperationException("members");
    }

    /**
     * Makes these the members, in one step, and returns when that is done. Nodes that are new among them run already, without members.
     *
     * @param leader whom to ask
     */
    public void changeMembers(String leader, List<ProcessNode> members) throws Exception {
        throw new UnsupportedOperationException("changeMembers");
    }

    /** Lets the leader hand over to another node; needed for the fault {@code leadership}, with {@link #roles}. */
    public void transferLeadership(String leader, ProcessNode next) throws Exception {
        throw new UnsupportedOperationException("transferLeadership");
    }

    /** Lets a node take a snapshot, and returns what it says about it; needed for the fault {@code maintenance:snapshot}. */
    public String takeSnapshot(String node) throws Exception {
        throw new UnsupportedOperationException("takeSnapshot");
    }

    /**
     * How far the copy of a node is, and a digest of it; when the run is over, all must be equal. It is asked once a second, so the digest should be cheap.
     * Not compared by default.
     */
    public Copy copy(String node) throws Exception {
        throw new UnsupportedOperationException("copy");
    }

    /**
     * A copy of the data.
     *
     * @param position grows with every change, and is the same on all nodes after the same change: the index in the log
     * @param digest of exactly what the node has at this position
     */
    public record Copy(long position, long digest) {}

    /**
     * Which files in {@link ProcessNode#data} are the log, as patterns: {@code "glob:log/*.log"}. Needed for the fault {@code damage}, with
     * {@link #snapshotFiles}. None by default.
     */
    protected List<String> logFiles() {
        return List.of();
    }

    /** Which files are snapshots, in the same way. */
    protected List<String> snapshotFiles() {
        return List.of();
    }

    /**
     * The class path for nodes in Java: that from which this class was loaded. With {@code ./schism --plugin} it has what was given there, and nothing of Schism; in
     * a JUnit test, that of the test.
     */
    protected final String classPath() {
        return getClass().getClassLoader() instanceof OwnClasses own
                ? own.path()
                : System.getProperty("java.class.path");
    }

    /** {@code host:port} at which clients reach a node, as {@link ClusterClient#open} names it. Only during a run. */
    public final String address(String node) {
        Environment running = environment;
        if (running == null) {
            throw new IllegalStateException("the nodes have no addresses before the run begins");
        }
        InetSocketAddress address = running.clientAddress(new Node(node));
        return address.getHostString() + ":" + address.getPort();
    }

    /** Three by default. */
    @Override
    public int nodes() {
        return 3;
    }

    /** Whether a node serves. By default, whether it accepts connections of clients. */
    @Override
    public boolean ready(String node) throws Exception {
        return accepts(node);
    }

    /** Whether a node that was started accepts connections of clients. */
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

    /** Does nothing: each run starts its own nodes. */
    @Override
    public final void start() {}

    /** Does nothing: each run ends its own nodes. */
    @Override
    public final void stop() {}

    final void runsIn(Environment places) {
        environment = places;
    }

    /** As {@link #command}, with exceptions in one line. */
    final List<String> commandLine(ProcessNode node, List<ProcessNode> all) {
        clientPorts.put(node.name(), node.clientPort());
        try {
            return command(node, all);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EnvironmentException("interrupted while " + node.name() + " was started", e);
        } catch (Exception e) {
            throw new EnvironmentException(
                    getClass().getSimpleName() + ".command failed for " + node.name() + ": " + e, e);
        }
    }
}
