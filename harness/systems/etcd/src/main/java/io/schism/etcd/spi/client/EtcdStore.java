package io.schism.etcd.spi.client;

import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Acquire;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreRequest.Leader;
import io.schism.checkers.store.StoreRequest.ListLeases;
import io.schism.checkers.store.StoreRequest.Proclaim;
import io.schism.checkers.store.StoreRequest.Release;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.EmptyResponse;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.checkers.store.WatchOptions;
import io.schism.etcd.spi.settings.EtcdIssue;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.workloads.client.Leases;
import io.schism.workloads.client.Locks;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.RevisionedStore.LeaseStore;
import io.schism.workloads.client.RevisionedStore.LockStore;
import io.schism.workloads.client.RevisionedStore.MultiVersionStore;
import io.schism.workloads.client.RevisionedStore.RangeStore;
import io.schism.workloads.client.RevisionedStore.TransactionalStore;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.client.WatchableStore;
import io.schism.workloads.spi.client.FilteredWatchStore;
import io.schism.workloads.spi.client.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import shaded.schism.io.etcd.jetcd.api.WatchCreateRequest;

/** Translates store requests one-to-one into etcd RPCs to a single member. */
public final class EtcdStore implements MultiVersionStore, FilteredWatchStore, LockStore {
    /** What Schism's own client offers with every version. */
    public static final Set<Class<?>> CAPABILITIES = Set.of(
            io.schism.workloads.client.KeyValue.class,
            Transactions.class,
            Locks.class,
            RevisionedStore.class,
            RangeStore.class,
            TransactionalStore.class,
            MultiVersionStore.class,
            WatchableStore.class,
            FilteredWatchStore.class,
            LeaseStore.class,
            LockStore.class,
            Leases.class,
            Replica.class);

    /** The workloads that watch all keys from revision 1, and whose checker predicts the version of each. */
    public static final Set<String> REPLAYED_WORKLOADS =
            Set.of("store", "watch", "kubernetes", "lease", "service-discovery");

    /** The features that clients use only with etcd's own members, and only in a cluster that the run has started. */
    public static final Set<Feature> MEMBERS_ONLY = Set.of(
            Feature.QUIET_COMPACTION,
            Feature.COLD_KEYS,
            Feature.LARGE_VALUES,
            Feature.SLOW_WATCHES,
            Feature.CURRENT_WATCHES,
            Feature.OPEN_RANGES,
            Feature.COMBINED_OPTIONS,
            Feature.BINARY_KEYS,
            Feature.LEASE_LISTS,
            Feature.OBSERVED_LEADERS,
            Feature.INVALID_REQUESTS,
            Feature.BOUNDARY_READS,
            Feature.EMPTY_TRANSACTIONS,
            Feature.STREAM_SCRIPTS,
            Feature.EARLY_PROGRESS,
            Feature.TIMED_OUT_LOCKS);

    /** Interval between a watch's progress requests. */
    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(20);

    private final PinnedChannel channel;
    private final EtcdLeases leases;
    private final EtcdLocks locks;
    private final StoreRpcs rpcs;
    private final Set<EtcdIssue> checkedIssues;
    private final boolean direct;
    private final EarlyWatchEvents.Listener earlyEvents;

    /** Creates a store whose endpoint may be a proxy. */
    public EtcdStore(PinnedChannel channel, EtcdLeases leases, boolean serializable, Set<EtcdIssue> checkedIssues) {
        this(channel, leases, serializable, checkedIssues, false, EarlyWatchEvents.Listener.NONE);
    }

    /**
     * Creates a store.
     *
     * @param serializable whether to send every read as serializable, even if the workload expects a linearizable one
     * @param checkedIssues the known bugs to check for
     * @param direct whether the endpoint is known to be a member
     * @param earlyEvents observes the watches without a start revision
     */
    public EtcdStore(
            PinnedChannel channel,
            EtcdLeases leases,
            boolean serializable,
            Set<EtcdIssue> checkedIssues,
            boolean direct,
            EarlyWatchEvents.Listener earlyEvents) {
        this.channel = channel;
        this.leases = leases;
        this.locks = new EtcdLocks(channel, checkedIssues.contains(EtcdIssue.LOCK_WITHOUT_KEY));
        this.rpcs = new StoreRpcs(serializable, checkedIssues);
        this.checkedIssues = checkedIssues;
        this.direct = direct;
        this.earlyEvents = earlyEvents;
    }

    @Override
    public boolean direct() {
        return direct;
    }

    @Override
    public StoreResponse execute(StoreRequest request) {
        return switch (request.type()) {
            case GET -> get((Get) request);
            case PUT, DELETE, TXN, GRANT, REVOKE, COMPACT -> rpcs.of(request).call(channel);
            case KEEP_ALIVE -> rpcs.toLeaseResponse(leases.keepAliveOnce(((KeepAlive) request).lease()));
            case LIST_LEASES -> leases.list(((ListLeases) request).lease());
            case LOCK -> locks.lock((Acquire) request);
            case CAMPAIGN -> locks.campaign((Acquire) request);
            case UNLOCK -> new EmptyResponse(locks.unlock((Release) request));
            case RESIGN -> new EmptyResponse(locks.resign((Release) request));
            case LEADER -> locks.leader((Leader) request);
            case PROCLAIM -> locks.proclaim((Proclaim) request);
            case APPEND, CHANGES -> throw new IllegalArgumentException("etcd has no unary RPC for " + request);
        };
    }

    private StoreResponse get(Get get) {
        try {
            return get.streamed()
                    ? rpcs.toGetResponse(get, RangeStream.read(channel, rpcs.range(get)))
                    : rpcs.of(get).call(channel);
        } catch (StoreException e) {
            throw rpcs.refine(get, e);
        }
    }

    @Override
    public WatchStream watch(long from) {
        WatchCreateRequest watch = GrpcWatchStream.watch(StoreRpcs.FIRST_KEY, StoreRpcs.KEYSPACE_END, from, false);
        // Every second watch accepts fragments, so that both ways of sending a large response are used.
        return toWatchStream(
                GrpcWatchStream.open(channel, List.of(from % 2 == 0 ? GrpcWatchStream.fragmented(watch) : watch)));
    }

    @Override
    public WatchStream watch(long from, WatchOptions watched) {
        WatchCreateRequest real = StoreRpcs.filtered(
                StoreRpcs.watch(watched.keys(), Math.max(1, from), watched.previous()), watched.events());
        if (from == 0) {
            return toWatchStream(new CurrentWatch(channel, real, earlyEvents));
        }
        if (!watched.script().isEmpty()) {
            return toWatchStream(new ScriptedStream(channel, real, watched.script()));
        }
        if (watched.pauseMillis() > 0) {
            return toWatchStream(new SlowWatch(channel, real, Duration.ofMillis(watched.pauseMillis())));
        }
        List<WatchCreateRequest> watches = new ArrayList<>();
        for (int i = 0; i < watched.idleWatches(); i++) {
            // etcd indexes single-key and range watches separately, so create both kinds.
            KeyRange idle = i % 2 == 0 ? KeyRange.one("idle" + i) : KeyRange.prefix("idle" + i);
            // A periodic progress notification covers only its own watch.
            watches.add(StoreRpcs.watch(idle, from, false).toBuilder()
                    .setProgressNotify(false)
                    .build());
        }
        // Insert the real watch at a varying position among the idle ones. If etcd mishandles the watches beyond some
        // count, the real watch is then sometimes among them.
        watches.add((int) (from % (watches.size() + 1)), real);
        return toWatchStream(
                watched.requireLeader()
                        ? GrpcWatchStream.openRequiringLeader(channel, watches)
                        : GrpcWatchStream.open(channel, watches));
    }

    private WatchStream toWatchStream(WatchSource stream) {
        boolean requestsProgress = checkedIssues.contains(EtcdIssue.PROGRESS);
        return new WatchStream() {
            private Deadline nextRequest = Deadline.after(PROGRESS_INTERVAL);

            @Override
            public Optional<WatchResponse> next(Duration timeout) {
                if (requestsProgress && nextRequest.passed()) {
                    nextRequest = Deadline.after(PROGRESS_INTERVAL);
                    stream.requestProgress();
                }
                return stream.next(timeout).map(message -> StoreRpcs.toWatchResponse(message, requestsProgress));
            }

            @Override
            public int coalesce(Duration period) {
                LockSupport.parkNanos(period.toNanos());
                return stream.available();
            }

            @Override
            public void close() {
                stream.close();
            }
        };
    }
}
