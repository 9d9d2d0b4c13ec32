package io.schism.workloads.internal.store;

import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreRequest.ListLeases;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import io.schism.checkers.store.WatchOptions;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.spi.RequestSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Draws from {@link RandomRequests} and {@link LeaseRequests}, scaled to a history of a few dozen requests. Not
 * thread-safe.
 */
final class SingleRequests implements RequestSource {
    /** Revocations wait for this many leases, so that some are old enough to have met a fault. */
    private static final int FEW_LEASES = 2;

    private static final long[] TTLS = {2, 4, 8, 8, ENDLESS_TTL};

    private final WorkloadOptions options;
    private final RandomGenerator random;
    private final KnownState known;
    private final RandomRequests requests;
    private final boolean expiring;
    private final List<Long> leases = new ArrayList<>();
    private final Set<Long> unused = new HashSet<>();
    private long nextLease;

    /** The lease that the last response concerned, or 0. It may have ended. */
    private long recentLease;

    SingleRequests(WorkloadOptions options, long first, boolean expiring) {
        this.options = options;
        this.expiring = expiring;
        random = new SplittableRandom(options.seed());
        known = new KnownState(1, options, RequestMix.EVERYTHING);
        known.values = first;
        nextLease = first;
        requests = new RandomRequests(known, random, options, ScaleParameters.of(options.seed()));
    }

    @Override
    public boolean supports(Family family) {
        return switch (family) {
            case WRITE, READ -> true;
            case WATCH -> known.store.watches();
            case COMPACTION -> has(Feature.COMPACTION);
            case LEASE -> known.store.leases();
        };
    }

    private boolean has(Feature feature) {
        return options.extras().contains(feature);
    }

    @Override
    public StoreRequest next(Family family) {
        return switch (family) {
            case WRITE -> random.nextInt(8) == 0 ? requests.multiKeyWrite() : requests.write();
            case READ -> read();
            case WATCH -> watch();
            case COMPACTION -> compaction();
            case LEASE -> lease();
        };
    }

    /** A short history has too few reads to leave their options as rare as they are in real time. */
    private StoreRequest read() {
        if (has(Feature.COMBINED_OPTIONS) && random.nextInt(3) == 0) {
            return new RandomReads(known, random, options).combinedGet(random.nextInt(KnownState.KEYS));
        }
        return random.nextInt(4) == 0 ? requests.multiKeyRead() : requests.read(random.nextInt(KnownState.KEYS));
    }

    private Compact compaction() {
        Compact drawn = requests.compact();
        long at = drawn.at() > Math.max(1, known.compacted)
                ? drawn.at()
                : Math.max(1, known.delivered() - random.nextInt(3));
        known.compacted = Math.max(known.compacted, at);
        return new Compact(at, drawn.physical());
    }

    private Changes watch() {
        long from = Math.max(
                1,
                switch (random.nextInt(4)) {
                    case 0 -> known.compacted - random.nextInt(2);
                    case 1 -> known.revision + (has(Feature.FUTURE_WATCHES) ? 1 + random.nextInt(3) : 0);
                    default -> known.revision - random.nextInt(8);
                });
        if (!known.store.filteredWatches() || random.nextInt(4) == 0) {
            return new Changes(from, false);
        }
        WatchOptions drawn = requests.watched();
        return new Changes(
                has(Feature.CURRENT_WATCHES) && random.nextInt(4) == 0 ? 0 : from,
                new WatchOptions(
                        random.nextBoolean() ? drawn.keys() : KeyRange.prefix("k"),
                        drawn.previous(),
                        0,
                        drawn.events(),
                        false));
    }

    /** Often continues with the lease of the last response, so that another node is asked about it at once. */
    private StoreRequest lease() {
        boolean revoked = recentLease != 0 && !leases.contains(recentLease);
        long lease = revoked || (recentLease != 0 && random.nextBoolean())
                ? recentLease
                : leases.isEmpty() ? 0 : leases.get(random.nextInt(leases.size()));
        recentLease = 0;
        // A revoked lease is only used, which must fail.
        int draw = random.nextInt(revoked ? 5 : 0, 10);
        if (lease == 0 || draw < (leases.size() < FEW_LEASES ? 5 : 2)) {
            return new Grant(expiring ? TTLS[random.nextInt(TTLS.length)] : ENDLESS_TTL, nextLease++);
        } else if (draw < 5) {
            leases.remove(lease);
            return new Revoke(lease);
        } else if (revoked && random.nextBoolean()) {
            return new KeepAlive(lease);
        } else if (unused.remove(lease) && leases.contains(lease)) {
            // Only its keys show when a lease ends.
            return new Put(LeaseRequests.key(1 + random.nextInt(8)), known.value(), lease, false);
        }
        return draw == 5 && has(Feature.LEASE_LISTS)
                ? new ListLeases(lease)
                : LeaseRequests.useLease(known, lease, random);
    }

    @Override
    public void succeeded(StoreRequest request, StoreResponse response) {
        known.learn(response);
        if (request instanceof Changes watch && watch.watched() == null && watch.from() <= known.from[0]) {
            known.from[0] = Math.max(known.from[0], response.revision() + 1);
        } else if (request instanceof Revoke revoke) {
            recentLease = revoke.lease();
        } else if (response instanceof LeaseResponse leased) {
            recentLease = leased.lease();
            if (request instanceof Grant) {
                leases.add(recentLease);
                unused.add(recentLease);
                known.clients[0] = known.clients[0].withLease(recentLease, 0);
            }
        }
    }
}
