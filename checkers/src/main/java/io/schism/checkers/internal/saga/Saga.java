package io.schism.checkers.internal.saga;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.ViolationCollector;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Checks that every settled order is either complete or fully compensated, and stays that way. An order is a saga: a
 * series of steps that each have a compensation (H. Garcia-Molina and K. Salem, <i>Sagas</i>, 1987, section 2). It is
 * settled once a {@code settle} operation that covers it has succeeded.
 *
 * <p>The operations are:
 *
 * <ul>
 *   <li>{@code place} with {@code {"order": n, …}}. An {@code ok} completion has an {@code "end"} of {@code "whole"}
 *       (complete), {@code "undone"} (compensated) or {@code "gone"} (the order vanished after it was started).
 *   <li>{@code settle} with {@code {"from": n, "to": m}}, which completes or aborts the orders {@code n} to {@code m -
 *       1}.
 *   <li>{@code inspect}, {@code ok} with a snapshot {@code {"orders": [{"order": n, "steps": [bool, …]}, …]}}.
 * </ul>
 *
 * <p>Each order in an inspection is checked against the operations that completed before the inspection was invoked.
 * The anomalies are:
 *
 * <ul>
 *   <li>{@code lost-order}: the order vanished while it was being placed.
 *   <li>{@code incomplete-saga}: a settled order has some but not all of its steps.
 *   <li>{@code missing-step}: an order was acknowledged as complete but lacks a step.
 *   <li>{@code missing-compensation}: an order was compensated or failed but still has a step.
 *   <li>{@code steps-out-of-order}: a step is present although an earlier step is not.
 * </ul>
 *
 * <p>Indeterminate place and settle operations impose no constraint. Runs in one pass and ignores the time budget.
 */
public final class Saga implements Checker {
    private static final String NAME = "saga";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        ViolationCollector findings = new ViolationCollector(NAME, budget);
        OrderStates states = new OrderStates(history);
        Set<Long> checked = new HashSet<>();
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            if (!operation.ofClient() || !(operation.value() instanceof Map<?, ?> value)) {
                continue;
            }
            if (operation.type() == Operation.Type.INVOKE) {
                states.begins(operation, value);
                continue;
            }
            switch (operation.f()) {
                case "place" -> {
                    if (operation.type() == Operation.Type.OK && "gone".equals(value.get("end"))) {
                        lost(history, i, value, findings);
                    }
                    states.placed(i, operation, value);
                }
                case "settle" -> states.settled(i, operation, value);
                case "inspect" -> inspect(history, i, value, states, checked, findings);
                default -> {
                    // Other operations do not affect orders.
                }
            }
        }
        record Details(long placed, long settled, long inspectedAfterwards) {}
        findings.guarantee("saga-atomicity").checked(checked.size());
        return findings.result(
                new Details(states.begun.size(), states.settled.size(), checked.size()),
                checked.isEmpty() ? "no order was inspected after it was settled" : null,
                "no violation in " + Formats.count(checked.size(), "settled order")
                        + (checked.size() < states.begun.size()
                                ? "; " + Formats.count(states.begun.size() - checked.size(), "other order")
                                        + " not inspected"
                                : ""));
    }

    private static void lost(History history, int index, Map<?, ?> value, ViolationCollector findings) {
        Operation placing = history.get(index);
        findings.add(
                Anomaly.of("lost-order"),
                "Lost order: process " + placing.process() + " started order " + value.get("order")
                        + ", but it no longer existed" + Formats.at(placing.time()),
                List.of(history.get(history.pairOf(index)), placing),
                Map.of());
    }

    private static void inspect(
            History history,
            int index,
            Map<?, ?> value,
            OrderStates states,
            Set<Long> checked,
            ViolationCollector findings) {
        Operation inspection = history.get(index);
        if (inspection.type() != Operation.Type.OK) {
            return;
        }
        if (!(value.get("orders") instanceof List<?> orders)) {
            findings.malformed(inspection, "an inspection must return a list in \"orders\"");
            return;
        }
        int begin = history.pairOf(index);
        for (Object one : orders) {
            if (one instanceof Map<?, ?> seen
                    && seen.get("order") instanceof Long order
                    && seen.get("steps") instanceof List<?> steps) {
                Operation excerpt = inspection.withKeyAndValue(inspection.key(), Map.of("orders", List.of(one)));
                checkOrder(history.get(begin), excerpt, begin, order, steps, states, checked, findings);
            } else {
                findings.malformed(
                        inspection, "each inspected order needs an integer \"order\" and a list of \"steps\"");
            }
        }
    }

    private static void checkOrder(
            Operation invocation,
            Operation inspection,
            int begin,
            long order,
            List<?> steps,
            OrderStates states,
            Set<Long> checked,
            ViolationCollector findings) {
        long done = steps.stream().filter(Boolean.TRUE::equals).count();
        String found = "process " + inspection.process() + " found order " + order + " with " + describe(steps)
                + Formats.at(inspection.time());
        if (done > 0 && steps.subList(0, (int) done).contains(false)) {
            findings.add(
                    Anomaly.of("steps-out-of-order"),
                    "Steps out of order: " + found,
                    List.of(invocation, inspection),
                    Map.of());
        }
        Integer settled = states.settled.get(order);
        if (settled != null && settled < begin) {
            if (states.begun.contains(order)) {
                checked.add(order);
            }
            if (done != 0 && done != steps.size()) {
                findings.add(
                        Anomaly.of("incomplete-saga"),
                        "Incomplete saga: " + found + ", after the order was settled",
                        List.of(states.at(settled), invocation, inspection),
                        Map.of());
            }
        }
        Integer end = states.ends.get(order);
        if (end == null || end > begin) {
            return;
        }
        if (states.isComplete(end) && done < steps.size()) {
            findings.add(
                    Anomaly.of("missing-step"),
                    "Missing step: " + found + ", after the order was acknowledged as complete",
                    List.of(states.at(end), invocation, inspection),
                    Map.of());
        }
        if (!states.isComplete(end) && done > 0) {
            findings.add(
                    Anomaly.of("missing-compensation"),
                    "Missing compensation: " + found + states.describeAbort(end),
                    List.of(states.at(end), invocation, inspection),
                    Map.of());
        }
    }

    /** Formats the steps of an order: {@code steps 1, 3 of 3 applied}. */
    private static String describe(List<?> steps) {
        List<String> applied = IntStream.range(0, steps.size())
                .filter(i -> Boolean.TRUE.equals(steps.get(i)))
                .mapToObj(i -> String.valueOf(i + 1))
                .toList();
        return (applied.isEmpty() ? "none" : (applied.size() == 1 ? "step " : "steps ") + String.join(", ", applied))
                + " of " + steps.size() + (applied.isEmpty() ? " steps" : "") + " applied";
    }

    /**
     * Tracks, for each order, the history indexes of its first successful {@code settle} and of the {@code ok} or
     * {@code fail} completion of its {@code place}.
     */
    private static final class OrderStates {
        private final History history;
        private final Set<Long> begun = new HashSet<>();
        private final Map<Long, Integer> settled = new HashMap<>();
        private final Map<Long, Integer> ends = new HashMap<>();

        OrderStates(History history) {
            this.history = history;
        }

        void begins(Operation operation, Map<?, ?> value) {
            if (operation.f().equals("place") && value.get("order") instanceof Long order) {
                begun.add(order);
            }
        }

        void placed(int index, Operation operation, Map<?, ?> value) {
            if (operation.type() != Operation.Type.INFO && value.get("order") instanceof Long order) {
                ends.putIfAbsent(order, index);
            }
        }

        void settled(int index, Operation operation, Map<?, ?> value) {
            if (operation.type() == Operation.Type.OK
                    && value.get("from") instanceof Long from
                    && value.get("to") instanceof Long to) {
                for (long order = from; order < to; order++) {
                    settled.putIfAbsent(order, index);
                }
            }
        }

        boolean isComplete(int index) {
            Operation end = at(index);
            return end.type() == Operation.Type.OK
                    && end.value() instanceof Map<?, ?> value
                    && "whole".equals(value.get("end"));
        }

        /**
         * Returns the end of a violation message, which says whether the order had failed, vanished or been
         * compensated.
         */
        String describeAbort(int index) {
            Operation end = at(index);
            return end.type() == Operation.Type.FAIL
                    ? ", after the order had failed"
                    : end.value() instanceof Map<?, ?> value && "gone".equals(value.get("end"))
                            ? ", after the order had vanished"
                            : ", after the order was compensated";
        }

        Operation at(int index) {
            return history.get(index);
        }
    }
}
