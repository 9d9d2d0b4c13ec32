package io.schism.checkers.linear;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.history.History;
import io.schism.checkers.internal.model.BagAction;
import io.schism.checkers.internal.model.QueueAction;
import io.schism.checkers.internal.model.SetAction;
import io.schism.checkers.model.Action;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.Harm;
import io.schism.checkers.spi.history.Literal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds the reasons that are specific to the elements of queues and sets. Immutable. */
final class ElementReasons {
    private final IllegalCall illegal;
    private final Calls calls;
    private final int target;
    private final Action targetAction;
    private final CallFormatter formatter;

    ElementReasons(IllegalCall illegal) {
        this.illegal = illegal;
        this.calls = illegal.calls();
        this.target = illegal.target();
        this.targetAction = illegal.action();
        this.formatter = illegal.formatter();
    }

    /** Explains an element that was dequeued more often than it was enqueued. */
    ViolationReason dequeued(Object element) {
        int[] dequeues = IntStream.range(0, calls.size())
                .filter(call -> calls.returned(call) <= calls.returned(target)
                        && Objects.requireNonNull(calls.actionOf(call).needs()).contains(element))
                .toArray();
        int[] enqueues = illegal.otherCalls(
                call -> illegal.mayFollow(call) && calls.actionOf(call).offers().contains(element));
        int[] involved = IntStream.concat(IntStream.of(dequeues), IntStream.of(enqueues))
                .map(calls::invoked)
                .sorted()
                .toArray();
        if (targetAction.has(illegal.initial(), element) || dequeues.length <= enqueues.length) {
            return ViolationReason.unexplained(illegal.last(enqueues));
        }
        return ViolationReason.of(
                Harm.DUPLICATE_DEQUEUE,
                Literal.of(element) + " had by then been dequeued " + times(dequeues.length) + " and enqueued at most "
                        + times(enqueues.length),
                involved);
    }

    /** Explains a dequeue that skipped an older element or found a non-empty queue empty, or returns null. */
    @Nullable ViolationReason skippedElement() {
        boolean first = targetAction instanceof QueueAction.Dequeue;
        if (!first && !(targetAction instanceof QueueAction.Empty) && !(targetAction instanceof BagAction.Empty)) {
            return null;
        }
        List<Object> expectedElements = first ? Objects.requireNonNull(targetAction.needs()) : List.of();
        Set<Object> dequeued = new HashSet<>();
        int indeterminate = 0;
        int before = calls.invoked(target);
        for (int call : illegal.otherCalls(illegal::mayFollow)) {
            Action action = calls.actionOf(call);
            if (action instanceof QueueAction.IndeterminateDequeue
                    || action instanceof BagAction.IndeterminateDequeue) {
                indeterminate++;
            }
            dequeued.addAll(Objects.requireNonNull(action.needs()));
            boolean same = !Collections.disjoint(action.offers(), expectedElements);
            before = same ? Math.min(before, calls.invoked(call)) : before;
        }
        if (first && targetAction.has(illegal.initial(), expectedElements.get(0))) {
            return null;
        }
        int bound = before;
        dequeued.addAll(expectedElements);
        int[] skipped = illegal.otherCalls(call -> calls.returned(call) < bound
                && !dequeued.containsAll(calls.actionOf(call).offers()));
        if (skipped.length == 0) {
            return null;
        }
        if (indeterminate == 0) {
            return skipped(skipped[0], expectedElements, "", "no operation dequeued it in between", List.of());
        }
        if (skipped.length > indeterminate) {
            return skipped(
                    skipped[skipped.length - 1],
                    expectedElements,
                    " or an earlier element",
                    "of " + Formats.count(skipped.length, "such element") + " that no dequeue had returned, "
                            + Formats.count(indeterminate, "indeterminate dequeue") + " cannot have removed all",
                    List.of());
        }
        return dequeuedLater(skipped, expectedElements);
    }

    /** Explains a skipped element that no indeterminate dequeue removed, because a later dequeue returned it. */
    private @Nullable ViolationReason dequeuedLater(int[] skipped, List<Object> expectedElements) {
        Map<Object, Integer> copies = new HashMap<>();
        Map<Object, Integer> dequeues = new HashMap<>();
        for (int call = 0; call < calls.size(); call++) {
            Action action = calls.actionOf(call);
            action.offers().forEach(element -> copies.merge(element, 1, Integer::sum));
            for (Object element : Objects.requireNonNull(action.needs())) {
                dequeues.putIfAbsent(element, calls.invoked(call));
            }
        }
        for (int enqueue : skipped) {
            Object element = calls.actionOf(enqueue).offers().get(0);
            Integer later = dequeues.get(element);
            if (later != null
                    && copies.getOrDefault(element, 0) == 1
                    && !targetAction.has(illegal.initial(), element)) {
                String clause =
                        "no operation dequeued it in between, because " + formatter.call(later) + " did so later";
                return skipped(enqueue, expectedElements, "", clause, List.of(later));
            }
        }
        return null;
    }

    /**
     * Returns the reason for an element that was in the queue during an empty dequeue, or ahead of the returned one.
     *
     * @param expectedElements the element that the dequeue returned, if any
     * @param alternative what else may have been in the queue instead of the skipped element
     * @param clause why no operation can have removed it
     */
    private ViolationReason skipped(
            int enqueue, List<Object> expectedElements, String alternative, String clause, List<Integer> context) {
        boolean first = !expectedElements.isEmpty();
        int[] enqueues = illegal.otherCalls(
                call -> first && calls.actionOf(call).offers().equals(expectedElements) && illegal.mayFollow(call));
        return new ViolationReason(
                ViolationReason.NOT_LINEARIZABLE,
                Literal.of(calls.actionOf(enqueue).offers().get(0)) + alternative + " was "
                        + (first ? "ahead of it " : "")
                        + "in the queue: " + formatter.call(calls.invoked(enqueue)) + " "
                        + formatter.outcome(calls.invoked(enqueue)) + " before "
                        + (first ? "any enqueue of " + Literal.of(expectedElements.get(0)) : "this dequeue")
                        + " was invoked, and " + clause,
                IntStream.concat(IntStream.of(enqueue), IntStream.of(enqueues))
                        .mapToObj(calls::invoked)
                        .toList(),
                context,
                History.NONE);
    }

    private static String times(int count) {
        return count == 1 ? "once" : count == 2 ? "twice" : count + " times";
    }

    /** Explains a response that lacks a set element that was added earlier and not removed, or returns null. */
    @Nullable ViolationReason missingElement() {
        Map<Object, Integer> lastRemoved = new HashMap<>();
        for (int call : illegal.otherCalls(illegal::mayFollow)) {
            if (calls.actionOf(call) instanceof SetAction.Remove remove) {
                lastRemoved.merge(remove.element(), calls.returned(call), Math::max);
            }
        }
        for (int call : illegal.otherCalls(other -> calls.returned(other) < calls.invoked(target))) {
            if (calls.actionOf(call) instanceof SetAction.Add add
                    && targetAction.rulesOut(add.element())
                    && lastRemoved.getOrDefault(add.element(), -1) < calls.invoked(call)) {
                return ViolationReason.of(
                        "Missing element",
                        formatter.completed(calls.invoked(call)) + ", and no operation removed "
                                + CallFormatter.token(add.element()) + " in between",
                        calls.invoked(call));
            }
        }
        return null;
    }

    /**
     * Returns those of the elements in a read of a set that had not been added, or that an earlier call removed or found
     * missing after their last add.
     */
    List<Object> unexpectedElements(List<Object> elements, BudgetMeter meter) {
        Map<Object, Integer> lastAdded = new HashMap<>();
        Map<Object, Integer> lastAbsent = new HashMap<>();
        List<Integer> reads = new ArrayList<>();
        for (int call : illegal.otherCalls(illegal::mayFollow)) {
            Action action = calls.actionOf(call);
            Object element = action.group();
            if (action instanceof SetAction.Add add) {
                lastAdded.merge(add.element(), calls.returned(call), Math::max);
            } else if (calls.returned(call) < calls.invoked(target)) {
                if (element == null) {
                    reads.add(call);
                } else if (action.rulesOut(element)) {
                    lastAbsent.put(element, calls.invoked(call));
                }
            }
        }
        List<Object> unexpected = new ArrayList<>();
        for (Object element : elements) {
            int added = lastAdded.getOrDefault(element, -1);
            boolean absent = lastAbsent.getOrDefault(element, -1) > added
                    || (added < 0 && !targetAction.has(illegal.initial(), element));
            for (int i = reads.size() - 1; !absent && i >= 0 && calls.invoked(reads.get(i)) > added; i--) {
                meter.work(1);
                absent = calls.actionOf(reads.get(i)).rulesOut(element);
            }
            if (absent) {
                unexpected.add(element);
            }
        }
        return unexpected;
    }
}
