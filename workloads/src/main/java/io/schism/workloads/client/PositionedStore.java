package io.schism.workloads.client;

import io.schism.checkers.replay.StoreAnswer;
import io.schism.checkers.replay.StoreAnswer.Told;
import io.schism.checkers.replay.StoreRequest;
import io.schism.checkers.replay.StoreRequest.Watched;
import java.time.Duration;
import java.util.Optional;

/**
 * A store that reports its revision in every response and can stream the changes of each revision. All methods throw
 * {@link StoreException} on failure, with {@link StoreException.Kind#INVALID_REQUEST} for an unsupported request.
 */
public interface PositionedStore {
    /** Optional features that some systems lack or implement incorrectly. Clients use only the enabled ones. */
    enum Extra {
        /** {@link StoreRequest.Compact}, and watches that start exactly at the compaction revision. */
        COMPACTION,
        /** Watch progress requests. */
        PROGRESS,
        /** Watches that start at a future revision. */
        FUTURE_FEEDS,
        /** Historical reads inside transactions, at revisions that may have been compacted. */
        OLD_READS_IN_TRANSACTIONS,
        /** Watches on a subset of the keys, with prev_kv and with other watches alongside them. */
        NARROW_FEEDS,
        /** Transaction comparisons over a key range. */
        RANGE_COMPARISONS
    }

    /** Executes any request except {@link StoreRequest.Changes}, without retries. */
    StoreAnswer answer(StoreRequest request);

    /** Returns whether the store supports {@link StoreRequest.Append}. */
    default boolean appends() {
        return false;
    }

    /** Watches all keys, starting at the given revision. */
    Feed changes(long from);

    /** Watches the given keys, starting at the given revision. Requires {@link Extra#NARROW_FEEDS}. */
    default Feed changes(long from, Watched watched) {
        throw new StoreException(StoreException.Kind.INVALID_REQUEST, "this system cannot watch single keys", null);
    }

    /** A stream of watch responses. Not thread-safe, except for {@link #close}. */
    interface Feed extends AutoCloseable {
        /**
         * Returns the next response, which contains only whole revisions, or empty if none arrives within the timeout.
         *
         * @throws StoreException if the stream has ended and all earlier responses have been returned
         */
        Optional<Told> next(Duration within);

        @Override
        void close();
    }
}
