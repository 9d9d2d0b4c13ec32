package io.schism.checkers.store;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tracks whether each node's watch caught up with the required revision at the end of the run. Nodes are numbered from
 * 0. Not thread-safe.
 */
final class WatchProgress {
    private final Map<Long, Long> targets = new TreeMap<>();
    private final Map<Long, Long> delivered = new HashMap<>();

    /** Requires a node to deliver all events up to a revision. */
    void require(long node, long revision) {
        targets.put(node, revision);
    }

    /** Records that a node delivered all events up to a revision. */
    void advance(long node, long revision) {
        delivered.merge(node, revision, Math::max);
    }

    /** Describes the first node that did not reach its target. */
    Optional<String> describeLag() {
        for (Map.Entry<Long, Long> target : targets.entrySet()) {
            long reached = delivered.getOrDefault(target.getKey(), 0L);
            if (reached < target.getValue()) {
                return Optional.of("n" + (target.getKey() + 1) + " delivered events only up to revision " + reached
                        + "; expected revision " + target.getValue());
            }
        }
        return Optional.empty();
    }
}
