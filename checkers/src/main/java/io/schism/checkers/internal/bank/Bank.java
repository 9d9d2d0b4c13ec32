package io.schism.checkers.internal.bank;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.OperationLabel;
import io.schism.checkers.spi.check.PairedCheck;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.OperationPair;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that transfers conserve money: every read returns the same accounts and the same total, no balance is negative
 * unless overdrafts are allowed, and the final balances reflect every acknowledged transfer.
 *
 * <p>Operations: {@code transfer} is invoked with {@code {"from": account, "to": account, "amount": n}}. {@code read}
 * returns a map from accounts to integer balances, or a list of the balances of accounts 0, 1, ….
 *
 * <p>Anomalies: {@code wrong-total}, {@code negative-balance}, {@code unexpected-account}, {@code missing-account},
 * {@code nil-balance} and {@code wrong-balance}. A {@code wrong-balance} means that none of the reads invoked after the
 * last transfer returned the balances that the transfers imply; earlier reads may be stale.
 *
 * <p>If the initial balances are unknown, the first read is the baseline. Reads that disagree are then a violation, but
 * an error common to all reads is not detected. Incremental; retains the bounds of each balance, and the transfers
 * since the last correct read. Ignores the budget.
 */
public final class Bank implements IncrementalChecker {
    private static final Anomaly WRONG_TOTAL = Anomaly.of("wrong-total");
    private static final String NAME = "bank";
    private static final Set<String> OPERATIONS = Set.of("transfer", "read");

    private final Optional<Map<String, Long>> initial;
    private final boolean negativeBalances;

    /**
     * Creates a checker.
     *
     * @param initial the initial balances, or empty to use the first read as the baseline
     * @param negativeBalances whether accounts may be overdrawn
     */
    public Bank(Optional<Map<String, Long>> initial, boolean negativeBalances) {
        this.initial = initial.map(Map::copyOf);
        this.negativeBalances = negativeBalances;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        return new Check();
    }

    private final class Check extends PairedCheck {
        private final Reads reads;
        private final FinalBalances finalBalances = new FinalBalances();

        Check() {
            super(new ViolationCollector(NAME));
            reads = new Reads(findings, initial.map(Baseline::of).orElse(null), negativeBalances);
        }

        @Override
        protected void step(Operation operation, OperationPair call) {
            findings.unsupported(call, OPERATIONS);
            findings.requireSingleKey(operation);
            boolean invocation = operation.type() == Operation.Type.INVOKE;
            if (operation.f().equals("transfer")) {
                finalBalances.restart(operation);
                if (invocation && call.outcome() != Operation.Type.FAIL) {
                    finalBalances.transfer(call, reads.baseline != null);
                    reads.transfer(call);
                }
            } else if (operation.f().equals("read") && call.outcome() == Operation.Type.OK) {
                if (invocation) {
                    reads.inFlight.add(operation.index());
                    return;
                }
                reads.accept(call.operations());
                if (reads.baseline != null) {
                    finalBalances.read(call, reads.baseline);
                }
            }
        }

        @Override
        protected CheckResult result() {
            // Without configured initial balances, the first read is the baseline. If the totals of the reads disagree,
            // that read may be the wrong one, so do not derive the final balances from it.
            if (reads.baseline != null && (initial.isPresent() || reads.lowest == reads.highest)) {
                finalBalances.collectViolations(findings, reads.baseline.from());
            }
            record Details(
                    long reads,
                    @Nullable Long total,
                    @Nullable Long lowestTotal,
                    @Nullable Long highestTotal) {}
            Details details = new Details(
                    reads.count,
                    reads.baseline == null ? null : reads.baseline.total(),
                    reads.count == 0 ? null : reads.lowest,
                    reads.count == 0 ? null : reads.highest);
            findings.guarantee("constant-total").checked(reads.count);
            return findings.result(
                    details,
                    reads.count == 0 ? "no read of the accounts succeeded" : null,
                    Formats.count(reads.count, "read") + " matched "
                            + (initial.isPresent() ? "the initial total" : "the total of the first read"));
        }
    }

    /**
     * The expected balances and total. {@code from} holds the invocation and completion of the read that returned them,
     * and is empty if they are the configured initial balances.
     */
    private record Baseline(Map<String, Long> balances, long total, List<Operation> from) {
        static Baseline of(Map<String, Long> balances) {
            return new Baseline(balances, sum(balances), List.of());
        }
    }

    /** Returns the name of an account. The keys of a map are text, in which {@code "2.0"} spells the account 2. */
    public static String account(@Nullable Object id) {
        String name = String.valueOf(id);
        return name.endsWith(".0") && name.matches("-?\\d+\\.0") ? name.substring(0, name.length() - 2) : name;
    }

    /** Returns the value of a read as a map from accounts to balances, or null if it is neither a map nor a list. */
    private static @Nullable Map<?, ?> accounts(@Nullable Object value) {
        if (value instanceof List<?> balances) {
            Map<Object, @Nullable Object> map = new LinkedHashMap<>();
            balances.forEach(balance -> map.put((long) map.size(), balance));
            return map;
        }
        return value instanceof Map<?, ?> map ? map : null;
    }

    private static String describe(Operation read) {
        return "the " + OperationLabel.of(read) + " (operation " + read.index() + ")";
    }

    private static long sum(Map<String, Long> balances) {
        return balances.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Bounds each account's final balance from the transfers, and checks the final reads against those bounds. */
    private static final class FinalBalances {
        /** The lowest and highest possible change of each balance. */
        private final Map<String, Long> lowestChanges = new HashMap<>();

        private final Map<String, Long> highestChanges = new HashMap<>();
        private boolean unbounded;
        private long lastTransfer = -1;
        /**
         * The last read invoked after the last transfer, unless an earlier one was correct, and what is wrong with it.
         */
        private List<Operation> last = List.of();

        private @Nullable String wrong;

        /** Records the invocation or completion of a transfer, so that no earlier read is a final one. */
        void restart(Operation transfer) {
            lastTransfer = transfer.index();
            last = List.of();
            wrong = null;
        }

        void transfer(OperationPair call, boolean afterBaseline) {
            // Only a transfer invoked after the baseline read completed is certain to change the baseline balances. The
            // read may be stale, so it may or may not include any earlier transfer.
            boolean certain = call.outcome() == Operation.Type.OK && afterBaseline;
            if (call.invocation().value() instanceof Map<?, ?> value && value.get("amount") instanceof Long amount) {
                move(account(value.get("from")), -amount, certain);
                move(account(value.get("to")), amount, certain);
            } else {
                unbounded = true; // The amount is unknown, so no balance can be bounded.
            }
        }

        private void move(String account, long amount, boolean certain) {
            lowestChanges.merge(account, certain ? amount : Math.min(0, amount), Long::sum);
            highestChanges.merge(account, certain ? amount : Math.max(0, amount), Long::sum);
        }

        void read(OperationPair read, Baseline start) {
            Map<?, ?> balances = accounts(read.response().value());
            boolean afterTransfers = lastTransfer >= 0 && read.invocation().index() > lastTransfer;
            if (balances != null && afterTransfers && !unbounded && (last.isEmpty() || wrong != null)) {
                wrong = wrong(balances, start);
                last = read.operations();
            }
        }

        void collectViolations(ViolationCollector findings, List<Operation> firstRead) {
            if (wrong != null) {
                findings.add(
                        Anomaly.of("wrong-balance"),
                        "Wrong balance: final " + OperationLabel.of(last.get(1)) + " returned " + wrong
                                + (firstRead.isEmpty()
                                        ? ""
                                        : ", assuming that " + describe(firstRead.get(1)) + " was correct"),
                        Stream.concat(firstRead.stream(), last.stream()).toList(),
                        Map.of());
            }
        }

        private @Nullable String wrong(Map<?, ?> balances, Baseline start) {
            for (Map.Entry<?, ?> entry : balances.entrySet()) {
                String account = account(entry.getKey());
                Long before = start.balances().get(account);
                if (before == null || !(entry.getValue() instanceof Long balance)) {
                    continue;
                }
                long low = before + lowestChanges.getOrDefault(account, 0L);
                long high = before + highestChanges.getOrDefault(account, 0L);
                if (balance < low || balance > high) {
                    String bound = low == high ? "" : balance < low ? "at least " : "at most ";
                    return balance + " for account " + entry.getKey() + ", but the transfers imply " + bound
                            + (balance < low ? low : high);
                }
            }
            return null;
        }
    }

    private static final class Reads {
        private final ViolationCollector findings;
        private final boolean negativeBalances;
        private @Nullable Baseline baseline;
        private long count;
        private long lowest = Long.MAX_VALUE;
        private long highest = Long.MIN_VALUE;
        private @Nullable Baseline lastCorrect;
        /** The indexes of the invocations of the successful reads that have not yet completed. */
        private final NavigableSet<Long> inFlight = new TreeSet<>();
        /** The transfers that may explain the first wrong total, in the order of their invocations. */
        private final Deque<OperationPair> transfers = new ArrayDeque<>();

        Reads(ViolationCollector findings, @Nullable Baseline baseline, boolean negativeBalances) {
            this.negativeBalances = negativeBalances;
            this.findings = findings;
            this.baseline = baseline;
        }

        void transfer(OperationPair call) {
            if (findings.count(WRONG_TOTAL) == 0) {
                transfers.add(call);
            }
        }

        void accept(List<Operation> read) {
            long oldest = inFlight.first();
            inFlight.remove(read.get(0).index());
            Operation completion = read.get(1);
            Map<?, ?> map = accounts(completion.value());
            if (map == null) {
                findings.malformed(
                        completion, "a read must return a map from accounts to balances, or a list of balances");
                return;
            }
            Map<String, Long> balances = balances(read, map);
            if (balances.size() < map.size()) {
                return;
            }
            long total = sum(balances);
            count++;
            lowest = Math.min(lowest, total);
            highest = Math.max(highest, total);
            if (baseline == null) {
                baseline = new Baseline(balances, total, read);
            }
            compare(read, balances, total, baseline);
            while (total == baseline.total() && !transfers.isEmpty() && Mismatch.end(transfers.element()) < oldest) {
                transfers.remove();
            }
        }

        /** Returns the integer balances of a read, and reports each balance that is null or not an integer. */
        private Map<String, Long> balances(List<Operation> read, Map<?, ?> map) {
            Map<String, Long> balances = new LinkedHashMap<>();
            map.forEach((account, balance) -> {
                if (balance instanceof Long amount) {
                    if (balances.put(account(account), amount) != null) {
                        findings.malformed(
                                read.get(1), "account " + account + " occurs twice; record each account once");
                    }
                } else if (balance == null) {
                    add(
                            Anomaly.of("nil-balance"),
                            "Nil balance",
                            "returned null for account " + account,
                            read,
                            List.of());
                } else {
                    findings.malformed(
                            read.get(1), "the balance of account " + account + " (" + balance + ") must be an integer");
                }
            });
            return balances;
        }

        private void compare(List<Operation> read, Map<String, Long> balances, long total, Baseline expected) {
            balances.forEach((account, balance) -> {
                if (!expected.balances().containsKey(account)) {
                    add(
                            Anomaly.of("unexpected-account"),
                            "Unexpected account",
                            "returned account " + account + (expected.from().isEmpty() ? ", which does not exist" : ""),
                            read,
                            expected.from());
                }
                if (balance < 0 && !negativeBalances) {
                    add(
                            Anomaly.of("negative-balance"),
                            "Negative balance",
                            "returned " + balance + " for account " + account,
                            read,
                            List.of());
                }
            });
            for (String account : expected.balances().keySet()) {
                if (!balances.containsKey(account)) {
                    add(
                            Anomaly.of("missing-account"),
                            "Missing account",
                            "did not return account " + account,
                            read,
                            expected.from());
                }
            }
            if (total == expected.total()) {
                lastCorrect = new Baseline(balances, total, read);
            } else {
                wrongTotal(read, balances, total, expected);
            }
        }

        /**
         * Reports the first read with a wrong total, together with the transfers that preceded it. Later wrong totals
         * usually have the same cause and are only counted.
         */
        private void wrongTotal(List<Operation> read, Map<String, Long> balances, long total, Baseline expected) {
            if (findings.count(WRONG_TOTAL) > 0) {
                findings.increment(WRONG_TOTAL);
                return;
            }
            if (!expected.from().isEmpty()) {
                Operation first = expected.from().get(1);
                findings.add(
                        WRONG_TOTAL,
                        "Inconsistent totals: " + describe(first) + " returned " + expected.total() + ", but "
                                + describe(read.get(1)) + " returned " + total
                                + "; the initial total is unknown, so either may be wrong",
                        Stream.concat(expected.from().stream(), read.stream()).toList(),
                        Map.of("totals", List.of(expected.total(), total)));
                return;
            }
            Baseline correct = lastCorrect == null ? expected : lastCorrect;
            Mismatch mismatch = new Mismatch(transfers, correct.from(), correct.balances(), read, balances);
            record WrongTotal(long total, long expected, List<Mismatch.Account> accounts, long failing) {}
            findings.add(
                    WRONG_TOTAL,
                    "Wrong total: " + OperationLabel.of(read.get(1)) + " returned a total of " + total + ", expected "
                            + expected.total() + mismatch.lostUpdateHint(expected.total() - total),
                    mismatch.operations(),
                    new WrongTotal(
                            total,
                            expected.total(),
                            mismatch.accounts(),
                            read.get(1).index()));
        }

        private void add(
                Anomaly anomaly,
                String heading,
                String observation,
                List<Operation> read,
                List<Operation> baselineRead) {
            findings.add(
                    anomaly,
                    heading + ": " + OperationLabel.of(read.get(1)) + " " + observation
                            + (baselineRead.isEmpty()
                                    ? ""
                                    : ", unlike " + describe(baselineRead.get(1)) + "; either may be wrong"),
                    Stream.concat(baselineRead.stream(), read.stream()).toList(),
                    Map.of());
        }
    }
}
