package io.schism.checkers.internal.queue;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.OperationLabel;
import io.schism.checkers.spi.check.PairedCheck;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.Literal;
import io.schism.checkers.spi.history.OperationPair;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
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
 * empty, the verdict is {@code unknown}. Incremental; retains the enqueues and dequeues of every element. Only
 * {@code unexpected} is certain before the end. Ignores the budget.
 */
public final class TotalQueue implements IncrementalChecker {
    private static final Anomaly UNEXPECTED = Anomaly.of("unexpected");
    private static final String NAME = "total-queue";
    private static final Set<String> OPERATIONS = Set.of("enqueue", "dequeue", "drain");
    private static final String NO_LOSS = "no-lost-element";
    private static final ExemptionRule INDETERMINATE_DEQUEUE = new ExemptionRule(
            "indeterminate-dequeue", "a dequeue with an unknown outcome may have removed the element");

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
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        return new Check();
    }

    private final class Check extends PairedCheck {
        private final Map<@Nullable Object, QueueTracker> trackers = new LinkedHashMap<>();

        Check() {
            super(new ViolationCollector(NAME));
        }

        @Override
        protected void step(Operation operation, OperationPair call) {
            findings.unsupported(call, OPERATIONS);
            trackers.computeIfAbsent(operation.key(), key -> new QueueTracker(initial, findings))
                    .accept(call, operation);
        }

        @Override
        protected CheckResult result() {
            Totals totals = new Totals();
            trackers.values().forEach(tracker -> tracker.settle(totals));
            record Details(
                    long attempted,
                    long acknowledged,
                    long dequeued,
                    long recovered,
                    long duplicated,
                    long lost,
                    long unexpected,
                    long missing) {}
            Details details = new Details(
                    totals.attempted,
                    totals.acknowledged,
                    totals.dequeued,
                    totals.recovered,
                    totals.duplicated,
                    findings.count(Anomaly.LOST_ELEMENT),
                    findings.count(UNEXPECTED),
                    totals.missing);
            long undecided = totals.missing - findings.count(Anomaly.LOST_ELEMENT);
            findings.guarantee(NO_LOSS).checked(totals.acknowledged - undecided);
            findings.guarantee("no-duplicate-element").checked(totals.dequeued);
            if (undecided > 0) {
                findings.unchecked("no dequeue returned " + Formats.count(undecided, "acknowledged element")
                        + ", which may still be in the queue or have been removed by an indeterminate dequeue;"
                        + " drain the queue at the end");
            }
            return findings.result(
                    details,
                    totals.dequeued == 0 ? "nothing was dequeued" : null,
                    Formats.count(totals.acknowledged, "acknowledged element") + ", none lost or duplicated");
        }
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
        private final ViolationCollector findings;
        private final Map<Object, Entry> entries = new LinkedHashMap<>();
        private long indeterminateDequeues;
        private boolean indeterminateDrain;
        private long firstIndeterminate = Long.MAX_VALUE;
        private boolean listElements;
        private boolean batches;
        /** The last-invoked call that found the queue empty. */
        private @Nullable OperationPair lastEmpty;

        private long dequeued;

        QueueTracker(List<Object> initial, ViolationCollector findings) {
            this.findings = findings;
            this.listElements = initial.stream().anyMatch(List.class::isInstance);
            initial.forEach(element -> entries.computeIfAbsent(element, value -> new Entry()).initially++);
        }

        /** One element's non-failed enqueues, and the calls that dequeued it. */
        private static final class Entry {
            /** The number of copies in the initial queue. */
            int initially;

            final List<OperationPair> enqueued = new ArrayList<>(1);
            final List<OperationPair> dequeued = new ArrayList<>(1);
        }

        void accept(OperationPair call, Operation operation) {
            if (call.outcome() == Operation.Type.INFO && !operation.f().equals("enqueue")) {
                firstIndeterminate = Math.min(firstIndeterminate, operation.time());
            }
            switch (operation.f()) {
                case "enqueue" -> enqueue(call, operation);
                case "dequeue" -> dequeue(call, operation);
                case "drain" -> drain(call, operation);
                default -> {
                    // Not a queue operation.
                }
            }
        }

        private void enqueue(OperationPair call, Operation operation) {
            if (operation.type() != Operation.Type.INVOKE) {
                return;
            }
            if (operation.value() == null) {
                findings.undecidable(operation, "an enqueue requires a non-null element");
                return;
            }
            listElements |= operation.value() instanceof List<?>;
            if (call.outcome() != Operation.Type.FAIL) {
                entries.computeIfAbsent(operation.value(), value -> new Entry())
                        .enqueued
                        .add(call);
            }
        }

        private void dequeue(OperationPair call, Operation operation) {
            Operation.Type type = operation.type();
            if (type == Operation.Type.INVOKE) {
                indeterminateDequeues += call.outcome() == Operation.Type.INFO ? 1 : 0;
                return;
            }
            if (type == Operation.Type.OK && operation.value() instanceof List<?> batch && !listElements) {
                batches = true;
                batch.forEach(element -> recordDequeue(element, call));
                if (batch.isEmpty()) {
                    emptySeen(call);
                }
            } else if (type == Operation.Type.OK && operation.value() != null) {
                recordDequeue(operation.value(), call);
            } else if (type == Operation.Type.OK
                    || (type == Operation.Type.FAIL && "empty".equals(operation.error()))) {
                emptySeen(call);
            }
        }

        private void drain(OperationPair call, Operation operation) {
            if (operation.type() == Operation.Type.INVOKE) {
                indeterminateDrain |= call.outcome() == Operation.Type.INFO;
                return;
            }
            if (operation.type() != Operation.Type.OK) {
                return;
            }
            if (operation.value() instanceof List<?> drained) {
                drained.forEach(element -> recordDequeue(element, call));
            } else if (operation.value() != null) {
                findings.undecidable(operation, "a drain must return the list of removed elements");
                return;
            }
            emptySeen(call);
        }

        private void emptySeen(OperationPair call) {
            if (lastEmpty == null
                    || call.invocation().index() > lastEmpty.invocation().index()) {
                lastEmpty = call;
            }
        }

        private void recordDequeue(@Nullable Object element, OperationPair call) {
            Entry entry = element == null ? null : entries.get(element);
            dequeued++;
            if (element == null || entry == null) {
                findings.add(
                        UNEXPECTED,
                        "Unexpected element: " + OperationLabel.of(call.response()) + " returned "
                                + Literal.of(element)
                                + ", which no client had tried to enqueue, or whose enqueue failed",
                        call.operations(),
                        Map.of("element", String.valueOf(element)));
                return;
            }
            entry.dequeued.add(call);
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
                                .filter(call -> call.outcome() == Operation.Type.OK)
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
            findings.guarantee(NO_LOSS)
                    .excuse(INDETERMINATE_DEQUEUE.between(firstIndeterminate, Exemption.OPEN), excused);
            losses.subList((int) excused, losses.size()).forEach(Runnable::run);
        }

        /**
         * Returns whether all acknowledged enqueues of the element completed before the invocation of the last
         * operation that found the queue empty.
         */
        private boolean isProvablyLost(Entry entry) {
            OperationPair empty = lastEmpty;
            return empty != null
                    && entry.enqueued.stream()
                            .filter(call -> call.outcome() == Operation.Type.OK)
                            .allMatch(call ->
                                    call.response().index() < empty.invocation().index());
        }

        private void duplicated(Object element, Entry entry) {
            int attempted = entry.initially + entry.enqueued.size();
            findings.add(
                    Anomaly.of("duplicated"),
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
            OperationPair empty = Objects.requireNonNull(lastEmpty);
            evidence.addAll(empty.operations());
            findings.add(
                    Anomaly.LOST_ELEMENT,
                    "Lost element: " + Literal.of(element) + " was enqueued " + Formats.count(acknowledged, "time")
                            + initialNote(entry)
                            + " but returned " + Formats.count(entry.dequeued.size(), "time") + ", although a later "
                            + OperationLabel.of(empty.response())
                            + " left the queue empty"
                            + (indeterminateDequeues == 0
                                    ? ""
                                    : "; more elements are missing than "
                                            + Formats.count(indeterminateDequeues, "indeterminate dequeue")
                                            + " can explain"),
                    evidence,
                    Map.of("element", element));
        }

        private static List<Operation> operations(Entry entry) {
            return Stream.concat(entry.enqueued.stream(), entry.dequeued.stream())
                    .flatMap(call -> call.operations().stream())
                    .toList();
        }
    }
}
