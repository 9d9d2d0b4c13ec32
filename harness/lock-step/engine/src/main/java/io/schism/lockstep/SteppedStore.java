package io.schism.lockstep;

import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreResponse;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.client.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The client of the {@code store} workload in lock-step. Like the {@link LockStep.Driver} that provides it, it has no
 * threads or timers, never blocks, and is called on one thread. Listeners are called while their node reacts to a step,
 * and not at all after it has stopped.
 */
public interface SteppedStore {
    /**
     * What a system offers to the workload. Immutable.
     *
     * @param capabilities the subtypes of {@link RevisionedStore} whose requests it accepts; they must include watches
     *     and ranges
     * @param features the optional requests that a search may send
     * @param retryWindow for how long the servers recognize a repeated write; empty if they never do
     */
    record Support(Set<Class<?>> capabilities, Set<Feature> features, Optional<Duration> retryWindow) {
        public Support {
            capabilities = Set.copyOf(capabilities);
            features = Set.copyOf(features);
        }

        /** Returns whether the system has a capability. */
        public boolean has(Class<?> capability) {
            return capabilities.stream().anyMatch(capability::isAssignableFrom);
        }
    }

    /**
     * A node's hash of its data up to a revision.
     *
     * @param compacted the revision of its latest compaction, or 0. Hashes must agree if this and the revision do.
     * @param reported what the node has returned
     * @param expected what follows from the events that it has delivered, if they determine the hash
     */
    record Hash(long revision, long compacted, long reported, OptionalLong expected) {}

    /** Receives the outcome of a request, or the responses of a watch. */
    interface Listener {
        /** Takes a response. */
        void received(StoreResponse response);

        /** Takes a watch response whose header names a revision of the store, which may be ahead of its events. */
        default void received(StoreResponse response, long headerRevision) {
            received(response);
        }

        /** Takes the error that ends the request or the watch. */
        void failed(StoreException error);

        /**
         * Notes that a progress notification was withheld from this watch, because a known bug of the system makes it
         * meaningless there. A search reports how often that happened.
         */
        default void progressWithheld() {}
    }

    /** Watches that share a stream to one run of a node. */
    interface Watches {
        /**
         * Starts a watch. A response without events reports progress. The first response of a watch from revision 0
         * names the revision that it follows.
         *
         * @param id positive, and unique in the episode
         */
        void create(long id, Changes watch, Listener listener) throws IOException;

        /** Ends a watch, whose listener is not called again. */
        void cancel(long id) throws IOException;

        /** Ends all these watches by closing their stream, which is not used again. */
        void close() throws IOException;

        /** Asks the node to report the progress of all these watches. Needs {@link Feature#PROGRESS}. */
        void requestProgress() throws IOException;

        /**
         * Asks the node for its hash up to a revision. The listener is not called if the node returns none. By default,
         * it never is.
         *
         * @param id the open watch of all keys whose events give the expected hash
         */
        default void requestHash(long id, long revision, Consumer<Hash> listener) throws IOException {}
    }

    /**
     * Sends a request other than a watch to a running node, once.
     *
     * @param id positive; identifies the request in the episode, and is the same for a retry
     */
    void execute(Node node, long id, StoreRequest request, Listener listener) throws IOException;

    /** Returns a new stream to a running node. It connects with its first watch. */
    Watches watches(Node node);
}
