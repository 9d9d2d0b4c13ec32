package io.schism.api.process;

import io.schism.api.environment.Environment;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.admin.CatchUpMembership;
import io.schism.api.spi.admin.CatchUpMembership.Change;
import io.schism.api.spi.admin.OperatorClient;
import io.schism.api.spi.client.UserCalls;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.AdminControl;
import io.schism.nemesis.control.ClusterView;
import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Performs membership changes and maintenance through the optional interfaces of a cluster. Thread-safe. */
final class ProcessOperator
        implements AdminControl,
                CatchUpMembership.MemberApi<ProcessOperator.NodeConnection>,
                OperatorClient.QuorumFinder<ProcessOperator.NodeConnection> {
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(2);
    /**
     * The timeout of a membership change. It allows for a partitioned leader that blocks the change until it steps
     * down, after which the change is sent to the new leader.
     */
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(20);

    private final ProcessCluster cluster;
    private final ProcessRun run;
    private final OperatorClient<NodeConnection> operator;

    ProcessOperator(ProcessCluster cluster, ProcessRun run, Environment environment) {
        this.cluster = cluster;
        this.run = run;
        this.operator = new OperatorClient<>(environment, NodeConnection::new, this);
    }

    /** A node and the timeout for calls to it. */
    record NodeConnection(Node node, Duration deadline) implements OperatorClient.Connection {
        <T> T call(Callable<T> callable) {
            return UserCalls.call(callable, deadline);
        }

        @Override
        public void close() {}
    }

    MembershipControl membership() {
        return new CatchUpMembership<>(operator, this, CHANGE_TIMEOUT, run.joining());
    }

    @Override
    public Optional<Node> find(OperatorClient<NodeConnection> client, Node avoided) {
        List<Node> nodes = client.sites().stream().map(NodeConfig::node).toList();
        return run.leader(client.environment(), nodes, LEADER_TIMEOUT)
                .or(() -> run.viewOfLeader().flatMap(ClusterView::leader));
    }

    @Override
    public String noQuorumMessage() {
        return "no node reports itself as leader";
    }

    @Override
    public Optional<String> unsupportedReason() {
        return requires(Reconfigurable.class, true);
    }

    @Override
    public List<Node> listMembers(NodeConnection node) {
        return node.call(() -> ((Reconfigurable) cluster).members(node.node().name())).stream()
                .map(this::nodeAt)
                .toList();
    }

    private Node nodeAt(String address) {
        return operator.sites().stream()
                .filter(site -> run.node(site).advertisedAddress().equals(address))
                .map(NodeConfig::node)
                .findFirst()
                .orElseThrow(() -> new StoreException(
                        Kind.OTHER,
                        "members() returned " + address + ", which is not the advertised address of any node",
                        null));
    }

    /**
     * Returns the reason to skip a fault that needs an optional interface, or empty if the cluster supports it.
     *
     * @param leader whether the fault also needs the cluster to identify its leader
     */
    private Optional<String> requires(Class<?> capability, boolean leader) {
        List<String> missing = new ArrayList<>();
        if (!capability.isInstance(cluster)) {
            missing.add(capability.getSimpleName());
        }
        if (leader && !cluster.knowsLeader() && run.viewOfLeader().isEmpty()) {
            missing.add("roles()");
        }
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("requires " + cluster.getClass().getSimpleName() + " to implement "
                        + String.join(" and ", missing) + "; see ProcessCluster");
    }

    @Override
    public void change(NodeConnection leader, Change change) {
        List<Node> members = new ArrayList<>(listMembers(leader));
        change.leaves().ifPresent(members::remove);
        change.joins().map(NodeConfig::node).ifPresent(members::add);
        List<ProcessNode> newMembers =
                members.stream().map(operator::site).map(run::node).toList();
        var _ = UserCalls.call(
                () -> {
                    ((Reconfigurable) cluster).changeMembers(leader.node().name(), newMembers);
                    return true;
                },
                CHANGE_TIMEOUT);
    }

    @Override
    public boolean isRunning(Node node, NodeConnection connection) {
        return connection.call(() -> run.accepts(node));
    }

    @Override
    public boolean isServing(Node node, NodeConnection connection) {
        return connection.call(() -> cluster.ready(node.name()));
    }

    @Override
    public Optional<String> unsupportedReason(Action action) {
        return action == Action.SNAPSHOT
                ? requires(SnapshotTrigger.class, false)
                : Optional.of("user-defined systems support only snapshot maintenance; use maintenance:snapshot");
    }

    @Override
    public String perform(Action action, Node node) {
        return operator.call(
                node,
                action.id(),
                connection -> connection.call(() -> ((SnapshotTrigger) cluster).takeSnapshot(node.name())));
    }

    @Override
    public Optional<String> transferUnsupportedReason() {
        return requires(LeadershipTransfer.class, true);
    }

    @Override
    public void transferLeadership(Node to) {
        var _ = operator.callWithQuorum("transfer leadership to " + to, TRANSFER_TIMEOUT, leader -> {
            if (leader.node().equals(to)) {
                throw new FaultException(to + " is already the leader");
            }
            return leader.call(() -> {
                ((LeadershipTransfer) cluster).transferLeadership(leader.node().name(), run.node(operator.site(to)));
                return true;
            });
        });
    }
}
