package io.schism.workloads.client;

import io.schism.checkers.replay.StoreRequest;
import io.schism.checkers.replay.StoreRequest.WatchOptions;
import io.schism.checkers.replay.StoreResponse;
import io.schism.checkers.replay.StoreResponse.WatchResponse;
import java.time.Duration;
import java.util.Optional;

/**
 * A store that reports its revision in every response and can stream the changes of each revision. All methods throw
 * {@link StoreException} on failure, with {@link StoreException.Kind#INVALID_REQUEST} for an unsupported request.
 */
public interface RevisionedStore {
    /** Optional features that some systems lack or implement incorrectly. Clients use only the enabled ones. */
    enum Feature {
        /** {@link StoreRequest.Compact}, and watches that start exactly at the compaction revision. */
        COMPACTION,
        /** Watch progress requests. */
        PROGRESS,
        /** Watches that start at a future revision. */
        FUTURE_WATCHES,
        /** Historical reads inside transactions, at revisions that may have been compacted. */
        HISTORICAL_READS_IN_TRANSACTIONS,
        /** Watches of a key or a range, with prev_kv and with other watches on the same connection. */
        FILTERED_WATCHES,
        /** Transaction comparisons over a key range. */
        RANGE_COMPARISONS
    }

    /** Executes any request except {@link StoreRequest.Changes}, without retries. */
    StoreResponse execute(StoreRequest request);

    /** Returns whether the store supports {@link StoreRequest.Append}. */
    default boolean supportsAppend() {
        return false;
    }

    /** Watches all keys, starting at the given revision. */
    WatchStream watch(long from);

    /** Watches the given keys, starting at the given revision. Requires {@link Feature#FILTERED_WATCHES}. */
    default WatchStream watch(long from, WatchOptions watched) {
        throw new StoreException(StoreException.Kind.INVALID_REQUEST, "this system cannot watch single keys", null);
    }

    /** A stream of watch responses. Not thread-safe, except for {@link #close}. */
    interface WatchStream extends AutoCloseable {
        /**
         * Returns the next response, which contains only whole revisions, or empty if none arrives within the timeout.
         *
         * @throws StoreException if the stream has ended and all earlier responses have been returned
         */
        Optional<WatchResponse> next(Duration timeout);

        @Override
        void close();
    }
}
