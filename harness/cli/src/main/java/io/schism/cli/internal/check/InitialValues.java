package io.schism.cli.internal.check;

import io.schism.base.InputException;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.OperationJson;
import io.schism.checkers.history.PendingInvocations;
import io.schism.checkers.history.RecordedHistory;
import io.schism.checkers.model.NullRead;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a violation depends on the assumption that the store started empty, by checking the history again
 * with the values that its earliest operations observed.
 *
 * @param checkers creates the checker for an initial value, or for the empty state given null
 * @param budget the limits for a check that starts now
 */
record InitialValues(Function<@Nullable Object, Checker> checkers, NullRead nullRead, Supplier<Budget> budget) {
    private static final Set<String> READS = Set.of("read", "get");
    private static final int MAX_CANDIDATES = 8;

    /** What remains of a violation once the initial value is left open. */
    sealed interface Reconsideration {}

    /** Another initial value may explain the violation. The hint continues "The history is". */
    record Explained(String hint) implements Reconsideration {}

    /** No candidate explains the violation. The result is that of the candidate which fits the longest prefix. */
    record Confirmed(CheckResult result, String assumption) implements Reconsideration {}

    /** Reconsiders the invalid result of a check that started from the empty state. */
    Reconsideration reconsider(CheckResult invalid, Recording history) {
        EarlyObservations early = new EarlyObservations(nullRead);
        Settling settling = new Settling(invalid);
        history.forEachWhile(operation -> {
            early.accept(operation);
            settling.accept(operation);
            return !early.sawEmpty && !settling.settled() && !(settling.keyless() && early.sawNothing());
        });
        Confirmed best = new Confirmed(invalid, "Assumed that the store started empty; otherwise specify --initial");
        if (early.sawEmpty || (settling.settled() && !early.sawContent())) {
            return best;
        }
        if (early.keysDiffer) {
            return reconsiderEachKey(history);
        }
        Explained undecided = null;
        for (Object value : early.candidates()) {
            String option = "--initial '" + OperationJson.text(value) + "'";
            CheckResult result;
            try {
                result = history.check(checkers.apply(value), budget.get()).result();
            } catch (InputException e) {
                continue; // The checker does not accept this initial value.
            }
            if (result.verdict() == Verdict.VALID) {
                return new Explained("valid with " + option + ", if that was the value before the test");
            }
            if (result.verdict() == Verdict.UNKNOWN) {
                undecided =
                        new Explained("undecided with " + option + ", which may have been the value before the test");
            } else if (firstViolation(result) > firstViolation(best.result())) {
                best = new Confirmed(result, "Assumed " + option + ": with an empty store, the history fails earlier");
            }
        }
        long violation = firstViolation(best.result());
        return undecided != null && (violation < 0 || early.indexes.contains(violation)) ? undecided : best;
    }

    private Reconsideration reconsiderEachKey(Recording history) {
        Map<@Nullable Object, List<Operation>> byKey = new LinkedHashMap<>();
        history.forEach(operation -> {
            if (operation.ofClient()) {
                byKey.computeIfAbsent(operation.key(), key -> new ArrayList<>()).add(operation);
            }
        });
        for (List<Operation> operations : byKey.values()) {
            Recording key =
                    Recording.Loaded.of(new RecordedHistory(History.of(operations), Optional.empty(), List.of()));
            CheckResult result = key.check(checkers.apply(null), budget.get()).result();
            if (result.verdict() == Verdict.INVALID && reconsider(result, key) instanceof Confirmed confirmed) {
                return new Confirmed(confirmed.result(), "Assumed that each key had its own initial value");
            }
        }
        return new Explained(
                "not refuted if each key had its own initial value; record those values as writes at the start");
    }

    /** Returns the index of the operation that completes the first violation, or -1 if there is no evidence. */
    private static long firstViolation(CheckResult result) {
        return Stream.concat(Stream.of(result), result.parts().stream())
                .flatMap(part -> part.evidence().stream())
                .mapToLong(InitialValues::failingIndex)
                .min()
                .orElse(-1);
    }

    private static long failingIndex(Evidence evidence) {
        return evidence.subject()
                .failing()
                .orElseGet(() -> evidence.operations().stream()
                        .mapToLong(Operation::index)
                        .max()
                        .orElse(-1));
    }

    /**
     * Recognizes a violation that is too late to stem from the initial value: the reads of its key had long agreed with
     * an empty start, and no indeterminate update can have stood in for that value.
     */
    private static final class Settling {
        /** The number of reads that end the opening, whose operations must all have a known outcome. */
        private static final int OPENING_READS = 8;

        private static final int AGREEING_READS = 100;

        private final long violation;
        private final @Nullable Operation failing;
        private final Set<Integer> opening = new HashSet<>();
        private boolean updated;
        private boolean doubtful;
        private int reads;

        Settling(CheckResult invalid) {
            long index = firstViolation(invalid);
            this.violation = index;
            this.failing = invalid.allEvidence()
                    .flatMap(evidence -> evidence.operations().stream())
                    .filter(operation -> operation.index() == index)
                    .findFirst()
                    .orElse(null);
        }

        void accept(Operation operation) {
            if (failing == null
                    || !operation.ofClient()
                    || operation.index() >= violation
                    || !Objects.equals(operation.key(), failing.key())) {
                return;
            }
            boolean read = READS.contains(operation.f());
            if (operation.type() == Operation.Type.INVOKE) {
                if (reads < OPENING_READS) {
                    opening.add(operation.process());
                }
                return;
            }
            doubtful |= opening.remove(operation.process()) && !read && operation.type() == Operation.Type.INFO;
            if (operation.type() == Operation.Type.OK) {
                reads += read && updated && operation.value() != null ? 1 : 0;
                updated |= !read;
            }
        }

        boolean settled() {
            return reads >= AGREEING_READS && opening.isEmpty() && !doubtful;
        }

        boolean keyless() {
            return failing != null && failing.key() == null;
        }
    }

    /**
     * Collects what successful reads and compare-and-sets observed if they were invoked before any update of their key
     * had succeeded. Only they can have taken effect in the initial state.
     */
    private static final class EarlyObservations {
        private final NullRead nullRead;
        private final Set<@Nullable Object> updated = new HashSet<>();
        private final Map<@Nullable Object, Integer> unfailedUpdates = new HashMap<>();
        private final PendingInvocations pending = new PendingInvocations();
        private final Map<Object, Integer> counts = new LinkedHashMap<>();
        private final Set<Long> indexes = new HashSet<>();

        /** The first observation that no update can explain, and its key. */
        private @Nullable Object certain;

        private @Nullable Object certainKey;
        private boolean keysDiffer;
        private boolean sawEmpty;

        EarlyObservations(NullRead nullRead) {
            this.nullRead = nullRead;
        }

        void accept(Operation operation) {
            if (!operation.ofClient() || sawEmpty) {
                return;
            }
            int updates = READS.contains(operation.f()) ? 0 : 1;
            if (operation.type() == Operation.Type.INVOKE) {
                if (!updated.contains(operation.key())) {
                    pending.add(operation);
                }
                unfailedUpdates.merge(operation.key(), updates, Integer::sum);
                return;
            }
            Operation invocation = pending.complete(operation);
            if (operation.type() == Operation.Type.FAIL) {
                unfailedUpdates.merge(operation.key(), -updates, Integer::sum);
            } else if (operation.type() == Operation.Type.OK && invocation != null) {
                boolean alone = unfailedUpdates.getOrDefault(operation.key(), 0) == updates;
                if (updates > 0) {
                    updated.add(operation.key());
                    if (operation.f().equals("cas") && invocation.value() instanceof List<?> pair && pair.size() == 2) {
                        observe(operation, pair.get(0), alone);
                    }
                } else if (operation.value() != null || nullRead == NullRead.UNSET) {
                    observe(operation, operation.value(), alone);
                }
            }
        }

        private void observe(Operation operation, @Nullable Object value, boolean alone) {
            if (value == null || (value instanceof Collection<?> elements && elements.isEmpty())) {
                sawEmpty = certain == null;
                return;
            }
            indexes.add(operation.index());
            counts.merge(value, 1, Integer::sum);
            if (alone && certain == null) {
                certain = value;
                certainKey = operation.key();
            }
            keysDiffer |= alone && !value.equals(certain) && !Objects.equals(operation.key(), certainKey);
        }

        /** Returns whether something was observed that neither an update nor an empty counter explains. */
        boolean sawContent() {
            return certain != null && !certain.equals(0L);
        }

        /** Returns whether the operations without a key have observed nothing early, and can no longer do so. */
        boolean sawNothing() {
            return counts.isEmpty()
                    && updated.contains(null)
                    && pending.pending().isEmpty();
        }

        /** Returns the possible initial values, most often observed first. */
        List<Object> candidates() {
            return certain != null
                    ? List.of(certain)
                    : counts.entrySet().stream()
                            .sorted(Map.Entry.<Object, Integer>comparingByValue()
                                    .reversed())
                            .limit(MAX_CANDIDATES)
                            .map(Map.Entry::getKey)
                            .toList();
        }
    }
}
