package io.schism.checkers.store;

import io.schism.checkers.history.Effect;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.checkers.spi.history.FaultTimeline.Phase;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Tracks which nodes can have led the cluster in a period. Lease responses bound the terms of that period, and
 * {@linkplain Phase#LEADER_OBSERVED nemesis operations} name their leaders. Times are in nanoseconds. Not thread-safe.
 */
final class TermLeaders {
    /** The nodes that claimed each term. There are several only if election safety is violated. */
    private final Map<Long, Set<String>> leaders = new HashMap<>();

    /** The highest term that any response has reported, keyed by the time at which it was first reported. */
    private final NavigableMap<Long, Long> reached = new TreeMap<>();

    /** Maps a term to the latest time at which no later term had committed anything. */
    private final Map<Long, Long> currentUntil = new HashMap<>();

    private long highestTerm;

    /** The start of the first restore, after which terms repeat. */
    private long restoredAt = Long.MAX_VALUE;

    /** Consumes the next operation. Ignores those of clients. */
    void accept(Operation operation) {
        if (operation.ofClient()) {
            return;
        }
        FaultTimeline.begunBy(operation)
                .filter(fault -> fault.has(Effect.RESTORES_SNAPSHOT))
                .ifPresent(restore -> restoredAt = Math.min(restoredAt, restore.from()));
        if (Phase.of(operation).orElse(null) == Phase.LEADER_OBSERVED
                && operation.value() instanceof Map<?, ?> value
                && value.get("term") instanceof Number term
                && value.get("leader") instanceof String node) {
            leaders.computeIfAbsent(term.longValue(), each -> new HashSet<>()).add(node);
            highestTerm = Math.max(highestTerm, term.longValue());
        }
    }

    /**
     * Records a lease response, in the order of completion. Ignores terms below 1.
     *
     * @param committed whether the request needed a quorum. Only then does it show that its term was current.
     */
    void observe(long term, boolean committed, long sent, long received) {
        if (term < 1 || received >= restoredAt) {
            return;
        }
        if (reached.isEmpty() || term > reached.lastEntry().getValue()) {
            reached.put(received, term);
        }
        // A member that has just installed a snapshot can report an older term than that of its response.
        highestTerm = Math.max(highestTerm, term);
        if (committed) {
            currentUntil.merge(highestTerm, sent, Math::max);
        }
    }

    /**
     * Returns the leaders of all terms from the latest one that a response had reported before {@code from}, to one
     * that was still current at {@code to}. Returns empty if either term is unknown, or if any of these terms has no
     * known leader: it may have had one between two polls.
     */
    Optional<Set<String>> between(long from, long to) {
        Map.Entry<Long, Long> first = reached.lowerEntry(from);
        if (first == null || to >= restoredAt) {
            return Optional.empty();
        }
        Set<String> nodes = new HashSet<>();
        for (long term = first.getValue(); ; term++) {
            Set<String> ofTerm = leaders.get(term);
            if (ofTerm == null) {
                return Optional.empty();
            }
            nodes.addAll(ofTerm);
            if (currentUntil.getOrDefault(term, Long.MIN_VALUE) >= to) {
                return Optional.of(nodes);
            }
        }
    }
}
