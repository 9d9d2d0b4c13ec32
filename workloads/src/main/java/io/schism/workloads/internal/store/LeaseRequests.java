package io.schism.workloads.internal.store;

import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.workloads.internal.store.KnownState.ClientState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Builds the requests of a client that keeps granting, using and ending leases. */
final class LeaseRequests {
    /** The longest time for which a client uses one lease. */
    static final long LEASE_LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(5);

    private LeaseRequests() {}

    /** Returns one of the keys that are attached to these leases. Those from 1 to 8 are written most often. */
    static String key(int number) {
        return "lease" + number;
    }

    /**
     * Returns a client's next lease request. Depending on its ID, a lease is kept alive, left to expire, or revoked
     * early. Each lease has keys attached.
     */
    static StoreRequest next(KnownState after, int client, long time, RandomGenerator random) {
        ClientState state = after.clients[client];
        long age = time - state.granted();
        // Only an expiry shows whether the leader knows of a TTL that another node has raised.
        int style = state.lease() != 0 && state.lease() == after.raisedLease ? 1 : (int) (state.lease() % 3);
        if (style == 1 && state.sent() < state.granted()) {
            return AbandonedLeases.mark(state.lease(), "v" + after.values++);
        }
        if (state.lease() == 0 || (style == 1 && age > LEASE_LIFETIME_NANOS / 5)) {
            return new Grant(random.nextBoolean() ? 2 : 8); // leave the previous lease to expire
        }
        if (style != 1 && age > (style == 0 ? LEASE_LIFETIME_NANOS : LEASE_LIFETIME_NANOS / 10)) {
            return new Revoke(state.lease());
        }
        return useLease(after, state.lease(), random);
    }

    /** Sends a keep-alive or attaches keys. All leases use the same keys, so keys move between leases. */
    static StoreRequest useLease(KnownState after, long lease, RandomGenerator random) {
        if (random.nextInt(3) > 0) {
            return new KeepAlive(lease);
        }
        int first = random.nextInt(8);
        List<StoreRequest> puts = new ArrayList<>();
        for (int key = first + (random.nextInt(8) == 0 ? ScaleParameters.logUniform(100, random) : 1);
                key > first;
                key--) {
            puts.add(new Put(key(key), "v" + after.values++, lease, false));
        }
        return puts.size() == 1 ? puts.get(0) : new Txn(List.of(), puts);
    }
}
