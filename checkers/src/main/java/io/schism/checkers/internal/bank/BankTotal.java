package io.schism.checkers.internal.bank;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.OperationLabel;
import io.schism.checkers.spi.check.PairedCheck;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.OperationPair;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks a {@link Bank} whose total is known but whose initial balances are not, as with Jepsen's
 * {@code :total-amount}. Every read must add up to the total; the other rules are those of {@link Bank}. Thread-safe.
 */
public final class BankTotal implements IncrementalChecker {
    private static final Anomaly WRONG_TOTAL = Anomaly.of("wrong-total");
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
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        return new Check(budget, archive);
    }

    private final class Check extends PairedCheck {
        private final IncrementalCheck rest;

        Check(Budget budget, HistoryArchive archive) {
            super(new ViolationCollector(name()));
            rest = bank.start(budget, archive);
        }

        @Override
        protected void step(Operation read, OperationPair call) {
            rest.accept(read);
            findings.unsupported(call, OPERATIONS);
            findings.requireSingleKey(read);
            Object value = read.value() instanceof Map<?, ?> accounts ? accounts.values() : read.value();
            if (!read.f().equals("read")
                    || read.type() != Operation.Type.OK
                    || !(value instanceof Collection<?> balances)
                    || !balances.stream().allMatch(Long.class::isInstance)) {
                return;
            }
            long sum = balances.stream().mapToLong(Long.class::cast).sum();
            if (sum != total) {
                findings.add(
                        WRONG_TOTAL,
                        "Wrong total: " + OperationLabel.of(read) + " returned a total of " + sum + ", expected "
                                + total,
                        call.operations(),
                        Map.of("total", sum, "expected", total, "failing", read.index()));
            }
        }

        @Override
        protected CheckResult result() {
            CheckResult result = rest.finish();
            if (findings.count(WRONG_TOTAL) > 0) {
                return findings.result(Map.of("total", total), null, "")
                        .withGuarantees(result.guarantees())
                        .withUnchecked(result.unchecked());
            }

            return result.verdict() == Verdict.VALID ? result.withReason("all reads add up to " + total) : result;
        }
    }
}
