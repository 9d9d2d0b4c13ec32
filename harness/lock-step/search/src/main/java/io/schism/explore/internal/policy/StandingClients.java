package io.schism.explore.internal.policy;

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
import io.schism.lockstep.spi.engine.cluster.StoreClients;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.client.RevisionedStore.LeaseStore;
import io.schism.workloads.spi.RequestSource;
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

    private final Moves moves;
    private final PolicyView cluster;
    private final StoreClients store;
    private final Queue<Long> leases = new ArrayDeque<>();
    private long sign = 1;

    StandingClients(Moves moves, StoreClients store) {
        this.moves = moves;
        this.store = store;
        cluster = moves.cluster;
    }

    /** Takes a new lease with several keys, one of them from the previous lease, and revokes the oldest lease. */
    Choice rotateLeases(Node node) {
        long number = FIRST_LEASE + cluster.length();
        sign = -sign;
        long lease = store.support().has(LeaseStore.class) ? sign * number : 0;
        if (lease != 0) {
            leases.add(lease);
        }
        return Choice.when(lease != 0, () -> moves.complete(node, new Grant(RequestSource.ENDLESS_TTL, lease)))
                .then(() -> putAll(node, KEYS_PER_LEASE, number, lease))
                .thenIf(() -> leases.size() > LIVE_LEASES, () -> moves.complete(node, new Revoke(leases.remove())));
    }

    /** Writes a number of keys without a lease in one transaction. */
    Choice putAll(Node node, int keys) {
        return putAll(node, keys, cluster.length(), 0);
    }

    private Choice putAll(Node node, int keys, long number, long lease) {
        List<StoreRequest> puts = new ArrayList<>();
        for (int i = 0; i < keys; i++) {
            String name = number + "-" + i;
            puts.add(new Put(KEYS.first() + (i == 0 ? "latest" : name), "s" + name, lease, false));
        }
        return moves.complete(node, new Txn(List.of(), puts));
    }

    /** Deletes the keys of all these clients in one request. */
    Choice deleteAll(Node node) {
        return moves.complete(node, new Delete(KEYS, false));
    }

    /** Sends each node a keep-alive for each lease, whether or not it has applied the grant. */
    Choice renew() {
        return Choice.forEach(
                cluster.running(),
                node -> Choice.forEach(
                        List.copyOf(leases), lease -> moves.complete(node.name(), new KeepAlive(lease))));
    }

    /** Opens watches from the oldest revision, from the next one, and from future ones. */
    Choice watch(Node node) {
        long latest = store.delivered();
        List<Long> starts = new ArrayList<>(List.of(Math.max(1, store.compacted()), latest + 1));
        if (has(Feature.FUTURE_WATCHES)) {
            REVISIONS_AHEAD.forEach(ahead -> starts.add(latest + ahead));
        }
        return Choice.forEach(starts, start -> moves.complete(node, new Changes(start, false)));
    }

    /** Compacts the whole history, without waiting for its removal. */
    Choice compact(Node node) {
        return has(Feature.COMPACTION) ? moves.complete(node, new Compact(store.delivered())) : Choice.none();
    }

    /** Sends a transaction that writes and then reads a compacted revision. It must fail on every node, or on none. */
    Choice readCompacted(Node node) {
        if (!has(Feature.HISTORICAL_READS_IN_TRANSACTIONS) || store.compacted() <= 1) {
            return Choice.none();
        }
        Put write = new Put(KEYS.first() + "reader", "r" + cluster.length());
        Get read = new Get(KeyRange.prefix("k"), store.compacted() - 1, 0, null, Part.ENTRIES, false);
        return moves.complete(node, new Txn(List.of(), List.of(write, read)));
    }

    private boolean has(Feature feature) {
        return store.support().features().contains(feature);
    }
}
