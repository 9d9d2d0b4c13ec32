package io.schism.workloads.client;

import io.schism.checkers.store.StoreResponse.WatchResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A store that can stream the changes of each revision. The changes show the outcome of every indeterminate request,
 * so a run of the {@code store} workload can be valid only with this capability.
 */
public interface WatchableStore extends RevisionedStore {
    /** Watches all keys, starting at the given revision. An implementation may poll. */
    WatchStream watch(long from);

    /** A stream of watch responses. Not thread-safe, except for {@link #close}. */
    interface WatchStream extends AutoCloseable {
        /**
         * Returns the next response, which contains only whole revisions, or empty if none arrives within the timeout.
         *
         * @throws StoreException if the stream has ended and all earlier responses have been returned
         */
        Optional<WatchResponse> next(Duration timeout);

        /**
         * Announces that the caller will take all responses of the coming period. A stream that buffers responses may
         * block for that period, so that the caller's thread is woken once rather than for each response.
         *
         * @return the number of buffered responses, which {@link #next} returns without waiting
         */
        default int coalesce(Duration period) {
            return 0;
        }

        /** Returns the time on the clock that timeouts refer to, in nanoseconds. A simulated store has its own. */
        default long nanoTime() {
            return System.nanoTime();
        }

        /** Returns a view of this stream in which each response has been transformed. */
        default WatchStream map(UnaryOperator<WatchResponse> transform) {
            WatchStream source = this;
            return new WatchStream() {
                @Override
                public Optional<WatchResponse> next(Duration timeout) {
                    return source.next(timeout).map(transform);
                }

                @Override
                public int coalesce(Duration period) {
                    return source.coalesce(period);
                }

                @Override
                public long nanoTime() {
                    return source.nanoTime();
                }

                @Override
                public void close() {
                    source.close();
                }
            };
        }

        @Override
        void close();
    }
}
