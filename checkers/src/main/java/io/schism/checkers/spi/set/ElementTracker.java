package io.schism.checkers.spi.set;

import io.schism.checkers.Anomaly;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.OperationLabel;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.Literal;
import io.schism.checkers.spi.history.OperationPair;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the elements of one set across its operations, and reports the anomalies that a single read reveals: duplicate
 * and unexpected elements. Not thread-safe.
 */
final class ElementTracker {
    private final ViolationCollector findings;
    private final boolean repeats;
    private final boolean linearizable;
    private final List<Element> elements = new ArrayList<>();
    private final Map<Object, Integer> elementIndices = new HashMap<>();
    private int[] lastSeenInRead = new int[64];
    private int reads;

    /** Creates a tracker for a set with the given initial elements. */
    ElementTracker(Set<Object> initial, boolean repeats, boolean linearizable, ViolationCollector findings) {
        this.repeats = repeats;
        this.linearizable = linearizable;
        this.findings = findings;
        for (Object value : initial) {
            elementIndices.put(value, elements.size());
            elements.add(new Element(value, null));
        }
    }

    List<Element> elements() {
        return elements;
    }

    boolean anyRead() {
        return reads > 0;
    }

    void accept(Operation operation, OperationPair call) {
        if (operation.f().equals("add") && operation.type() == Operation.Type.INVOKE) {
            begin(call);
        } else if (operation.f().equals("add") && operation.type() == Operation.Type.OK) {
            Integer elementIndex = elementIndices.get(call.invocation().value());
            if (elementIndex != null) {
                elements.get(elementIndex).known(call);
            }
        } else if (operation.f().equals("read") && operation.type() == Operation.Type.OK) {
            read(call, operation);
        }
    }

    private void begin(OperationPair call) {
        if (call.outcome() == Operation.Type.FAIL) {
            return; // The add failed, so reading its element is unexpected.
        }
        Operation add = call.invocation();
        Object value = add.value();
        if (value == null) {
            findings.undecidable(add, "an add requires a non-null element");
            return;
        }
        if (elementIndices.putIfAbsent(value, elements.size()) != null) {
            if (!repeats) {
                findings.malformed(add, "element " + Literal.of(value) + " is added twice; add each element once");
            }
            return;
        }
        elements.add(new Element(value, call));
    }

    private void read(OperationPair call, Operation read) {
        if (read.value() != null && !(read.value() instanceof List<?>)) {
            findings.malformed(read, "a set read must return a list of elements");
            return;
        }
        List<?> list = read.value() instanceof List<?> elements ? elements : List.of();
        reads++;
        if (lastSeenInRead.length < elements.size()) {
            lastSeenInRead = Arrays.copyOf(lastSeenInRead, elements.size() * 2);
        }
        Operation invocation = call.invocation();
        OperationPair retained = call.withoutResult();
        for (Object value : list) {
            Integer elementIndex = elementIndices.get(value);
            if (elementIndex == null) {
                unexpected(value, invocation, read);
            } else if (lastSeenInRead[elementIndex] == reads) {
                duplicated(value, invocation, read);
            } else {
                lastSeenInRead[elementIndex] = reads;
                elements.get(elementIndex).present(retained);
            }
        }
        for (int elementIndex = 0; elementIndex < elements.size(); elementIndex++) {
            if (lastSeenInRead[elementIndex] != reads) {
                Element element = elements.get(elementIndex);
                element.absent(retained);
                if (linearizable && element.missed()) {
                    // Later reads decide only whether the element is lost or the read is stale.
                    findings.markViolated();
                }
            }
        }
    }

    private void unexpected(@Nullable Object value, Operation invocation, Operation read) {
        String element = String.valueOf(value);
        findings.add(
                Anomaly.of("unexpected"),
                "Unexpected element: " + OperationLabel.of(read) + " returned " + Literal.of(value)
                        + ", which no client had tried to add, or whose add failed",
                List.of(invocation, ShortRead.of(read, value)),
                Map.of("element", element));
    }

    private void duplicated(Object value, Operation invocation, Operation read) {
        findings.add(
                Anomaly.of("duplicated"),
                "Duplicate element: " + OperationLabel.of(read) + " returned " + Literal.of(value) + " more than once",
                List.of(invocation, ShortRead.of(read, value)),
                Map.of("element", value));
    }

    /** The observations of one element. Reads are kept without their results. Not thread-safe. */
    static final class Element {
        final Object value;
        /** The add; null for an initial element. */
        final @Nullable OperationPair added;
        /** The first add or read that confirmed the element; null for an initial element. */
        @Nullable OperationPair known;
        /** The last-completed read that returned the element. */
        @Nullable OperationPair lastPresent;
        /** The last-invoked read that missed the element. */
        @Nullable OperationPair lastAbsent;

        Element(Object value, @Nullable OperationPair added) {
            this.value = value;
            this.added = added;
        }

        /** Returns whether the element was in the initial set. */
        boolean initial() {
            return added == null;
        }

        void known(OperationPair call) {
            if (known == null && !initial()) {
                known = call;
            }
        }

        void present(OperationPair read) {
            known(read);
            lastPresent = read;
        }

        void absent(OperationPair read) {
            if (lastAbsent == null
                    || read.invocation().index() > lastAbsent.invocation().index()) {
                lastAbsent = read;
            }
        }

        /**
         * Returns whether a read missed the element although the read was invoked after an add or another read had
         * confirmed the element.
         */
        boolean missed() {
            return (initial() || known != null) && absentAfter(known);
        }

        boolean lost() {
            return missed() && absentAfter(lastPresent);
        }

        boolean stable() {
            return lastPresent != null && !lost();
        }

        private boolean absentAfter(@Nullable OperationPair call) {
            return lastAbsent != null
                    && (call == null
                            || lastAbsent.invocation().index() > call.response().index());
        }
    }
}
