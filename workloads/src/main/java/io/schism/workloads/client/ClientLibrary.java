package io.schism.workloads.client;

import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A client library as an application uses it. Unlike the other capabilities, it may use any node, retry requests,
 * resume watches and renew leases in the background; that behavior is what the {@code application} workload tests.
 *
 * <p>A call waits for at most its {@code limit} or the session's timeout, whichever is shorter, and then throws a
 * {@link StoreException} of kind {@link StoreException.Kind#TIMEOUT}. Any other kind is an error that the library
 * reported. Not thread-safe, but listeners are called on the library's threads.
 */
public interface ClientLibrary {
    /**
     * Executes a put, a delete or get of a key or range, a transaction of those, a compaction, a grant, a revocation,
     * or the acquisition or release of a lock or leadership. A put is applied at most once. If the library reports that
     * an acquisition failed, it must either remove the key or end the keep-alive of the lease.
     */
    StoreResponse execute(StoreRequest request, Duration limit);

    /**
     * Changes the value of an election's leader.
     *
     * @param leadership the request with which the leader would resign
     * @return false if the caller is not the leader
     */
    boolean proclaim(StoreRequest.Release leadership, String value, Duration limit);

    /** Returns the key of an election's leader, or empty if it has none. */
    Optional<Entry> leader(String election, Duration limit);

    /** Starts a watch, which the library resumes after errors until it calls {@link Listener#ended}. Does not block. */
    Subscription watch(WatchRequest request, Listener listener);

    /** Renews a lease in the background until the library calls {@link Listener#ended}. Does not block. */
    Subscription keepAlive(long lease, Duration timeToLive, Listener listener);

    /** Reports the leaders of an election and their proclamations, possibly skipping some. Does not block. */
    Subscription observe(String election, Listener listener);

    /**
     * The options of a watch.
     *
     * @param from the first revision to deliver, or 0 for the one after the revision that confirms the watch
     * @param puts whether to deliver puts
     * @param deletes whether to deliver deletes
     * @param requireLeader whether the node cancels the watch when it has no leader
     */
    record WatchRequest(KeyRange keys, long from, boolean puts, boolean deletes, boolean requireLeader) {}

    /** A watch, a keep-alive or an observation. */
    interface Subscription extends AutoCloseable {
        /** Asks a watch for a progress notification. Does nothing by default. */
        default void requestProgress() {}

        /** Ends this subscription, and no other. */
        @Override
        void close();
    }

    /** Receives the notifications of one subscription. Thread-safe; no method blocks. Ignores them by default. */
    interface Listener {
        /** Reports that a node at this revision confirmed the watch, for the first time or after an error. */
        default void created(long revision) {}

        /** Delivers watch events, in order. */
        default void events(List<Entry> events) {}

        /** Reports that the watch has delivered all events up to this revision. */
        default void progress(long revision) {}

        /** Reports that the lease was renewed. */
        default void renewed() {}

        /** Reports the current key of the election's leader. */
        default void leader(Entry leader) {}

        /** Reports an error after which the subscription may continue. */
        default void error(String message) {}

        /** Reports that the subscription has ended. For a keep-alive, the application must assume the lease is lost. */
        default void ended(String reason) {}
    }
}
