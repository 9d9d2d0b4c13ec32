package io.schism.workloads.memory;

import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.Leases;
import io.schism.workloads.client.Locks;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.RevisionedStore.LeaseStore;
import io.schism.workloads.client.RevisionedStore.RangeStore;
import io.schism.workloads.client.RevisionedStore.StreamingStore;
import io.schism.workloads.client.RevisionedStore.TransactionalStore;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.SessionFactory;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.client.WatchableStore;
import io.schism.workloads.spi.client.FilteredWatchStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A cluster whose nodes share one in-memory store. Every call yields to the scheduler and then completes immediately.
 * Some calls time out, before or after taking effect. Not thread-safe; {@link SimulatedRun} runs one thread at a time.
 */
public final class MemoryCluster implements SessionFactory {
    private static final int NODES = 3;
    private static final double TIMEOUT_PROBABILITY = 0.02;

    final MemoryStore store;
    /** The TTL of every granted lease. */
    final Map<Long, Duration> leaseTtls = new HashMap<>();

    private final MemoryRevisionedStore revisionedStore;
    private final boolean appends;
    private final boolean leases;
    private final Random random = new Random(7);
    private Runnable beforeCall = () -> {};
    private LongSupplier clock = () -> 0;

    private MemoryCluster(Bug bug, boolean appends, boolean leases) {
        this.store = new MemoryStore(bug);
        this.revisionedStore = new MemoryRevisionedStore(bug);
        this.appends = appends;
        this.leases = leases;
    }

    /** Returns an etcd-like cluster, which supports leases and watches but not appends. */
    public static MemoryCluster with(Bug bug) {
        return new MemoryCluster(bug, false, true);
    }

    /** Returns a Ratis-like cluster, which supports appends but not leases or watches. */
    public static MemoryCluster withAppends(Bug bug) {
        return new MemoryCluster(bug, true, false);
    }

    /** Returns an etcd-like cluster whose first node is a stale leader that still acknowledges keep-alives. */
    public static MemoryCluster withStaleLeader() {
        MemoryCluster cluster = with(Bug.RENEWALS_LOST);
        cluster.revisionedStore.term = 2;
        return cluster;
    }

    /** Connects the cluster to the scheduler: sets the hook that yields before each client call, and the clock. */
    void attachScheduler(Runnable yieldHook, LongSupplier nanos) {
        beforeCall = yieldHook;
        clock = nanos;
    }

    /** Triggers the bugs that strike at the end of the main phase. */
    void endMainPhase() {
        store.end();
    }

    long now() {
        return clock.getAsLong();
    }

    @Override
    public int nodes() {
        return NODES;
    }

    @Override
    public Session open(int node) {
        MemoryMember member = new MemoryMember(this, node % NODES, appends);
        Map<Class<?>, Object> capabilities = new HashMap<>();
        capabilities.put(Transactions.class, member);
        capabilities.put(RangeStore.class, member);
        for (Class<?> type : List.of(
                RevisionedStore.class,
                WatchableStore.class,
                TransactionalStore.class,
                RevisionedStore.MultiVersionStore.class,
                StreamingStore.class)) {
            capabilities.put(type, revisionedStore.on(this, node % NODES));
        }
        capabilities.put(KeyValue.class, member);
        capabilities.put(Locks.class, new Locks(member));
        if (leases) {
            capabilities.put(Leases.class, new MemoryLeases(this, member));
            capabilities.put(LeaseStore.class, member);
            capabilities.put(FilteredWatchStore.class, revisionedStore.on(this, node % NODES));
        }
        return new Session() {
            @Override
            public <T> Optional<T> capability(Class<T> type) {
                return Optional.ofNullable(capabilities.get(type)).map(type::cast);
            }

            @Override
            public void close() {}
        };
    }

    /** Runs one client call, which may time out. */
    <T> T call(Supplier<T> call) {
        beforeCall.run();
        store.expire(now());
        boolean timesOut = random.nextDouble() < TIMEOUT_PROBABILITY;
        if (timesOut && random.nextBoolean()) {
            throw new StoreException(StoreException.Kind.TIMEOUT, "request lost", null);
        }
        T result = call.get();
        if (timesOut) {
            throw new StoreException(StoreException.Kind.TIMEOUT, "response lost", null);
        }
        return result;
    }
}
