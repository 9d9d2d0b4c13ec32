package io.schism.results.internal.timeline;

import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.txn.IsolationDetails;
import io.schism.checkers.store.StoreRequest;
import io.schism.results.spi.run.RecordedCall;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the calls that belong to a piece of evidence, and those around them. */
public final class EvidenceCalls {
    private static final long MIN_MARGIN_NANOS = 1_500_000_000;

    private EvidenceCalls() {}

    /** Returns the invocation indices of the transactions in a cycle, if the checker lists them. */
    public static List<Long> transactions(Evidence evidence) {
        return evidence.details(IsolationDetails.Conflict.class)
                .map(IsolationDetails.Conflict::transactions)
                .orElse(List.of());
    }

    /** Returns the invocation index of the transaction that read a stale state, if the evidence is such a cycle. */
    public static Optional<Long> staleReader(Evidence evidence) {
        return evidence.details(IsolationDetails.Conflict.class).flatMap(IsolationDetails.Conflict::staleReader);
    }

    /**
     * Returns the calls of the transactions in a dependency cycle, given their invocation indices, or all calls if none
     * match. The evidence's other calls only establish the version order, and may have happened much later.
     */
    public static List<RecordedCall> core(List<RecordedCall> calls, Collection<Long> transactions) {
        List<RecordedCall> core = calls.stream()
                .filter(call -> transactions.contains(call.invocation().index()))
                .toList();
        return core.isEmpty() ? calls : core;
    }

    /**
     * Returns the offending call: the stale read of a cycle, the call that the checker identifies by history index or
     * revision, or else the last successful call. The list must not be empty.
     */
    public static RecordedCall offending(List<RecordedCall> calls, Evidence evidence) {
        Evidence.Subject subject = evidence.subject();
        Predicate<RecordedCall> failing = call -> call.completion() != null
                && subject.failing().equals(Optional.of(call.completion().index()));
        Predicate<RecordedCall> readsRevision = call -> call.completion() != null
                && subject.revision().equals(Optional.of(call.revision()))
                && reads(call.invocation());
        Optional<RecordedCall> identified = staleReader(evidence)
                .flatMap(index -> calls.stream()
                        .filter(call -> call.invocation().index() == index)
                        .findFirst())
                .or(() -> calls.stream().filter(failing).findFirst())
                .or(() -> calls.stream().filter(readsRevision).findFirst());
        if (identified.isPresent()) {
            return identified.get();
        }
        // A failed call has no effect, so it cannot be the offending one.
        return calls.stream()
                .filter(call -> call.outcome() == Operation.Type.OK)
                .max(Comparator.comparingLong(RecordedCall::end))
                .orElse(calls.getLast());
    }

    private static boolean reads(Operation invocation) {
        try {
            return !invocation.f().equals("changes")
                    && StoreRequest.of(invocation.f(), invocation.value()).readOnly();
        } catch (IllegalArgumentException other) {
            return false; // not a store request
        }
    }

    /**
     * Returns at most {@code limit} calls near the evidence, in invocation order. Considers only calls on the same keys
     * at about the same time, because including a much later final read would stretch the time axis. The evidence's own
     * calls take priority, then the calls closest to the evidence's last event.
     */
    public static List<RecordedCall> around(List<RecordedCall> evidence, History history, int limit) {
        return around(evidence, history, limit, call -> true);
    }

    /**
     * Like {@link #around}, for a workload whose requests name their keys in their values, such as {@code store}.
     * Considers only the calls whose request names the given key.
     */
    public static List<RecordedCall> aroundKey(List<RecordedCall> evidence, String key, History history, int limit) {
        return around(evidence, history, limit, call -> names(call.invocation().value(), key));
    }

    private static boolean names(@Nullable Object value, String key) {
        Collection<?> parts =
                value instanceof Map<?, ?> map ? map.values() : value instanceof List<?> list ? list : List.of();
        return key.equals(value) || parts.stream().anyMatch(part -> names(part, key));
    }

    private static List<RecordedCall> around(
            List<RecordedCall> evidence, History history, int limit, Predicate<RecordedCall> related) {
        if (evidence.isEmpty()) {
            return List.of();
        }
        Set<Long> marked = RecordedCall.indices(evidence);
        Map<Long, RecordedCall> own = new HashMap<>();
        evidence.forEach(call -> own.put(call.invocation().index(), call));
        Set<String> keys = evidence.stream().map(EvidenceCalls::key).collect(Collectors.toSet());
        long centre = evidence.stream().mapToLong(EvidenceCalls::end).max().orElseThrow();
        List<RecordedCall> candidates = new ArrayList<>();
        long first = evidence.stream().mapToLong(RecordedCall::start).min().orElseThrow();
        long last = evidence.stream().mapToLong(RecordedCall::end).max().orElseThrow();
        long margin = Math.max(MIN_MARGIN_NANOS, (last - first) / 2);
        for (RecordedCall call : RecordedCall.of(history)) {
            boolean near = call.end() >= first - margin && call.start() <= last + margin;
            if (near
                    && keys.contains(key(call))
                    && (marked.contains(call.invocation().index()) || related.test(call))) {
                // The evidence's copy of a call has a long response reduced to the relevant part.
                candidates.add(own.getOrDefault(call.invocation().index(), call));
            }
        }
        candidates.sort(Comparator.comparing((RecordedCall call) ->
                        !marked.contains(call.invocation().index()))
                .thenComparing(call -> distance(call, centre)));
        List<RecordedCall> nearest = new ArrayList<>(candidates.subList(0, Math.min(limit, candidates.size())));
        nearest.sort(Comparator.comparingLong(call -> call.invocation().index()));
        return nearest;
    }

    private static String key(RecordedCall call) {
        return String.valueOf(call.invocation().key());
    }

    private static long end(RecordedCall call) {
        return Objects.requireNonNullElse(call.completion(), call.invocation()).index();
    }

    private static long distance(RecordedCall call, long centre) {
        long begin = call.invocation().index();
        long end = end(call);
        return centre < begin ? begin - centre : centre > end ? centre - end : 0;
    }
}
