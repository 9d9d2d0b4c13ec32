package io.schism.learn.internal.play;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.PendingInvocations;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.results.RoleChange;
import io.schism.results.spi.cluster.Diagram;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Keeps what the live timeline shows of the client calls, in bounded memory. Thread-safe. */
final class RecentCalls {
    private static final long WINDOW = Duration.ofSeconds(30).toNanos();
    private static final long INTERVAL = Duration.ofMillis(250).toNanos();
    private static final int MAX_CALLS = 1_000;
    private static final int SERVED = 0;
    private static final int UNAVAILABLE = 1;
    private static final int INDETERMINATE = 2;

    private final PendingInvocations pending = new PendingInvocations();
    private final Deque<RecordedCall> calls = new ArrayDeque<>();
    /** The completed calls by interval, node and outcome. */
    private final NavigableMap<Long, Map<String, int[]>> counts = new TreeMap<>();
    /** The time from which {@link #calls} is complete. */
    private long completeFrom;

    /** Adds the next operation of the history. */
    synchronized void accept(Operation operation, RunInfo info) {
        if (!operation.ofClient()) {
            return;
        }
        if (operation.type() == Operation.Type.INVOKE) {
            pending.add(operation);
            return;
        }
        RecordedCall call = new RecordedCall(Objects.requireNonNull(pending.complete(operation)), operation);
        if (!call.attempted()) {
            return;
        }
        calls.add(call);
        while (calls.size() > MAX_CALLS || calls.element().end() < operation.time() - WINDOW) {
            completeFrom = calls.remove().end();
        }
        int outcome = call.ending().served()
                ? SERVED
                : call.ending() == RecordedCall.Ending.UNAVAILABLE ? UNAVAILABLE : INDETERMINATE;
        counts.computeIfAbsent(operation.time() / INTERVAL, interval -> new HashMap<>())
                .computeIfAbsent(info.nodeOf(operation.process()), node -> new int[3])[outcome]++;
        counts.headMap((operation.time() - WINDOW) / INTERVAL).clear();
    }

    /**
     * Returns the data of the cluster timeline for the last 30 s. Unlike in a report, the counts start at the interval
     * {@code firstInterval}.
     */
    Diagram.Data timeline(RunInfo info, List<RoleChange> roles, List<FaultPeriod> faults, long now) {
        long first = Math.max(0, now - WINDOW) / INTERVAL;
        long[] detailed;
        List<List<List<Integer>>> byNode;
        List<Operation> operations = new ArrayList<>();
        synchronized (this) {
            calls.forEach(call -> operations.addAll(List.of(call.invocation(), completion(call))));
            detailed = new long[] {completeFrom, now};
            byNode = info.nodes().stream()
                    .map(node -> counts(node, first, now / INTERVAL))
                    .toList();
        }
        operations.sort(Comparator.comparingLong(Operation::index));
        RunRecord run = new RunRecord(info, History.of(operations), faults, null, List.of(), roles);
        List<Long> view = List.of(Math.max(0, now - WINDOW), Math.max(now, WINDOW));
        return Diagram.of(run, now).with(List.of(detailed), new Diagram.Load(INTERVAL, byNode, first), view);
    }

    private List<List<Integer>> counts(String node, long first, long last) {
        int[] none = new int[3];
        return Stream.of(SERVED, UNAVAILABLE, INDETERMINATE)
                .map(outcome -> LongStream.rangeClosed(first, last)
                        .mapToObj(interval ->
                                counts.getOrDefault(interval, Map.of()).getOrDefault(node, none)[outcome])
                        .toList())
                .toList();
    }

    private static Operation completion(RecordedCall call) {
        return Objects.requireNonNull(call.completion());
    }
}
