package io.schism.etcd.internal.client;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchCreateRequest.FilterType;
import io.schism.checkers.store.Column;
import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.EventFilter;
import io.schism.checkers.store.Keep;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.RevisionFilter;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Acquire;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreRequest.Leader;
import io.schism.checkers.store.StoreRequest.ListLeases;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Proclaim;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Release;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.DeleteResult;
import io.schism.checkers.store.StoreResponse.EmptyResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import io.schism.checkers.store.StoreResponse.PutResult;
import io.schism.checkers.store.StoreResponse.TxnResult;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.checkers.store.WatchOptions;
import io.schism.etcd.internal.settings.EtcdIssue;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.workloads.client.FilteredWatchStore;
import io.schism.workloads.client.Leases;
import io.schism.workloads.client.Locks;
import io.schism.workloads.client.Replica;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.RevisionedStore.LeaseStore;
import io.schism.workloads.client.RevisionedStore.LockStore;
import io.schism.workloads.client.RevisionedStore.MultiVersionStore;
import io.schism.workloads.client.RevisionedStore.RangeStore;
import io.schism.workloads.client.RevisionedStore.TransactionalStore;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.client.WatchableStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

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
            Feature.BOUNDARY_READS);

    private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[] {0});
    private static final ByteString KEYSPACE_END = FIRST_KEY;
    /** Interval between a watch's progress requests. */
    private static final long PROGRESS_INTERVAL_NANOS = 20_000_000;

    // jetcd's protocol classes lack lease comparisons. These are their numbers in etcd's rpc.proto.
    private static final int LEASE_TARGET = 4;
    private static final int LEASE_FIELD = 8;

    private final PinnedChannel channel;
    private final EtcdLeases leases;
    private final EtcdLocks locks;
    private final boolean serializable;
    private final Set<EtcdIssue> checkedIssues;

    /**
     * Creates a store.
     *
     * @param serializable whether to send every read as serializable, even if the workload expects a linearizable one
     * @param checkedIssues the known bugs to check for
     */
    public EtcdStore(PinnedChannel channel, EtcdLeases leases, boolean serializable, Set<EtcdIssue> checkedIssues) {
        this.channel = channel;
        this.leases = leases;
        this.locks = new EtcdLocks(channel, checkedIssues.contains(EtcdIssue.LOCK_WITHOUT_KEY));
        this.serializable = serializable;
        this.checkedIssues = checkedIssues;
    }

    @Override
    public StoreResponse execute(StoreRequest request) {
        return switch (request.type()) {
            case GET -> get((Get) request);
            case PUT -> toPutResponse(channel.call(KVGrpc.getPutMethod(), put((Put) request)));
            case DELETE -> toDeleteResponse(channel.call(KVGrpc.getDeleteRangeMethod(), delete((Delete) request)));
            case TXN -> toTxnResponse((Txn) request, channel.call(KVGrpc.getTxnMethod(), txn((Txn) request)));
            case GRANT -> grant((Grant) request);
            case KEEP_ALIVE -> keepAlive((KeepAlive) request);
            case REVOKE -> revoke((Revoke) request);
            case LIST_LEASES -> leases.list(((ListLeases) request).lease());
            case COMPACT -> compact((Compact) request);
            case LOCK -> locks.lock((Acquire) request);
            case CAMPAIGN -> locks.campaign((Acquire) request);
            case UNLOCK -> new EmptyResponse(locks.unlock((Release) request));
            case RESIGN -> new EmptyResponse(locks.resign((Release) request));
            case LEADER -> locks.leader((Leader) request);
            case PROCLAIM -> locks.proclaim((Proclaim) request);
            case APPEND, CHANGES -> throw new IllegalArgumentException("etcd has no unary RPC for " + request);
        };
    }

    private GetResult get(Get get) {
        RangeRequest range = range(get);
        try {
            return toGetResponse(
                    get,
                    get.streamed() ? RangeStream.read(channel, range) : channel.call(KVGrpc.getRangeMethod(), range));
        } catch (StoreException e) {
            throw range.getSerializable() ? EtcdErrors.ofSerializableRead(e) : e;
        }
    }

    private StoreResponse grant(Grant grant) {
        LeaseGrantResponse response = channel.call(
                LeaseGrpc.getLeaseGrantMethod(),
                LeaseGrantRequest.newBuilder()
                        .setID(grant.lease())
                        .setTTL(grant.seconds())
                        .build());
        return toLeaseResponse(response.getHeader(), response.getID(), response.getTTL());
    }

    private StoreResponse keepAlive(KeepAlive keepAlive) {
        LeaseKeepAliveResponse response = leases.keepAliveOnce(keepAlive.lease());
        return toLeaseResponse(response.getHeader(), response.getID(), response.getTTL());
    }

    private StoreResponse revoke(Revoke revoke) {
        var request = LeaseRevokeRequest.newBuilder().setID(revoke.lease()).build();
        var response = channel.call(LeaseGrpc.getLeaseRevokeMethod(), request);
        return new EmptyResponse(response.getHeader().getRevision());
    }

    private StoreResponse compact(Compact compact) {
        var request = CompactionRequest.newBuilder()
                .setRevision(compact.at())
                .setPhysical(compact.physical())
                .build();
        var response = channel.call(KVGrpc.getCompactMethod(), request);
        return new EmptyResponse(response.getHeader().getRevision());
    }

    /**
     * Converts a lease response. Unless the run checks for etcd #15247, the lease is guaranteed to last its TTL only
     * while the Raft term of the response is current, because a stale leader may revoke the lease.
     */
    private LeaseResponse toLeaseResponse(ResponseHeader header, long lease, long seconds) {
        long term = header.getRaftTerm();
        return new LeaseResponse(
                header.getRevision(), lease, seconds, checkedIssues.contains(EtcdIssue.LEASES) ? 0 : term, term);
    }

    @Override
    public WatchStream watch(long from) {
        WatchCreateRequest watch = GrpcWatchStream.watch(FIRST_KEY, KEYSPACE_END, from, false);
        // Every second watch accepts fragments, so that both ways of sending a large response are used.
        return toWatchStream(
                GrpcWatchStream.open(channel, List.of(from % 2 == 0 ? GrpcWatchStream.fragmented(watch) : watch)));
    }

    @Override
    public WatchStream watch(long from, WatchOptions watched) {
        WatchCreateRequest real =
                filtered(watch(watched.keys(), Math.max(1, from), watched.previous()), watched.events());
        if (from == 0) {
            return toWatchStream(new CurrentWatch(channel, real));
        }
        if (watched.pauseMillis() > 0) {
            return toWatchStream(new SlowWatch(channel, real, Duration.ofMillis(watched.pauseMillis())));
        }
        List<WatchCreateRequest> watches = new ArrayList<>();
        for (int i = 0; i < watched.idleWatches(); i++) {
            // etcd indexes single-key and range watches separately, so create both kinds.
            KeyRange idle = i % 2 == 0 ? KeyRange.one("idle" + i) : KeyRange.prefix("idle" + i);
            // A periodic progress notification covers only its own watch.
            watches.add(watch(idle, from, false).toBuilder()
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

    private static WatchCreateRequest watch(KeyRange keys, long from, boolean previous) {
        return GrpcWatchStream.watch(Bytes.of(keys.first()), end(keys), from, previous);
    }

    private static WatchCreateRequest filtered(WatchCreateRequest watch, EventFilter events) {
        return events == EventFilter.ALL
                ? watch
                : watch.toBuilder()
                        .addFilters(events == EventFilter.PUTS ? FilterType.NODELETE : FilterType.NOPUT)
                        .build();
    }

    private WatchStream toWatchStream(WatchSource stream) {
        boolean requestsProgress = checkedIssues.contains(EtcdIssue.PROGRESS);
        return new WatchStream() {
            private long lastRequestNanos = System.nanoTime();

            @Override
            public Optional<WatchResponse> next(Duration timeout) {
                if (requestsProgress && System.nanoTime() - lastRequestNanos > PROGRESS_INTERVAL_NANOS) {
                    lastRequestNanos = System.nanoTime();
                    stream.requestProgress();
                }
                return stream.next(timeout).map(message -> toWatchResponse(message, requestsProgress));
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

    /**
     * Converts a watch response. A response with events is complete only up to its last event, because its header
     * revision may be ahead of that. A response without events is a progress notification for its header revision.
     */
    private static WatchResponse toWatchResponse(io.etcd.jetcd.api.WatchResponse message, boolean progress) {
        List<Entry> changes =
                message.getEventsList().stream().map(EtcdStore::change).toList();
        if (changes.isEmpty()) {
            return new WatchResponse(
                    progress || message.getCreated() ? message.getHeader().getRevision() : 0, changes);
        }
        List<Entry> previous = message.getEventsList().stream()
                .filter(Event::hasPrevKv)
                .map(event -> entry(event.getPrevKv()))
                .toList();
        return new WatchResponse(changes.get(changes.size() - 1).modRevision(), changes, previous);
    }

    // Requests

    private RangeRequest range(Get get) {
        RangeRequest.Builder range = RangeRequest.newBuilder()
                .setKey(Bytes.ofKey(get.keys().first()))
                .setRangeEnd(end(get.keys()))
                .setRevision(get.at())
                .setLimit(get.limit())
                .setKeysOnly(get.part() == Part.KEYS)
                .setCountOnly(get.part() == Part.COUNT)
                .setSerializable(serializable || get.serializable());
        RevisionFilter filter = get.filter();
        if (filter != null) {
            range.setMinModRevision(filter.minModified())
                    .setMaxModRevision(filter.maxModified())
                    .setMinCreateRevision(filter.minCreated())
                    .setMaxCreateRevision(filter.maxCreated());
        }
        if (get.order() != null) {
            RangeRequest.SortOrder ascending =
                    omitsSortOrder(get) ? RangeRequest.SortOrder.NONE : RangeRequest.SortOrder.ASCEND;
            range.setSortOrder(get.order().descending() ? RangeRequest.SortOrder.DESCEND : ascending)
                    .setSortTarget(target(get.order().column()));
        }
        return range.build();
    }

    /** A sort_target alone means ascending order, but etcd then applies a limit before it sorts. */
    public static boolean omitsSortOrder(Get get) {
        return get.order() != null && !get.order().descending() && get.limit() == 0 && get.filter() == null;
    }

    private static RangeRequest.SortTarget target(Column column) {
        return switch (column) {
            case KEY -> RangeRequest.SortTarget.KEY;
            case VERSION -> RangeRequest.SortTarget.VERSION;
            case CREATED -> RangeRequest.SortTarget.CREATE;
            case MODIFIED -> RangeRequest.SortTarget.MOD;
            case VALUE -> RangeRequest.SortTarget.VALUE;
            case LEASE -> throw new IllegalArgumentException("etcd cannot sort by lease");
        };
    }

    static PutRequest put(Put put) {
        return PutRequest.newBuilder()
                .setKey(Bytes.ofKey(put.key()))
                .setValue(Values.encode(put.value()))
                .setLease(put.lease())
                .setPrevKv(put.previous())
                .setIgnoreValue(put.keep() == Keep.VALUE)
                .setIgnoreLease(put.keep() == Keep.LEASE)
                .build();
    }

    private static DeleteRangeRequest delete(Delete delete) {
        return DeleteRangeRequest.newBuilder()
                .setKey(Bytes.ofKey(delete.keys().first()))
                .setRangeEnd(end(delete.keys()))
                .setPrevKv(delete.previous())
                .build();
    }

    static ByteString end(KeyRange keys) {
        if (keys.end() == null) {
            return ByteString.EMPTY;
        }
        return keys.end().equals(KeyRange.NO_END) ? KEYSPACE_END : Bytes.of(keys.end());
    }

    private TxnRequest txn(Txn txn) {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        txn.comparisons().forEach(comparison -> request.addCompare(compare(comparison)));
        txn.then().forEach(step -> request.addSuccess(operation(step)));
        txn.otherwise().forEach(step -> request.addFailure(operation(step)));
        return request.build();
    }

    private RequestOp operation(StoreRequest step) {
        RequestOp.Builder operation = RequestOp.newBuilder();
        if (step instanceof Get get) {
            return operation.setRequestRange(range(get)).build();
        }
        if (step instanceof Put put) {
            return operation.setRequestPut(put(put)).build();
        }
        if (step instanceof Delete delete) {
            return operation.setRequestDeleteRange(delete(delete)).build();
        }
        return operation.setRequestTxn(txn((Txn) step)).build();
    }

    private static Compare compare(Comparison comparison) {
        Compare.Builder compare = Compare.newBuilder()
                .setKey(Bytes.of(comparison.key()))
                .setRangeEnd(end(comparison.keys()))
                .setResult(
                        switch (comparison.sign()) {
                            case EQUAL -> Compare.CompareResult.EQUAL;
                            case NOT_EQUAL -> Compare.CompareResult.NOT_EQUAL;
                            case GREATER -> Compare.CompareResult.GREATER;
                            case LESS -> Compare.CompareResult.LESS;
                        });
        if (comparison.operand() instanceof String text) {
            return compare.setTarget(Compare.CompareTarget.VALUE)
                    .setValue(Bytes.of(text))
                    .build();
        }
        long number = (Long) comparison.operand();
        return switch (comparison.column()) {
            case VERSION ->
                compare.setTarget(Compare.CompareTarget.VERSION)
                        .setVersion(number)
                        .build();
            case CREATED ->
                compare.setTarget(Compare.CompareTarget.CREATE)
                        .setCreateRevision(number)
                        .build();
            case LEASE ->
                compare.setTargetValue(LEASE_TARGET)
                        .setUnknownFields(UnknownFields.of(LEASE_FIELD, number))
                        .build();
            default ->
                compare.setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(number)
                        .build();
        };
    }

    // Responses

    private GetResult toGetResponse(@Nullable StoreRequest request, RangeResponse response) {
        List<Entry> entries = entries(response.getKvsList());
        boolean keysOnly = request instanceof Get get && get.part() == Part.KEYS;
        return new GetResult(
                response.getHeader().getRevision(),
                response.getCount(),
                response.getMore(),
                keysOnly && !checkedIssues.contains(EtcdIssue.LEASES_OF_KEYS)
                        ? entries.stream().map(Entry::withoutLease).toList()
                        : entries);
    }

    private static PutResult toPutResponse(io.etcd.jetcd.api.PutResponse response) {
        return new PutResult(
                response.getHeader().getRevision(), response.hasPrevKv() ? entry(response.getPrevKv()) : null);
    }

    private static DeleteResult toDeleteResponse(DeleteRangeResponse response) {
        return new DeleteResult(
                response.getHeader().getRevision(), response.getDeleted(), entries(response.getPrevKvsList()));
    }

    private TxnResult toTxnResponse(Txn txn, io.etcd.jetcd.api.TxnResponse response) {
        List<StoreRequest> steps = response.getSucceeded() ? txn.then() : txn.otherwise();
        List<StoreResponse> responses = new ArrayList<>();
        for (int i = 0; i < response.getResponsesCount(); i++) {
            responses.add(toResponse(i < steps.size() ? steps.get(i) : null, response.getResponses(i)));
        }
        return new TxnResult(response.getHeader().getRevision(), response.getSucceeded(), responses);
    }

    private StoreResponse toResponse(@Nullable StoreRequest step, ResponseOp response) {
        return switch (response.getResponseCase()) {
            case RESPONSE_RANGE -> toGetResponse(step, response.getResponseRange());
            case RESPONSE_PUT -> toPutResponse(response.getResponsePut());
            case RESPONSE_DELETE_RANGE -> toDeleteResponse(response.getResponseDeleteRange());
            case RESPONSE_TXN ->
                toTxnResponse(
                        step instanceof Txn txn ? txn : new Txn(List.of(), List.of(), List.of()),
                        response.getResponseTxn());
            case RESPONSE_NOT_SET -> new EmptyResponse(0);
        };
    }

    private static List<Entry> entries(List<KeyValue> pairs) {
        return pairs.stream().map(EtcdStore::entry).toList();
    }

    static Entry entry(KeyValue pair) {
        return new Entry(
                Bytes.toKey(pair.getKey()),
                pair.getModRevision(),
                Values.decode(pair.getValue()),
                pair.getVersion(),
                pair.getCreateRevision(),
                pair.getLease());
    }

    static Entry change(Event event) {
        KeyValue pair = event.getKv();
        return event.getType() == Event.EventType.DELETE
                ? Entry.deletion(Bytes.toKey(pair.getKey()), pair.getModRevision())
                : entry(pair);
    }
}
