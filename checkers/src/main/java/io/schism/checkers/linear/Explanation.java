package io.schism.checkers.linear;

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
 * Turns the calls that {@link Shrinker} picked into evidence: the lines as they were recorded, and a sentence that is true of the whole history.
 *
 * <p>Details of the evidence: {@code key}; {@code model}; {@code initial}, the state before the first call; {@code failing}, the index of
 * the operation that returned what cannot be; {@code failingInvocation}, the index of its invocation; {@code replacedBy}, where it is known, the
 * index of the invocation that replaced what was found; {@code lastState}, all states that it can have found, empty when they are many;
 * {@code paths}, at most 8 orders of the calls shown that lead there, each a list of steps {@code {"operation": index of the invocation, "state":
 * state after it}}, the last 100 of them where there are more; {@code operations}, how many calls are shown; {@code operationsBefore}, how many
 * the key had by then; {@code confirmed}, whether the plain search found the same.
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
     * The evidence.
     *
     * @param shrunk the calls to show
     * @param failing the position of the completion that cannot be explained
     * @param grounds why it cannot be
     * @param before how many calls the key had by then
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
        String contradiction = new Grounds.Wording(history, key).judged(calls.invoked(target)) + " "
                + because(target, grounds, shrunk, states);
        List<Operation> operations = operations(calls, grounds.beside());
        return new Evidence(
                "nonlinearizable", contradiction, explanation(operations, contradiction), operations, details, null);
    }

    private String because(int target, Grounds grounds, Shrinker.Shrunk shrunk, List<@Nullable Object> states) {
        Action found = shrunk.calls().actionOf(target);
        if (found.impossible() != null) {
            return found.impossible();
        }
        if (grounds.sentence() != null) {
            return "cannot be explained: " + grounds.sentence();
        }
        if (states.isEmpty()) {
            return "cannot be explained: it fits no order of the operations up to then";
        }
        if (shrunk.states().stream().anyMatch(state -> !found.after(state).isEmpty())) {
            // The state is not the reason: the call is legal in it, as an acquire is when the lock is free.
            return "cannot be explained: wherever it can take effect, " + rivals(shrunk.calls(), target);
        }
        String more = states.size() > STATES_NAMED ? " or one of " + (states.size() - STATES_NAMED) + " more" : "";
        String doubt = shrunk.unseen() == 0
                ? ""
                : "; what " + (shrunk.unseen() == 1 ? "another one" : shrunk.unseen() + " others")
                        + " without an answer may have done does not explain it either";
        return "cannot be explained: in every order of the operations up to then it finds the state "
                + states.stream()
                        .limit(STATES_NAMED)
                        .map(state -> state instanceof String text ? '"' + text + '"' : Grounds.Wording.text(state))
                        .collect(Collectors.joining(" or "))
                + more + doubt;
    }

    /** Names the calls that completed while the target was pending, because its effect makes one of them illegal. */
    private String rivals(Calls calls, int target) {
        Grounds.Wording wording = new Grounds.Wording(history, key);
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
        text.append("No order of these operations keeps real time and the rules of ")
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
            text.append("  … and ").append(operations.size() - LINES_SHOWN).append(" lines more\n");
        }
        return text.toString();
    }

    /** The lines of these calls, as they were recorded. */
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

    /** Some orders of the calls that lead to the failing one. */
    private List<Object> paths(Calls calls, int failing, BudgetMeter meter) {
        List<Orders.Node> last;
        try {
            last = Orders.until(calls, failing, initial, meter.withSteps(STEPS_ALLOWED));
        } catch (SpentException e) {
            return List.of(); // The verdict stands; only the picture of the way there is missing.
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
