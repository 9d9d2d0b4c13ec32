package io.schism.etcd.spi.client;

import io.schism.checkers.store.Column;
import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.EventFilter;
import io.schism.checkers.store.Keep;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.RevisionFilter;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Put;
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
import io.schism.etcd.spi.settings.EtcdIssue;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.workloads.client.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.google.protobuf.ByteString;
import shaded.schism.io.etcd.jetcd.api.CompactionRequest;
import shaded.schism.io.etcd.jetcd.api.Compare;
import shaded.schism.io.etcd.jetcd.api.DeleteRangeRequest;
import shaded.schism.io.etcd.jetcd.api.DeleteRangeResponse;
import shaded.schism.io.etcd.jetcd.api.Event;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.etcd.jetcd.api.KeyValue;
import shaded.schism.io.etcd.jetcd.api.LeaseGrantRequest;
import shaded.schism.io.etcd.jetcd.api.LeaseGrpc;
import shaded.schism.io.etcd.jetcd.api.LeaseKeepAliveRequest;
import shaded.schism.io.etcd.jetcd.api.LeaseKeepAliveResponse;
import shaded.schism.io.etcd.jetcd.api.LeaseRevokeRequest;
import shaded.schism.io.etcd.jetcd.api.PutRequest;
import shaded.schism.io.etcd.jetcd.api.RangeRequest;
import shaded.schism.io.etcd.jetcd.api.RangeResponse;
import shaded.schism.io.etcd.jetcd.api.RequestOp;
import shaded.schism.io.etcd.jetcd.api.ResponseHeader;
import shaded.schism.io.etcd.jetcd.api.ResponseOp;
import shaded.schism.io.etcd.jetcd.api.TxnRequest;
import shaded.schism.io.etcd.jetcd.api.WatchCreateRequest;
import shaded.schism.io.etcd.jetcd.api.WatchCreateRequest.FilterType;
import shaded.schism.io.grpc.MethodDescriptor;

/** Converts between store requests and etcd's messages. Immutable. */
public final class StoreRpcs {
    /** The {@code watch_id} of a response that concerns all watches of its stream. */
    public static final long ALL_WATCHES = -1;

    // jetcd's protocol classes lack lease comparisons. These are their numbers in etcd's rpc.proto.
    private static final int LEASE_TARGET = 4;
    private static final int LEASE_FIELD = 8;

    static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[] {0});
    static final ByteString KEYSPACE_END = FIRST_KEY;

    private final boolean serializable;
    private final Set<EtcdIssue> checkedIssues;

    /** A call with one request and one response. The decoder may throw a {@link StoreException}. */
    public record Rpc<Q, A>(MethodDescriptor<Q, A> method, Q request, Function<A, StoreResponse> decoder) {
        StoreResponse call(PinnedChannel channel) {
            return decoder.apply(channel.call(method, request));
        }
    }

    /** See {@link EtcdStore#EtcdStore}. */
    public StoreRpcs(boolean serializable, Set<EtcdIssue> checkedIssues) {
        this.serializable = serializable;
        this.checkedIssues = checkedIssues;
    }

    /** Returns the call for a request of the KV or Lease service. */
    public Rpc<?, ?> of(StoreRequest request) {
        return switch (request.type()) {
            case GET ->
                new Rpc<>(KVGrpc.getRangeMethod(), range((Get) request), found -> toGetResponse(request, found));
            case PUT -> new Rpc<>(KVGrpc.getPutMethod(), put((Put) request), StoreRpcs::toPutResponse);
            case DELETE ->
                new Rpc<>(KVGrpc.getDeleteRangeMethod(), delete((Delete) request), StoreRpcs::toDeleteResponse);
            case TXN ->
                new Rpc<>(KVGrpc.getTxnMethod(), txn((Txn) request), done -> toTxnResponse((Txn) request, done));
            case GRANT ->
                new Rpc<>(
                        LeaseGrpc.getLeaseGrantMethod(),
                        LeaseGrantRequest.newBuilder()
                                .setID(((Grant) request).lease())
                                .setTTL(((Grant) request).seconds())
                                .build(),
                        granted -> toLeaseResponse(granted.getHeader(), granted.getID(), granted.getTTL()));
            case KEEP_ALIVE ->
                new Rpc<>(
                        LeaseGrpc.getLeaseKeepAliveMethod(),
                        LeaseKeepAliveRequest.newBuilder()
                                .setID(((KeepAlive) request).lease())
                                .build(),
                        renewed -> toLeaseResponse(EtcdLeases.requireAlive(renewed)));
            case REVOKE ->
                new Rpc<>(
                        LeaseGrpc.getLeaseRevokeMethod(),
                        LeaseRevokeRequest.newBuilder()
                                .setID(((Revoke) request).lease())
                                .build(),
                        revoked -> new EmptyResponse(revoked.getHeader().getRevision()));
            case COMPACT ->
                new Rpc<>(
                        KVGrpc.getCompactMethod(),
                        CompactionRequest.newBuilder()
                                .setRevision(((Compact) request).at())
                                .setPhysical(((Compact) request).physical())
                                .build(),
                        compacted -> new EmptyResponse(compacted.getHeader().getRevision()));
            default -> throw new IllegalArgumentException("etcd has no single RPC for " + request);
        };
    }

    /** Returns the error of a request, with the kind that it has for that request. */
    public StoreException refine(StoreRequest request, StoreException error) {
        return request instanceof Get get && (serializable || get.serializable())
                ? EtcdErrors.ofSerializableRead(error)
                : error;
    }

    LeaseResponse toLeaseResponse(LeaseKeepAliveResponse renewed) {
        return toLeaseResponse(renewed.getHeader(), renewed.getID(), renewed.getTTL());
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

    /** Returns the request that creates a watch with the given ID, and without periodic progress notifications. */
    public static WatchCreateRequest watch(long id, Changes changes) {
        WatchOptions options = changes.watched();
        WatchCreateRequest create = options == null
                ? GrpcWatchStream.watch(FIRST_KEY, KEYSPACE_END, 1, false)
                : filtered(watch(options.keys(), 1, options.previous()), options.events());
        return create.toBuilder()
                .setStartRevision(changes.from())
                .setProgressNotify(false)
                .mergeUnknownFields(UnknownFields.of(GrpcWatchStream.WATCH_ID_FIELD, id))
                .build();
    }

    static WatchCreateRequest watch(KeyRange keys, long from, boolean previous) {
        return GrpcWatchStream.watch(Bytes.of(keys.first()), end(keys), from, previous);
    }

    static WatchCreateRequest filtered(WatchCreateRequest watch, EventFilter events) {
        return events == EventFilter.ALL
                ? watch
                : watch.toBuilder()
                        .addFilters(events == EventFilter.PUTS ? FilterType.NODELETE : FilterType.NOPUT)
                        .build();
    }

    /**
     * Converts a watch response. A response with events is complete only up to its last event, because its header
     * revision may be ahead of that. A response without events is a progress notification for its header revision.
     */
    public static WatchResponse toWatchResponse(
            shaded.schism.io.etcd.jetcd.api.WatchResponse message, boolean progress) {
        List<Entry> changes =
                message.getEventsList().stream().map(StoreRpcs::change).toList();
        if (changes.isEmpty()) {
            return new WatchResponse(
                    progress || message.getCreated() ? message.getHeader().getRevision() : 0, changes);
        }
        List<Entry> previous = message.getEventsList().stream()
                .filter(Event::hasPrevKv)
                .map(event -> entry(event.getPrevKv()))
                .toList();
        return new WatchResponse(changes.getLast().modRevision(), changes, previous);
    }

    // Requests

    /** Returns the request for a read. */
    public RangeRequest range(Get get) {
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
    private static boolean omitsSortOrder(Get get) {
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

    /** Converts the response to a read. The request is null if it is unknown. */
    public GetResult toGetResponse(@Nullable StoreRequest request, RangeResponse response) {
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

    private static PutResult toPutResponse(shaded.schism.io.etcd.jetcd.api.PutResponse response) {
        return new PutResult(
                response.getHeader().getRevision(), response.hasPrevKv() ? entry(response.getPrevKv()) : null);
    }

    private static DeleteResult toDeleteResponse(DeleteRangeResponse response) {
        return new DeleteResult(
                response.getHeader().getRevision(), response.getDeleted(), entries(response.getPrevKvsList()));
    }

    private TxnResult toTxnResponse(Txn txn, shaded.schism.io.etcd.jetcd.api.TxnResponse response) {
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
        return pairs.stream().map(StoreRpcs::entry).toList();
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
