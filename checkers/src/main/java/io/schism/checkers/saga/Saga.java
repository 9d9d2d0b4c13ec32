package io.schism.checkers.saga;

import io.schism.checkers.Amounts;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Findings;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that every settled order is either complete or fully compensated, and stays that way (H. Garcia-Molina and K.
 * Salem, <i>Sagas</i>, 1987, section 2).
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
 * <p>Indeterminate place and settle operations impose no constraint. Runs in one pass and ignores the budget.
 */
public final class Saga implements Checker {
    private static final String NAME = "saga";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        Findings findings = new Findings(NAME);
        Known known = new Known(history);
        Set<Long> judged = new HashSet<>();
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            if (!operation.ofClient() || !(operation.value() instanceof Map<?, ?> value)) {
                continue;
            }
            if (operation.type() == Operation.Type.INVOKE) {
                known.begins(operation, value);
                continue;
            }
            switch (operation.f()) {
                case "place" -> {
                    if (operation.type() == Operation.Type.OK && "gone".equals(value.get("end"))) {
                        lost(history, i, value, findings);
                    }
                    known.placed(i, operation, value);
                }
                case "settle" -> known.settled(i, operation, value);
                case "inspect" -> inspect(history, i, value, known, judged, findings);
                default -> {
                    // Other operations do not affect orders.
                }
            }
        }
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("placed", (long) known.begun.size());
        details.put("settled", (long) known.settled.size());
        details.put("inspectedAfterwards", (long) judged.size());
        return findings.result(
                details,
                judged.isEmpty() ? "no order was inspected after it was settled" : null,
                "no violation in " + Amounts.count(judged.size(), "settled order")
                        + (judged.size() < known.begun.size()
                                ? "; " + Amounts.count(known.begun.size() - judged.size(), "other order")
                                        + " not inspected"
                                : ""));
    }

    private static void lost(History history, int position, Map<?, ?> value, Findings findings) {
        Operation placing = history.get(position);
        findings.add(
                "lost-order",
                "Lost order: process " + placing.process() + " started order " + value.get("order")
                        + ", but it no longer existed" + Amounts.at(placing.time()),
                List.of(history.get(history.pairOf(position)), placing),
                Map.of());
    }

    private static void inspect(
            History history, int position, Map<?, ?> value, Known known, Set<Long> judged, Findings findings) {
        Operation inspection = history.get(position);
        if (inspection.type() != Operation.Type.OK) {
            return;
        }
        if (!(value.get("orders") instanceof List<?> orders)) {
            findings.unfit(inspection, "an inspection must return a list in \"orders\"");
            return;
        }
        int begin = history.pairOf(position);
        for (Object one : orders) {
            if (one instanceof Map<?, ?> seen
                    && seen.get("order") instanceof Long order
                    && seen.get("steps") instanceof List<?> steps) {
                Operation shown = inspection.withKeyAndValue(inspection.key(), Map.of("orders", List.of(one)));
                judge(history.get(begin), shown, begin, order, steps, known, judged, findings);
            } else {
                findings.unfit(inspection, "each inspected order needs an integer \"order\" and a list of \"steps\"");
            }
        }
    }

    private static void judge(
            Operation invocation,
            Operation inspection,
            int begin,
            long order,
            List<?> steps,
            Known known,
            Set<Long> judged,
            Findings findings) {
        long done = steps.stream().filter(Boolean.TRUE::equals).count();
        String found = "process " + inspection.process() + " found order " + order + " with " + describe(steps)
                + Amounts.at(inspection.time());
        if (done > 0 && steps.subList(0, (int) done).contains(false)) {
            findings.add(
                    "steps-out-of-order", "Steps out of order: " + found, List.of(invocation, inspection), Map.of());
        }
        Integer settled = known.settled.get(order);
        if (settled != null && settled < begin) {
            if (known.begun.contains(order)) {
                judged.add(order);
            }
            if (done != 0 && done != steps.size()) {
                findings.add(
                        "incomplete-saga",
                        "Incomplete saga: " + found + ", after the order was settled",
                        List.of(known.at(settled), invocation, inspection),
                        Map.of());
            }
        }
        Integer end = known.ends.get(order);
        if (end == null || end > begin) {
            return;
        }
        if (known.whole(end) && done < steps.size()) {
            findings.add(
                    "missing-step",
                    "Missing step: " + found + ", after the order was acknowledged as complete",
                    List.of(known.at(end), invocation, inspection),
                    Map.of());
        }
        if (!known.whole(end) && done > 0) {
            findings.add(
                    "missing-compensation",
                    "Missing compensation: " + found + known.undone(end),
                    List.of(known.at(end), invocation, inspection),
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

    /** The history indexes at which each order was first definitely settled, and at which its placement ended. */
    private static final class Known {
        private final History history;
        private final Set<Long> begun = new HashSet<>();
        private final Map<Long, Integer> settled = new HashMap<>();
        private final Map<Long, Integer> ends = new HashMap<>();

        Known(History history) {
            this.history = history;
        }

        void begins(Operation operation, Map<?, ?> value) {
            if (operation.f().equals("place") && value.get("order") instanceof Long order) {
                begun.add(order);
            }
        }

        void placed(int position, Operation operation, Map<?, ?> value) {
            if (operation.type() != Operation.Type.INFO && value.get("order") instanceof Long order) {
                ends.putIfAbsent(order, position);
            }
        }

        void settled(int position, Operation operation, Map<?, ?> value) {
            if (operation.type() == Operation.Type.OK
                    && value.get("from") instanceof Long from
                    && value.get("to") instanceof Long to) {
                for (long order = from; order < to; order++) {
                    settled.putIfAbsent(order, position);
                }
            }
        }

        boolean whole(int position) {
            Operation end = at(position);
            return end.type() == Operation.Type.OK
                    && end.value() instanceof Map<?, ?> value
                    && "whole".equals(value.get("end"));
        }

        /** Returns the clause that explains why an order should have no steps. */
        String undone(int position) {
            Operation end = at(position);
            return end.type() == Operation.Type.FAIL
                    ? ", after the order had failed"
                    : end.value() instanceof Map<?, ?> value && "gone".equals(value.get("end"))
                            ? ", after the order had vanished"
                            : ", after the order was compensated";
        }

        Operation at(int position) {
            return history.get(position);
        }
    }
}
