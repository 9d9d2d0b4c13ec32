package io.schism.core.internal.progress;

import io.schism.api.spi.event.RunEvent;
import io.schism.api.spi.event.RunEvent.OperationRecorded;
import io.schism.api.spi.event.RunEvent.ReplicaObserved;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Guarantee;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.PendingInvocations;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.checkers.spi.history.GeneratedCall;
import io.schism.checkers.spi.replica.Observation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Checks that a stable leader responds to every write that it has accepted. A timeout alone shows nothing, because the
 * machine may be slow. It counts only if the leader kept its term, no fault affected it, it acknowledged a write that
 * was sent at least a second later, and none of its acknowledgments of that time took as long. Followers are exempt,
 * because Raft may drop what they forward. So is the first call of a process, or its first after an outage, which may
 * still be waiting for its connection. Retains the terms, the slow periods and the writes that were overtaken.
 * Thread-safe.
 */
public final class UnansweredWrites {

    /** The writes that take one request. Others may be loops in the client. */
    private static final Set<String> WRITES = Set.of("put", "write");

    private static final Set<Effect> STOPPING =
            Set.of(Effect.KILLS, Effect.RESTARTS, Effect.SUSPENDS, Effect.LOSES_UNSYNCED);

    private static final long OVERTAKING_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_SUSPECTS = 10_000;
    private static final int MAX_VALUE_LENGTH = 1_000;

    private static final ExemptionRule MAY_BE_DROPPED = new ExemptionRule(
            "write-may-be-dropped",
            "the write that timed out was large, needed a new connection, or was not overtaken at a stable, prompt leader");

    private final GuaranteeTally answered = new GuaranteeTally("writes-answered");
    private final FaultTimeline faults = new FaultTimeline();
    private final PendingInvocations pending = new PendingInvocations();
    private final Map<String, Operation> latestAnswered = new HashMap<>();
    private final Map<Integer, String> connectedTo = new HashMap<>();
    private final Map<Long, Term> terms = new HashMap<>();
    private final Map<String, Deque<SlowPeriod>> slowPeriods = new HashMap<>();
    private final List<Suspect> suspects = new ArrayList<>();

    /** The period in which a node is known to have led a term, in nanoseconds. */
    private record Term(String leader, long from, long to) {}

    /** A period in which a node, or the clients, delayed writes that were acknowledged in the end, in nanoseconds. */
    private record SlowPeriod(long from, long to) {}

    private record Suspect(String node, Operation invocation, Operation timeout, Operation later) {}

    /** Consumes the next event of the run. */
    public synchronized void accept(RunEvent event) {
        if (event instanceof OperationRecorded recorded) {
            faults.accept(recorded.operation());
            if (WRITES.contains(recorded.operation().f())) {
                acceptWrite(recorded.operation());
            }
            noteConnection(recorded.operation());
        } else if (event instanceof ReplicaObserved observed
                && observed.observation() instanceof Observation.Status status
                && status.coherent()
                && status.leads()) {
            terms.merge(
                    status.term(),
                    new Term(
                            status.node(),
                            status.occasion().responseTime(),
                            status.occasion().requestTime()),
                    (first, last) -> new Term(first.leader, first.from, last.to));
        }
    }

    private void acceptWrite(Operation operation) {
        if (operation.type() == Operation.Type.INVOKE) {
            if (!GeneratedCall.isValueOf(operation)) {
                pending.add(operation);
            }
            return;
        }
        Operation invocation = pending.complete(operation);
        String node = operation.node();
        if (invocation == null || node == null) {
            return;
        }
        Operation later = latestAnswered.getOrDefault(node, invocation);
        if (operation.type() == Operation.Type.OK) {
            answered.checked();
            noteLatency(node, invocation.time(), operation.time());
        }
        if (operation.type() == Operation.Type.OK && invocation.time() >= later.time()) {
            latestAnswered.put(node, invocation);
        } else if (operation.errorKind() == ErrorKind.TIMEOUT
                && later.time() - invocation.time() > OVERTAKING_NANOS
                && suspects.size() < MAX_SUSPECTS
                && isSmall(invocation)
                && node.equals(connectedTo.get(operation.process()))
                && undisturbed(node, invocation, operation)) {
            suspects.add(new Suspect(node, invocation, operation, later));
        } else if (operation.errorKind() == ErrorKind.TIMEOUT) {
            answered.excuse(MAY_BE_DROPPED.since(invocation.time(), operation));
        }
    }

    /** Merges the periods that overlap, so that a node has at most one for each second. */
    private void noteLatency(String node, long sent, long acknowledged) {
        if (acknowledged - sent <= OVERTAKING_NANOS) {
            return;
        }
        Deque<SlowPeriod> periods = slowPeriods.computeIfAbsent(node, _ -> new ArrayDeque<>());
        long from = sent;
        while (!periods.isEmpty() && periods.getLast().to >= from) {
            from = Math.min(from, periods.removeLast().from);
        }
        periods.add(new SlowPeriod(from, acknowledged));
    }

    private boolean wasSlowAround(Suspect write) {
        return slowPeriods.getOrDefault(write.node, new ArrayDeque<>()).stream()
                .anyMatch(slow -> slow.from < write.timeout.time() && slow.to > write.invocation.time());
    }

    /**
     * A success proves that a process has a connection to the node. An indeterminate call ends the process, and after
     * a call that no node has served, such as a read that timed out, it may have to connect again.
     */
    private void noteConnection(Operation operation) {
        String node = operation.node();
        ErrorKind error = operation.errorKind();
        if (operation.type() == Operation.Type.OK && node != null) {
            connectedTo.put(operation.process(), node);
        } else if (operation.type() == Operation.Type.INFO || (error != null && error.unserved())) {
            connectedTo.remove(operation.process());
        }
    }

    /** Small writes can overtake a large one on its way to the node. A history abbreviates it as {@code NAME*BYTES}. */
    private static boolean isSmall(Operation invocation) {
        String value = String.valueOf(invocation.value());
        return value.length() < MAX_VALUE_LENGTH && !value.contains("*");
    }

    /** Returns whether all faults of that time merely stopped other nodes. */
    private boolean undisturbed(String node, Operation invocation, Operation timeout) {
        return faults.overlapping(invocation.time() - OVERTAKING_NANOS, timeout.time()).stream()
                .allMatch(fault ->
                        !fault.effects().isEmpty() && STOPPING.containsAll(fault.effects()) && !fault.affects(node));
    }

    /** Returns the violations, if there are any. Call this once, after all faults have been recorded. */
    public synchronized Optional<CheckResult> violations() {
        ViolationCollector findings = new ViolationCollector("unanswered-writes");
        for (Suspect write : suspects) {
            boolean led = terms.values().stream()
                    .anyMatch(term -> term.leader.equals(write.node)
                            && term.from < write.invocation.time()
                            && term.to > write.timeout.time());
            if (led && !wasSlowAround(write) && undisturbed(write.node, write.invocation, write.timeout)) {
                answered.checked();
                findings.add(
                        Anomaly.of("unanswered-write"),
                        "Unanswered write: the leader " + write.node + " did not respond for "
                                + Formats.duration(write.timeout.time() - write.invocation.time()) + " to a "
                                + write.invocation.f() + " sent" + Formats.at(write.invocation.time())
                                + ", although it kept its term, had no fault, and acknowledged one sent"
                                + Formats.at(write.later.time()),
                        List.of(write.invocation, write.later, write.timeout),
                        Map.of("failing", write.timeout.index()));
            } else {
                answered.excuse(MAY_BE_DROPPED.since(write.invocation.time(), write.timeout));
            }
        }
        return Optional.of(findings.result(Map.of(), null, "no write was overtaken"))
                .filter(result -> result.verdict() == Verdict.INVALID);
    }

    /** Returns how many writes were checked and excused. Call this after {@link #violations}. */
    public synchronized Guarantee counts() {
        return answered.counts();
    }
}
