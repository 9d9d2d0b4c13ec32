package io.schism.maelstromcli.internal.lab;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.raft.RaftRule;
import io.schism.maelstrom.spi.raft.RaftNetwork;
import io.schism.maelstromcli.internal.lab.LabNetwork.Copy;
import io.schism.maelstromcli.internal.lab.LabNetwork.Fate;
import io.schism.maelstromcli.internal.lab.LabNetwork.Rule;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.results.RoleChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of one case, as its script sees them. One thread runs the script, while those of the nodes call the
 * router's methods.
 */
final class LabCluster implements RaftNetwork.Router {
    /** The keys below this one are never {@linkplain #newKey new}. */
    static final long SHARED_KEYS = 3;

    /** Allows for about ten elections with the timeouts of Maelstrom's tutorial. */
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(30);

    /** Allows the {@link ProgressWatch} to reach a verdict with those timeouts. */
    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(60);

    /** The time that a node gets to handle one late message before the next. */
    private static final Duration PACE = Duration.ofMillis(20);

    private static final int POLLS_PER_CHECK = 20;

    /** The safety rules that do not concern logs. */
    private static final Set<String> ELECTION_RULES =
            Set.of(RaftRule.ONE_VOTE_PER_TERM.id(), RaftRule.ELECTED_BY_QUORUM.id(), RaftRule.ONE_LEADER_PER_TERM.id());

    private final long origin = System.nanoTime();
    private final LabTrace trace = new LabTrace();
    private final ElectionTimeouts timeouts = new ElectionTimeouts();
    private final List<Long> pollDelays = new ArrayList<>();
    private final LabNetwork network = new LabNetwork(this::nanos);
    private final List<Operation> operations = new ArrayList<>();
    private final Map<Integer, Operation> pending = new HashMap<>();
    private final LabCase labCase;
    private final RaftNetwork system;
    private final List<String> nodes;
    private final ProcessControl processes;
    private final BooleanSupplier cancelled;
    private final ProgressWatch progress;
    private Duration limit = Duration.ZERO;
    private long deadline = Long.MAX_VALUE;
    private List<String> connected = List.of();
    private Optional<LabViolation> failure = Optional.empty();
    private long polls;
    private int redelivered;
    private int restarts;
    private int requests;

    /** Ends one attempt at a case: timing did not allow its situation, which is nobody's fault. */
    static final class NotSetUpException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NotSetUpException(String reason) {
            super(reason, null, false, false);
        }

        static void require(boolean condition, String otherwise) {
            if (!condition) {
                throw new NotSetUpException(otherwise);
            }
        }
    }

    /** Ends a case, because nothing that follows could change its result. */
    static final class CaseOverException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        CaseOverException(String reason) {
            super(reason, null, false, false);
        }
    }

    /** A message that was sent. {@code next} is the {@linkplain #mark mark} right after it. */
    record Seen(RaftEvent.Sent event, int next) {
        RaftMessage message() {
            return event.message();
        }

        long time() {
            return event.time();
        }
    }

    /**
     * What a case recorded.
     *
     * @param violations those that count in the case's stage, the earliest first
     * @param deferred those that count in a later stage
     */
    record Recorded(
            boolean untranslated,
            History history,
            List<FaultPeriod> faults,
            List<RoleChange> roles,
            List<LabViolation> violations,
            List<LabViolation> deferred,
            Optional<CheckResult> coverage,
            CaseOutcome.Effort effort) {}

    LabCluster(
            LabCase labCase,
            RaftNetwork system,
            List<String> nodes,
            ProcessControl processes,
            BooleanSupplier cancelled) {
        this.labCase = labCase;
        this.system = system;
        this.nodes = nodes;
        this.processes = processes;
        this.cancelled = cancelled;
        this.progress = new ProgressWatch(nodes);
    }

    long nanos() {
        return System.nanoTime() - origin;
    }

    /** Makes every wait end after this much time from now. */
    synchronized void limit(Duration time) {
        limit = time;
        renewLimit();
    }

    /** Starts the time limit again. */
    synchronized void renewLimit() {
        deadline = nanos() + limit.toNanos();
    }

    synchronized boolean outOfTime() {
        return nanos() >= deadline;
    }

    @Override
    public synchronized void observe(RaftEvent event) {
        trace.accept(event);
        timeouts.accept(event);
        progress.accept(event);
    }

    @Override
    public synchronized void route(RaftNetwork.InTransit message) {
        progress.active(message.from());
        network.route(message);
    }

    List<String> nodes() {
        return nodes;
    }

    List<String> except(String... excluded) {
        return nodes.stream().filter(node -> !List.of(excluded).contains(node)).toList();
    }

    synchronized <T> T query(Function<LabTrace, T> question) {
        return question.apply(trace);
    }

    synchronized LabTrace.Leader leader() {
        return trace.leader();
    }

    synchronized void heal() {
        connected = nodes;
        network.apply(Optional.empty());
    }

    synchronized void partition(Collection<String> minority) {
        List<String> majority = except(minority.toArray(String[]::new));
        connected = majority;
        List<List<String>> cut = new ArrayList<>();
        minority.forEach(one ->
                majority.forEach(other -> cut.addAll(List.of(List.of(one, other), List.of(other, one)))));
        network.apply(Optional.of(new Rule(
                "partition " + String.join(",", minority) + " | " + String.join(",", majority),
                cut,
                message -> Fate.deliverIf(minority.contains(message.from()) == minority.contains(message.to())))));
    }

    /** Decides the fate of each Raft message from now on, and drops all others. */
    synchronized void filter(String name, Function<RaftMessage, Fate> fate) {
        connected = List.of();
        network.apply(Optional.of(
                new Rule(name, List.of(), message -> message.raft().map(fate).orElse(Fate.DROP))));
    }

    synchronized void release(RaftMessage message) {
        network.release(message);
    }

    /** Delivers some of the earlier messages to a node that pass a test, one by one, and returns how many. */
    synchronized int redeliver(Copy copy, String node, Predicate<RaftMessage> test) {
        long begun = nanos();
        int count = 0;
        try {
            for (RaftNetwork.InTransit message : network.select(copy, test.and(m -> m.to().equals(node)))) {
                count += network.redeliver(message) ? 1 : 0;
                pause(PACE);
            }
        } finally {
            redelivered += count;
            if (count > 0) {
                String what = Formats.count(count, copy == Copy.LATE ? "late message" : "duplicate");
                network.record(
                        "message",
                        Effect.INTERCEPTS_MESSAGES,
                        "deliver " + what + " to " + node,
                        List.of(),
                        List.of(),
                        begun,
                        what);
            }
        }
        return count;
    }

    /** Delivers a message that was dropped, or has been delivered before. */
    synchronized void redeliver(RaftMessage message) {
        network.redeliver(message);
    }

    boolean storesData() {
        return system.storesData();
    }

    /** Kills a node and starts it again. Messages to it wait until it has responded to {@code init}. */
    void restart(String node) {
        long begun = nanos();
        processes.kill(new Node(node));
        processes.start(new Node(node));
        synchronized (this) {
            restarts++;
            network.restarted(node);
            network.record("kill", Effect.KILLS, "kill " + node, List.of(node), List.of(), begun, "it exited");
        }
    }

    /** Writes a value that is never written again. */
    synchronized CompletableFuture<Operation> write(String node, long key) {
        return request(node, "write", key, requests + 1L);
    }

    synchronized CompletableFuture<Operation> read(String node, long key) {
        return request(node, "read", key, null);
    }

    /** Returns a key that no request has used. */
    synchronized long newKey() {
        return SHARED_KEYS + requests;
    }

    private CompletableFuture<Operation> request(String node, String f, long key, @Nullable Long value) {
        Operation invocation = new Operation(0, 0, requests++, Operation.Type.INVOKE, f, key, value, null, node);
        pending.put(invocation.process(), invocation);
        append(invocation);
        return system.request(invocation).thenApply(this::complete);
    }

    private synchronized Operation complete(Operation completion) {
        if (pending.remove(completion.process()) != null) {
            append(completion);
        }
        return completion;
    }

    private void append(Operation operation) {
        operations.add(operation.withIndex(operations.size()).withTime(nanos()));
    }

    /** Returns the position of the next message to be sent. */
    synchronized int mark() {
        return trace.sent().size();
    }

    synchronized List<RaftEvent.Sent> sentSince(int mark) {
        return List.copyOf(trace.sent().subList(mark, mark()));
    }

    synchronized List<ElectionTimeouts.Timeout> timeoutsSince(long time) {
        return timeouts.since(time);
    }

    /** Returns the 95th percentile of how late the lab's polls have woken up, in nanoseconds. */
    synchronized long schedulingDelay() {
        return pollDelays.stream()
                .sorted()
                .skip(pollDelays.size() * 95L / 100)
                .findFirst()
                .orElse(0L);
    }

    /** Returns the first message from a mark on that passes a test, and waits for it if necessary. */
    synchronized Seen awaitSent(String what, int mark, Predicate<RaftMessage> test) {
        List<RaftEvent.Sent> sent = trace.sent();
        int[] next = {mark};
        await(what, () -> {
            while (next[0] < sent.size() && !test.test(sent.get(next[0]).message())) {
                next[0]++;
            }
            return next[0] < sent.size();
        });
        return new Seen(sent.get(next[0]), next[0] + 1);
    }

    /**
     * Waits for a condition, during whose evaluation no message is sent.
     *
     * @param what completes the sentence "timed out waiting for"
     * @throws NotSetUpException if that takes too long
     * @throws CaseOverException if a rule is broken, a node has exited, or a message was not understood
     */
    synchronized void await(String what, BooleanSupplier condition) {
        await(what, STEP_TIMEOUT, condition);
    }

    /** Waits for a condition, but only for a while, which must be short. */
    synchronized void pause(Duration time, BooleanSupplier until) {
        long end = nanos() + time.toNanos();
        await("the nodes to react", () -> until.getAsBoolean() || nanos() > end);
    }

    void pause(Duration time) {
        pause(time, () -> false);
    }

    /**
     * Waits for something that a correct cluster achieves, unless a {@linkplain #filter filter} is in its way.
     *
     * @param obstacle says what is missing, given the nodes that are connected
     */
    synchronized void awaitProgress(
            String what,
            BiFunction<ReplicationProgress, List<String>, Optional<ReplicationProgress.Obstacle>> obstacle,
            BooleanSupplier condition) {
        progress.expect(connected, replication -> obstacle.apply(replication, connected));
        try {
            await(what, connected.isEmpty() ? STEP_TIMEOUT : PROGRESS_TIMEOUT, condition);
        } finally {
            progress.rest();
        }
    }

    private synchronized void await(String what, Duration timeout, BooleanSupplier condition) {
        long end = Math.min(deadline, nanos() + timeout.toNanos());
        while (!condition.getAsBoolean()) {
            if (polls++ % POLLS_PER_CHECK == 0) {
                requireUndecided();
            }
            if (nanos() >= end) {
                throw new NotSetUpException("timed out waiting for " + what
                        + progress.suspicion()
                                .map(diagnosis -> "; so far, " + diagnosis)
                                .orElse(""));
            }
            long before = nanos();
            try {
                wait(ProgressWatch.TICK.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CaseOverException("the lab was stopped");
            }
            pollDelays.add(nanos() - before - ProgressWatch.TICK.toNanos());
            if (allReady()) {
                progress.tick(nanos() - before).ifPresent(stall -> fail(stall.violation(nanos())));
            }
        }
    }

    boolean allReady() {
        return nodes.stream().map(Node::new).allMatch(system::isReady);
    }

    /** Ends the case with a violation that the trace alone does not show, unless an earlier one explains it. */
    synchronized void fail(LabViolation violation) {
        requireUndecided();
        failure = Optional.of(violation);
        throw new CaseOverException("the case ended at its first violation");
    }

    /** Records the dropped messages as lost. Call this after the script, while the nodes run. */
    synchronized void loseDropped() {
        network.lose(message -> true);
    }

    private void requireUndecided() {
        if (cancelled.getAsBoolean()) {
            throw new CaseOverException("the lab was stopped");
        } else if (trace.gap().isPresent()) {
            throw new CaseOverException(trace.gap().get());
        } else if (trace.violations().anyMatch(this::counts) || exited().isPresent()) {
            throw new CaseOverException("the case ended at its first violation");
        }
    }

    /** A leader that begins its term with an entry can break a rule of replication without any client. */
    private boolean counts(LabViolation violation) {
        return !labCase.isIn(LabStage.ELECTIONS)
                || ELECTION_RULES.contains(violation.anomaly().id());
    }

    private List<LabViolation> explained(Stream<LabViolation> violations) {
        return violations
                .sorted(Comparator.comparingLong(LabViolation::time))
                .map(trace::withRequests)
                .toList();
    }

    /** Returns a node whose process has exited by itself. */
    Optional<Node> exited() {
        return nodes.stream()
                .map(Node::new)
                .filter(node -> processes.state(node) == ProcessControl.State.DEAD)
                .findFirst();
    }

    /** Ends the faults and the open requests, and returns the records. Call this once the nodes have stopped. */
    synchronized Recorded finish() {
        network.apply(Optional.of(new Rule("", List.of(), message -> Fate.HOLD)));
        List.copyOf(pending.values()).forEach(open -> complete(open.withType(Operation.Type.INFO)));
        return new Recorded(
                trace.gap().isPresent(),
                History.of(operations),
                network.faults(),
                trace.roles(),
                explained(Stream.concat(trace.violations().filter(this::counts), failure.stream())),
                explained(trace.violations().filter(violation -> !counts(violation))),
                trace.coverage(),
                new CaseOutcome.Effort(
                        trace.roles().stream()
                                .filter(change -> change.role() == RoleChange.Role.LEADER)
                                .count(),
                        redelivered,
                        restarts));
    }
}
