package io.schism.workloads.internal.store;

import io.schism.checkers.history.Operation;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Leases with one key each, which all {@link ClientRole#LEASE_HOLDER} clients maintain together. Any of them sends the
 * request that is due, and another repeats it if there is no prompt response. Keep-alives thus go through every node,
 * and a lease survives the isolation of one. At the end of its lifetime, a lease is either left to expire, or revoked
 * and then sent one more keep-alive through every node, which must fail. Times are in nanoseconds. Immutable.
 */
final class SharedLeases {
    /** The shortest time between two requests of a client, so that those of a dead node do not take all the work. */
    static final long REQUEST_INTERVAL = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private static final long PROBE_TIMEOUT = SECOND / 2;

    /** Enough for a former leader to have more expired leases than the 16 that etcd revokes at once. */
    private static final int MAX_LEASES = 300;

    private static final int MAX_INSTANCES = 24;

    /** What a client can keep alive even while it stands in for the clients of other nodes. */
    private static final int LEASES_PER_CLIENT = 14;

    /** The number of key prefixes over which many leases are spread, to keep each list short. */
    private static final int DIRECTORIES = 10;

    /** The minimum TTL that etcd grants with its default election timeout. */
    private static final int SHORT_TTL_SECONDS = 2;

    private final RequestMix mix;
    private final int nodes;
    private final int size;

    /** Ordered by when their next request is due. */
    private final List<Lease> leases;

    private enum Phase {
        WITHOUT_KEY,
        ALIVE,
        REVOKED
    }

    /**
     * One lease.
     *
     * @param interval the time between keep-alives
     * @param end when they stop
     * @param revoke whether the lease is revoked then
     * @param due when the next request should be sent
     * @param probes the number of nodes that have received a keep-alive since the revocation
     */
    private record Lease(
            long id, long ttl, long interval, long end, boolean revoke, Phase phase, long due, int probes) {
        Lease with(Phase newPhase, long newDue) {
            return new Lease(id, ttl, interval, end, revoke, newPhase, newDue, probes);
        }

        Lease probed(long time) {
            return new Lease(id, ttl, interval, end, revoke, phase, time, probes + 1);
        }
    }

    private SharedLeases(RequestMix mix, int nodes, int size, List<Lease> leases) {
        this.mix = mix;
        this.nodes = nodes;
        this.size = size;
        this.leases = leases;
    }

    /** Returns no leases yet. They grow to as many as the clients and the rate allow, at one keep-alive per second. */
    static SharedLeases of(RequestMix mix, WorkloadOptions options) {
        int wanted = mix == RequestMix.LEASE ? MAX_LEASES : MAX_INSTANCES;
        int affordable = Math.min(
                LEASES_PER_CLIENT * options.concurrency() * 3 / 4,
                options.rate() == 0 ? wanted : Math.max(1, (int) options.rate() / 4));
        return new SharedLeases(mix, options.nodes(), Math.min(wanted, affordable), List.of());
    }

    /** Returns a read of all keys, or of one directory if there are many. */
    static Get list(RequestMix mix, RandomGenerator random) {
        return new Get(KeyRange.prefix(mix.prefix + (mix == RequestMix.LEASE ? random.nextInt(DIRECTORIES) : "")));
    }

    /** Returns whether a client of this node has a request to send. */
    boolean due(int node, long time) {
        return leases.size() < size || next(node, time).isPresent();
    }

    private Optional<Lease> next(int node, long time) {
        for (Lease lease : leases) {
            if (lease.due > time) {
                break;
            }
            // A node whose clients are blocked or missing loses its turn after a while.
            if (lease.phase != Phase.REVOKED
                    || Math.floorMod(lease.id + lease.probes, nodes) == node
                    || time - lease.due > PROBE_TIMEOUT) {
                return Optional.of(lease);
            }
        }
        return Optional.empty();
    }

    /** Returns the request that is {@link #due}, and records it in {@code after}. */
    StoreRequest request(KnownState after, int node, long time, RandomGenerator random) {
        Lease lease = next(node, time).orElse(null);
        if (lease == null) {
            boolean longer = mix == RequestMix.LEASE && random.nextInt(4) == 0;
            return new Grant(SHORT_TTL_SECONDS + (longer ? 1 + random.nextInt(8) : 0));
        }
        if (lease.phase == Phase.REVOKED) {
            after.sharedLeases = lease.probes + 1 < nodes ? replace(lease.probed(time)) : without(lease.id);
            return new KeepAlive(lease.id);
        }
        long retry = time + (lease.ttl - lease.interval) / 2;
        after.sharedLeases = replace(lease.with(lease.phase, retry));
        if (lease.phase == Phase.WITHOUT_KEY) {
            return new Put(
                    mix.prefix + Math.floorMod(lease.id, DIRECTORIES) + "/" + lease.id, after.value(), lease.id, false);
        }
        return lease.revoke && time >= lease.end ? new Revoke(lease.id) : new KeepAlive(lease.id);
    }

    /** Returns the leases after the completion of a request that was sent at a time. */
    SharedLeases completed(StoreRequest request, Operation completion, long sent) {
        boolean ok = completion.type() == Operation.Type.OK;
        if (request instanceof Grant) {
            return ok ? granted((LeaseResponse) StoreResponse.of(request, completion.value()), sent) : this;
        }
        Lease lease = find(leaseOf(request)).orElse(null);
        if (lease == null || lease.phase == Phase.REVOKED) {
            return this;
        }
        if (!ok) {
            // Unless the lease is gone, any client repeats the request at once.
            return Outcome.failedWith(StoreException.Kind.NOT_FOUND, completion)
                    ? without(lease.id)
                    : replace(lease.with(lease.phase, Math.min(lease.due, completion.time())));
        }
        if (request instanceof Revoke) {
            return replace(lease.with(Phase.REVOKED, completion.time()));
        }
        long due = sent + lease.interval;
        return due >= lease.end && !lease.revoke
                ? without(lease.id)
                : replace(lease.with(Phase.ALIVE, Math.min(due, lease.end)));
    }

    /** Adds a lease. Half of all are short-lived, like those behind locks, as are all service instances. */
    private SharedLeases granted(LeaseResponse grant, long time) {
        RandomGenerator random = new SplittableRandom(grant.lease());
        long ttl = Math.max(1, grant.seconds()) * SECOND;
        long interval = ttl * (40 + random.nextInt(36)) / 100;
        long lifetime = mix == RequestMix.LEASE && random.nextBoolean()
                ? random.nextLong(10 * SECOND, 60 * SECOND)
                : random.nextLong(SECOND / 10, 4 * SECOND);
        Lease lease = new Lease(
                grant.lease(), ttl, interval, time + lifetime, random.nextBoolean(), Phase.WITHOUT_KEY, time, 0);
        List<Lease> more = new ArrayList<>(leases);
        more.add(lease);
        return ordered(more);
    }

    private static long leaseOf(StoreRequest request) {
        if (request instanceof Put put) {
            return put.lease();
        }
        if (request instanceof KeepAlive keepAlive) {
            return keepAlive.lease();
        }
        return request instanceof Revoke revoke ? revoke.lease() : 0;
    }

    private Optional<Lease> find(long id) {
        return leases.stream().filter(lease -> lease.id == id).findFirst();
    }

    private SharedLeases replace(Lease updated) {
        List<Lease> changed = new ArrayList<>(leases);
        changed.replaceAll(lease -> lease.id == updated.id ? updated : lease);
        return ordered(changed);
    }

    private SharedLeases without(long id) {
        List<Lease> fewer = new ArrayList<>(leases);
        fewer.removeIf(lease -> lease.id == id);
        return ordered(fewer);
    }

    private SharedLeases ordered(List<Lease> changed) {
        changed.sort(Comparator.comparingLong(Lease::due));
        return new SharedLeases(mix, nodes, size, changed);
    }
}
