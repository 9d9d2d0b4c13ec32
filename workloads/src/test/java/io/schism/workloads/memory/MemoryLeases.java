package io.schism.workloads.memory;

import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.workloads.client.Leases;
import io.schism.workloads.client.StoreException;
import java.time.Duration;

/** The lease API of one session. */
final class MemoryLeases implements Leases {
    private final MemoryCluster cluster;
    private final MemoryMember member;

    MemoryLeases(MemoryCluster cluster, MemoryMember member) {
        this.cluster = cluster;
        this.member = member;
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
    public void put(String key, String value, long lease) {
        var unused = member.run(Txn.of(new Put(key, value, lease, false)));
    }

    private static boolean requireExists(boolean exists) {
        if (!exists) {
            throw new StoreException(StoreException.Kind.NOT_FOUND, "no such lease", null);
        }
        return true;
    }
}
