package io.schism.api.process;

import io.schism.api.environment.Environment;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.client.UserCalls;
import io.schism.nemesis.control.ClusterView;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The state of a {@link ProcessCluster} in one run. Thread-safe. */
final class ProcessRun {
    /** How long a forwarded connection must stay open before the node behind it counts as listening. */
    private static final int FORWARD_TIMEOUT_MS = 250;

    private final ProcessCluster cluster;
    private final LoggedRoles roles;
    private final Map<Node, NodeConfig> started = new ConcurrentHashMap<>();
    private final Map<Environment, ProcessOperator> operators = new ConcurrentHashMap<>();

    /** The nodes that join instead of bootstrapping on their next start. */
    private final Set<Node> joining = ConcurrentHashMap.newKeySet();

    private volatile @Nullable Environment environment;
    private volatile Optional<ClusterView> view = Optional.empty();

    ProcessRun(ProcessCluster cluster) {
        this.cluster = cluster;
        this.roles = new LoggedRoles(cluster.roles());
    }

    void attach(Environment runEnvironment) {
        environment = runEnvironment;
    }

    Environment environment() {
        Environment current = environment;
        if (current == null) {
            throw new IllegalStateException("node addresses are available only during a run");
        }
        return current;
    }

    void observe(ClusterView runView) {
        view = Optional.of(runView);
    }

    /** Returns the run's view if only that knows the leader, from the Raft messages. */
    Optional<ClusterView> viewOfLeader() {
        return view.filter(
                run -> !cluster.knowsLeader() && run.rolesUnsupportedReason().isEmpty());
    }

    LoggedRoles roles() {
        return roles;
    }

    Set<Node> joining() {
        return joining;
    }

    ProcessOperator operator(Environment runEnvironment) {
        return operators.computeIfAbsent(runEnvironment, key -> new ProcessOperator(cluster, this, key));
    }

    ProcessNode node(NodeConfig config) {
        return ProcessNode.of(config, cluster.peerPorts(), joining.contains(config.node()));
    }

    /** Records that a node is about to start, and returns its description. */
    ProcessNode starting(NodeConfig config) {
        started.put(config.node(), config);
        roles.onStart(config.node());
        return node(config);
    }

    /** Returns the leader among the given nodes, as the cluster reports it or else as the logs show it. */
    Optional<Node> leader(Environment runEnvironment, List<Node> nodes, Duration timeout) {
        Optional<String> reported = cluster instanceof LeaderQuery query
                ? UserCalls.tryCall(query::leader, timeout).flatMap(leader -> leader)
                : Optional.empty();
        return reported.map(Node::new).filter(nodes::contains).or(() -> roles.leader(runEnvironment, nodes));
    }

    /** Checks whether a node accepts client connections. Compose starts its nodes without {@link #starting}. */
    boolean accepts(Node node) {
        NodeConfig config = started.get(node);
        try (Socket socket = new Socket()) {
            if (config != null && config.isProxied()) {
                socket.connect(new InetSocketAddress(config.listenHost(), config.clientPort()));
                return true;
            }
            // A forwarded container port accepts every connection, and closes it if the node refuses.
            socket.connect(environment().clientAddress(node), 4 * FORWARD_TIMEOUT_MS);
            socket.setSoTimeout(FORWARD_TIMEOUT_MS);
            try {
                return socket.getInputStream().read() >= 0;
            } catch (SocketTimeoutException stillOpen) {
                return true;
            }
        } catch (IOException refused) {
            return false;
        }
    }
}
