package io.schism.workloads.internal.bank;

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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Transfers money between accounts and reads all balances in one transaction. A missing key counts as the initial
 * balance, so no setup is needed.
 *
 * @param guarded whether a transfer fails if either account was modified after it was read
 */
record BankClient(Transactions transactions, boolean guarded) implements Client {
    private static final long INITIAL_BALANCE = 20;

    @Override
    public Outcome invoke(Operation invocation) {
        return switch (invocation.f()) {
            case BankWorkload.READ -> Outcome.ok(balances());
            case BankWorkload.TRANSFER -> transfer((Map<?, ?>) Objects.requireNonNull(invocation.value(), "transfer"));
            default -> throw Client.unknownOperation(invocation);
        };
    }

    private Map<String, Object> balances() {
        List<Optional<Versioned>> read = transactions.get(IntStream.range(0, BankWorkload.ACCOUNTS)
                .mapToObj(BankClient::key)
                .toList());
        Map<String, Object> balances = new TreeMap<>();
        for (int account = 0; account < BankWorkload.ACCOUNTS; account++) {
            // Pass non-numeric values through, so that the checker reports them.
            balances.put(
                    String.valueOf(account),
                    read.get(account).map(found -> Numbers.of(found.value())).orElse(INITIAL_BALANCE));
        }
        return balances;
    }

    /** Transfers money. The transaction compares revisions instead of balances to avoid the ABA problem. */
    private Outcome transfer(Map<?, ?> transfer) {
        String from = key(field(transfer, "from"));
        String to = key(field(transfer, "to"));
        long amount = (Long) field(transfer, "amount");
        List<Optional<Versioned>> read = StoreException.beforeWrite(() -> transactions.get(List.of(from, to)));
        long remaining = balance(read.get(0)) - amount;
        if (remaining < 0) {
            return Outcome.fail("insufficient funds");
        }
        List<Comparison> guards = guarded
                ? List.of(Transactions.unchanged(from, read.get(0)), Transactions.unchanged(to, read.get(1)))
                : List.of();
        List<StoreRequest> puts = List.of(
                new Put(from, String.valueOf(remaining)), new Put(to, String.valueOf(balance(read.get(1)) + amount)));
        boolean succeeded = transactions.run(new Txn(guards, puts)).succeeded();
        return succeeded ? Outcome.ok(transfer) : Outcome.conflict("concurrent update");
    }

    private static Object field(Map<?, ?> transfer, String name) {
        return Objects.requireNonNull(transfer.get(name), name);
    }

    private static String key(Object account) {
        return "account" + account;
    }

    private static long balance(Optional<Versioned> read) {
        return read.map(found -> Long.parseLong(found.value())).orElse(INITIAL_BALANCE);
    }

    @Override
    public boolean readOnly(Operation invocation) {
        return invocation.f().equals(BankWorkload.READ);
    }
}
