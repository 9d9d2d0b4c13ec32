package io.schism.workloads.internal.txn;

import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Append;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.KeyValue.Versioned;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Transactions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs each transaction as a single request without comparisons.
 *
 * @param decoder converts a read result to the value recorded in the history
 */
record TransactionClient(Transactions transactions, Function<Optional<Versioned>, @Nullable Object> decoder)
        implements Client {
    @Override
    public Outcome invoke(Operation invocation) {
        List<MicroOperation> operations = MicroOperation.of(invocation);
        List<StoreRequest> steps =
                operations.stream().map(TransactionClient::step).toList();
        List<StoreResponse> responses =
                transactions.run(new Txn(List.of(), steps)).responses();
        List<MicroOperation> results = new ArrayList<>();
        for (int i = 0; i < operations.size(); i++) {
            MicroOperation operation = operations.get(i);
            results.add(
                    operation.isRead() ? operation.read(decoder.apply(Versioned.read(responses.get(i)))) : operation);
        }
        return Outcome.ok(MicroOperation.toHistoryValue(results));
    }

    private static StoreRequest step(MicroOperation operation) {
        return switch (operation.f()) {
            case MicroOperation.READ -> new Get(operation.storeKey());
            case MicroOperation.APPEND -> new Append(operation.storeKey(), String.valueOf(operation.value()));
            case MicroOperation.WRITE -> new Put(operation.storeKey(), String.valueOf(operation.value()));
            default -> throw new IllegalArgumentException("'" + operation.f() + "' is not one of r, append, w");
        };
    }

    @Override
    public boolean readOnly(Operation invocation) {
        return MicroOperation.isReadOnly(invocation);
    }
}
