package io.schism.workloads.internal.store;

import io.schism.checkers.store.Entry;
import io.schism.checkers.store.StoreChecker;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.AcquireResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.TxnResult;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.workloads.WorkloadOptions;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The generator's view of the store, learned from responses. It lets the generator pick comparisons that usually
 * succeed, revisions that exist, and keys that were just written on another node. Generators are immutable, so each
 * event modifies a copy (a few kilobytes).
 */
final class KnownState {
    /** The number of keys shared by all clients. */
    static final int KEYS = 12;

    /** How many revisions a watch may start behind the latest delivered one, so that the checker still holds them. */
    static final int MAX_LOOKBACK = StoreChecker.WINDOW_REVISIONS * 4 / 5;

    final StoreCapabilities store;

    /** The highest revision in any response. */
    long revision = 1;
    /** The counter from which the next value to write is derived, so that each value is written only once. */
    long values;
    /** Per key: the latest known entry, which may be a deletion. */
    final @Nullable Entry[] latest;
    /** Per node: the next revision to watch from. */
    final long[] from;
    /** The highest revision that may have been compacted, or 0 if no compaction was requested. */
    long compacted;
    /** Per node: the future revision at which its {@code FUTURE_WATCHER} client's watch starts. */
    final long[] ahead;

    /** Per node: the highest known revision when the read-only client last read from it. */
    final long[] lastReadRevision;
    /** Per node: a bit mask of the shared keys that were written on another node and are yet to be read here. */
    final int[] unread;

    /** Per node: when a write last succeeded, in nanoseconds. */
    final long[] lastWriteTime;
    /** Per node: when the latest write that has succeeded was sent, in nanoseconds. */
    final long[] latestCompletedWrite;

    /** The start time of the last burst of extra transactions, in nanoseconds. */
    long burstStart;
    /** The highest known revision at that time. */
    long burstRevision;
    /** The number of transactions that the current burst has yet to send. */
    int burstLeft;

    /** A bit mask of the nodes that could not be reached, and whose keys have not been read since. */
    int unreachable;

    /** The features that the current phase leaves out. */
    Swarm swarm = Swarm.ALL;

    /** The request to send before any other, or null. */
    @Nullable FollowUp followUp;

    QuietPhase quiet = QuietPhase.NONE;
    LargeValues large = LargeValues.NONE;
    SharedLeases sharedLeases;

    /** A lease of the {@link ColdKeys} that has been revoked, or 0. */
    long revokedLease;

    /** The latest lease of a {@link ClientRole#LEASE_CHURNER} that got a longer TTL than it asked for, or 0. */
    long raisedLease;
    /** Per node: when its {@code SLOW_WATCHER} client last opened a watch, in nanoseconds. */
    final long[] slowWatchStart;

    final ClientState[] clients;
    /** Per client: the leases that it keeps alive. */
    final LeasePool[] leasePools;

    /**
     * The state of one client.
     *
     * @param thread the thread that sends its requests
     * @param inFlight the request in flight, or null
     * @param sent when the last request was sent, in nanoseconds
     * @param lease its lease ID, or 0
     * @param granted when that lease was granted, in nanoseconds
     * @param held the lock or leadership that it holds, or null
     * @param watch the request that resumes its filtered watch, or null
     */
    record ClientState(
            int thread,
            @Nullable StoreRequest inFlight,
            long sent,
            long lease,
            long granted,
            @Nullable AcquireResponse held,
            @Nullable Changes watch) {
        static ClientState on(int thread) {
            return new ClientState(thread, null, Long.MIN_VALUE, 0, 0, null, null);
        }

        ClientState movedTo(int other) {
            return new ClientState(other, inFlight, sent, lease, granted, held, watch);
        }

        ClientState withRequest(StoreRequest request, long time) {
            return new ClientState(thread, request, time, lease, granted, held, null);
        }

        ClientState completed() {
            return holding(held);
        }

        ClientState withLease(long id, long time) {
            return new ClientState(thread, null, sent, id, time, null, null);
        }

        ClientState holding(@Nullable AcquireResponse won) {
            return new ClientState(thread, null, sent, lease, granted, won, null);
        }

        ClientState watching(Changes next) {
            return new ClientState(thread, null, sent, lease, granted, held, next);
        }
    }

    /**
     * A pool of leases that are kept alive round-robin. Each has one key attached.
     *
     * @param leases the lease IDs; must not be modified
     * @param next the index of the next lease to keep alive
     * @param fresh a lease that has no key yet, or 0
     */
    record LeasePool(long[] leases, int next, long fresh) {
        static final LeasePool NONE = new LeasePool(new long[0], 0, 0);

        LeasePool granted(long lease) {
            return new LeasePool(leases, next, lease);
        }

        /**
         * Returns a copy with the newly granted lease ({@code fresh}) added to the pool, now that a key is attached.
         */
        LeasePool joined() {
            long[] more = Arrays.copyOf(leases, leases.length + 1);
            more[leases.length] = fresh;
            return new LeasePool(more, next, 0);
        }

        LeasePool renewed() {
            return new LeasePool(leases, (next + 1) % leases.length, fresh);
        }

        /** Returns a copy without the lease at index {@code next}, which no longer exists in the store. */
        LeasePool lost() {
            long[] fewer = Arrays.copyOf(leases, leases.length - 1);
            System.arraycopy(leases, next + 1, fewer, next, fewer.length - next);
            return new LeasePool(fewer, next == fewer.length ? 0 : next, fresh);
        }
    }

    KnownState(int count, WorkloadOptions options, RequestMix mix) {
        int nodes = options.nodes();
        store = StoreCapabilities.of(options, mix);
        sharedLeases = SharedLeases.of(mix, options);
        latest = new Entry[KEYS];
        from = new long[nodes];
        ahead = new long[nodes];
        slowWatchStart = new long[nodes];
        lastReadRevision = new long[nodes];
        unread = new int[nodes];
        lastWriteTime = new long[nodes];
        latestCompletedWrite = new long[nodes];
        clients = new ClientState[count];
        leasePools = new LeasePool[count];
        Arrays.fill(leasePools, LeasePool.NONE);
        Arrays.fill(from, 1);
        Arrays.setAll(clients, ClientState::on);
    }

    private KnownState(KnownState other) {
        store = other.store;
        revision = other.revision;
        values = other.values;
        latest = other.latest.clone();
        from = other.from.clone();
        compacted = other.compacted;
        burstStart = other.burstStart;
        burstRevision = other.burstRevision;
        burstLeft = other.burstLeft;
        unreachable = other.unreachable;
        swarm = other.swarm;
        followUp = other.followUp;
        quiet = other.quiet;
        large = other.large;
        sharedLeases = other.sharedLeases;
        revokedLease = other.revokedLease;
        raisedLease = other.raisedLease;
        slowWatchStart = other.slowWatchStart.clone();
        ahead = other.ahead.clone();
        lastReadRevision = other.lastReadRevision.clone();
        unread = other.unread.clone();
        lastWriteTime = other.lastWriteTime.clone();
        latestCompletedWrite = other.latestCompletedWrite.clone();
        clients = other.clients.clone();
        leasePools = other.leasePools.clone();
    }

    KnownState copy() {
        return new KnownState(this);
    }

    static String key(int number) {
        return (number < 10 ? "k0" : "k") + number;
    }

    /** Returns the client that uses the thread, or -1. */
    int clientOn(int thread) {
        for (int client = 0; client < clients.length; client++) {
            if (clients[client].thread() == thread) {
                return client;
            }
        }
        return -1;
    }

    /** Records a successful write. {@code sent} is 0 if it is unknown. */
    void wrote(int node, long sent, long time) {
        lastWriteTime[node] = time;
        latestCompletedWrite[node] = Math.max(latestCompletedWrite[node], sent);
    }

    /** Updates the state from a response. */
    void learn(StoreResponse response) {
        if (response instanceof WatchResponse delivered) {
            learn(delivered.changes()); // ignore the response's revision, which may be in the future
            return;
        }
        revision = Math.max(revision, response.revision());
        if (response instanceof GetResult found) {
            learn(found.entries());
        } else if (response instanceof TxnResult txnResponse) {
            txnResponse.responses().forEach(this::learn);
        }
    }

    private void learn(List<Entry> entries) {
        for (Entry entry : entries) {
            int number = number(entry.key());
            if (number < 0) {
                continue;
            }
            Entry before = latest[number];
            if (before == null || before.modRevision() < entry.modRevision()) {
                latest[number] = entry;
            }
        }
    }

    /** Returns the highest revision up to which at least one node's watch has delivered every event. */
    long delivered() {
        return Arrays.stream(from).max().orElse(1) - 1;
    }

    /** Returns the highest revision up to which the watches of all nodes have delivered every event. */
    long deliveredEverywhere() {
        return Arrays.stream(from).min().orElse(1) - 1;
    }

    /** Returns a value that no other request writes. */
    String value() {
        return "v" + values++;
    }

    /** Returns the oldest revision from which a watch may start. */
    long oldestWatchable() {
        return Math.max(1, delivered() - MAX_LOOKBACK);
    }

    /** Returns the index of a shared key, or -1 for any other key. */
    static int number(String key) {
        int name = key.lastIndexOf('/') + 1;
        return key.length() == name + 3 && key.charAt(name) == 'k' ? Integer.parseInt(key.substring(name + 1)) : -1;
    }

    /** Returns a bit mask with the first shared key that a request writes, if any. */
    static int writtenKeys(StoreRequest request) {
        if (request instanceof Put put) {
            return bit(put.key());
        }
        if (request instanceof Delete delete) {
            return bit(delete.keys().first());
        }
        return request instanceof Txn txn && !txn.then().isEmpty()
                ? writtenKeys(txn.then().get(0))
                : 0;
    }

    private static int bit(String key) {
        int number = number(key);
        return number < 0 ? 0 : 1 << number;
    }
}
