package io.schism.checkers.internal.fork;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.OperationLabel;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.Literal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks for long forks: two reads that observe two independent writes in opposite orders (Sovran et al.,
 * <i>Transactional storage for geo-replicated systems</i>, SOSP 2011, section 3).
 *
 * <p>Operations are transactions with any name, given as lists of {@code [f, key, value]}. A write is {@code [["w",
 * key, value]]}, and each key is written at most once. A read is {@code [["r", key, value-or-null], …]} with distinct
 * keys; only {@code ok} reads are checked. If the reads of a key returned exactly one value that was never written, and
 * never returned null, that value counts as the key's initial value.
 *
 * <p>Anomalies: {@code long-fork}, when each of two reads observed a write that the other missed, and
 * {@code unexpected-value}, when a read returned a value whose write failed or had not been invoked. Takes time
 * quadratic in the number of keys per read, and ignores the time budget.
 */
public final class LongFork implements Checker {
    private static final Anomaly LONG_FORK = Anomaly.of("long-fork");
    private static final String NAME = "long-fork";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        ViolationCollector findings = new ViolationCollector(NAME, budget);
        Set<Version> initialValues = initialValues(history);
        Map<String, Version> attemptedWrites = new HashMap<>();
        Map<ObservedOrder, Snapshot> seen = new HashMap<>();
        Set<Set<String>> groups = new HashSet<>();
        long reads = 0;
        boolean anyWrite = false;
        boolean sawWrite = false;
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            findings.requireSingleKey(operation);
            if (!operation.ofClient() || !(operation.value() instanceof List<?> transaction)) {
                continue;
            }
            if (operation.type() == Operation.Type.INVOKE) {
                if (!isReadOnly(transaction) && !transaction.stream().allMatch(step -> isMicroOperation("w", step))) {
                    findings.undecidable(
                            operation,
                            "a transaction must have only r steps or only w steps, not " + Literal.of(transaction));
                }
                int pair = history.pairOf(i);
                boolean failed = pair != History.NONE && history.get(pair).type() == Operation.Type.FAIL;
                anyWrite |= write(operation, transaction, failed, attemptedWrites, findings);
                continue;
            }
            if (operation.type() != Operation.Type.OK || !isReadOnly(transaction)) {
                continue;
            }
            Snapshot snapshot =
                    Snapshot.of(history.get(history.pairOf(i)), operation, transaction, initialValues, findings);
            reads++;
            sawWrite |= snapshot.values().values().stream().anyMatch(Objects::nonNull);
            groups.add(snapshot.values().keySet());
            if (anyWrite) { // If the writes were not recorded, every value would look unexpected.
                findUnexpectedValues(snapshot, attemptedWrites, findings);
            }
            findLongFork(snapshot, seen, findings);
        }
        record Details(long reads, long groups, long longForks) {}
        findings.guarantee("no-long-fork").checked(sawWrite ? reads : 0);
        return findings.result(
                new Details(reads, groups.size(), findings.count(LONG_FORK)),
                reads == 0
                        ? "no successful read of the form [\"r\", key, value] was found"
                        : sawWrite ? null : "no read observed a write, so the order of writes was not checked",
                "no long fork in " + Formats.count(reads, "read"));
    }

    /**
     * Infers the non-null initial values. A key has one if its reads returned exactly one value that was never
     * written, and never returned null.
     */
    private static Set<Version> initialValues(History history) {
        Map<String, Set<@Nullable Object>> written = new HashMap<>();
        Map<String, Set<@Nullable Object>> read = new HashMap<>();
        for (Operation operation : history.operations()) {
            if (operation.ofClient() && operation.value() instanceof List<?> transaction) {
                if (operation.type() == Operation.Type.INVOKE) {
                    collect("w", transaction, written);
                } else if (operation.type() == Operation.Type.OK && isReadOnly(transaction)) {
                    collect("r", transaction, read);
                }
            }
        }
        Set<Version> initialValues = new HashSet<>();
        read.forEach((key, values) -> {
            values.removeAll(written.getOrDefault(key, Set.of()));
            Object only = values.size() == 1 ? values.iterator().next() : null;
            if (only != null && !written.isEmpty()) {
                initialValues.add(new Version(key, only));
            }
        });
        return initialValues;
    }

    private static void collect(String f, List<?> transaction, Map<String, Set<@Nullable Object>> values) {
        for (Object step : transaction) {
            if (isMicroOperation(f, step)) {
                List<?> parts = (List<?>) step;
                values.computeIfAbsent(String.valueOf(parts.get(1)), key -> new HashSet<>())
                        .add(parts.get(2));
            }
        }
    }

    /**
     * The order of two writes as one read observed it: the read saw the write to {@code key}, but not the write to
     * {@code missing}.
     */
    private record ObservedOrder(String key, String missing) {}

    /** A value of a key. */
    private record Version(String key, @Nullable Object value) {}

    /** The values that a read-only transaction returned, by key; null for the initial value. */
    private record Snapshot(Operation invocation, Operation completion, Map<String, @Nullable Object> values) {
        static Snapshot of(
                Operation invocation,
                Operation completion,
                List<?> transaction,
                Set<Version> initialValues,
                ViolationCollector findings) {
            Map<String, @Nullable Object> values = new LinkedHashMap<>();
            for (Object step : transaction) {
                List<?> read = (List<?>) step;
                String key = String.valueOf(read.get(1));
                if (values.containsKey(key)) {
                    findings.malformed(completion, "key " + key + " is read twice; read each key once per transaction");
                }
                values.put(key, initialValues.contains(new Version(key, read.get(2))) ? null : read.get(2));
            }
            return new Snapshot(invocation, completion, values);
        }
    }

    private static boolean isReadOnly(List<?> transaction) {
        return !transaction.isEmpty() && transaction.stream().allMatch(step -> isMicroOperation("r", step));
    }

    private static boolean isMicroOperation(String f, Object step) {
        return step instanceof List<?> parts && parts.size() == 3 && f.equals(parts.get(0));
    }

    /** Records the value written to each key unless the transaction failed. Returns whether the transaction writes. */
    private static boolean write(
            Operation invocation,
            List<?> transaction,
            boolean failed,
            Map<String, Version> attemptedWrites,
            ViolationCollector findings) {
        boolean writes = false;
        for (Object step : transaction) {
            if (!isMicroOperation("w", step)) {
                continue;
            }
            writes = true;
            List<?> write = (List<?>) step;
            Version version = new Version(String.valueOf(write.get(1)), write.get(2));
            if (version.value() == null) {
                findings.undecidable(invocation, "a write requires a non-null value");
            } else if (!failed && attemptedWrites.putIfAbsent(version.key(), version) != null) {
                findings.undecidable(invocation, "key " + write.get(1) + " is written twice; write each key once");
            }
        }
        return writes;
    }

    private static void findUnexpectedValues(
            Snapshot snapshot, Map<String, Version> attemptedWrites, ViolationCollector findings) {
        snapshot.values().forEach((key, value) -> {
            if (value != null && !new Version(key, value).equals(attemptedWrites.get(key))) {
                findings.add(
                        Anomaly.of("unexpected-value"),
                        "Unexpected value: " + OperationLabel.of(snapshot.completion()) + " returned "
                                + Literal.of(value) + " for key " + key
                                + ", which no client had tried to write, or whose write failed",
                        List.of(snapshot.invocation(), snapshot.completion()),
                        Map.of("key", key));
            }
        });
    }

    /** Compares a read with all earlier reads, and reports at most one long fork for it. */
    private static void findLongFork(
            Snapshot snapshot, Map<ObservedOrder, Snapshot> seen, ViolationCollector findings) {
        boolean reported = false;
        for (Map.Entry<String, @Nullable Object> observed : snapshot.values().entrySet()) {
            if (observed.getValue() == null) {
                continue;
            }
            for (Map.Entry<String, @Nullable Object> missing : snapshot.values().entrySet()) {
                if (missing.getValue() != null) {
                    continue;
                }
                ObservedOrder order = new ObservedOrder(observed.getKey(), missing.getKey());
                seen.putIfAbsent(order, snapshot);
                Snapshot other = seen.get(new ObservedOrder(order.missing(), order.key()));
                if (other != null && !reported) {
                    report(other, snapshot, order, findings);
                    reported = true;
                }
            }
        }
    }

    private static void report(Snapshot one, Snapshot other, ObservedOrder order, ViolationCollector findings) {
        findings.add(
                LONG_FORK,
                "Long fork: " + OperationLabel.of(one.completion()) + " observed the write of " + order.missing()
                        + " but not "
                        + order.key() + ", while " + OperationLabel.of(other.completion()) + " observed " + order.key()
                        + " but not " + order.missing(),
                List.of(one.invocation(), one.completion(), other.invocation(), other.completion()),
                Map.of("keys", List.of(order.missing(), order.key())));
    }
}
