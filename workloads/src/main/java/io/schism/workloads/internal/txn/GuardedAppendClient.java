package io.schism.workloads.internal.txn;

import io.schism.checkers.history.Operation;
import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.KeyValue.Versioned;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.internal.value.Numbers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Emulates appends on a store that lacks them. One transaction reads all keys, and a second writes the extended lists.
 * The second succeeds only if none of those keys has changed, so the reads are still current when it commits.
 */
record GuardedAppendClient(Transactions transactions) implements Client {
    @Override
    public Outcome invoke(Operation invocation) {
        List<MicroOperation> operations = MicroOperation.of(invocation);
        Map<String, Optional<Versioned>> read = StoreException.beforeWrite(() -> read(operations));
        Map<String, String> changed = new LinkedHashMap<>();
        List<MicroOperation> results = new ArrayList<>();
        for (MicroOperation operation : operations) {
            String key = operation.storeKey();
            Optional<Versioned> current = changed.containsKey(key)
                    ? Optional.of(new Versioned(changed.get(key), 0, 0))
                    : read.getOrDefault(key, Optional.empty());
            if (operation.isRead()) {
                results.add(operation.read(Numbers.list(current)));
                continue;
            }
            changed.put(key, Numbers.extended(current, String.valueOf(operation.value())));
            results.add(operation);
        }
        if (changed.isEmpty() || write(read, changed)) {
            return Outcome.ok(MicroOperation.toHistoryValue(results));
        }
        return Outcome.fail("concurrent update");
    }

    private Map<String, Optional<Versioned>> read(List<MicroOperation> operations) {
        List<String> keys =
                operations.stream().map(MicroOperation::storeKey).distinct().toList();
        List<Optional<Versioned>> values = transactions.get(keys);
        Map<String, Optional<Versioned>> read = new LinkedHashMap<>();
        for (int i = 0; i < keys.size(); i++) {
            read.put(keys.get(i), values.get(i));
        }
        return read;
    }

    private boolean write(Map<String, Optional<Versioned>> read, Map<String, String> changed) {
        List<Comparison> guards = new ArrayList<>();
        read.forEach((key, value) -> guards.add(Transactions.unchanged(key, value)));
        List<StoreRequest> puts = new ArrayList<>();
        changed.forEach((key, value) -> puts.add(new Put(key, value)));
        return transactions.run(new Txn(guards, puts)).succeeded();
    }

    @Override
    public boolean readOnly(Operation invocation) {
        return MicroOperation.isReadOnly(invocation);
    }
}
