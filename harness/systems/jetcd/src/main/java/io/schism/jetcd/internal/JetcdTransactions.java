package io.schism.jetcd.internal;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.DeleteResponse;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.PutResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.grpc.Status;
import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.DeleteResult;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.PutResult;
import io.schism.checkers.store.StoreResponse.TxnResult;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import io.schism.workloads.client.Transactions;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs transactions through jetcd and trusts its responses, as an application would. Every error is indeterminate: even
 * if the last attempt was rejected, an earlier one may have been applied.
 */
final class JetcdTransactions implements Transactions {
    private final KV client;
    private final Duration timeout;

    JetcdTransactions(KV client, Duration timeout) {
        this.client = client;
        this.timeout = timeout;
    }

    @Override
    public boolean supportsAppend() {
        return false;
    }

    @Override
    public TxnResult run(Txn transaction) {
        return result(transaction, await(commit(transaction)));
    }

    private static TxnResult result(Txn transaction, TxnResponse response) {
        long revision = response.getHeader().getRevision();
        Iterator<GetResponse> gets = response.getGetResponses().iterator();
        Iterator<PutResponse> puts = response.getPutResponses().iterator();
        Iterator<DeleteResponse> deletes = response.getDeleteResponses().iterator();
        List<StoreResponse> responses = new ArrayList<>();
        for (StoreRequest step : response.isSucceeded() ? transaction.then() : transaction.otherwise()) {
            if (step instanceof Get) {
                responses.add(result(gets.next(), revision));
            } else if (step instanceof Put) {
                PutResponse putResponse = puts.next();
                responses.add(new PutResult(revision, putResponse.hasPrevKv() ? entry(putResponse.getPrevKv()) : null));
            } else {
                responses.add(new DeleteResult(revision, deletes.next().getDeleted(), List.of()));
            }
        }
        return new TxnResult(revision, response.isSucceeded(), responses);
    }

    private static GetResult result(GetResponse response, long revision) {
        return new GetResult(
                revision,
                response.getCount(),
                response.isMore(),
                response.getKvs().stream().map(JetcdTransactions::entry).toList());
    }

    private CompletableFuture<TxnResponse> commit(Txn transaction) {
        return client.txn()
                .If(transaction.comparisons().stream()
                        .map(JetcdTransactions::comparison)
                        .toArray(Cmp[]::new))
                .Then(operations(transaction.then()))
                .Else(operations(transaction.otherwise()))
                .commit();
    }

    private TxnResponse await(CompletableFuture<TxnResponse> call) {
        try {
            return call.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new StoreException(Kind.TIMEOUT, "no response within " + timeout.toMillis() + " ms", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(Kind.OTHER, "interrupted while waiting for the response", e);
        } catch (ExecutionException e) {
            Status status = Status.fromThrowable(e);
            Kind kind = status.getCode() == Status.Code.UNAVAILABLE ? Kind.UNAVAILABLE : Kind.OTHER;
            throw new StoreException(kind, status.getCode() + ": " + status.getDescription(), e);
        }
    }

    private static Op[] operations(List<StoreRequest> steps) {
        return steps.stream().map(JetcdTransactions::operation).toArray(Op[]::new);
    }

    private static Op operation(StoreRequest step) {
        if (step instanceof Get get) {
            return Op.get(bytes(get.keys().first()), options(get));
        }
        if (step instanceof Put put) {
            return Op.put(bytes(put.key()), bytes(put.value()), options(put));
        }
        if (step instanceof Delete delete
                && delete.equals(new Delete(delete.keys().first()))) {
            return Op.delete(bytes(delete.keys().first()), DeleteOption.DEFAULT);
        }
        throw unsupported(step);
    }

    private static GetOption options(Get get) {
        if (!get.equals(new Get(get.keys()))) {
            throw unsupported(get);
        }
        String end = get.keys().end();
        return end == null
                ? GetOption.DEFAULT
                : GetOption.builder().withRange(bytes(end)).build();
    }

    private static PutOption options(Put put) {
        PutOption.Builder options = PutOption.builder().withLeaseId(put.lease());
        return (put.previous() ? options.withPrevKV() : options).build();
    }

    private static StoreException unsupported(StoreRequest request) {
        return new StoreException(Kind.INVALID_REQUEST, request + " is not supported by this client", null);
    }

    private static Cmp comparison(Comparison comparison) {
        CmpTarget<?> target = switch (comparison.column()) {
            case VALUE -> CmpTarget.value(bytes((String) comparison.operand()));
            case VERSION -> CmpTarget.version((Long) comparison.operand());
            case CREATED -> CmpTarget.createRevision((Long) comparison.operand());
            case MODIFIED -> CmpTarget.modRevision((Long) comparison.operand());
            case KEY, LEASE -> throw new IllegalArgumentException("jetcd cannot compare the " + comparison.column());
        };
        Cmp.Op sign = switch (comparison.sign()) {
            case EQUAL -> Cmp.Op.EQUAL;
            case NOT_EQUAL -> Cmp.Op.NOT_EQUAL;
            case GREATER -> Cmp.Op.GREATER;
            case LESS -> Cmp.Op.LESS;
        };
        return new Cmp(bytes(comparison.key()), sign, target);
    }

    private static Entry entry(KeyValue pair) {
        return new Entry(
                pair.getKey().toString(StandardCharsets.UTF_8),
                pair.getModRevision(),
                pair.getValue().toString(StandardCharsets.UTF_8),
                pair.getVersion(),
                pair.getCreateRevision(),
                pair.getLease());
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }
}
