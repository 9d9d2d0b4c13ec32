package io.schism.workloads.spi.catalog;

import io.schism.checkers.UsageException;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.internal.bank.BankWorkload;
import io.schism.workloads.internal.counter.CounterWorkload;
import io.schism.workloads.internal.election.ElectionWorkload;
import io.schism.workloads.internal.ids.UniqueIdsWorkload;
import io.schism.workloads.internal.lock.LockWorkload;
import io.schism.workloads.internal.lock.TimedLockWorkload;
import io.schism.workloads.internal.pipeline.PipelineWorkload;
import io.schism.workloads.internal.queue.QueueWorkload;
import io.schism.workloads.internal.register.RegisterWorkload;
import io.schism.workloads.internal.saga.SagaWorkload;
import io.schism.workloads.internal.set.SetWorkload;
import io.schism.workloads.internal.store.MixWorkload;
import io.schism.workloads.internal.store.StoreWorkload;
import io.schism.workloads.internal.txn.TransactionWorkload;
import io.schism.workloads.internal.versioned.VersionedWorkload;
import java.util.List;
import java.util.stream.Collectors;

/** The catalog of built-in workloads. */
public final class Workloads {
    /** The number of accounts in {@code bank}, which are numbered from 0. */
    public static final int BANK_ACCOUNTS = BankWorkload.ACCOUNTS;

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
            MixWorkload.lease(),
            MixWorkload.watch(),
            MixWorkload.kubernetes(),
            new ElectionWorkload(),
            MixWorkload.serviceDiscovery(),
            new PipelineWorkload());

    private Workloads() {}

    /** Returns all workloads in display order. */
    public static List<SessionWorkload> all() {
        return ALL;
    }

    /**
     * Returns the workload with the given name.
     *
     * @throws UsageException if the name is unknown; the message lists the valid names
     */
    public static SessionWorkload named(String name) {
        return ALL.stream()
                .filter(workload -> workload.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new UsageException("workload (" + name + ") is not known; choose one of "
                        + ALL.stream().map(SessionWorkload::name).collect(Collectors.joining(", "))));
    }
}
