package io.schism.harness.system.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.CampaignResponse;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaderKey;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResignRequest;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.LockResponse;
import io.etcd.jetcd.api.lock.UnlockRequest;
import io.schism.checkers.replay.Comparison;
import io.schism.checkers.replay.Entry;
import io.schism.checkers.replay.Keys;
import io.schism.checkers.replay.StoreAnswer;
import io.schism.checkers.replay.StoreAnswer.Acquired;
import io.schism.checkers.replay.StoreAnswer.Decided;
import io.schism.checkers.replay.StoreAnswer.Deleted;
import io.schism.checkers.replay.StoreAnswer.Done;
import io.schism.checkers.replay.StoreAnswer.Found;
import io.schism.checkers.replay.StoreAnswer.Leased;
import io.schism.checkers.replay.StoreAnswer.Told;
import io.schism.checkers.replay.StoreAnswer.Written;
import io.schism.checkers.replay.StoreRequest;
import io.schism.checkers.replay.StoreRequest.Acquire;
import io.schism.checkers.replay.StoreRequest.Column;
import io.schism.checkers.replay.StoreRequest.Compact;
import io.schism.checkers.replay.StoreRequest.Delete;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Grant;
import io.schism.checkers.replay.StoreRequest.Part;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.checkers.replay.StoreRequest.Release;
import io.schism.checkers.replay.StoreRequest.Renew;
import io.schism.checkers.replay.StoreRequest.Revoke;
import io.schism.checkers.replay.StoreRequest.Txn;
import io.schism.checkers.replay.StoreRequest.Watched;
import io.schism.harness.system.channel.PinnedChannel;
import io.schism.workloads.client.PositionedStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Translates store requests one-to-one into etcd RPCs to a single member. */
final class EtcdStore implements PositionedStore {
    private static final ByteString FIRST = ByteString.copyFrom(new byte[] {0});
    private static final ByteString TO_THE_END = FIRST;
    /** Interval between a watch's progress requests. */
    private static final long PROGRESS_NANOS = 20_000_000;

    private final PinnedChannel channel;
    private final EtcdLeases leases;
    private final boolean serializable;
    private final Set<EtcdIssue> shown;

    /**
     * Creates a store.
     *
     * @param serializable whether to send every read as serializable, even if the workload expects a linearizable one
     * @param shown the known bugs to check for
     */
    EtcdStore(PinnedChannel channel, EtcdLeases leases, boolean serializable, Set<EtcdIssue> shown) {
        this.channel = channel;
        this.leases = leases;
        this.serializable = serializable;
        this.shown = shown;
    }

    @Override
    public StoreAnswer answer(StoreRequest request) {
        if (request instanceof Get get) {
            return found(get, channel.call(KVGrpc.getRangeMethod(), range(get)));
        }
        if (request instanceof Put put) {
            return written(channel.call(KVGrpc.getPutMethod(), put(put)));
        }
        if (request instanceof Delete delete) {
            return deleted(channel.call(KVGrpc.getDeleteRangeMethod(), delete(delete)));
        }
        if (request instanceof Txn txn) {
            return decided(txn, channel.call(KVGrpc.getTxnMethod(), txn(txn)));
        }
        if (request instanceof Grant grant) {
            LeaseGrantResponse response = channel.call(
                    LeaseGrpc.getLeaseGrantMethod(),
                    LeaseGrantRequest.newBuilder().setTTL(grant.seconds()).build());
            return leased(response.getHeader(), response.getID(), response.getTTL());
        }
        if (request instanceof Renew renew) {
            LeaseKeepAliveResponse response = leases.renew(renew.lease());
            return leased(response.getHeader(), response.getID(), response.getTTL());
        }
        if (request instanceof Revoke revoke) {
            return new Done(channel.call(
                            LeaseGrpc.getLeaseRevokeMethod(),
                            LeaseRevokeRequest.newBuilder()
                                    .setID(revoke.lease())
                                    .build())
                    .getHeader()
                    .getRevision());
        }
        if (request instanceof Compact compact) {
            return new Done(channel.call(
                            KVGrpc.getCompactMethod(),
                            CompactionRequest.newBuilder()
                                    .setRevision(compact.at())
                                    .build())
                    .getHeader()
                    .getRevision());
        }
        if (request instanceof Acquire acquire) {
            return acquire.election() ? campaign(acquire) : lock(acquire);
        }
        if (request instanceof Release release) {
            return new Done(release.election() ? resign(release) : unlock(release));
        }
        throw new IllegalArgumentException("not a unary request: " + request);
    }

    /**
     * Converts a lease response. On versions affected by etcd #15247, the expiry guarantee is limited to the term of
     * the response.
     */
    private Leased leased(ResponseHeader header, long lease, long seconds) {
        long term = header.getRaftTerm();
        return new Leased(header.getRevision(), lease, seconds, shown.contains(EtcdIssue.LEASES) ? 0 : term, term);
    }

    @Override
    public Feed changes(long from) {
        return feed(WatchStream.open(channel, FIRST, TO_THE_END, from, false));
    }

    @Override
    public Feed changes(long from, Watched watched) {
        List<WatchCreateRequest> watches = new ArrayList<>();
        for (int i = 0; i < watched.beside(); i++) {
            // etcd indexes single-key and range watches separately, so create both kinds.
            watches.add(watch(i % 2 == 0 ? Keys.one("idle" + i) : Keys.prefix("idle" + i), from, false));
        }
        // Vary the real watch's index among the idle ones, so that it can hit a limit on the number of watches.
        watches.add((int) (from % (watches.size() + 1)), watch(watched.keys(), from, watched.previous()));
        return feed(WatchStream.open(channel, watches));
    }

    private static WatchCreateRequest watch(Keys keys, long from, boolean previous) {
        return WatchStream.watch(Bytes.of(keys.first()), end(keys), from, previous);
    }

    private Feed feed(WatchStream stream) {
        boolean asks = shown.contains(EtcdIssue.PROGRESS);
        return new Feed() {
            private long asked = System.nanoTime();

            @Override
            public Optional<Told> next(Duration within) {
                if (asks && System.nanoTime() - asked > PROGRESS_NANOS) {
                    asked = System.nanoTime();
                    stream.requestProgress();
                }
                return stream.next(within).map(message -> told(message, asks));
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
    private static Told told(io.etcd.jetcd.api.WatchResponse message, boolean progress) {
        List<Entry> changes =
                message.getEventsList().stream().map(EtcdStore::change).toList();
        if (changes.isEmpty()) {
            return new Told(progress ? message.getHeader().getRevision() : 0, changes);
        }
        List<Entry> previous = message.getEventsList().stream()
                .filter(Event::hasPrevKv)
                .map(event -> entry(event.getPrevKv()))
                .toList();
        return new Told(changes.get(changes.size() - 1).modified(), changes, previous);
    }

    private StoreAnswer lock(Acquire acquire) {
        LockResponse response = channel.call(
                LockGrpc.getLockMethod(),
                LockRequest.newBuilder()
                        .setName(Bytes.of(acquire.name()))
                        .setLease(acquire.lease())
                        .build());
        return new Acquired(
                response.getHeader().getRevision(), response.getKey().toStringUtf8(), 0);
    }

    private long unlock(Release release) {
        return channel.call(
                        LockGrpc.getUnlockMethod(),
                        UnlockRequest.newBuilder()
                                .setKey(Bytes.of(release.key()))
                                .build())
                .getHeader()
                .getRevision();
    }

    private StoreAnswer campaign(Acquire acquire) {
        CampaignResponse response = channel.call(
                ElectionGrpc.getCampaignMethod(),
                CampaignRequest.newBuilder()
                        .setName(Bytes.of(acquire.name()))
                        .setLease(acquire.lease())
                        .setValue(Bytes.of(acquire.value()))
                        .build());
        return new Acquired(
                response.getHeader().getRevision(),
                response.getLeader().getKey().toStringUtf8(),
                response.getLeader().getRev());
    }

    private long resign(Release release) {
        return channel.call(
                        ElectionGrpc.getResignMethod(),
                        ResignRequest.newBuilder()
                                .setLeader(LeaderKey.newBuilder()
                                        .setName(Bytes.of(release.name()))
                                        .setKey(Bytes.of(release.key()))
                                        .setRev(release.created())
                                        .setLease(release.lease()))
                                .build())
                .getHeader()
                .getRevision();
    }

    // Requests

    private RangeRequest range(Get get) {
        RangeRequest.Builder range = RangeRequest.newBuilder()
                .setKey(Bytes.of(get.keys().first()))
                .setRangeEnd(end(get.keys()))
                .setRevision(get.at())
                .setLimit(get.limit())
                .setKeysOnly(get.part() == Part.KEYS)
                .setCountOnly(get.part() == Part.COUNT)
                .setSerializable(serializable || get.serializable());
        if (get.order() != null) {
            range.setSortOrder(
                            get.order().descending() ? RangeRequest.SortOrder.DESCEND : RangeRequest.SortOrder.ASCEND)
                    .setSortTarget(target(get.order().column()));
        }
        return range.build();
    }

    private static RangeRequest.SortTarget target(Column column) {
        return switch (column) {
            case KEY -> RangeRequest.SortTarget.KEY;
            case VERSION -> RangeRequest.SortTarget.VERSION;
            case CREATED -> RangeRequest.SortTarget.CREATE;
            case MODIFIED -> RangeRequest.SortTarget.MOD;
            case VALUE -> RangeRequest.SortTarget.VALUE;
        };
    }

    static PutRequest put(Put put) {
        return PutRequest.newBuilder()
                .setKey(Bytes.of(put.key()))
                .setValue(Bytes.of(put.value()))
                .setLease(put.lease())
                .setPrevKv(put.previous())
                .build();
    }

    private static DeleteRangeRequest delete(Delete delete) {
        return DeleteRangeRequest.newBuilder()
                .setKey(Bytes.of(delete.keys().first()))
                .setRangeEnd(end(delete.keys()))
                .setPrevKv(delete.previous())
                .build();
    }

    private static ByteString end(Keys keys) {
        return keys.end() == null ? ByteString.EMPTY : Bytes.of(keys.end());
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
            default ->
                compare.setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(number)
                        .build();
        };
    }

    // Responses

    private Found found(@Nullable StoreRequest request, RangeResponse response) {
        List<Entry> entries = entries(response.getKvsList());
        boolean keysOnly = request instanceof Get get && get.part() == Part.KEYS;
        return new Found(
                response.getHeader().getRevision(),
                response.getCount(),
                response.getMore(),
                keysOnly && !shown.contains(EtcdIssue.LEASES_OF_KEYS)
                        ? entries.stream().map(Entry::withoutLease).toList()
                        : entries);
    }

    private static Written written(io.etcd.jetcd.api.PutResponse response) {
        return new Written(
                response.getHeader().getRevision(), response.hasPrevKv() ? entry(response.getPrevKv()) : null);
    }

    private static Deleted deleted(DeleteRangeResponse response) {
        return new Deleted(
                response.getHeader().getRevision(), response.getDeleted(), entries(response.getPrevKvsList()));
    }

    private Decided decided(Txn txn, io.etcd.jetcd.api.TxnResponse response) {
        List<StoreRequest> steps = response.getSucceeded() ? txn.then() : txn.otherwise();
        List<StoreAnswer> answers = new ArrayList<>();
        for (int i = 0; i < response.getResponsesCount(); i++) {
            answers.add(toResponse(i < steps.size() ? steps.get(i) : null, response.getResponses(i)));
        }
        return new Decided(response.getHeader().getRevision(), response.getSucceeded(), answers);
    }

    private StoreAnswer toResponse(@Nullable StoreRequest step, ResponseOp response) {
        return switch (response.getResponseCase()) {
            case RESPONSE_RANGE -> found(step, response.getResponseRange());
            case RESPONSE_PUT -> written(response.getResponsePut());
            case RESPONSE_DELETE_RANGE -> deleted(response.getResponseDeleteRange());
            case RESPONSE_TXN ->
                decided(
                        step instanceof Txn txn ? txn : new Txn(List.of(), List.of(), List.of()),
                        response.getResponseTxn());
            case RESPONSE_NOT_SET -> new Done(0);
        };
    }

    private static List<Entry> entries(List<KeyValue> pairs) {
        return pairs.stream().map(EtcdStore::entry).toList();
    }

    private static Entry entry(KeyValue pair) {
        return new Entry(
                pair.getKey().toStringUtf8(),
                pair.getModRevision(),
                pair.getValue().toStringUtf8(),
                pair.getVersion(),
                pair.getCreateRevision(),
                pair.getLease());
    }

    private static Entry change(Event event) {
        KeyValue pair = event.getKv();
        return event.getType() == Event.EventType.DELETE
                ? Entry.deletion(pair.getKey().toStringUtf8(), pair.getModRevision())
                : entry(pair);
    }
}
