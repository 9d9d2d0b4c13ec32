package io.schism.checkers.linear;

import io.schism.checkers.Amounts;
import io.schism.checkers.BudgetMeter;
import io.schism.checkers.BudgetMeter.SpentException;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Literal;
import io.schism.checkers.history.Operation;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Model;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link Evidence} for the calls that {@link Shrinker} selected. The operations are shown as recorded, and
 * the message is true of the whole history, not only of the selection.
 *
 * <p>The evidence has these details:
 *
 * <ul>
 *   <li>{@code key} and {@code model};
 *   <li>{@code initial}: the initial state;
 *   <li>{@code failing} and {@code failingInvocation}: the indexes of the illegal completion and of its invocation;
 *   <li>{@code replacedBy}: the index of the invocation that overwrote the observed value, if known;
 *   <li>{@code lastState}: all states that the failing call could have observed, or empty if there are too many;
 *   <li>{@code paths}: up to 8 orders of the shown calls that lead to the failing call, each limited to its last 100
 *       steps of the form {@code {"operation": invocation index, "state": resulting state}};
 *   <li>{@code operations}: the number of calls shown;
 *   <li>{@code operationsBefore}: the number of calls on the key up to the failure;
 *   <li>{@code confirmed}: whether {@link PlainSearch} also found the shown calls invalid.
 * </ul>
 */
final class Explanation {
    private static final int PATHS_SHOWN = 8;
    private static final int STATES_NAMED = 4;
    private static final int LINES_SHOWN = 60;
    private static final int STEPS_SHOWN = 100;
    private static final int STEPS_ALLOWED = 5_000;

    private final History history;
    private final Model model;
    private final Object initial;
    private final @Nullable Object key;

    Explanation(History history, Model model, Object initial, @Nullable Object key) {
        this.history = history;
        this.model = model;
        this.initial = initial;
        this.key = key;
    }

    /**
     * Builds the evidence.
     *
     * @param shrunk the calls to show
     * @param failing the history index of the illegal completion
     * @param grounds the reason why that completion is illegal
     * @param before the number of calls on the key up to that completion
     */
    Evidence of(
            Shrinker.Shrunk shrunk, int failing, Grounds grounds, int before, boolean confirmed, BudgetMeter meter) {
        Calls calls = shrunk.calls();
        int target = calls.returnedAt(failing);
        List<@Nullable Object> states = new ArrayList<>();
        shrunk.states().forEach(state -> states.add(model.show(state)));
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("key", key);
        details.put("model", model.name());
        details.put("initial", model.show(initial));
        details.put("failing", history.get(failing).index());
        details.put("failingInvocation", history.get(calls.invoked(target)).index());
        if (grounds.replacedBy() != History.NONE) {
            details.put("replacedBy", history.get(grounds.replacedBy()).index());
        }
        details.put("lastState", states);
        details.put("paths", states.isEmpty() ? List.of() : paths(calls, target, meter));
        details.put("operations", (long) calls.size());
        details.put("operationsBefore", (long) before);
        details.put("confirmed", confirmed);
        String contradiction = grounds.anomaly() + ": " + wording().judged(calls.invoked(target)) + ", but "
                + because(target, grounds, shrunk, states);
        List<Operation> operations = operations(calls, grounds.beside());
        return new Evidence(
                "nonlinearizable", contradiction, explanation(operations, contradiction), operations, details, null);
    }

    private Grounds.Wording wording() {
        return new Grounds.Wording(history, model, key);
    }

    /** Returns why the target is illegal, as a clause that follows "but". */
    private String because(int target, Grounds grounds, Shrinker.Shrunk shrunk, List<@Nullable Object> states) {
        Action found = shrunk.calls().actionOf(target);
        if (found.impossible() != null) {
            return found.impossible();
        }
        if (grounds.sentence() != null) {
            return grounds.sentence();
        }
        if (states.isEmpty()) {
            return "no order of the operations up to that point allows this";
        }
        if (shrunk.states().stream().anyMatch(state -> !found.after(state).isEmpty())) {
            // The call is legal in some state, like an acquire of a free lock, so the conflict is with a concurrent
            // call.
            return "at every possible linearization point " + rivals(shrunk.calls(), target);
        }
        String more =
                states.size() > STATES_NAMED ? " or " + Amounts.count(states.size() - STATES_NAMED, "other value") : "";
        String doubt = shrunk.unseen() == 0
                ? ""
                : "; " + Amounts.count(shrunk.unseen(), "unobserved indeterminate operation")
                        + " cannot explain it either";
        return "in every legal order of the operations up to that point, the state is "
                + states.stream()
                        .limit(STATES_NAMED)
                        .map(state -> state instanceof String text
                                ? '"' + text + '"'
                                : wording().value(state))
                        .collect(Collectors.joining(" or "))
                + more + doubt;
    }

    /** Names the calls that completed while the target was pending, because its effect makes one of them illegal. */
    private String rivals(Calls calls, int target) {
        Grounds.Wording wording = wording();
        List<String> rivals = IntStream.range(0, calls.size())
                .filter(call ->
                        calls.returned(call) > calls.invoked(target) && calls.returned(call) < calls.returned(target))
                .mapToObj(call -> wording.call(calls.invoked(call)))
                .toList();
        return "it conflicts with "
                + (rivals.isEmpty() || rivals.size() > STATES_NAMED
                        ? "an operation that"
                        : String.join(" or ", rivals) + ", which")
                + " completed in the meantime";
    }

    private String explanation(List<Operation> operations, String contradiction) {
        StringBuilder text = new StringBuilder(contradiction).append(".\n");
        text.append("These operations have no order that respects real time and is legal for model ")
                .append(model.name())
                .append(":\n");
        for (Operation operation : operations.subList(0, Math.min(LINES_SHOWN, operations.size()))) {
            text.append(String.format(
                    "  %6d  process %-4d %-6s %s %s%n",
                    operation.index(),
                    operation.process(),
                    operation.type().word(),
                    operation.f(),
                    Literal.of(operation.value())));
        }
        if (operations.size() > LINES_SHOWN) {
            text.append("  … and ")
                    .append(Amounts.count(operations.size() - LINES_SHOWN, "more line"))
                    .append('\n');
        }
        return text.toString();
    }

    /** Returns the recorded invocations and completions of these calls, in history order. */
    private List<Operation> operations(Calls calls, List<Integer> beside) {
        TreeMap<Integer, Operation> lines = new TreeMap<>();
        IntStream.concat(
                        IntStream.range(0, calls.size()).map(calls::invoked),
                        beside.stream().mapToInt(Integer::intValue))
                .forEach(invocation -> {
                    lines.put(invocation, history.get(invocation));
                    int pair = history.pairOf(invocation);
                    if (pair != History.NONE) {
                        lines.put(pair, history.get(pair));
                    }
                });
        return List.copyOf(lines.values());
    }

    /** Returns some of the orders in which the calls can take effect before the failing call returns. */
    private List<Object> paths(Calls calls, int failing, BudgetMeter meter) {
        List<Orders.Node> last;
        try {
            last = Orders.until(calls, failing, initial, meter.withSteps(STEPS_ALLOWED));
        } catch (SpentException e) {
            return List.of(); // The paths are optional and do not affect the verdict.
        }
        List<Object> paths = new ArrayList<>();
        for (Orders.Node node : last.subList(0, Math.min(PATHS_SHOWN, last.size()))) {
            List<Object> steps = new ArrayList<>();
            for (Orders.Node step = node; step.before() != null && steps.size() < STEPS_SHOWN; step = step.before()) {
                Map<String, @Nullable Object> shown = new LinkedHashMap<>();
                shown.put("operation", history.get(calls.invoked(step.call())).index());
                shown.put("state", model.show(step.configuration().state()));
                steps.add(Collections.unmodifiableMap(shown));
            }
            Collections.reverse(steps);
            paths.add(steps);
        }
        return paths;
    }
}
