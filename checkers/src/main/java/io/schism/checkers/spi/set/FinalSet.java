package io.schism.checkers.spi.set;

import static java.util.Objects.requireNonNull;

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
import io.schism.checkers.spi.history.Literal;
import io.schism.checkers.spi.history.OperationPair;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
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
 * or absent. Incremental, but decided only at the end; retains every add and the last read of each set. Ignores the
 * time budget.
 */
public final class FinalSet implements IncrementalChecker {
    private static final Anomaly DUPLICATED = Anomaly.of("duplicated");
    private static final Anomaly UNEXPECTED = Anomaly.of("unexpected");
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
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        return new Check(budget);
    }

    private final class Check extends PairedCheck {
        private final Map<@Nullable Object, OperationPair> lastReads = new HashMap<>();
        private final List<OperationPair> adds = new ArrayList<>();

        Check(Budget budget) {
            super(new ViolationCollector(NAME, budget));
        }

        @Override
        protected void step(Operation operation, OperationPair call) {
            findings.unsupported(call, OPERATIONS);
            if (operation.f().equals("read") && operation.type() == Operation.Type.OK) {
                lastReads.put(operation.key(), call);
            } else if (operation.f().equals("add") && operation.type() == Operation.Type.INVOKE) {
                adds.add(call);
            }
        }

        @Override
        protected CheckResult result() {
            lastReads.values().removeIf(call -> {
                Operation read = call.response();
                boolean wellFormed = read.value() == null || read.value() instanceof List<?>;
                if (!wellFormed) {
                    findings.malformed(read, "a set read must return a list of elements");
                }
                return !wellFormed;
            });
            Tally tally = new Tally(lastReads, initial, findings);
            adds.forEach(tally::add);
            tally.initial();
            tally.duplicated();
            tally.unexpected();
            findings.guarantee("no-lost-element").checked(tally.acknowledged);
            return findings.result(
                    tally.details(),
                    lastReads.isEmpty()
                            ? "no read of the set succeeded"
                            : tally.acknowledged == 0
                                    ? "no acknowledged add precedes a successful read of its set"
                                    : null,
                    Formats.count(tally.acknowledged, "acknowledged add")
                            + "; no lost, duplicate or unexpected element in the final read");
        }
    }

    /** Compares adds with the last read of their key. */
    private static final class Tally {
        private final Map<@Nullable Object, OperationPair> lastReads;
        private final Set<Object> initial;
        private final ViolationCollector findings;
        private final Map<@Nullable Object, Set<Object>> read = new HashMap<>();
        private final Map<@Nullable Object, Set<Object>> allowed = new HashMap<>();
        private long attempted;
        private long acknowledged;
        private long recovered;
        private long unchecked;

        Tally(Map<@Nullable Object, OperationPair> lastReads, Set<Object> initial, ViolationCollector findings) {
            this.lastReads = lastReads;
            this.initial = initial;
            this.findings = findings;
            lastReads.forEach((key, call) -> read.put(key, new HashSet<>(elements(call))));
        }

        private static List<?> elements(OperationPair call) {
            return call.response().value() instanceof List<?> list ? list : List.of();
        }

        /** Reports initial elements that are missing from the final read. */
        void initial() {
            read.forEach((key, elements) -> {
                allowed.computeIfAbsent(key, any -> new HashSet<>()).addAll(initial);
                for (Object element : initial) {
                    if (!elements.contains(element)) {
                        findings.add(
                                Anomaly.LOST_ELEMENT,
                                "Lost element: " + finalRead(requireNonNull(lastReads.get(key))) + " did not return "
                                        + Literal.of(element) + ", although it was in the initial set",
                                List.of(reads(requireNonNull(lastReads.get(key)), element)),
                                details(element));
                    }
                }
            });
        }

        void add(OperationPair call) {
            Operation add = call.invocation();
            attempted++;
            Object element = add.value();
            if (element == null) {
                findings.undecidable(add, "an add requires a non-null element");
                return;
            }
            Operation completion = call.completion();
            OperationPair lastRead = lastReads.get(add.key());
            if (lastRead == null || add.index() > lastRead.response().index()) {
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
            if (completion.index() > lastRead.invocation().index()) {
                unchecked++;
                return;
            }
            findings.add(
                    Anomaly.LOST_ELEMENT,
                    "Lost element: " + finalRead(lastRead) + " did not return " + Literal.of(element) + ", although "
                            + OperationLabel.of(completion) + " had already acknowledged it",
                    List.of(add, completion, reads(lastRead, element)[0], reads(lastRead, element)[1]),
                    details(element));
        }

        void duplicated() {
            lastReads.forEach((key, call) -> {
                Set<Object> seen = new HashSet<>();
                for (Object element : elements(call)) {
                    if (!seen.add(element)) {
                        findings.add(
                                DUPLICATED,
                                "Duplicate element: " + finalRead(call) + " returned " + Literal.of(element)
                                        + " more than once",
                                List.of(reads(call, element)),
                                details(element));
                    }
                }
            });
        }

        void unexpected() {
            read.forEach((key, elements) -> {
                OperationPair call = requireNonNull(lastReads.get(key));
                for (Object element : elements) {
                    if (element == null || !allowed.getOrDefault(key, Set.of()).contains(element)) {
                        findings.add(
                                UNEXPECTED,
                                "Unexpected element: " + finalRead(call) + " returned " + Literal.of(element)
                                        + ", which no client had tried to add, or whose add failed",
                                List.of(reads(call, element)),
                                details(element));
                    }
                }
            });
        }

        private static String finalRead(OperationPair call) {
            return "final " + OperationLabel.of(call.response());
        }

        private static Operation[] reads(OperationPair call, @Nullable Object element) {
            return new Operation[] {call.invocation(), ShortRead.of(call.response(), element)};
        }

        private static Record details(@Nullable Object element) {
            record Element(Object element) {}
            return new Element(element == null ? "null" : element);
        }

        Details details() {
            return new Details(
                    attempted,
                    acknowledged,
                    findings.count(Anomaly.LOST_ELEMENT),
                    findings.count(DUPLICATED),
                    findings.count(UNEXPECTED),
                    recovered,
                    unchecked);
        }
    }

    private record Details(
            long attempted,
            long acknowledged,
            long lost,
            long duplicated,
            long unexpected,
            long recovered,
            long unchecked) {}
}
