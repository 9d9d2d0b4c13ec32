package io.schism.workloads.client;

import io.schism.checkers.replay.StoreResponse.GetResult;
import io.schism.workloads.client.KeyValue.Versioned;
import java.util.List;

/** Range reads at a single revision. All methods throw {@link StoreException} on failure. */
public interface Ranges {
    /** Returns all keys with the prefix, in key order. */
    View prefix(String prefix);

    /**
     * A snapshot of a range.
     *
     * @param revision the revision of the snapshot; a watch that continues from it starts at the next revision
     * @param entries the entries in key order
     */
    record View(long revision, List<Entry> entries) {
        public View {
            entries = List.copyOf(entries);
        }

        /** Converts a range response. */
        public static View of(GetResult found) {
            return new View(
                    found.revision(),
                    found.entries().stream()
                            .map(each -> new Entry(each.key(), each.createRevision(), Versioned.of(each)))
                            .toList());
        }
    }

    /**
     * One key in a snapshot.
     *
     * @param created the revision at which the key was created (create_revision)
     * @param value the key's value, version and mod_revision
     */
    record Entry(String key, long created, Versioned value) {}
}
