package io.schism.workloads.catalog;

import io.schism.workloads.SessionWorkload;
import io.schism.workloads.application.ApplicationWorkload;
import io.schism.workloads.bank.BankWorkload;
import io.schism.workloads.counter.CounterWorkload;
import io.schism.workloads.discovery.DiscoveryWorkload;
import io.schism.workloads.election.ElectionWorkload;
import io.schism.workloads.ids.UniqueIdsWorkload;
import io.schism.workloads.kubernetes.KubernetesWorkload;
import io.schism.workloads.lease.LeaseWorkload;
import io.schism.workloads.lock.LockWorkload;
import io.schism.workloads.lock.TimedLockWorkload;
import io.schism.workloads.queue.QueueWorkload;
import io.schism.workloads.register.RegisterWorkload;
import io.schism.workloads.saga.SagaWorkload;
import io.schism.workloads.set.SetWorkload;
import io.schism.workloads.store.StoreWorkload;
import io.schism.workloads.txn.TransactionWorkload;
import io.schism.workloads.versioned.VersionedWorkload;
import io.schism.workloads.watch.WatchWorkload;
import java.util.List;
import java.util.stream.Collectors;

/** The catalog of built-in workloads. */
public final class Workloads {
    private static final List<SessionWorkload> ALL = List.of(
            new RegisterWorkload(),
            new StoreWorkload(),
            new VersionedWorkload(),
            TransactionWorkload.append(),
            TransactionWorkload.wr(),
            SetWorkload.stored(),
            SetWorkload.cached(),
            SetWorkload.naivelyCached(),
            new CounterWorkload(),
            new UniqueIdsWorkload(),
            new QueueWorkload(),
            BankWorkload.guarded(),
            BankWorkload.naive(),
            new SagaWorkload(),
            LockWorkload.unguarded(),
            LockWorkload.checked(),
            LockWorkload.fenced(),
            LockWorkload.fencedByClock(),
            LockWorkload.fencedByNext(),
            TimedLockWorkload.tooLong(),
            TimedLockWorkload.early(),
            new LeaseWorkload(),
            new WatchWorkload(),
            new KubernetesWorkload(),
            new ElectionWorkload(),
            new DiscoveryWorkload(),
            new ApplicationWorkload());

    private Workloads() {}

    /** Returns all workloads in display order. */
    public static List<SessionWorkload> all() {
        return ALL;
    }

    /**
     * Returns the workload with the given name.
     *
     * @throws IllegalArgumentException if the name is unknown; the message lists the valid names
     */
    public static SessionWorkload named(String name) {
        return ALL.stream()
                .filter(workload -> workload.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("workload (" + name + ") is not known; choose one of "
                        + ALL.stream().map(SessionWorkload::name).collect(Collectors.joining(", "))));
    }
}
