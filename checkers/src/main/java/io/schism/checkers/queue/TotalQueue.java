package io.schism.checkers.queue;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Formats;
import io.schism.checkers.OperationLabel;
import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Literal;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that every enqueued element is dequeued exactly once, in any order.
 *
 * <p>Operations: {@code enqueue} is invoked with a non-null element. {@code dequeue} returns an element, or null if the
 * queue is empty; a {@code fail} with the error {@code "empty"} means the same. Unless the elements themselves are
 * lists, a {@code dequeue} may return a batch as a list. {@code drain} empties the queue and returns the list of
 * removed elements, or null if there were none. Each key is a separate queue. Anomalies:
 * <ul>
 *   <li>{@code lost}: acknowledged before the last operation that found the queue empty was invoked, but not dequeued;
 *   <li>{@code duplicated}: dequeued more often than it was enqueued, counting indeterminate enqueues;
 *   <li>{@code unexpected}: dequeued before its enqueue was invoked, or although its enqueue failed.
 * </ul>
 *
 * <p>An indeterminate enqueue may or may not have taken effect. An indeterminate dequeue may have removed one element,
 * and an indeterminate drain or batch any number; missing elements that these operations can account for are not
 * reported as lost. If elements are missing but none is provably lost, for example because the queue was never found
 * empty, the verdict is {@code unknown}. Runs in one pass and ignores the budget.
 */
public final class TotalQueue implements Checker {
    private static final String NAME = "total-queue";
    private static final Set<String> OPERATIONS = Set.of("enqueue", "dequeue", "drain");

    private final List<Object> initial;

    /** Creates a checker for initially empty queues. */
    public TotalQueue() {
        this(List.of());
    }

    /**
     * Creates a checker.
     *
     * @param initial the initial elements of every queue
     */
    public TotalQueue(List<Object> initial) {
        this.initial = List.copyOf(initial);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        ViolationCollector findings = new ViolationCollector(NAME);
        Map<@Nullable Object, QueueTracker> trackers = new LinkedHashMap<>();
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            findings.unsupported(history, i, OPERATIONS);
            if (operation.ofClient()) {
                trackers.computeIfAbsent(operation.key(), key -> new QueueTracker(history, initial, findings))
                        .accept(i, operation);
            }
        }
        Totals totals = new Totals();
        trackers.values().forEach(tracker -> tracker.settle(totals));
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("attempted", totals.attempted);
        details.put("acknowledged", totals.acknowledged);
        details.put("dequeued", totals.dequeued);
        details.put("recovered", totals.recovered);
        details.put("duplicated", totals.duplicated);
        details.put("lost", findings.count("lost"));
        details.put("unexpected", findings.count("unexpected"));
        details.put("missing", totals.missing);
        return findings.result(
                details,
                unknownReason(totals),
                Formats.count(totals.acknowledged, "acknowledged element") + ", none lost or duplicated");
    }

    private static @Nullable String unknownReason(Totals totals) {
        if (totals.missing > 0) {
            return "no dequeue returned " + Formats.count(totals.missing, "acknowledged element")
                    + ", which may still be in the queue or have been removed by an indeterminate dequeue;"
                    + " drain the queue at the end";
        }
        return totals.dequeued == 0 ? "nothing was dequeued" : null;
    }

    /** The numbers of attempted, acknowledged, dequeued and anomalous elements, summed over all queues. */
    static final class Totals {
        long attempted;
        long acknowledged;
        long dequeued;
        long recovered;
        long duplicated;
        long missing;
    }

    /** Tracks the enqueues and dequeues of one queue. Not thread-safe. */
    static final class QueueTracker {
        private final History history;
        private final ViolationCollector findings;
        private final Map<Object, Entry> entries = new LinkedHashMap<>();
        private long indeterminateDequeues;
        private boolean indeterminateDrain;
        private boolean listElements;
        private boolean batches;
        private int lastEmptyInvocation = History.NONE;
        private long dequeued;

        QueueTracker(History history, List<Object> initial, ViolationCollector findings) {
            this.history = history;
            this.findings = findings;
            this.listElements = initial.stream().anyMatch(List.class::isInstance);
            initial.forEach(element -> entries.computeIfAbsent(element, value -> new Entry()).initially++);
        }

        /** The history indices of one element's non-failed enqueues and of the operations that dequeued it. */
        private static final class Entry {
            /** The number of copies in the initial queue. */
            int initially;

            final List<Integer> enqueued = new ArrayList<>(1);
            final List<Integer> dequeued = new ArrayList<>(1);
        }

        void accept(int index, Operation operation) {
            switch (operation.f()) {
                case "enqueue" -> enqueue(index, operation);
                case "dequeue" -> dequeue(index, operation);
                case "drain" -> drain(index, operation);
                default -> {
                    // Not a queue operation.
                }
            }
        }

        private void enqueue(int index, Operation operation) {
            if (operation.type() != Operation.Type.INVOKE) {
                return;
            }
            if (operation.value() == null) {
                findings.undecidable(operation, "an enqueue requires a non-null element");
                return;
            }
            listElements |= operation.value() instanceof List<?>;
            if (outcome(index) != Operation.Type.FAIL) {
                entries.computeIfAbsent(operation.value(), value -> new Entry())
                        .enqueued
                        .add(index);
            }
        }

        private Operation.@Nullable Type outcome(int invocation) {
            int pair = history.pairOf(invocation);
            return pair == History.NONE ? null : history.get(pair).type();
        }

        private void dequeue(int index, Operation operation) {
            Operation.Type type = operation.type();
            if (type == Operation.Type.INVOKE) {
                Operation.Type outcome = outcome(index);
                indeterminateDequeues += outcome == null || outcome == Operation.Type.INFO ? 1 : 0;
                return;
            }
            if (type == Operation.Type.OK && operation.value() instanceof List<?> batch && !listElements) {
                batches = true;
                batch.forEach(element -> recordDequeue(element, index));
                if (batch.isEmpty()) {
                    emptySeen(index);
                }
            } else if (type == Operation.Type.OK && operation.value() != null) {
                recordDequeue(operation.value(), index);
            } else if (type == Operation.Type.OK
                    || (type == Operation.Type.FAIL && "empty".equals(operation.error()))) {
                emptySeen(index);
            }
        }

        private void drain(int index, Operation operation) {
            if (operation.type() == Operation.Type.INVOKE) {
                Operation.Type outcome = outcome(index);
                indeterminateDrain |= outcome == null || outcome == Operation.Type.INFO;
                return;
            }
            if (operation.type() != Operation.Type.OK) {
                return;
            }
            if (operation.value() instanceof List<?> drained) {
                drained.forEach(element -> recordDequeue(element, index));
            } else if (operation.value() != null) {
                findings.undecidable(operation, "a drain must return the list of removed elements");
                return;
            }
            emptySeen(index);
        }

        private void emptySeen(int completion) {
            lastEmptyInvocation = Math.max(lastEmptyInvocation, history.pairOf(completion));
        }

        private void recordDequeue(@Nullable Object element, int index) {
            Entry entry = element == null ? null : entries.get(element);
            dequeued++;
            if (element == null || entry == null) {
                findings.add(
                        "unexpected",
                        "Unexpected element: " + OperationLabel.of(history.get(index)) + " returned "
                                + Literal.of(element)
                                + ", which no client had tried to enqueue, or whose enqueue failed",
                        List.of(history.get(history.pairOf(index)), history.get(index)),
                        Map.of("element", String.valueOf(element)));
                return;
            }
            entry.dequeued.add(index);
        }

        /** Compares enqueues with dequeues. Call once, after the last operation. */
        void settle(Totals totals) {
            totals.dequeued += dequeued;
            indeterminateDrain |=
                    batches && indeterminateDequeues > 0; // An indeterminate batch may hold any number of elements.
            List<Runnable> losses = new ArrayList<>();
            entries.forEach((element, entry) -> {
                long acknowledged = entry.initially
                        + entry.enqueued.stream()
                                .filter(index -> outcome(index) == Operation.Type.OK)
                                .count();
                int dequeueCount = entry.dequeued.size();
                int attempted = entry.initially + entry.enqueued.size();
                totals.attempted += attempted;
                totals.acknowledged += acknowledged;
                totals.recovered += Math.max(0, Math.min(dequeueCount, attempted) - acknowledged);
                if (dequeueCount > attempted) {
                    totals.duplicated++;
                    duplicated(element, entry);
                }
                for (long i = dequeueCount; i < acknowledged; i++) {
                    totals.missing++;
                    if (isProvablyLost(entry)) {
                        losses.add(() -> lost(element, entry, acknowledged));
                    }
                }
            });
            // Each indeterminate dequeue may have removed one missing element, so report only the excess.
            long excused = indeterminateDrain ? losses.size() : Math.min(indeterminateDequeues, losses.size());
            losses.subList((int) excused, losses.size()).forEach(Runnable::run);
        }

        /**
         * Returns whether all acknowledged enqueues of the element completed before the invocation of the last
         * operation that found the queue empty.
         */
        private boolean isProvablyLost(Entry entry) {
            return lastEmptyInvocation != History.NONE
                    && entry.enqueued.stream()
                            .filter(index -> outcome(index) == Operation.Type.OK)
                            .allMatch(index -> history.pairOf(index) < lastEmptyInvocation);
        }

        private void duplicated(Object element, Entry entry) {
            int attempted = entry.initially + entry.enqueued.size();
            findings.add(
                    "duplicated",
                    "Duplicate element: " + Literal.of(element) + " was dequeued "
                            + Formats.count(entry.dequeued.size(), "time") + ", but enqueued at most "
                            + Formats.count(attempted, "time") + initialNote(entry),
                    operations(entry),
                    Map.of("element", element));
        }

        private static String initialNote(Entry entry) {
            return entry.initially > 0 ? " (counting the initial queue)" : "";
        }

        private void lost(Object element, Entry entry, long acknowledged) {
            List<Operation> evidence = new ArrayList<>(operations(entry));
            evidence.add(history.get(lastEmptyInvocation));
            evidence.add(history.get(history.pairOf(lastEmptyInvocation)));
            findings.add(
                    "lost",
                    "Lost element: " + Literal.of(element) + " was enqueued " + Formats.count(acknowledged, "time")
                            + initialNote(entry)
                            + " but returned " + Formats.count(entry.dequeued.size(), "time") + ", although a later "
                            + OperationLabel.of(history.get(history.pairOf(lastEmptyInvocation)))
                            + " left the queue empty"
                            + (indeterminateDequeues == 0
                                    ? ""
                                    : "; more elements are missing than "
                                            + Formats.count(indeterminateDequeues, "indeterminate dequeue")
                                            + " can explain"),
                    evidence,
                    Map.of("element", element));
        }

        private List<Operation> operations(Entry entry) {
            List<Operation> evidence = new ArrayList<>();
            for (int index : entry.enqueued) {
                evidence.add(history.get(index));
                if (history.pairOf(index) != History.NONE) {
                    evidence.add(history.get(history.pairOf(index)));
                }
            }
            for (int index : entry.dequeued) {
                evidence.add(history.get(history.pairOf(index)));
                evidence.add(history.get(index));
            }
            return evidence;
        }
    }
}
