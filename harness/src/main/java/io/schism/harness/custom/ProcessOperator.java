package io.schism.harness.custom;

import io.schism.harness.environment.Environment;
import io.schism.harness.environment.Site;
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
                CatchUpMembership.Members<ProcessOperator.Asked>,
                OperatorClient.QuorumFinder<ProcessOperator.Asked> {
    private static final Duration PATIENCE = Duration.ofSeconds(2);
    /** Allows for a partitioned leader that holds a change until it steps down, after which the new leader is tried. */
    private static final Duration CHANGE = Duration.ofSeconds(20);

    private final ProcessCluster cluster;
    private final LeaderAmong leaders;
    private final Set<Node> joining;
    private final OperatorClient<Asked> operator;

    /**
     * @param joining the nodes that join instead of bootstrapping on their next start; membership changes add to it
     */
    ProcessOperator(ProcessCluster cluster, LeaderAmong leaders, Set<Node> joining, Environment environment) {
        this.cluster = cluster;
        this.leaders = leaders;
        this.joining = joining;
        this.operator = new OperatorClient<>(environment, Asked::new, this);
    }

    /** Finds the leader among the given nodes. */
    @FunctionalInterface
    interface LeaderAmong {
        Optional<Node> of(List<Node> nodes);
    }

    /** A node and the timeout for calls to it. */
    record Asked(Node node, Duration deadline) implements OperatorClient.Connection {
        <T> T answer(Callable<T> question) {
            return CustomNodes.ask(question, deadline);
        }

        @Override
        public void close() {}
    }

    MembershipControl membership() {
        return new CatchUpMembership<>(operator, this, CHANGE, joining);
    }

    @Override
    public Optional<Node> find(OperatorClient<Asked> asking, Node avoided) {
        return leaders.of(asking.sites().stream().map(Site::node).toList());
    }

    @Override
    public String nobody() {
        return "no node reports itself as leader";
    }

    @Override
    public Optional<String> refusal() {
        return CustomFaults.missing(cluster, true, "members", "changeMembers");
    }

    @Override
    public List<Node> known(Asked node) {
        return node.answer(() -> cluster.members(node.node().name())).stream()
                .map(this::at)
                .toList();
    }

    private Node at(String address) {
        return operator.sites().stream()
                .filter(site -> process(site).reachedAt().equals(address))
                .map(Site::node)
                .findFirst()
                .orElseThrow(() -> new StoreException(
                        Kind.OTHER,
                        "members() returned " + address + ", which is not the advertised address of any node",
                        null));
    }

    private ProcessNode process(Site site) {
        return ProcessNode.of(site, joining.contains(site.node()));
    }

    @Override
    public void change(Asked leader, Change change) {
        List<Node> members = new ArrayList<>(known(leader));
        change.leaves().ifPresent(members::remove);
        change.joins().map(Site::node).ifPresent(members::add);
        List<ProcessNode> wanted =
                members.stream().map(operator::site).map(this::process).toList();
        var unused = CustomNodes.ask(
                () -> {
                    cluster.changeMembers(leader.node().name(), wanted);
                    return true;
                },
                CHANGE);
    }

    @Override
    public boolean runs(Node node, Asked connection) {
        return connection.answer(() -> cluster.accepts(node.name()));
    }

    @Override
    public boolean serves(Node node, Asked connection) {
        return connection.answer(() -> cluster.ready(node.name()));
    }

    @Override
    public Optional<String> refusal(Action action) {
        return action == Action.SNAPSHOT
                ? CustomFaults.missing(cluster, false, "takeSnapshot")
                : Optional.of("user-defined systems support only snapshot maintenance; use maintenance:snapshot");
    }

    @Override
    public String perform(Action action, Node node) {
        return operator.ask(node, action.word(), asked -> asked.answer(() -> cluster.takeSnapshot(node.name())));
    }

    @Override
    public Optional<String> transferRefusal() {
        return CustomFaults.missing(cluster, true, "transferLeadership");
    }

    @Override
    public void transferLeadership(Node to) {
        var unused = operator.agree("transfer leadership to " + to, PATIENCE, leader -> {
            if (leader.node().equals(to)) {
                throw new FaultException(to + " is already the leader");
            }
            return leader.answer(() -> {
                cluster.transferLeadership(leader.node().name(), process(operator.site(to)));
                return true;
            });
        });
    }
}
