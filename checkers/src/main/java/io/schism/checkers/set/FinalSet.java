package io.schism.checkers.set;

import static java.util.Objects.requireNonNull;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Formats;
import io.schism.checkers.OperationLabel;
import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Literal;
import io.schism.checkers.history.Operation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the last {@code ok} read of a set contains every acknowledged element. {@link SetFull} checks every read.
 *
 * <p>Operations: {@code add} is invoked with a non-null element. {@code read} returns the list of all elements, or null
 * for an empty set. Each key is a separate set.
 *
 * <p>Anomalies: {@code duplicated} (the final read contains an element twice), {@code lost} (the final read lacks an
 * element that was acknowledged before the read was invoked) and {@code unexpected} (the final read contains an element
 * whose add failed or had not been invoked). Indeterminate adds and adds concurrent with the final read may be present
 * or absent. Runs in linear time and ignores the time budget.
 */
public final class FinalSet implements Checker {
    private static final String NAME = "set";
    private static final Set<String> OPERATIONS = Set.of("add", "read");

    private final Set<Object> initial;

    /** Creates a checker for initially empty sets. */
    public FinalSet() {
        this(Set.of());
    }

    /**
     * Creates a checker.
     *
     * @param initial the initial elements of every set
     */
    public FinalSet(Set<Object> initial) {
        this.initial = Set.copyOf(initial);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        Map<@Nullable Object, Integer> lastReads = new HashMap<>();
        ViolationCollector findings = new ViolationCollector(NAME, budget);
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            findings.unsupported(history, i, OPERATIONS);
            if (operation.ofClient() && operation.f().equals("read") && operation.type() == Operation.Type.OK) {
                lastReads.put(operation.key(), i);
            }
        }
        lastReads.values().removeIf(index -> {
            Operation read = history.get(index);
            boolean wellFormed = read.value() == null || read.value() instanceof List<?>;
            if (!wellFormed) {
                findings.malformed(read, "a set read must return a list of elements");
            }
            return !wellFormed;
        });
        Tally tally = new Tally(history, lastReads, initial, findings);
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            if (operation.ofClient() && operation.f().equals("add") && operation.type() == Operation.Type.INVOKE) {
                tally.add(i, operation);
            }
        }
        tally.initial();
        tally.duplicated();
        tally.unexpected();
        return findings.result(
                tally.details(),
                lastReads.isEmpty()
                        ? "no read of the set succeeded"
                        : tally.acknowledged == 0 ? "no acknowledged add precedes a successful read of its set" : null,
                Formats.count(tally.acknowledged, "acknowledged add")
                        + "; no lost, duplicate or unexpected element in the final read");
    }

    /** Compares adds with the last read of their key. */
    private static final class Tally {
        private final History history;
        private final Map<@Nullable Object, Integer> lastReads;
        private final Set<Object> initial;
        private final ViolationCollector findings;
        private final Map<@Nullable Object, Set<Object>> read = new HashMap<>();
        private final Map<@Nullable Object, Set<Object>> allowed = new HashMap<>();
        private long attempted;
        private long acknowledged;
        private long recovered;
        private long unchecked;

        Tally(
                History history,
                Map<@Nullable Object, Integer> lastReads,
                Set<Object> initial,
                ViolationCollector findings) {
            this.history = history;
            this.lastReads = lastReads;
            this.initial = initial;
            this.findings = findings;
            lastReads.forEach((key, index) -> read.put(key, new HashSet<>(elements(index))));
        }

        private List<?> elements(int index) {
            return history.get(index).value() instanceof List<?> list ? list : List.of();
        }

        /** Reports initial elements that are missing from the final read. */
        void initial() {
            read.forEach((key, elements) -> {
                allowed.computeIfAbsent(key, any -> new HashSet<>()).addAll(initial);
                for (Object element : initial) {
                    if (!elements.contains(element)) {
                        findings.add(
                                "lost",
                                "Lost element: " + finalRead(requireNonNull(lastReads.get(key))) + " did not return "
                                        + Literal.of(element) + ", although it was in the initial set",
                                List.of(reads(requireNonNull(lastReads.get(key)), element)),
                                details(element));
                    }
                }
            });
        }

        void add(int index, Operation add) {
            attempted++;
            Object element = add.value();
            if (element == null) {
                findings.undecidable(add, "an add requires a non-null element");
                return;
            }
            Operation completion = history.pairOf(index) == History.NONE ? null : history.get(history.pairOf(index));
            Integer lastRead = lastReads.get(add.key());
            if (lastRead == null || index > lastRead) {
                unchecked++;
                return;
            }
            boolean present = read.getOrDefault(add.key(), Set.of()).contains(element);
            if (completion != null && completion.type() == Operation.Type.FAIL) {
                return;
            }
            allowed.computeIfAbsent(add.key(), key -> new HashSet<>()).add(element);
            if (completion == null || completion.type() != Operation.Type.OK) {
                recovered += present ? 1 : 0;
                return;
            }
            acknowledged++;
            if (present) {
                return;
            }
            if (history.pairOf(index) > history.pairOf(lastRead)) {
                unchecked++;
                return;
            }
            findings.add(
                    "lost",
                    "Lost element: " + finalRead(lastRead) + " did not return " + Literal.of(element) + ", although "
                            + OperationLabel.of(completion) + " had already acknowledged it",
                    List.of(add, completion, reads(lastRead, element)[0], reads(lastRead, element)[1]),
                    details(element));
        }

        void duplicated() {
            lastReads.forEach((key, index) -> {
                Set<Object> seen = new HashSet<>();
                for (Object element : elements(index)) {
                    if (!seen.add(element)) {
                        findings.add(
                                "duplicated",
                                "Duplicate element: " + finalRead(index) + " returned " + Literal.of(element)
                                        + " more than once",
                                List.of(reads(index, element)),
                                details(element));
                    }
                }
            });
        }

        void unexpected() {
            read.forEach((key, elements) -> {
                int index = requireNonNull(lastReads.get(key));
                for (Object element : elements) {
                    if (element == null || !allowed.getOrDefault(key, Set.of()).contains(element)) {
                        findings.add(
                                "unexpected",
                                "Unexpected element: " + finalRead(index) + " returned " + Literal.of(element)
                                        + ", which no client had tried to add, or whose add failed",
                                List.of(reads(index, element)),
                                details(element));
                    }
                }
            });
        }

        private String finalRead(int index) {
            return "final " + OperationLabel.of(history.get(index));
        }

        private Operation[] reads(int index, @Nullable Object element) {
            Operation completion = history.get(index);
            return new Operation[] {history.get(history.pairOf(index)), ShortRead.of(completion, element)};
        }

        private static Map<String, @Nullable Object> details(@Nullable Object element) {
            return Map.of("element", element == null ? "null" : element);
        }

        Map<String, @Nullable Object> details() {
            Map<String, @Nullable Object> details = new LinkedHashMap<>();
            details.put("attempted", attempted);
            details.put("acknowledged", acknowledged);
            details.put("lost", findings.count("lost"));
            details.put("duplicated", findings.count("duplicated"));
            details.put("unexpected", findings.count("unexpected"));
            details.put("recovered", recovered);
            details.put("unchecked", unchecked);
            return details;
        }
    }
}
