package io.schism.harness.custom;

import io.schism.harness.environment.Environment;
import io.schism.harness.environment.NodeConfig;
import io.schism.harness.system.CatchUpMembership;
import io.schism.harness.system.CatchUpMembership.Change;
import io.schism.harness.system.OperatorClient;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.AdminControl;
import io.schism.nemesis.target.MembershipControl;
import io.schism.nemesis.target.Node;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

/** Performs membership changes and maintenance through the methods of a {@link ProcessCluster}. Thread-safe. */
final class ProcessOperator
        implements AdminControl,
                CatchUpMembership.MemberApi<ProcessOperator.NodeConnection>,
                OperatorClient.QuorumFinder<ProcessOperator.NodeConnection> {
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(2);
    /**
     * The timeout of a membership change. It allows for a partitioned leader that blocks the change until it steps
     * down, after which the change is sent to the new leader.
     */
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(20);

    private final ProcessCluster cluster;
    private final LeaderFinder leaders;
    private final Set<Node> joining;
    private final OperatorClient<NodeConnection> operator;

    /**
     * Creates an operator for one run.
     *
     * @param joining the nodes that join instead of bootstrapping on their next start; membership changes add nodes to
     *     this set
     */
    ProcessOperator(ProcessCluster cluster, LeaderFinder leaders, Set<Node> joining, Environment environment) {
        this.cluster = cluster;
        this.leaders = leaders;
        this.joining = joining;
        this.operator = new OperatorClient<>(environment, NodeConnection::new, this);
    }

    /** Finds the leader among the given nodes. */
    @FunctionalInterface
    interface LeaderFinder {
        Optional<Node> of(List<Node> nodes);
    }

    /** A node and the timeout for calls to it. */
    record NodeConnection(Node node, Duration deadline) implements OperatorClient.Connection {
        <T> T call(Callable<T> callable) {
            return CustomNodes.call(callable, deadline);
        }

        @Override
        public void close() {}
    }

    MembershipControl membership() {
        return new CatchUpMembership<>(operator, this, CHANGE_TIMEOUT, joining);
    }

    @Override
    public Optional<Node> find(OperatorClient<NodeConnection> client, Node avoided) {
        return leaders.of(client.sites().stream().map(NodeConfig::node).toList());
    }

    @Override
    public String noQuorumMessage() {
        return "no node reports itself as leader";
    }

    @Override
    public Optional<String> unsupportedReason() {
        return CustomFaults.unsupportedReason(cluster, true, "members", "changeMembers");
    }

    @Override
    public List<Node> listMembers(NodeConnection node) {
        return node.call(() -> cluster.members(node.node().name())).stream()
                .map(this::nodeAt)
                .toList();
    }

    private Node nodeAt(String address) {
        return operator.sites().stream()
                .filter(site -> process(site).advertisedAddress().equals(address))
                .map(NodeConfig::node)
                .findFirst()
                .orElseThrow(() -> new StoreException(
                        Kind.OTHER,
                        "members() returned " + address + ", which is not the advertised address of any node",
                        null));
    }

    private ProcessNode process(NodeConfig site) {
        return ProcessNode.of(site, joining.contains(site.node()));
    }

    @Override
    public void change(NodeConnection leader, Change change) {
        List<Node> members = new ArrayList<>(listMembers(leader));
        change.leaves().ifPresent(members::remove);
        change.joins().map(NodeConfig::node).ifPresent(members::add);
        List<ProcessNode> newMembers =
                members.stream().map(operator::site).map(this::process).toList();
        var unused = CustomNodes.call(
                () -> {
                    cluster.changeMembers(leader.node().name(), newMembers);
                    return true;
                },
                CHANGE_TIMEOUT);
    }

    @Override
    public boolean isRunning(Node node, NodeConnection connection) {
        return connection.call(() -> cluster.accepts(node.name()));
    }

    @Override
    public boolean isServing(Node node, NodeConnection connection) {
        return connection.call(() -> cluster.ready(node.name()));
    }

    @Override
    public Optional<String> unsupportedReason(Action action) {
        return action == Action.SNAPSHOT
                ? CustomFaults.unsupportedReason(cluster, false, "takeSnapshot")
                : Optional.of("user-defined systems support only snapshot maintenance; use maintenance:snapshot");
    }

    @Override
    public String perform(Action action, Node node) {
        return operator.call(node, action.id(), connection -> connection.call(() -> cluster.takeSnapshot(node.name())));
    }

    @Override
    public Optional<String> transferUnsupportedReason() {
        return CustomFaults.unsupportedReason(cluster, true, "transferLeadership");
    }

    @Override
    public void transferLeadership(Node to) {
        var unused = operator.callWithQuorum("transfer leadership to " + to, TRANSFER_TIMEOUT, leader -> {
            if (leader.node().equals(to)) {
                throw new FaultException(to + " is already the leader");
            }
            return leader.call(() -> {
                cluster.transferLeadership(leader.node().name(), process(operator.site(to)));
                return true;
            });
        });
    }
}
