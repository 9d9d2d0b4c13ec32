package io.schism.explore.internal.engine;

import io.schism.api.system.LockStep.Request;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.spi.Formats;
import io.schism.explore.internal.engine.SteppedClients.Invocation;
import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.explore.internal.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.results.Incident;
import io.schism.results.Incident.LoggedError;
import io.schism.results.Incident.StallKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The step {@code heal}. In each round, every node gets one tick, and all messages are delivered; without a leader, the
 * nodes take turns to time out. The cluster has recovered when it has acknowledged a new write, and every member has
 * returned that write. The members then report their configurations. Not thread-safe.
 */
final class FinalHeal {
    /** At least 15 election timeouts. */
    private static final int MAX_ROUNDS = 150;

    /** Ends an exchange of messages that never would. All rounds of a healthy cluster take fewer steps. */
    private static final int MAX_STEPS = 10_000;

    /** Requests are repeated after this many rounds, because one that reached a stale leader may never complete. */
    private static final int ROUNDS_PER_ATTEMPT = 2;

    /** After this many attempts, a node keeps its turn to time out for {@link #LONG_TURN} attempts. */
    private static final int SHORT_TURNS = 20;

    private static final int LONG_TURN = 3;

    private final Stepper stepper;
    private final SteppedCluster cluster;
    private final List<Invocation> writes = new ArrayList<>();
    private final List<Invocation> reads = new ArrayList<>();
    private final Set<Node> members = new TreeSet<>();
    private final Set<Node> behind = new TreeSet<>();
    private final Map<Node, Long> logOffsets = new HashMap<>();
    private Optional<Invocation> acknowledged = Optional.empty();

    FinalHeal(Stepper stepper, SteppedCluster cluster) {
        this.stepper = stepper;
        this.cluster = cluster;
    }

    void run() throws IOException {
        cluster.log.milestone("the network healed");
        long start = (stepper.length() + 1) * EpisodeLog.STEP_NANOS;
        cluster.messages.clear();
        cluster.nodes().forEach(node -> logOffsets.put(node.name(), cluster.outputSize(node)));
        for (SteppedNode node : stepper.running()) {
            stepper.perform(ScheduleStep.of(StepKind.SYNC, node.name()));
        }
        long budget = stepper.performed() + MAX_STEPS;
        int round = 0;
        for (; round < MAX_ROUNDS && stepper.performed() < budget && !stepper.ended(); round++) {
            // A long tick shortens the wait for the servers' slow retries.
            for (SteppedNode node : stepper.running()) {
                stepper.perform(ScheduleStep.of(stepper.longestTick(), node.name()));
                stepper.drain();
            }
            if (round % ROUNDS_PER_ATTEMPT == 0) {
                attempt(round / ROUNDS_PER_ATTEMPT);
            }
            if (recovered()) {
                for (SteppedNode node : stepper.running()) {
                    if (members.contains(node.name())) {
                        cluster.recordConfiguration(node.name());
                    }
                }
                return;
            }
        }
        if (!stepper.ended()) {
            reportStall(round, start);
        }
    }

    private void attempt(int number) throws IOException {
        for (Node node : stepper.joining()) {
            stepper.perform(ScheduleStep.of(StepKind.JOIN, node));
        }
        List<SteppedNode> running = stepper.running();
        if (acknowledgedWrite().isEmpty()
                && !running.isEmpty()
                && running.stream().noneMatch(SteppedNode::leads)) {
            // With equal timeouts, a node that cannot win could be the first to campaign forever.
            for (SteppedNode node : running) {
                if (node.trustsLeader()) {
                    stepper.perform(ScheduleStep.of(StepKind.WAIT, node.name()));
                }
            }
            stepper.perform(ScheduleStep.of(
                    StepKind.TIMEOUT,
                    running.get(turnToTimeOut(number, running.size())).name()));
            stepper.drain();
            // Any delivery can make a node exit.
            running = stepper.running();
        }
        if (acknowledgedWrite().isEmpty() && !running.isEmpty()) {
            // A node may take itself for the leader without being one, so every other attempt goes round.
            SteppedNode target = running.stream()
                    .filter(node -> node.leads() && number % 2 == 0)
                    .findFirst()
                    .orElse(running.get(number / 2 % running.size()));
            writes.add(cluster.invoke(target, cluster.clients.nextAppend(false)));
            stepper.drain();
        }
        Optional<Invocation> write = acknowledgedWrite();
        if (write.isEmpty()) {
            return;
        }
        SteppedNode writer = cluster.find(write.get().node).orElseThrow();
        if (acknowledged.isEmpty() && !writer.running()) {
            writes.remove(write.get()); // it cannot name the members that must apply the write
            return;
        } else if (acknowledged.isEmpty()) {
            acknowledged = write;
            members.addAll(cluster.members(writer));
            behind.addAll(members);
        } else {
            forgetRemovedMembers();
        }
        for (SteppedNode node : stepper.running()) {
            if (node.running() && behind.contains(node.name())) {
                // Learners serve only local reads. One linearizable read shows whether a write was lost.
                reads.add(cluster.invoke(node, new Request.Read(!node.equals(writer) || node.removalRequested)));
                stepper.drain();
            }
        }
    }

    /**
     * Returns which of the running nodes times out in an attempt. Strict rotation can repeat a split vote forever, which
     * randomized timeouts would not: a node that cannot win takes the votes of each term just before one that could.
     */
    private static int turnToTimeOut(int attempt, int nodes) {
        return (attempt < SHORT_TURNS ? attempt : attempt / LONG_TURN) % nodes;
    }

    /** A removal that was waiting for a leader can be committed after the write, and end the member before it has read. */
    private void forgetRemovedMembers() throws IOException {
        Optional<SteppedNode> witness = stepper.running().stream()
                .filter(node ->
                        members.contains(node.name()) && !behind.contains(node.name()) && !node.removalRequested)
                .findFirst();
        if (witness.isPresent()) {
            Set<Node> current = cluster.members(witness.get());
            cluster.nodes().stream()
                    .filter(node -> node.removalRequested && !current.contains(node.name()))
                    .forEach(node -> members.remove(node.name()));
            behind.retainAll(members);
        }
    }

    private Optional<Invocation> acknowledgedWrite() {
        return writes.stream().filter(Invocation::succeeded).findFirst();
    }

    private boolean recovered() {
        if (acknowledged.isEmpty()) {
            return false;
        }
        long element = ((Request.Append) acknowledged.get().request).element();
        reads.stream().filter(read -> read.elements().contains(element)).forEach(read -> behind.remove(read.node));
        return behind.isEmpty();
    }

    private void reportStall(int rounds, long start) throws IOException {
        List<Node> nodes = acknowledged.isEmpty()
                ? stepper.running().stream().map(SteppedNode::name).toList()
                : List.copyOf(behind);
        List<String> names = nodes.stream().map(Node::name).toList();
        StallKind kind = StallKind.CLUSTER;
        String stall = "no write succeeded";
        if (acknowledged.isPresent()) {
            kind = names.stream().allMatch(name -> IgnoredLearner.in(cluster.log.trace, start, name))
                    ? StallKind.IGNORED_LEARNER
                    : StallKind.MEMBER;
            stall = String.join(", ", names) + " did not apply a new write";
        } else if (IdleLeader.in(cluster.log.trace, start)) {
            kind = StallKind.IDLE_LEADER;
        } else if (nodes.size() > 1 && stepper.running().stream().noneMatch(SteppedNode::leads)) {
            kind = StallKind.NO_LEADER;
            stall = "no node became a working leader";
        }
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
        cluster.failures.add(new Incident.Failed(
                cluster.log.now(),
                SystemFailure.NO_PROGRESS,
                kind.signature(),
                names,
                stall + " in " + Formats.count(rounds, "heartbeat interval") + ", although every message was delivered",
                (names.size() == 1 ? facts(names.get(0)) : Incident.NodeFacts.NONE).withErrors(errors),
                log));
    }

    private Incident.NodeFacts facts(String node) {
        Long snapshot = null;
        for (RaftEvent event : cluster.log.trace) {
            if (event instanceof RaftEvent.Sent sent
                    && sent.message().from().equals(node)
                    && sent.message().type() == MessageType.SNAPSHOT_RESPONSE
                    && !sent.message().rejected()) {
                snapshot = sent.message().index();
            }
        }
        return Incident.NodeFacts.stuckInLockStep(snapshot);
    }

    private List<LoggedError> exceptionsOf(Node name) throws IOException {
        Optional<SteppedNode> node = cluster.find(name).filter(found -> found.started);
        if (node.isEmpty()) {
            return List.of();
        }
        String all = cluster.output(node.get(), node.get().logOffset);
        String during = cluster.output(node.get(), Math.max(node.get().logOffset, logOffsets.getOrDefault(name, 0L)));
        return StallLog.exceptions(all.substring(0, Math.max(0, all.length() - during.length())), during);
    }
}
