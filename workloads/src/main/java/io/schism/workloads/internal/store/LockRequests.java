package io.schism.workloads.internal.store;

import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Acquire;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.Leader;
import io.schism.checkers.store.StoreRequest.Proclaim;
import io.schism.checkers.store.StoreRequest.Release;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreResponse.AcquireResponse;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.internal.store.KnownState.ClientState;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Builds the requests of a client that contends for a lock or an election. */
final class LockRequests {
    /** A fake grant time that makes a lease look so old that the client's next request revokes it. */
    static final long TO_REVOKE = -2 * LeaseRequests.LEASE_LIFETIME_NANOS;

    private static final String LOCK = "lock";
    private static final String ELECTION = "election";

    private LockRequests() {}

    /** Returns whether a client may block others until it sends another request. */
    static boolean unfinished(ClientState state) {
        return state.held() != null || (state.lease() != 0 && state.granted() == TO_REVOKE);
    }

    /** Returns whether a request names an earlier key than the one that the client holds, and so releases nothing. */
    static boolean outdated(Release release, ClientState state) {
        return state.held() != null && release.created() != state.held().created();
    }

    /** Returns a client's next request. */
    static StoreRequest next(KnownState after, int client, long time, RandomGenerator random, WorkloadOptions options) {
        ClientState state = after.clients[client];
        AcquireResponse held = state.held();
        if (state.lease() == 0) {
            return new Grant(10);
        }
        if (held != null) {
            return whileHolding(after, held, state.lease(), random, options);
        }
        if (time - state.granted() > LeaseRequests.LEASE_LIFETIME_NANOS) {
            return new Revoke(state.lease());
        }
        return acquire(after, random.nextInt(3) == 0, state.lease());
    }

    private static Acquire acquire(KnownState after, boolean election, long lease) {
        return new Acquire(election, election ? ELECTION : LOCK, lease, election ? "v" + after.values++ : "");
    }

    /**
     * Returns the holder's next request. Half of the time it keeps the lock for one more request, so that a client that
     * is wrongly woken finds it still held.
     */
    private static StoreRequest whileHolding(
            KnownState after, AcquireResponse held, long lease, RandomGenerator random, WorkloadOptions options) {
        boolean election = held.key().startsWith(ELECTION);
        if (random.nextBoolean()) {
            boolean outdated =
                    election && options.extras().contains(Feature.INVALID_REQUESTS) && random.nextInt(8) == 0;
            return new Release(
                    election, election ? ELECTION : LOCK, held.key(), held.created() - (outdated ? 1 : 0), lease);
        }
        List<Long> waiting = waiting(after, election);
        if (waiting.size() > 1 && random.nextInt(3) == 0) {
            // A client that leaves the queue wakes the next one, which must go on waiting for the holder.
            return new Revoke(waiting.get(random.nextInt(waiting.size())));
        }
        if (!options.extras().contains(Feature.LEADER_REQUESTS)) {
            return new Get(held.key());
        }
        return switch (random.nextInt(election ? 6 : 2)) {
            case 0 -> acquire(after, election, lease);
            case 1 -> new Get(held.key());
            case 2, 3 ->
                new Leader(ELECTION, options.extras().contains(Feature.OBSERVED_LEADERS) && random.nextBoolean());
            default -> {
                // With an earlier create_revision, the request is that of a former leader, and must fail.
                long created = held.created() - (random.nextInt(4) == 0 ? 1 : 0);
                yield new Proclaim(ELECTION, held.key(), created, lease, "v" + after.values++);
            }
        };
    }

    /** Returns the leases of the clients that wait for the election, or for the lock. */
    private static List<Long> waiting(KnownState known, boolean election) {
        List<Long> leases = new ArrayList<>();
        for (ClientState client : known.clients) {
            if (client.inFlight() instanceof Acquire acquire && acquire.election() == election) {
                leases.add(acquire.lease());
            }
        }
        return leases;
    }
}
