package io.schism.workloads.client;

import io.schism.checkers.replay.StoreAnswer;
import io.schism.checkers.replay.StoreAnswer.Told;
import io.schism.checkers.replay.StoreRequest;
import io.schism.checkers.replay.StoreRequest.Watched;
import java.time.Duration;
import java.util.Optional;

/**
 * A store that says with every answer at which position of its one history it stood, and can tell what changed at each. All methods throw
 * {@link StoreException}; a kind of request that the store does not know is {@link StoreException.Kind#INVALID_REQUEST}.
 */
public interface PositionedStore {
    /** Requests that not every system takes, or takes well; clients send them only where they are welcome. */
    enum Extra {
        /** {@link StoreRequest.Compact}, and feeds that begin just where the store was compacted. */
        COMPACTION,
        /** Questions how far a watch is. */
        PROGRESS,
        /** Feeds from positions that the store has not reached yet. */
        FUTURE_FEEDS,
        /** Reads of old positions in transactions, although the store may have forgotten them. */
        OLD_READS_IN_TRANSACTIONS,
        /** Feeds of some keys only, with what these had before, and with other watches beside them. */
        NARROW_FEEDS,
        /** Comparisons of ranges of keys. */
        RANGE_COMPARISONS
    }

    /** Answers any request but {@link StoreRequest.Changes}. One attempt. */
    StoreAnswer answer(StoreRequest request);

    /** Whether it takes a {@link StoreRequest.Append}. */
    default boolean appends() {
        return false;
    }

    /** Begins to follow all changes from this position on. */
    Feed changes(long from);

    /** The same for these keys alone, where {@link Extra#NARROW_FEEDS} are welcome. */
    default Feed changes(long from, Watched watched) {
        throw new StoreException(StoreException.Kind.INVALID_REQUEST, "this system cannot watch single keys", null);
    }

    /** Changes as they come. Used by one thread; {@link #close} may come from another. */
    interface Feed extends AutoCloseable {
        /**
         * What was told next, each position whole, or empty when nothing comes within the time.
         *
         * @throws StoreException when the feed has ended; what came before was handed out before
         */
        Optional<Told> next(Duration within);

        @Override
        void close();
    }
}
