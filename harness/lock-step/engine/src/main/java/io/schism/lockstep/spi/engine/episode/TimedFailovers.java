package io.schism.lockstep.spi.engine.episode;

import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.raft.RaftMessage;
import io.schism.core.spi.run.LockStepService.FailoverPlan;
import io.schism.core.spi.run.LockStepService.Failovers;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.cluster.HeldMessages;
import io.schism.lockstep.spi.engine.cluster.SetupOptions;
import io.schism.lockstep.spi.engine.cluster.SteppedClients.Invocation;
import io.schism.lockstep.spi.engine.cluster.SteppedCluster;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.steps.StepRunner;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Times the failovers of real servers as a discrete-event simulation: clocks advance and messages arrive in the order
 * of virtual time, and computing takes none. A failed leader is frozen until its successor has served a write. Single
 * use.
 */
public final class TimedFailovers implements Stepper.Script {
    private static final int TIMEOUTS_TO_RECOVER = 50;
    private static final int FAILOVERS_PER_PAUSE = 5;
    private static final int ELECTION_STEPS_PER_HEARTBEAT = 100;

    private record Arrival(long time, HeldMessages.Held held) {}

    private final FailoverPlan plan;
    private final SplittableRandom random;
    private final long heartbeat;
    private final long timeout;

    /** Servers that count ticks need their clock to move only once per tick. */
    private final boolean ticking;

    private final List<Duration> outages = new ArrayList<>();
    private final List<Boolean> pauses = new ArrayList<>();
    private boolean stuck;

    /** Prepares a measurement. Its budget begins once the cluster has formed. */
    public TimedFailovers(LockStep.Servers servers, FailoverPlan plan) {
        this.plan = plan;
        random = new SplittableRandom(plan.seed());
        heartbeat = servers.tick().toNanos();
        timeout = servers.electionTimeout().toNanos();
        ticking = servers.skipsMissedTicks();
    }

    @Override
    public SetupOptions setup() {
        return new SetupOptions(Math.floorMod(plan.seed(), 1000), /* replayable= */ false, /* checked= */ false);
    }

    @Override
    public void play(Stepper player) throws IOException {
        Deadline end = Deadline.after(plan.budget());
        Timeline timeline = new Timeline(player.steps());
        while (outages.size() < plan.failovers() && !end.passed() && !stuck) {
            if (!plan.pause().isZero() && outages.size() % FAILOVERS_PER_PAUSE == 0) {
                timeline.pauseLeader();
            }
            timeline.failLeader();
        }
        timeline.serve(() -> new Request.Read(false));
    }

    /** Returns what was measured in the episode that played this script. */
    public Failovers result(Episode episode) {
        CheckResult checked = episode.result();
        return stuck && checked.verdict() == Verdict.VALID
                ? new Failovers(
                        outages,
                        pauses,
                        Verdict.UNKNOWN,
                        "no request succeeded for " + TIMEOUTS_TO_RECOVER + " election timeouts")
                : new Failovers(outages, pauses, checked.verdict(), checked.reason());
    }

    /** The virtual time of one cluster, in nanoseconds. Nodes are known by their index. */
    private final class Timeline {
        private static final int NONE = -1;

        private final StepRunner steps;
        private final SteppedCluster cluster;
        private final ClusterState state;
        private final List<SteppedNode> nodes;
        private final List<Node> names;
        private final Queue<Arrival> network = new PriorityQueue<>(
                Comparator.comparingLong(Arrival::time).thenComparingLong(arrival -> arrival.held.id()));

        /** The messages that wait for the frozen node, or on a delayed link. */
        private final List<Arrival> backlog = new ArrayList<>();

        /** The links, each as its sender and its receiver, that deliver nothing until the frozen node thaws. */
        private final Set<List<Node>> delayed = new HashSet<>();

        /** An embedded node fires its timers at their exact times if its clock moves by at most a quarter of a tick. */
        private final long resolution = ticking ? heartbeat : heartbeat / 4;

        /** When the clock of each node last moved. */
        private final long[] moved;

        private long now;
        private long lastMessage = -1;
        private long term;
        private int leader;
        private int frozen = NONE;

        Timeline(StepRunner steps) {
            this.steps = steps;
            cluster = steps.cluster();
            state = steps.state();
            nodes = state.running();
            names = nodes.stream().map(SteppedNode::name).toList();
            moved = random.longs(nodes.size(), -resolution, 0).toArray();
        }

        void pauseLeader() throws IOException {
            runToRandomPhase();
            frozen = leader;
            long before = term;
            runFor(plan.pause().toNanos());
            catchUp(frozen);
            thaw();
            write();
            if (!stuck) {
                pauses.add(term != before);
            }
        }

        void failLeader() throws IOException {
            runToRandomPhase();
            if (plan.unevenLogs() && outages.size() % 2 == 1) {
                writeToBareMajority();
            }
            frozen = leader;
            long start = now;
            write();
            if (!stuck) {
                outages.add(Duration.ofNanos(now - start));
            }
            // Like a restarted process, it notices no pause, and its ticks have a new phase.
            moved[frozen] = now - random.nextLong(resolution);
            thaw();
        }

        /** Hits a random phase of the followers' timers, just after a write, as in a busy cluster. */
        private void runToRandomPhase() throws IOException {
            runFor(random.nextLong(ticking ? heartbeat : 2 * timeout));
            write();
        }

        /**
         * Leaves a random minority one write behind, so that its members cannot win the next election. This never
         * happens by itself, because in virtual time a leader sends to all followers at the same instant.
         */
        private void writeToBareMajority() throws IOException {
            random.ints(0, nodes.size())
                    .filter(node -> node != leader)
                    .distinct()
                    .limit((nodes.size() - 1) / 2)
                    .forEach(node -> delayed.add(List.of(names.get(leader), names.get(node))));
            write();
        }

        private void thaw() throws IOException {
            frozen = NONE;
            delayed.clear();
            network.addAll(backlog);
            backlog.clear();
            runFor(heartbeat);
        }

        private void write() throws IOException {
            serve(() -> state.clients().nextAppend(false));
        }

        /** Runs until a leader has served a request. Tries again with each new leader, and soon after an error. */
        void serve(Supplier<Request> request) throws IOException {
            long deadline = now + TIMEOUTS_TO_RECOVER * timeout;
            while (!stuck) {
                runUntil(deadline, () -> leader != frozen);
                stuck |= now >= deadline;
                if (stuck) {
                    return;
                }
                long asked = term;
                Invocation call = cluster.clients().invoke(nodes.get(leader), request.get());
                runUntil(deadline, () -> call.response().isPresent() || term != asked);
                if (call.succeeded()) {
                    return;
                }
                runFor(timeout / 40);
            }
        }

        private void runFor(long nanos) throws IOException {
            runUntil(now + nanos, () -> false);
        }

        private void runUntil(long end, BooleanSupplier done) throws IOException {
            for (collectMessages(); !stuck && !done.getAsBoolean(); collectMessages()) {
                int next = IntStream.range(0, nodes.size())
                        .filter(node -> node != frozen)
                        .reduce((one, other) -> moved[one] <= moved[other] ? one : other)
                        .orElseThrow();
                long tick = moved[next] + clockStep();
                long event = network.isEmpty() ? tick : Math.min(tick, network.element().time);
                now = Math.max(now, Math.min(event, end));
                if (event > end) {
                    return;
                } else if (event == tick) {
                    catchUp(next);
                } else {
                    deliver(network.remove());
                }
            }
        }

        /**
         * The messages of all timers in one step leave at the same moment. Coarse steps would blur which follower times
         * out first, and so cause split votes.
         */
        private long clockStep() {
            return ticking || leader != frozen ? resolution : heartbeat / ELECTION_STEPS_PER_HEARTBEAT;
        }

        private void catchUp(int node) throws IOException {
            cluster.advance(nodes.get(node), Duration.ofNanos(now - moved[node]));
            moved[node] = now;
        }

        private void deliver(Arrival arrival) throws IOException {
            Node to = arrival.held.message().to();
            int receiver = names.indexOf(to);
            if (receiver == frozen
                    || delayed.contains(List.of(arrival.held.message().from(), to))) {
                backlog.add(arrival);
                return;
            }
            if (!ticking) {
                catchUp(receiver);
            }
            var _ = steps.perform(state.messages().stepFor(arrival.held));
        }

        /** Puts the new messages on the network, and learns from them who leads. */
        private void collectMessages() {
            steps.requireWanted();
            stuck |= steps.ended();
            for (HeldMessages.Held held : state.messages().all()) {
                if (held.id() > lastMessage) {
                    lastMessage = held.id();
                    int from = names.indexOf(held.message().from());
                    Duration latency = plan.latencies()
                            .get(from)
                            .get(names.indexOf(held.message().to()));
                    network.add(new Arrival(now + latency.toNanos(), held));
                    held.message()
                            .raft()
                            .filter(raft -> raft.type() == RaftMessage.MessageType.APPEND && raft.term() > term)
                            .ifPresent(raft -> {
                                term = raft.term();
                                leader = from;
                            });
                }
            }
        }
    }
}
