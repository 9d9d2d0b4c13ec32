package io.schism.explore.internal.search;

import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.lockstep.spi.engine.SteppedNode;
import io.schism.lockstep.spi.engine.Stepper;
import io.schism.lockstep.spi.engine.StoreClients;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.client.RevisionedStore.LeaseStore;
import io.schism.workloads.spi.RequestSource;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * Clients whose leases and watches outlast a fault. A node keeps part of that state only in memory, and has to rebuild
 * it after a restart or a snapshot. Independent requests rarely have much of it in place at that moment. Not
 * thread-safe.
 */
final class StandingClients {
    private static final KeyRange KEYS = KeyRange.prefix("session/");

    /** Enough that two nodes are unlikely to agree on an arbitrary order. */
    private static final int KEYS_PER_LEASE = 6;

    private static final int LIVE_LEASES = 2;

    /** Above the IDs of drawn grants, and those of a {@link LeaseHolder}. */
    private static final long FIRST_LEASE = 200_000;

    /** One watch is reached during the next fault, and one never. */
    private static final List<Integer> REVISIONS_AHEAD = List.of(3, 10_000);

    private final Policy policy;
    private final Stepper cluster;
    private final StoreClients store;
    private final Queue<Long> leases = new ArrayDeque<>();
    private long sign = 1;

    StandingClients(Policy policy, StoreClients store) {
        this.policy = policy;
        this.store = store;
        cluster = policy.cluster;
    }

    /** Takes a new lease with several keys, one of them from the previous lease, and revokes the oldest lease. */
    void rotateLeases(Node node) throws IOException {
        long number = FIRST_LEASE + cluster.length();
        sign = -sign;
        long lease = store.support().has(LeaseStore.class) ? sign * number : 0;
        if (lease != 0) {
            send(node, new Grant(RequestSource.ENDLESS_TTL, lease));
            leases.add(lease);
        }
        putAll(node, KEYS_PER_LEASE, number, lease);
        if (leases.size() > LIVE_LEASES) {
            send(node, new Revoke(leases.remove()));
        }
    }

    /** Writes a number of keys without a lease in one transaction. */
    void putAll(Node node, int keys) throws IOException {
        putAll(node, keys, cluster.length(), 0);
    }

    private void putAll(Node node, int keys, long number, long lease) throws IOException {
        List<StoreRequest> puts = new ArrayList<>();
        for (int i = 0; i < keys; i++) {
            String name = number + "-" + i;
            puts.add(new Put(KEYS.first() + (i == 0 ? "latest" : name), "s" + name, lease, false));
        }
        send(node, new Txn(List.of(), puts));
    }

    /** Deletes the keys of all these clients in one request. */
    void deleteAll(Node node) throws IOException {
        send(node, new Delete(KEYS, false));
    }

    /** Sends each node a keep-alive for each lease, whether or not it has applied the grant. */
    void renew() throws IOException {
        for (SteppedNode node : cluster.running()) {
            for (long lease : leases) {
                send(node.name(), new KeepAlive(lease));
            }
        }
    }

    /** Opens watches from the oldest revision, from the next one, and from future ones. */
    void watch(Node node) throws IOException {
        long latest = store.delivered();
        List<Long> starts = new ArrayList<>(List.of(Math.max(1, store.compacted()), latest + 1));
        if (has(Feature.FUTURE_WATCHES)) {
            REVISIONS_AHEAD.forEach(ahead -> starts.add(latest + ahead));
        }
        for (long start : starts) {
            send(node, new Changes(start, false));
        }
    }

    /** Compacts the whole history, without waiting for its removal. */
    void compact(Node node) throws IOException {
        if (has(Feature.COMPACTION)) {
            send(node, new Compact(store.delivered()));
        }
    }

    /** Sends a transaction that writes and then reads a compacted revision. It must fail on every node, or on none. */
    void readCompacted(Node node) throws IOException {
        if (has(Feature.HISTORICAL_READS_IN_TRANSACTIONS) && store.compacted() > 1) {
            Put write = new Put(KEYS.first() + "reader", "r" + cluster.length());
            Get read = new Get(KeyRange.prefix("k"), store.compacted() - 1, 0, null, Part.ENTRIES, false);
            send(node, new Txn(List.of(), List.of(write, read)));
        }
    }

    private boolean has(Feature feature) {
        return store.support().features().contains(feature);
    }

    private void send(Node node, StoreRequest request) throws IOException {
        var _ = StoreTraffic.complete(policy, node, request);
    }
}
