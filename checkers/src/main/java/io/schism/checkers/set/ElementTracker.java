package io.schism.checkers.set;

import io.schism.checkers.OperationLabel;
import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Literal;
import io.schism.checkers.history.Operation;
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
    private final History history;
    private final ViolationCollector findings;
    private final boolean repeats;
    private final List<Element> elements = new ArrayList<>();
    private final Map<Object, Integer> elementIndices = new HashMap<>();
    private int[] lastSeenInRead = new int[64];
    private int reads;

    /** Creates a tracker for a set with the given initial elements. */
    ElementTracker(History history, Set<Object> initial, boolean repeats, ViolationCollector findings) {
        this.repeats = repeats;
        this.history = history;
        this.findings = findings;
        for (Object value : initial) {
            elementIndices.put(value, elements.size());
            elements.add(new Element(value, History.NONE));
        }
    }

    List<Element> elements() {
        return elements;
    }

    boolean anyRead() {
        return reads > 0;
    }

    void accept(int index, Operation operation) {
        if (operation.f().equals("add")) {
            add(index, operation);
        }
        if (operation.f().equals("read") && operation.type() == Operation.Type.OK) {
            read(index, operation);
        }
    }

    private void add(int index, Operation add) {
        if (add.type() == Operation.Type.INVOKE) {
            begin(index, add);
            return;
        }
        if (add.type() == Operation.Type.OK) {
            Integer elementIndex =
                    elementIndices.get(history.get(history.pairOf(index)).value());
            if (elementIndex != null) {
                elements.get(elementIndex).known(index);
            }
        }
    }

    private void begin(int index, Operation add) {
        int completion = history.pairOf(index);
        if (completion != History.NONE && history.get(completion).type() == Operation.Type.FAIL) {
            return; // The add failed, so reading its element is unexpected.
        }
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
        elements.add(new Element(value, index));
    }

    private void read(int index, Operation read) {
        if (read.value() != null && !(read.value() instanceof List<?>)) {
            findings.malformed(read, "a set read must return a list of elements");
            return;
        }
        List<?> list = read.value() instanceof List<?> elements ? elements : List.of();
        reads++;
        if (lastSeenInRead.length < elements.size()) {
            lastSeenInRead = Arrays.copyOf(lastSeenInRead, elements.size() * 2);
        }
        int invocation = history.pairOf(index);
        for (Object value : list) {
            Integer elementIndex = elementIndices.get(value);
            if (elementIndex == null) {
                unexpected(value, invocation, read);
            } else if (lastSeenInRead[elementIndex] == reads) {
                duplicated(value, invocation, read);
            } else {
                lastSeenInRead[elementIndex] = reads;
                elements.get(elementIndex).present(index);
            }
        }
        for (int elementIndex = 0; elementIndex < elements.size(); elementIndex++) {
            if (lastSeenInRead[elementIndex] != reads) {
                elements.get(elementIndex).absent(invocation, index);
            }
        }
    }

    private void unexpected(@Nullable Object value, int invocation, Operation read) {
        String element = String.valueOf(value);
        findings.add(
                "unexpected",
                "Unexpected element: " + OperationLabel.of(read) + " returned " + Literal.of(value)
                        + ", which no client had tried to add, or whose add failed",
                List.of(history.get(invocation), ShortRead.of(read, value)),
                Map.of("element", element));
    }

    private void duplicated(Object value, int invocation, Operation read) {
        findings.add(
                "duplicated",
                "Duplicate element: " + OperationLabel.of(read) + " returned " + Literal.of(value) + " more than once",
                List.of(history.get(invocation), ShortRead.of(read, value)),
                Map.of("element", value));
    }

    /** The observations of one element, as history indices or {@link History#NONE}. Not thread-safe. */
    static final class Element {
        final Object value;
        /** The invocation of the add; {@link History#NONE} for an initial element. */
        final int added;
        /** The first completion of an add or read that confirmed the element; unused for an initial element. */
        int known = History.NONE;
        /** The latest completion of a read that returned the element. */
        int lastPresent = History.NONE;
        /** The completion of the last-invoked read that missed the element. */
        int lastAbsent = History.NONE;
        /** The invocation of the {@link #lastAbsent} read. */
        int lastAbsentInvocation = History.NONE;

        Element(Object value, int added) {
            this.value = value;
            this.added = added;
        }

        /** Returns whether the element was in the initial set. */
        boolean initial() {
            return added == History.NONE;
        }

        void known(int index) {
            if (known == History.NONE && !initial()) {
                known = index;
            }
        }

        void present(int completion) {
            known(completion);
            lastPresent = completion;
        }

        void absent(int invocation, int completion) {
            if (invocation > lastAbsentInvocation) {
                lastAbsentInvocation = invocation;
                lastAbsent = completion;
            }
        }

        /**
         * Returns whether a read missed the element although the read was invoked after an add or another read had
         * confirmed the element.
         */
        boolean missed() {
            return (initial() || known != History.NONE) && lastAbsentInvocation > known;
        }

        boolean lost() {
            return missed() && lastAbsentInvocation > lastPresent;
        }

        boolean stable() {
            return lastPresent != History.NONE && !lost();
        }
    }
}
