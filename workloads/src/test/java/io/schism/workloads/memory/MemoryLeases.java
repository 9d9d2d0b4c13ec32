package io.schism.workloads.memory;

import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.checkers.replay.StoreRequest.Txn;
import io.schism.workloads.client.Leases;
import io.schism.workloads.client.StoreException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The lease API of one session. */
final class MemoryLeases implements Leases {
    private final MemoryCluster cluster;
    private final MemoryMember member;
    private final boolean dropsKeepAlives;

    MemoryLeases(MemoryCluster cluster, MemoryMember member, int node) {
        this.cluster = cluster;
        this.member = member;
        this.dropsKeepAlives = node == 0 && cluster.store.bug() == Bug.RENEWALS_LOST;
    }

    @Override
    public Lease grant(Duration timeToLive) {
        Lease lease = cluster.call(() -> cluster.store.grant(timeToLive, cluster.now()));
        cluster.leaseTtls.put(lease.id(), timeToLive);
        return lease;
    }

    @Override
    public Duration keepAlive(long lease) {
        return cluster.call(() -> {
            requireExists(cluster.store.alive(lease));
            Duration time = cluster.leaseTtls.getOrDefault(lease, Duration.ZERO);
            cluster.store.renew(lease, time, cluster.now());
            return time;
        });
    }

    @Override
    public void revoke(long lease) {
        cluster.call(() -> requireExists(cluster.store.revoke(lease)));
    }

    @Override
    public void put(String key, String value, long lease) {
        var unused = member.run(Txn.of(new Put(key, value, lease, false)));
    }

    @Override
    public void grantAll(List<Long> leases, Duration timeToLive) {
        cluster.call(() -> {
            leases.forEach(lease -> cluster.store.renew(lease, timeToLive, cluster.now()));
            return leases.size();
        });
        leases.forEach(lease -> cluster.leaseTtls.put(lease, timeToLive));
    }

    @Override
    public KeepAliveResult keepAliveAll(List<Long> leases) {
        return cluster.call(() -> {
            if (dropsKeepAlives) {
                return new KeepAliveResult(Set.of(), new Header(1, cluster.term == 1 ? cluster.store.revision() : 1));
            }
            Set<Long> gone = new HashSet<>();
            for (long lease : leases) {
                if (cluster.store.alive(lease)) {
                    cluster.store.renew(lease, cluster.leaseTtls.getOrDefault(lease, Duration.ZERO), cluster.now());
                } else {
                    gone.add(lease);
                }
            }
            return new KeepAliveResult(gone, header());
        });
    }

    @Override
    public Header revokeAll(List<Long> leases) {
        return cluster.call(() -> {
            leases.forEach(cluster.store::revoke);
            return header();
        });
    }

    private Header header() {
        return new Header(cluster.term, cluster.store.revision());
    }

    private static boolean requireExists(boolean exists) {
        if (!exists) {
            throw new StoreException(StoreException.Kind.NOT_FOUND, "no such lease", null);
        }
        return true;
    }
}
