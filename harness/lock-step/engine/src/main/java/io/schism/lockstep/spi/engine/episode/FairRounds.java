package io.schism.lockstep.spi.engine.episode;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.SystemFailure;
import io.schism.lockstep.spi.engine.checks.StallReport;
import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.cluster.SteppedCluster;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.steps.StepRunner;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.run.Incident.StallKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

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

    private final StepRunner steps;
    private final SteppedCluster cluster;
    private final ClusterState state;
    private final EpisodeLog log;
    private final StallReport stalls;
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
    FairRounds(StepRunner steps) throws IOException {
        this.steps = steps;
        cluster = steps.cluster();
        state = steps.state();
        log = state.log();
        log.milestone("the network healed");
        cluster.dropAll();
        steps.endFaults();
        stalls = new StallReport(state);
        for (SteppedNode node : state.running()) {
            steps.perform(ScheduleStep.of(StepKind.SYNC, node.name()));
        }
        budget = steps.performed() + MAX_STEPS;
        sentBefore = state.messages().sent();
    }

    /** Runs another round, and returns false if none is left or the episode has ended. */
    boolean next() throws IOException {
        // A long tick shortens the wait for the servers' slow retries.
        return next(steps.longestTick());
    }

    /** Like {@link #next()}, with the given step of time. */
    boolean next(StepKind tick) throws IOException {
        if (count() == MAX_ROUNDS || loops()) {
            return false;
        }
        boolean unthrottled = congestedRounds >= MAX_CONGESTED_ROUNDS;
        long novel = state.messages().novel();
        boolean backlogged = state.messages().all().size() > MAX_BACKLOG_OF_LOOP;
        if (unthrottled) {
            steps.unthrottle();
        }
        starts.add(log.now());
        for (SteppedNode node : state.running()) {
            steps.perform(ScheduleStep.of(tick, node.name()));
            steps.drain();
        }
        boolean congested = !state.messages().all().isEmpty();
        congestedRounds += congested ? 1 : 0;
        futile = unthrottled && !backlogged && congested && state.messages().novel() == novel;
        return !steps.ended();
    }

    /** Returns whether an endless exchange of messages has ended the rounds early. */
    boolean loops() {
        boolean flooded = count() >= MAX_CONGESTED_ROUNDS && state.messages().sent() - sentBefore >= MAX_MESSAGES;
        boolean timersHaveFired = count()
                > TIMEOUTS_BEFORE_LOOP
                        * state.servers()
                                .electionTimeout()
                                .dividedBy(state.servers().tick());
        return count() < MAX_ROUNDS && (((futile || flooded) && timersHaveFired) || steps.performed() >= budget);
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
        for (Node node : state.namesOf(SteppedNode::mayJoin)) {
            steps.perform(ScheduleStep.of(StepKind.JOIN, node));
        }
    }

    /**
     * Lets one node time out, unless there may be a leader: a needless election would repair its stalls. With equal
     * timeouts, a node that cannot win could be the first to campaign forever. Strict rotation can repeat a split vote
     * forever too, so the turns become longer.
     */
    void elect() throws IOException {
        List<SteppedNode> running = state.running();
        if (running.isEmpty() || mayHaveLeader()) {
            return;
        }
        for (SteppedNode node : running) {
            if (node.trustsLeader()) {
                steps.perform(ScheduleStep.of(StepKind.WAIT, node.name()));
            }
        }
        int turn = attempt() < SHORT_TURNS ? attempt() : attempt() / LONG_TURN;
        steps.perform(ScheduleStep.of(
                StepKind.TIMEOUT, running.get(turn % running.size()).name()));
        steps.drain();
    }

    /** Returns whether a node leads, or may turn out to do so with its next tick. */
    boolean mayHaveLeader() {
        return state.running().stream()
                .anyMatch(node -> node.leads() || node.role().missedOneHeartbeat());
    }

    /** Classifies a member that lags by its messages in the second half of the rounds. */
    StallKind lagOf(Node member, StallKind otherwise) {
        return stalls.lagOf(member, starts.get(count() / 2), otherwise);
    }

    /**
     * Ends the episode with a stall, which a clause such as {@code no write succeeded} describes. If a node has logged
     * a fatal error, its crash is reported instead.
     */
    void reportStall(StallKind kind, List<Node> nodes, String clause) throws IOException {
        for (SteppedNode node : state.running()) {
            cluster.killAfterFatalError(node);
        }
        if (log.failures().stream().anyMatch(failure -> failure.kind() == SystemFailure.CRASH)) {
            return;
        }
        stalls.record(
                loops() ? StallKind.MESSAGE_LOOP : kind,
                nodes,
                clause + " in " + Formats.count(count(), "heartbeat interval") + ", although every "
                        + (state.messages().cutLinks().isEmpty() ? "" : "other ") + "message was delivered");
    }
}
