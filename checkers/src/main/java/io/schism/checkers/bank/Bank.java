package io.schism.checkers.bank;

import io.schism.checkers.Amounts;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Findings;
import io.schism.checkers.OperationLabel;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
 * {@code nil-balance} and {@code wrong-balance}. The last means that no read invoked after the last transfer returned
 * the balances that the transfers imply; earlier reads may be stale.
 *
 * <p>If the initial balances are unknown, the first read is the baseline. Reads that disagree are then a violation, but
 * an error common to all reads is not detected. Runs in linear time and ignores the budget.
 */
public final class Bank implements Checker {
    private static final String NAME = "bank";
    private static final Set<String> OPERATIONS = Set.of("transfer", "read");

    private final Optional<Map<String, Long>> initial;
    private final boolean negativeBalances;

    /**
     * Creates a checker that forbids negative balances.
     *
     * @param initial the initial balances, or empty to use the first read as the baseline
     */
    public Bank(Optional<Map<String, Long>> initial) {
        this(initial, false);
    }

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
    public CheckResult check(History history, Budget budget) {
        Findings findings = new Findings(NAME);
        Reads reads = new Reads(history, findings, initial.map(Yardstick::of).orElse(null), negativeBalances);
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            findings.foreign(history, i, OPERATIONS);
            findings.oneKey(operation);
            if (operation.ofClient() && operation.f().equals("read") && operation.type() == Operation.Type.OK) {
                reads.take(List.of(history.get(history.pairOf(i)), operation));
            }
        }
        // If the totals disagree, the first read may be the wrong one, so derive no final balances from it.
        if (reads.yardstick != null && (initial.isPresent() || reads.lowest == reads.highest)) {
            new Closing(history, reads.yardstick).judge(findings);
        }
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("reads", reads.count);
        details.put("total", reads.yardstick == null ? null : reads.yardstick.total());
        details.put("lowestTotal", reads.count == 0 ? null : reads.lowest);
        details.put("highestTotal", reads.count == 0 ? null : reads.highest);
        return findings.result(
                details,
                reads.count == 0 ? "no read of the accounts succeeded" : null,
                Amounts.count(reads.count, "read") + " matched "
                        + (initial.isPresent() ? "the initial total" : "the total of the first read"));
    }

    /** The expected accounts and total. {@code from} is the read that they come from, or empty for initial balances. */
    private record Yardstick(Map<String, Long> balances, long total, List<Operation> from) {
        static Yardstick of(Map<String, Long> balances) {
            return new Yardstick(balances, sum(balances), List.of());
        }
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
    private static final class Closing {
        private final History history;
        private final Map<String, Long> least;
        private final Map<String, Long> most;
        private final List<Operation> firstRead;
        private int lastTransfer = History.NONE;

        Closing(History history, Yardstick start) {
            this.history = history;
            this.firstRead = start.from();
            this.least = new LinkedHashMap<>(start.balances());
            this.most = new LinkedHashMap<>(start.balances());
            int began = start.from().isEmpty()
                    ? History.NONE
                    : history.operations().indexOf(start.from().get(0));
            for (int i = 0; i < history.size(); i++) {
                Operation operation = history.get(i);
                if (operation.ofClient() && operation.f().equals("transfer")) {
                    lastTransfer = i;
                    if (operation.type() == Operation.Type.INVOKE) {
                        transfer(i, began);
                    }
                }
            }
        }

        private void transfer(int position, int began) {
            int pair = history.pairOf(position);
            Operation.Type outcome = pair == History.NONE
                    ? Operation.Type.INFO
                    : history.get(pair).type();
            if (outcome == Operation.Type.FAIL) {
                return;
            }
            // The baseline read may be stale, so it may lack even a transfer that completed before it.
            boolean sure = outcome == Operation.Type.OK && (began == History.NONE || position > history.pairOf(began));
            if (history.get(position).value() instanceof Map<?, ?> value
                    && value.get("amount") instanceof Long amount) {
                move(String.valueOf(value.get("from")), -amount, sure);
                move(String.valueOf(value.get("to")), amount, sure);
            } else {
                least.clear(); // The amount is unknown, so no balance can be bounded.
            }
        }

        private void move(String account, long amount, boolean sure) {
            least.computeIfPresent(account, (name, held) -> held + (sure ? amount : Math.min(0, amount)));
            most.computeIfPresent(account, (name, held) -> held + (sure ? amount : Math.max(0, amount)));
        }

        void judge(Findings findings) {
            List<Operation> last = List.of();
            String wrong = null;
            if (lastTransfer == History.NONE) {
                return; // The history has no transfers.
            }
            for (int i = lastTransfer + 1; i < history.size(); i++) {
                Operation read = history.get(i);
                if (!read.f().equals("read") || read.type() != Operation.Type.OK || history.pairOf(i) < lastTransfer) {
                    continue;
                }
                Map<?, ?> balances = accounts(read.value());
                if (balances == null) {
                    continue;
                }
                wrong = wrong(balances);
                last = List.of(history.get(history.pairOf(i)), read);
                if (wrong == null) {
                    return;
                }
            }
            if (wrong != null) {
                findings.add(
                        "wrong-balance",
                        "Wrong balance: final " + OperationLabel.of(last.get(1)) + " returned " + wrong
                                + (firstRead.isEmpty()
                                        ? ""
                                        : ", assuming that " + describe(firstRead.get(1)) + " was correct"),
                        Stream.concat(firstRead.stream(), last.stream()).toList(),
                        Map.of());
            }
        }

        private @Nullable String wrong(Map<?, ?> balances) {
            for (Map.Entry<?, ?> one : balances.entrySet()) {
                Long low = least.get(String.valueOf(one.getKey()));
                Long high = most.get(String.valueOf(one.getKey()));
                if (low != null && high != null && one.getValue() instanceof Long held && (held < low || held > high)) {
                    String bound = low.equals(high) ? "" : held < low ? "at least " : "at most ";
                    return held + " for account " + one.getKey() + ", but the transfers imply " + bound
                            + (held < low ? low : high);
                }
            }
            return null;
        }
    }

    private static final class Reads {
        private final History history;
        private final Findings findings;
        private final boolean negativeBalances;
        private @Nullable Yardstick yardstick;
        private long count;
        private long lowest = Long.MAX_VALUE;
        private long highest = Long.MIN_VALUE;
        private @Nullable Yardstick lastRight;

        Reads(History history, Findings findings, @Nullable Yardstick yardstick, boolean negativeBalances) {
            this.negativeBalances = negativeBalances;
            this.history = history;
            this.findings = findings;
            this.yardstick = yardstick;
        }

        void take(List<Operation> read) {
            Operation completion = read.get(1);
            Map<?, ?> map = accounts(completion.value());
            if (map == null) {
                findings.unfit(completion, "a read must return a map from accounts to balances, or a list of balances");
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
            if (yardstick == null) {
                yardstick = new Yardstick(balances, total, read);
            }
            compare(read, balances, total, yardstick);
        }

        /** Returns the integer balances of a read, and reports the others. */
        private Map<String, Long> balances(List<Operation> read, Map<?, ?> map) {
            Map<String, Long> balances = new LinkedHashMap<>();
            map.forEach((account, balance) -> {
                if (balance instanceof Long amount) {
                    balances.put(String.valueOf(account), amount);
                } else if (balance == null) {
                    add("nil-balance", "Nil balance", "returned null for account " + account, read, List.of());
                } else {
                    findings.unfit(
                            read.get(1), "the balance of account " + account + " (" + balance + ") must be an integer");
                }
            });
            return balances;
        }

        private void compare(List<Operation> read, Map<String, Long> balances, long total, Yardstick expected) {
            balances.forEach((account, balance) -> {
                if (!expected.balances().containsKey(account)) {
                    add(
                            "unexpected-account",
                            "Unexpected account",
                            "returned account " + account + (expected.from().isEmpty() ? ", which does not exist" : ""),
                            read,
                            expected.from());
                }
                if (balance < 0 && !negativeBalances) {
                    add(
                            "negative-balance",
                            "Negative balance",
                            "returned " + balance + " for account " + account,
                            read,
                            List.of());
                }
            });
            for (String account : expected.balances().keySet()) {
                if (!balances.containsKey(account)) {
                    add(
                            "missing-account",
                            "Missing account",
                            "did not return account " + account,
                            read,
                            expected.from());
                }
            }
            if (total == expected.total()) {
                lastRight = new Yardstick(balances, total, read);
            } else {
                wrongTotal(read, balances, total, expected);
            }
        }

        /**
         * Reports the first wrong total with its preceding transfers. Later ones usually repeat it and are only
         * counted.
         */
        private void wrongTotal(List<Operation> read, Map<String, Long> balances, long total, Yardstick expected) {
            if (findings.count("wrong-total") > 0) {
                findings.again("wrong-total");
                return;
            }
            if (!expected.from().isEmpty()) {
                Operation first = expected.from().get(1);
                findings.add(
                        "wrong-total",
                        "Inconsistent totals: " + describe(first) + " returned " + expected.total() + ", but "
                                + describe(read.get(1)) + " returned " + total
                                + "; the initial total is unknown, so either may be wrong",
                        Stream.concat(expected.from().stream(), read.stream()).toList(),
                        Map.of("totals", List.of(expected.total(), total)));
                return;
            }
            Yardstick right = lastRight == null ? expected : lastRight;
            Mismatch mismatch = new Mismatch(history, right.from(), right.balances(), read, balances);
            Map<String, @Nullable Object> details = new LinkedHashMap<>();
            details.put("total", total);
            details.put("expected", expected.total());
            details.put("accounts", mismatch.accounts());
            details.put("failing", read.get(1).index());
            findings.add(
                    "wrong-total",
                    "Wrong total: " + OperationLabel.of(read.get(1)) + " returned a total of " + total + ", expected "
                            + expected.total() + mismatch.suspicion(expected.total() - total),
                    mismatch.operations(),
                    details);
        }

        private void add(String title, String anomaly, String found, List<Operation> read, List<Operation> against) {
            findings.add(
                    title,
                    anomaly + ": " + OperationLabel.of(read.get(1)) + " " + found
                            + (against.isEmpty()
                                    ? ""
                                    : ", unlike " + describe(against.get(1)) + "; either may be wrong"),
                    Stream.concat(against.stream(), read.stream()).toList(),
                    Map.of());
        }
    }
}
