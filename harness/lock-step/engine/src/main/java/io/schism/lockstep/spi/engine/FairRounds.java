package io.schism.lockstep.spi.engine;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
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

/**
 * Runs a cluster without faults, for the steps {@code settle} and {@code heal}. In each round, every node gets one
 * tick, and all messages are delivered. Not thread-safe.
 */
final class FairRounds {

    /** At least 15 election timeouts. */
    private static final int MAX_ROUNDS = 150;

    /** After this many rounds that have left messages waiting, throttling ends so that a long transfer can finish. */
    private static final int MAX_CONGESTED_ROUNDS = 30;

    /** The number of steps after which an exchange is a message loop. A healthy cluster takes fewer in all rounds. */
    private static final int MAX_STEPS = 10_000;

    /** A longer backlog may hold the chunks of a snapshot, whose responses are all alike. */
    private static final int MAX_BACKLOG_OF_LOOP = 100;

    /** For how many election timeouts a timer may still end an exchange that only repeats itself. */
    private static final int TIMEOUTS_BEFORE_LOOP = 3;

    /** A node in a busy loop can send far more messages than throttled rounds deliver. */
    private static final int MAX_MESSAGES = 10_000;

    /** After this many attempts, a node keeps its turn to time out for {@link #LONG_TURN} attempts. */
    private static final int SHORT_TURNS = 20;

    private static final int LONG_TURN = 3;

    private final Stepper stepper;
    private final SteppedCluster cluster;
    private final Map<Node, Long> logOffsets = new HashMap<>();
    private final long budget;
    private final long sentBefore;
    private int congestedRounds;

    /**
     * Whether a round without throttling has only repeated earlier messages, and has still not ended their exchange.
     */
    private boolean futile;

    /** The time at which each round began. */
    private final List<Long> starts = new ArrayList<>();

    /** Drops the waiting messages, and ends all faults. */
    FairRounds(Stepper stepper, SteppedCluster cluster) throws IOException {
        this.stepper = stepper;
        this.cluster = cluster;
        cluster.log.milestone("the network healed");
        cluster.messages.clear();
        stepper.endFaults();
        cluster.nodes().forEach(node -> logOffsets.put(node.name(), cluster.outputSize(node)));
        for (SteppedNode node : stepper.running()) {
            stepper.perform(ScheduleStep.of(StepKind.SYNC, node.name()));
        }
        budget = stepper.performed() + MAX_STEPS;
        sentBefore = cluster.messages.sent();
    }

    /** Runs another round, and returns false if none is left or the episode has ended. */
    boolean next() throws IOException {
        // A long tick shortens the wait for the servers' slow retries.
        return next(stepper.time.longestTick());
    }

    /** Like {@link #next()}, with the given step of time. */
    boolean next(StepKind tick) throws IOException {
        if (count() == MAX_ROUNDS || loops()) {
            return false;
        }
        boolean unthrottled = congestedRounds >= MAX_CONGESTED_ROUNDS;
        long novel = cluster.messages.novelty.count();
        boolean backlogged = cluster.messages.all().size() > MAX_BACKLOG_OF_LOOP;
        if (unthrottled) {
            stepper.delivery.unthrottle();
        }
        starts.add(cluster.log.now());
        for (SteppedNode node : stepper.running()) {
            stepper.perform(ScheduleStep.of(tick, node.name()));
            stepper.drain();
        }
        boolean congested = !cluster.messages.all().isEmpty();
        congestedRounds += congested ? 1 : 0;
        futile = unthrottled && !backlogged && congested && cluster.messages.novelty.count() == novel;
        return !stepper.ended();
    }

    /** Returns whether an endless exchange of messages has ended the rounds early. */
    boolean loops() {
        boolean flooded = count() >= MAX_CONGESTED_ROUNDS && cluster.messages.sent() - sentBefore >= MAX_MESSAGES;
        boolean timersHaveFired = count()
                > TIMEOUTS_BEFORE_LOOP * cluster.servers.electionTimeout().dividedBy(cluster.servers.tick());
        return count() < MAX_ROUNDS && (((futile || flooded) && timersHaveFired) || stepper.performed() >= budget);
    }

    /** Returns the number of rounds so far. */
    int count() {
        return starts.size();
    }

    /** Returns whether to send requests in this round. They are repeated, because a stale leader may never respond. */
    boolean attempts() {
        return count() % 2 == 1;
    }

    /** Returns the number of the current attempt, counted from 0. */
    int attempt() {
        return (count() - 1) / 2;
    }

    /** Starts the nodes that have been added. */
    void join() throws IOException {
        for (Node node : stepper.joining()) {
            stepper.perform(ScheduleStep.of(StepKind.JOIN, node));
        }
    }

    /**
     * Lets one node time out, unless there may be a leader: a needless election would repair its stalls. With equal
     * timeouts, a node that cannot win could be the first to campaign forever. Strict rotation can repeat a split vote
     * forever too, so the turns become longer.
     */
    void elect() throws IOException {
        List<SteppedNode> running = stepper.running();
        if (running.isEmpty() || mayHaveLeader()) {
            return;
        }
        for (SteppedNode node : running) {
            if (node.trustsLeader()) {
                stepper.perform(ScheduleStep.of(StepKind.WAIT, node.name()));
            }
        }
        int turn = attempt() < SHORT_TURNS ? attempt() : attempt() / LONG_TURN;
        stepper.perform(ScheduleStep.of(
                StepKind.TIMEOUT, running.get(turn % running.size()).name()));
        stepper.drain();
    }

    /** Returns whether a node leads, or may turn out to do so with its next tick. */
    boolean mayHaveLeader() {
        return stepper.running().stream().anyMatch(node -> node.leads() || node.missedOneHeartbeat);
    }

    /** Classifies a member that lags by its messages in the second half of the rounds. */
    StallKind lagOf(Node member, StallKind otherwise) {
        long since = starts.get(count() / 2);
        boolean addressed = false;
        boolean accepts = false;
        for (RaftEvent event : cluster.log.trace) {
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

    /**
     * Ends the episode with a stall, which a clause such as {@code no write succeeded} describes. If a node has logged
     * a fatal error, its crash is reported instead.
     */
    void reportStall(StallKind kind, List<Node> nodes, String clause) throws IOException {
        for (SteppedNode node : stepper.running()) {
            NodeExits.recordFatalError(cluster, node);
        }
        if (cluster.failures.stream().anyMatch(failure -> failure.kind() == SystemFailure.CRASH)) {
            return;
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
        if (nodes.size() == 1) {
            log.addAll(leaderExceptionsAbout(nodes.get(0)));
        }
        log.addAll(cluster.threads.contention());
        cluster.failures.add(new Incident.Failed(
                cluster.log.now(),
                SystemFailure.NO_PROGRESS,
                (loops() ? StallKind.MESSAGE_LOOP : kind).signature(),
                nodes.stream().map(Node::name).toList(),
                clause + " in " + Formats.count(count(), "heartbeat interval") + ", although every "
                        + (cluster.messages.cutLinks().isEmpty() ? "" : "other ") + "message was delivered",
                Incident.NodeFacts.NONE.withErrors(errors),
                log));
    }

    /** Returns the exceptions that name a member, and that its leader has logged since its election. */
    private List<String> leaderExceptionsAbout(Node member) throws IOException {
        SteppedNode leader = latestLeader().orElse(null);
        if (leader == null || leader.name().equals(member)) {
            return List.of();
        }
        String sinceElection = cluster.output(leader, Math.max(leader.logOffset, leader.campaignLogOffset));
        String id = cluster.application.map(all -> all.idOf(member)).orElse(member.name());
        return StallLog.exceptionsNaming(id, sinceElection).stream()
                .map(text -> "from its leader " + leader.name() + ": " + text)
                .toList();
    }

    /** Returns the leader of the latest term, even if it seems to have stepped down because its heartbeat is late. */
    private Optional<SteppedNode> latestLeader() {
        return cluster.log.roles.stream()
                .filter(change -> change.role() == RoleChange.Role.LEADER)
                .max(Comparator.comparingLong(RoleChange::term))
                .flatMap(change -> cluster.find(new Node(change.node())));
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
