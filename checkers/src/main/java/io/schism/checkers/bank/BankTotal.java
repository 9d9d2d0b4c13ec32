package io.schism.checkers.bank;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.OperationLabel;
import io.schism.checkers.Verdict;
import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks a {@link Bank} whose total is known but whose initial balances are not, as with Jepsen's
 * {@code :total-amount}. Every read must add up to the total; the other rules are those of {@link Bank}. Thread-safe.
 */
public final class BankTotal implements Checker {
    private static final Set<String> OPERATIONS = Set.of("transfer", "read");

    private final long total;
    private final Bank bank;

    /**
     * Creates a checker.
     *
     * @param total the sum of all balances
     * @param negativeBalances whether accounts may be overdrawn
     */
    public BankTotal(long total, boolean negativeBalances) {
        this.total = total;
        this.bank = new Bank(Optional.empty(), negativeBalances);
    }

    @Override
    public String name() {
        return bank.name();
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        ViolationCollector findings = new ViolationCollector(name());
        for (int i = 0; i < history.size(); i++) {
            Operation read = history.get(i);
            findings.unsupported(history, i, OPERATIONS);
            findings.requireSingleKey(read);
            Object value = read.value() instanceof Map<?, ?> accounts ? accounts.values() : read.value();
            if (!read.ofClient()
                    || !read.f().equals("read")
                    || read.type() != Operation.Type.OK
                    || !(value instanceof Collection<?> balances)
                    || !balances.stream().allMatch(Long.class::isInstance)) {
                continue;
            }
            long sum = balances.stream().mapToLong(Long.class::cast).sum();
            if (sum != total) {
                findings.add(
                        "wrong-total",
                        "Wrong total: " + OperationLabel.of(read) + " returned a total of " + sum + ", expected "
                                + total,
                        List.of(history.get(history.pairOf(i)), read),
                        Map.of("total", sum, "expected", total, "failing", read.index()));
            }
        }
        if (findings.count("wrong-total") > 0) {
            return findings.result(Map.of("total", total), null, "");
        }
        CheckResult rest = bank.check(history, budget);
        return rest.verdict() == Verdict.VALID
                ? CheckResult.of(name(), Verdict.VALID, "all reads add up to " + total, rest.details())
                : rest;
    }
}
