package io.schism.lockstep.spi.engine.cluster;

import io.schism.checkers.Anomaly;
import io.schism.lockstep.SteppedStore.Hash;
import io.schism.nemesis.control.Node;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks the hashes of an episode against the events of their node, and against each other. The first finds a hash that
 * ignores part of the data on every node, and the second also works after a compaction. Not thread-safe.
 */
final class StoreHashes {
    private final StoreHistory history;
    private final Map<HashedRange, FirstHash> earlier = new HashMap<>();

    private record HashedRange(long compacted, long revision) {}

    private record FirstHash(Node node, long value) {}

    StoreHashes(StoreHistory history) {
        this.history = history;
    }

    void check(Node node, Hash hash) {
        FirstHash first = earlier.putIfAbsent(
                new HashedRange(hash.compacted(), hash.revision()), new FirstHash(node, hash.reported()));
        if (first != null || hash.expected().isPresent()) {
            history.checked("hashes");
        }
        long expected = hash.expected().orElse(hash.reported());
        if (expected != hash.reported()) {
            report(node, hash, "the events that it delivered have the hash %x".formatted(expected));
        } else if (first != null && first.value() != hash.reported()) {
            report(node, hash, "%s had returned %x".formatted(first.node(), first.value()));
        }
    }

    private void report(Node node, Hash hash, String mismatch) {
        history.violated(
                Anomaly.of("wrong-hash"),
                node,
                "Wrong hash: %s returned %x for revision %s, but %s"
                        .formatted(node, hash.reported(), hash.revision(), mismatch));
    }
}
