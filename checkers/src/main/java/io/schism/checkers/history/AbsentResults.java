package io.schism.checkers.history;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides what a successful read without a {@code value} field returned. Some serializers omit nulls, so null is
 * {@linkplain Operation#valueAssumed assumed} if the file has other scalar results, but no explicit null. Otherwise its
 * result was not recorded, and it counts as indeterminate. So do a drain and a transaction with reads, which never
 * return null. For any other operation that has a result, null is assumed. Not thread-safe.
 */
final class AbsentResults {
    /** The error of an operation whose value is assumed. */
    static final String ASSUMED = "the value was not recorded";

    private static final String DRAIN = "drain";
    private static final Set<String> READS = Set.of("read", "get", "dequeue", DRAIN);
    private static final Set<String> OTHERS_WITH_RESULT = Set.of(
            "add-and-get",
            "inc",
            "generate",
            "contains",
            "echo",
            "observe",
            "inspect",
            "send",
            "poll",
            "write-at-version");
    private static final String TRANSACTION = "txn";
    private static final Set<String> READ_STEPS = Set.of("r", "read", "poll");
    private static final String ERROR = "the result was not recorded";

    /** The indexes of the reads without a value that may have returned null. */
    private final List<Integer> reads = new ArrayList<>();

    /** The indexes of the drains and the reading transactions without a value. */
    private final List<Integer> neverNull = new ArrayList<>();

    /** The indexes of the other operations that lack their result. */
    private final List<Integer> others = new ArrayList<>();

    /** The processes whose last invocation was a transaction with a read. */
    private final Set<Integer> reading = new HashSet<>();

    private int index;
    private boolean hasNulls;
    private boolean hasScalars;

    private final Map<String, String> renames;

    AbsentResults(Map<String, String> renames) {
        this.renames = renames;
    }

    /** Returns whether the value of such an operation may be a result. */
    static boolean isResult(Operation.Type type, String f) {
        return type == Operation.Type.OK
                && (READS.contains(f) || OTHERS_WITH_RESULT.contains(f) || f.equals(TRANSACTION));
    }

    /** Consumes the next operation of the file. */
    void accept(Operation asWritten, boolean hasValueField) {
        Operation operation = renames.isEmpty() ? asWritten : HistoryReader.renamed(asWritten, renames);
        hasNulls |= hasValueField && operation.value() == null && operation.process() != Operation.NEMESIS;
        if (operation.f().equals(TRANSACTION)) {
            if (operation.type() == Operation.Type.INVOKE && hasRead(operation)) {
                reading.add(operation.process());
            } else if (reading.remove(operation.process()) && operation.type() == Operation.Type.OK && !hasValueField) {
                neverNull.add(index);
            }
        } else if (OTHERS_WITH_RESULT.contains(operation.f())) {
            if (operation.type() == Operation.Type.OK && !hasValueField) {
                others.add(index);
            }
        } else if (operation.process() != Operation.NEMESIS && isResult(operation.type(), operation.f())) {
            hasScalars |=
                    hasValueField && !(operation.value() instanceof Collection || operation.value() instanceof Map);
            if (!hasValueField) {
                (operation.f().equals(DRAIN) ? neverNull : reads).add(index);
            }
        }
        index++;
    }

    private static boolean hasRead(Operation transaction) {
        return transaction.value() instanceof List<?> steps
                && steps.stream()
                        .anyMatch(step -> step instanceof List<?> parts
                                && !parts.isEmpty()
                                && READ_STEPS.contains(String.valueOf(parts.get(0))));
    }

    /** Replaces the reads whose result was not recorded, in the list of all operations that were consumed. */
    void resolve(List<Operation> operations) {
        List<Integer> unrecorded = new ArrayList<>(neverNull);
        List<Integer> assumed = new ArrayList<>(others);
        (hasScalars && !hasNulls ? assumed : unrecorded).addAll(reads);
        assumed.forEach(at -> operations.set(at, operations.get(at).withAssumedValue()));
        for (int at : unrecorded) {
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

    /** Reports the first read of a run that {@link #resolve} replaced, and the first result that it assumed. */
    static void describe(List<Operation> run, Assumptions assumptions) {
        run.stream()
                .filter(Operation::valueAssumed)
                .findFirst()
                .ifPresent(first ->
                        assumptions.note("Assumed that an absent result is null, as in operation " + first.index()));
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
