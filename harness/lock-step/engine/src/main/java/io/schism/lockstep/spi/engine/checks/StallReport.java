package io.schism.lockstep.spi.engine.checks;

import io.schism.checkers.SystemFailure;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.cluster.NodeThreads;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.nemesis.control.Node;
import io.schism.results.RoleChange;
import io.schism.results.spi.run.Incident;
import io.schism.results.spi.run.Incident.LoggedError;
import io.schism.results.spi.run.Incident.StallKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Describes a stall with what the nodes have sent and logged. Create it when their faults have ended. */
public final class StallReport {
    private final ClusterState state;
    private final Map<Node, Long> logOffsets = new HashMap<>();

    public StallReport(ClusterState state) {
        this.state = state;
        state.nodes().forEach(node -> logOffsets.put(node.name(), node.output().size()));
    }

    /** Classifies a member that lags by its messages after a time. */
    public StallKind lagOf(Node member, long since, StallKind otherwise) {

        boolean addressed = false;
        boolean accepts = false;
        for (RaftEvent event : state.log().trace()) {
            if (event.time() > since && event instanceof RaftEvent.Sent sent) {
                RaftMessage message = sent.message();
                switch (message.type()) {
                    case APPEND, HEARTBEAT, SNAPSHOT ->
                        addressed |= message.to().equals(member.name());
                    case APPEND_RESPONSE, HEARTBEAT_RESPONSE, SNAPSHOT_RESPONSE ->
                        accepts |= message.from().equals(member.name()) && !message.rejected();
                    default -> {}
                }
            }
        }
        if (!addressed) {
            return StallKind.IGNORED_MEMBER;
        }
        return accepts ? otherwise : StallKind.REFUSING_MEMBER;
    }

    /** Records a stall as a failure, with the exceptions and blocked threads that may explain it. */
    public void record(StallKind kind, List<Node> nodes, String message) throws IOException {
        List<LoggedError> errors = new ArrayList<>();
        List<String> log = new ArrayList<>();

        for (Node node : nodes) {
            List<LoggedError> logged = exceptionsOf(node);
            // The report supplies the heading of the first node.
            if (!logged.isEmpty() && !node.equals(nodes.get(0))) {
                log.add("Log of " + node + ":");
            }
            logged.forEach(error -> log.add((error.duringHeal() ? "during" : "before") + " the heal: " + error.text()));
            errors.addAll(logged);
        }
        if (nodes.size() == 1) {
            log.addAll(leaderExceptionsAbout(nodes.get(0)));
        }
        log.addAll(NodeThreads.contention(state.nodes()));
        state.log()
                .fail(new Incident.Failed(
                        state.log().now(),
                        SystemFailure.NO_PROGRESS,
                        kind.signature(),
                        nodes.stream().map(Node::name).toList(),
                        message,
                        Incident.NodeFacts.NONE.withErrors(errors),
                        log));
    }

    /** Returns the exceptions that name a member, and that its leader has logged since its election. */
    private List<String> leaderExceptionsAbout(Node member) throws IOException {
        SteppedNode leader = latestLeader().orElse(null);
        if (leader == null || leader.name().equals(member)) {
            return List.of();
        }
        String sinceElection = leader.output().sinceCampaign();
        String id = state.application().map(all -> all.idOf(member)).orElse(member.name());
        return StallLog.exceptionsNaming(id, sinceElection).stream()
                .map(text -> "from its leader " + leader.name() + ": " + text)
                .toList();
    }

    /** Returns the leader of the latest term, even if it seems to have stepped down because its heartbeat is late. */
    private Optional<SteppedNode> latestLeader() {
        return state.log().roles().stream()
                .filter(change -> change.role() == RoleChange.Role.LEADER)
                .max(Comparator.comparingLong(RoleChange::term))
                .flatMap(change -> state.find(new Node(change.node())));
    }

    private List<LoggedError> exceptionsOf(Node name) throws IOException {
        Optional<SteppedNode> node = state.find(name).filter(SteppedNode::started);
        if (node.isEmpty()) {
            return List.of();
        }
        String all = node.get().output().ofRun();
        String during = node.get().output().ofRunSince(logOffsets.getOrDefault(name, 0L));
        return StallLog.exceptions(all.substring(0, Math.max(0, all.length() - during.length())), during);
    }
}
