package io.schism.checkers.queue;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Findings;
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
 * What goes into a queue comes out, once, in whatever order.
 *
 * <p>Operations: {@code enqueue} with an element (any value but null); {@code dequeue}, {@code ok} with the element, or with null for
 * <em>empty</em> (a {@code fail} with the error {@code "empty"} says the same); {@code drain}, {@code ok} with the list of what was taken until
 * the queue was empty (null for nothing). Unless the elements are lists, a {@code dequeue} may return a list: a batch.
 * Each key is a queue of its own. Anomalies:
 * <ul>
 *   <li>{@code lost}: enqueued {@code ok} before the last observation of an empty queue began, and never dequeued;
 *   <li>{@code duplicated}: dequeued more often than anybody tried to enqueue it;
 *   <li>{@code unexpected}: dequeued before anybody had tried to enqueue it, or though its enqueue failed.
 * </ul>
 *
 * <p>Unknown outcomes: an {@code info} enqueue may come out or not. Each {@code info} dequeue may have taken one element out of everybody's
 * sight, an {@code info} drain any number: as many missing elements are {@code unknown}, not lost. A queue that was never seen empty has lost
 * nothing for sure, and the verdict is {@code unknown} while elements are missing. One pass; ignores the budget.
 */
public final class TotalQueue implements Checker {
    private static final String NAME = "total-queue";
    private static final Set<String> OPERATIONS = Set.of("enqueue", "dequeue", "drain");

    private final List<Object> initial;

    /** A checker for queues that begin empty. */
    public TotalQueue() {
        this(List.of());
    }

    /**
     * A checker.
     *
     * @param initial what was in every queue before the first enqueue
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
        Findings findings = new Findings(NAME);
        Map<@Nullable Object, Account> accounts = new LinkedHashMap<>();
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            findings.foreign(history, i, OPERATIONS);
            if (operation.ofClient()) {
                accounts.computeIfAbsent(operation.key(), key -> new Account(history, initial, findings))
                        .take(i, operation);
            }
        }
        Totals totals = new Totals();
        accounts.values().forEach(account -> account.settle(totals));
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
                details, nothing(totals), "all " + totals.acknowledged + " acknowledged elements came out, none twice");
    }

    private static @Nullable String nothing(Totals totals) {
        if (totals.missing > 0) {
            return totals.missing
                    + " acknowledged elements did not come out, but an unknown dequeue may have taken them, or they may still be in the"
                    + " queue; drain it at the end";
        }
        return totals.dequeued == 0 ? "nothing was dequeued" : null;
    }

    /** Sums over all queues. */
    static final class Totals {
        long attempted;
        long acknowledged;
        long dequeued;
        long recovered;
        long duplicated;
        long missing;
    }

    /** What went into one queue and what came out. Not thread-safe. */
    static final class Account {
        private final History history;
        private final Findings findings;
        private final Map<Object, Entry> entries = new LinkedHashMap<>();
        private long unknownTakers;
        private boolean unknownDrain;
        private boolean listElements;
        private boolean batches;
        private int emptySeenFrom = History.NONE;
        private long dequeued;

        Account(History history, List<Object> initial, Findings findings) {
            this.history = history;
            this.findings = findings;
            this.listElements = initial.stream().anyMatch(List.class::isInstance);
            initial.forEach(element -> entries.computeIfAbsent(element, value -> new Entry()).initially++);
        }

        /** One element: positions of its enqueues that may have taken effect and of the operations that took it out. */
        private static final class Entry {
            /** How often it was in the queue before the first enqueue. */
            int initially;

            final List<Integer> enqueued = new ArrayList<>(1);
            final List<Integer> dequeued = new ArrayList<>(1);
        }

        void take(int position, Operation operation) {
            switch (operation.f()) {
                case "enqueue" -> enqueue(position, operation);
                case "dequeue" -> dequeue(position, operation);
                case "drain" -> drain(position, operation);
                default -> {
                    // not an operation of a queue
                }
            }
        }

        private void enqueue(int position, Operation operation) {
            if (operation.type() != Operation.Type.INVOKE) {
                return;
            }
            if (operation.value() == null) {
                findings.undecidable(operation, "an enqueue needs an element");
                return;
            }
            listElements |= operation.value() instanceof List<?>;
            if (outcome(position) != Operation.Type.FAIL) {
                entries.computeIfAbsent(operation.value(), value -> new Entry())
                        .enqueued
                        .add(position);
            }
        }

        private Operation.@Nullable Type outcome(int invocation) {
            int pair = history.pairOf(invocation);
            return pair == History.NONE ? null : history.get(pair).type();
        }

        private void dequeue(int position, Operation operation) {
            Operation.Type type = operation.type();
            if (type == Operation.Type.INVOKE) {
                Operation.Type outcome = outcome(position);
                unknownTakers += outcome == null || outcome == Operation.Type.INFO ? 1 : 0;
                return;
            }
            if (type == Operation.Type.OK && operation.value() instanceof List<?> batch && !listElements) {
                batches = true;
                batch.forEach(element -> out(element, position));
                if (batch.isEmpty()) {
                    emptySeen(position);
                }
            } else if (type == Operation.Type.OK && operation.value() != null) {
                out(operation.value(), position);
            } else if (type == Operation.Type.OK
                    || (type == Operation.Type.FAIL && "empty".equals(operation.error()))) {
                emptySeen(position);
            }
        }

        private void drain(int position, Operation operation) {
            if (operation.type() == Operation.Type.INVOKE) {
                Operation.Type outcome = outcome(position);
                unknownDrain |= outcome == null || outcome == Operation.Type.INFO;
                return;
            }
            if (operation.type() != Operation.Type.OK) {
                return;
            }
            if (operation.value() instanceof List<?> taken) {
                taken.forEach(element -> out(element, position));
            } else if (operation.value() != null) {
                findings.undecidable(operation, "a drain needs the list of what it took");
                return;
            }
            emptySeen(position);
        }

        private void emptySeen(int completion) {
            emptySeenFrom = Math.max(emptySeenFrom, history.pairOf(completion));
        }

        private void out(@Nullable Object element, int position) {
            Entry entry = element == null ? null : entries.get(element);
            dequeued++;
            if (element == null || entry == null) {
                findings.add(
                        "unexpected",
                        "process " + history.get(position).process() + " dequeued " + Literal.of(element)
                                + ", which no client enqueued, or whose enqueue failed",
                        List.of(history.get(history.pairOf(position)), history.get(position)),
                        Map.of("element", String.valueOf(element)));
                return;
            }
            entry.dequeued.add(position);
        }

        /** Compares in and out, once all operations were taken. */
        void settle(Totals totals) {
            totals.dequeued += dequeued;
            unknownDrain |= batches && unknownTakers > 0; // An indeterminate batch may hold any number of elements.
            List<Runnable> losses = new ArrayList<>();
            entries.forEach((element, entry) -> {
                long acknowledged = entry.initially
                        + entry.enqueued.stream()
                                .filter(position -> outcome(position) == Operation.Type.OK)
                                .count();
                int came = entry.dequeued.size();
                int attempted = entry.initially + entry.enqueued.size();
                totals.attempted += attempted;
                totals.acknowledged += acknowledged;
                totals.recovered += Math.max(0, Math.min(came, attempted) - acknowledged);
                if (came > attempted) {
                    totals.duplicated++;
                    duplicated(element, entry);
                }
                for (long i = came; i < acknowledged; i++) {
                    totals.missing++;
                    if (lostForSure(entry)) {
                        losses.add(() -> lost(element, entry));
                    }
                }
            });
            // Any one of the missing may be what an unknown dequeue took, so that many are given the benefit of the
            // doubt.
            long doubtful = unknownDrain ? losses.size() : Math.min(unknownTakers, losses.size());
            losses.subList((int) doubtful, losses.size()).forEach(Runnable::run);
        }

        /** Whether every acknowledged enqueue had completed before the last operation that found the queue empty began. */
        private boolean lostForSure(Entry entry) {
            return emptySeenFrom != History.NONE
                    && entry.enqueued.stream()
                            .filter(position -> outcome(position) == Operation.Type.OK)
                            .allMatch(position -> history.pairOf(position) < emptySeenFrom);
        }

        private void duplicated(Object element, Entry entry) {
            int attempted = entry.initially + entry.enqueued.size();
            findings.add(
                    "duplicated",
                    "element " + Literal.of(element) + " was dequeued " + entry.dequeued.size() + " times, but "
                            + (entry.initially > 0 ? "in the queue" : "enqueued") + " at most " + attempted
                            + (attempted == 1 ? " time" : " times"),
                    operations(entry),
                    Map.of("element", element));
        }

        private void lost(Object element, Entry entry) {
            List<Operation> shown = new ArrayList<>(operations(entry));
            shown.add(history.get(emptySeenFrom));
            shown.add(history.get(history.pairOf(emptySeenFrom)));
            findings.add(
                    "lost",
                    "element " + Literal.of(element) + " was " + (entry.initially > 0 ? "in the queue" : "enqueued")
                            + " and never came out, though process "
                            + history.get(emptySeenFrom).process() + " found the queue empty later",
                    shown,
                    Map.of("element", element));
        }

        private List<Operation> operations(Entry entry) {
            List<Operation> shown = new ArrayList<>();
            for (int position : entry.enqueued) {
                shown.add(history.get(position));
                if (history.pairOf(position) != History.NONE) {
                    shown.add(history.get(history.pairOf(position)));
                }
            }
            for (int position : entry.dequeued) {
                shown.add(history.get(history.pairOf(position)));
                shown.add(history.get(position));
            }
            return shown;
        }
    }
}
