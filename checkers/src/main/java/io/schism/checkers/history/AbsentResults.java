package io.schism.checkers.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Decides what a successful read without a {@code value} field returned. Some serializers omit nulls, so it returned
 * null if the file has other results, but no explicit null. Otherwise its result was not recorded, and it counts as
 * indeterminate. Not thread-safe.
 */
final class AbsentResults {
    private static final Set<String> READS = Set.of("read", "get", "dequeue");
    private static final String ERROR = "the result was not recorded";

    private final List<Integer> positions = new ArrayList<>();
    private int position;
    private boolean hasNulls;
    private boolean hasResults;

    /** Returns whether the value of such an operation is a result that may be null. */
    static boolean isResult(Operation.Type type, String f) {
        return type == Operation.Type.OK && READS.contains(f);
    }

    /** Consumes the next operation of the file. */
    void accept(Operation operation, boolean hasValueField) {
        hasNulls |= hasValueField && operation.value() == null && operation.process() != Operation.NEMESIS;
        if (operation.process() != Operation.NEMESIS && isResult(operation.type(), operation.f())) {
            hasResults |= hasValueField;
            if (!hasValueField) {
                positions.add(position);
            }
        }
        position++;
    }

    /** Replaces the reads whose result was not recorded, in the list of all operations that were consumed. */
    void resolve(List<Operation> operations) {
        if (hasResults && !hasNulls) {
            return;
        }
        for (int at : positions) {
            Operation read = operations.get(at);
            operations.set(
                    at,
                    new Operation(
                            read.index(),
                            read.time(),
                            read.process(),
                            Operation.Type.INFO,
                            read.f(),
                            read.key(),
                            null,
                            ERROR,
                            read.node()));
        }
    }

    /** Reports the first read of a run that {@link #resolve} replaced. */
    static void describe(List<Operation> run, Assumptions assumptions) {
        run.stream()
                .filter(operation -> ERROR.equals(operation.error()))
                .findFirst()
                .ifPresent(read -> assumptions.unmodeled(absent("value", read.f(), "operation " + read.index())));
    }

    /** Describes a response that lacks a field. A violation stands, because an indeterminate call allows anything. */
    static Unmodeled absent(String field, String f, String location) {
        return new Unmodeled(
                f + "." + field,
                "the " + f + " (" + location + ") has no " + field + ", and counted as indeterminate",
                false);
    }
}
