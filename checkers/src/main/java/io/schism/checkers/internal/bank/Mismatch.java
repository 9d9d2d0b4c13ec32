package io.schism.checkers.internal.bank;

import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.OperationPair;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The transfers between the last read with the correct total and the first read with a wrong one. Breaks them down by
 * account, to show where money was lost or created.
 */
final class Mismatch {
    private final List<Operation> correctRead;
    private final List<Operation> wrongRead;
    private final Map<String, Long> before;
    private final Map<String, Long> after;
    private final List<Transfer> transfers = new ArrayList<>();

    /**
     * Collects the transfers between two reads.
     *
     * @param calls the transfers that were invoked before {@code wrongRead} completed; older ones may be left out
     * @param correctRead the invocation and completion of the last correct read; empty to start at the beginning of the
     *     history
     * @param before the balances that {@code correctRead} returned, or the initial balances
     * @param wrongRead the invocation and completion of the first read with a wrong total
     * @param after the balances that {@code wrongRead} returned
     */
    Mismatch(
            Collection<OperationPair> calls,
            List<Operation> correctRead,
            Map<String, Long> before,
            List<Operation> wrongRead,
            Map<String, Long> after) {
        this.correctRead = correctRead;
        this.wrongRead = wrongRead;
        this.before = before;
        this.after = after;
        long from = correctRead.isEmpty() ? -1 : correctRead.get(0).index();
        for (OperationPair call : calls) {
            Transfer transfer = Transfer.of(call.invocation(), call.completion());
            if (transfer != null && end(call) > from) {
                transfers.add(transfer);
            }
        }
    }

    /** Returns the history index of a call's completion, or of its invocation if there is none. */
    static long end(OperationPair call) {
        return Objects.requireNonNullElse(call.completion(), call.invocation()).index();
    }

    /** A transfer that succeeded or is indeterminate. */
    private record Transfer(Operation invocation, @Nullable Operation completion, String from, String to, long amount) {
        static @Nullable Transfer of(Operation invocation, @Nullable Operation completion) {
            boolean failed = completion != null && completion.type() == Operation.Type.FAIL;
            return !failed
                            && invocation.value() instanceof Map<?, ?> value
                            && value.get("amount") instanceof Long amount
                    ? new Transfer(
                            invocation,
                            completion,
                            Bank.account(value.get("from")),
                            Bank.account(value.get("to")),
                            amount)
                    : null;
        }

        long end() {
            return Mismatch.end(new OperationPair(invocation, completion));
        }

        /** Returns the net change to an account's balance. */
        long change(String account) {
            return (to.equals(account) ? amount : 0) - (from.equals(account) ? amount : 0);
        }

        boolean overlaps(Transfer other) {
            return invocation.index() < other.end() && other.invocation.index() < end();
        }

        String describe(String account) {
            boolean acknowledged = completion != null && completion.type() == Operation.Type.OK;
            return String.format(Locale.ROOT, "%+d", change(account)) + " by process " + invocation.process()
                    + (acknowledged ? "" : " (indeterminate)");
        }
    }

    /** Returns the operations of the last correct read, the first wrong read, and the transfers between them. */
    List<Operation> operations() {
        return Stream.concat(
                        Stream.concat(correctRead.stream(), wrongRead.stream()),
                        transfers.stream()
                                .flatMap(transfer -> Stream.of(transfer.invocation(), transfer.completion()))
                                .filter(Objects::nonNull))
                .toList();
    }

    /**
     * Returns one row per account that changed or had transfers: its balance before, its transfers, and its balance
     * after.
     */
    List<Account> accounts() {
        List<Account> rows = new ArrayList<>();
        before.forEach((account, balanceBefore) -> {
            String changes = transfers.stream()
                    .filter(transfer -> transfer.change(account) != 0)
                    .map(transfer -> transfer.describe(account))
                    .collect(Collectors.joining(", "));
            Long balanceAfter = after.get(account);
            if (!changes.isEmpty() || !balanceBefore.equals(balanceAfter)) {
                rows.add(new Account(account, balanceBefore, changes, balanceAfter == null ? "missing" : balanceAfter));
            }
        });
        return rows;
    }

    /**
     * Returns a message suffix that suggests a lost update, if a transfer of exactly the missing or surplus amount was
     * concurrent with another transfer on the same account. Otherwise returns an empty string.
     */
    String lostUpdateHint(long missing) {
        for (Transfer lost : transfers) {
            String account = missing > 0 ? lost.to() : lost.from();
            for (Transfer other : transfers) {
                if (lost.amount() == Math.abs(missing)
                        && !other.equals(lost)
                        && other.change(account) != 0
                        && other.overlaps(lost)) {
                    return "; processes " + lost.invocation().process() + " and "
                            + other.invocation().process()
                            + " ran concurrent transfers on account " + account
                            + ", so one may have overwritten the other";
                }
            }
        }
        return "";
    }

    /** The balance of an account in both reads, and the transfers between them. */
    record Account(String account, long lastValid, String transfers, Object firstInvalid) {}
}
