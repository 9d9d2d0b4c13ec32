package io.schism.checkers.bench;

import io.schism.checkers.bench.Transactions.Mode;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A few transactions that violate strict serializability, on keys and processes of their own.
 *
 * <p>{@code wx1} writes 1 to x, {@code rx12} reads x after the writes 1 and 2, and {@code rx} finds x unset. A
 * transaction that starts with {@code !} fails. Transactions separated by commas are concurrent, and each group is
 * invoked after the one before it has completed.
 */
enum Anomaly {
    STALE("wx1", "rx", "rx1"),
    G0("wx1 wy1, wx2 wy2", "rx12 ry21"),
    G1A("!wx1, rx1"),
    G1B("wx1 wx2, rx1"),
    G1C("wx1 ry1, wy1 rx1"),
    GSINGLE("wx1 wy1, rx ry1"),
    G2("rx wy1, ry wx1", "rx1 ry1"),
    LONGFORK("wx1, wy1, rx1 ry, rx ry1"),
    LOSTUPDATE("rx wx1, rx wx2", "rx12"),
    INTERNAL("wx1 rx");

    /** The first key and process number, beyond those of any generated history. */
    private static final int UNUSED = 1_000_000_000;

    private final List<String> groups;

    Anomaly(String... groups) {
        this.groups = List.of(groups);
    }

    /** Returns the operations, all at the given time and not yet numbered. */
    List<Operation> operations(Mode mode, long time) {
        List<Operation> operations = new ArrayList<>();
        for (String group : groups) {
            List<Operation> completions = new ArrayList<>();
            for (String transaction : group.split(", ")) {
                int process = UNUSED + completions.size();
                boolean fails = transaction.startsWith("!");
                String text = transaction.substring(fails ? 1 : 0);
                operations.add(
                        new Operation(0, time, process, Type.INVOKE, "txn", null, steps(text, mode, false), null));
                completions.add(new Operation(
                        0, time, process, fails ? Type.FAIL : Type.OK, "txn", null, steps(text, mode, !fails), null));
            }
            operations.addAll(completions);
        }
        return operations;
    }

    private static List<Object> steps(String transaction, Mode mode, boolean withResults) {
        List<Object> steps = new ArrayList<>();
        for (String step : transaction.split(" ")) {
            long key = UNUSED + step.charAt(1) - 'x';
            List<Long> values =
                    step.chars().skip(2).mapToObj(digit -> (long) digit - '0').toList();
            steps.add(
                    step.startsWith("w")
                            ? List.of(mode.write, key, values.get(0))
                            : Arrays.asList("r", key, withResults ? mode.observed(values) : null));
        }
        return steps;
    }
}
