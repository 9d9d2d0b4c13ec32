package io.schism.checkers.linear;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.linear.FirstFailure.Certainty;
import io.schism.checkers.linear.FirstFailure.Failure;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Model;
import io.schism.checkers.spi.DetailMap;
import io.schism.checkers.spi.Records;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import io.schism.checkers.spi.history.Literal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link Evidence} for the calls that {@link HistoryShrinker} selected. The operations are shown as
 * recorded, and the message is true of the whole history, not only of the selected calls.
 *
 * <p>The details are a {@link Linearizable.FailingCall} and a {@link Linearizable.Proof}.
 */
final class EvidenceBuilder {
    private static final int MAX_PATHS = 8;
    private static final int MAX_LISTED = 4;
    private static final int EXCERPT_CALLS = 20;
    private static final int MAX_LINES = 60;
    private static final int MAX_PATH_STEPS = 100;
    private static final int SEARCH_STEP_LIMIT = 5_000;

    private final History history;
    private final Model model;
    private final Object initial;
    private final @Nullable Object key;

    EvidenceBuilder(History history, Model model, Object initial, @Nullable Object key) {
        this.history = history;
        this.model = model;
        this.initial = initial;
        this.key = key;
    }

    /**
     * Builds the evidence.
     *
     * @param counterexample the calls to show
     * @param failure the illegal completion
     * @param reason the reason why that completion is illegal
     * @param before the number of calls on the key up to that completion
     */
    Evidence of(
            HistoryShrinker.Counterexample counterexample,
            Failure failure,
            ViolationReason reason,
            long before,
            boolean confirmed,
            BudgetMeter meter) {
        Calls calls = counterexample.calls();
        int failing = failure.index();
        int target = calls.returnedAt(failing);
        List<@Nullable Object> states = new ArrayList<>();
        counterexample.states().forEach(state -> states.add(model.toJson(state)));
        List<TracingSearch.Node> orders = states.isEmpty() ? List.of() : orders(calls, target, meter);
        String anomaly = reason.message() == null && isStaleRead(calls.actionOf(target), counterexample, orders)
                ? ViolationReason.STALE_READ
                : reason.anomaly();
        Linearizable.Proof proof = new Linearizable.Proof(
                Records.toJsonValue(model.toJson(initial)),
                reason.replacedBy() == History.NONE ? Optional.empty() : Optional.of(index(reason.replacedBy())),
                states.stream().<@Nullable Object>map(Records::toJsonValue).toList(),
                paths(calls, orders),
                calls.size(),
                before,
                confirmed);
        String message = anomaly + ": " + formatter().failingCall(calls.invoked(target)) + ", but "
                + reasonClause(target, failure, reason, counterexample, states);
        List<Operation> operations = operations(IntStream.concat(
                IntStream.range(0, calls.size()).map(calls::invoked),
                reason.context().stream().mapToInt(Integer::intValue)));
        String heading =
                "These operations have no order that respects real time and is legal for model " + model.name();
        String explanation = explanation(operations, message, heading);
        return new Evidence(
                Anomaly.NONLINEARIZABLE,
                message,
                explanation,
                operations,
                DetailMap.of(call(failing)).with(proof).with(new Evidence.Label(anomaly)),
                null);
    }

    /**
     * Builds evidence from the calls that the reason and the check name, and without a simple reason also from the last
     * calls before the illegal one. They need not be invalid on their own, so it has no {@link Linearizable.Proof}.
     */
    Evidence ofExcerpt(IllegalCall illegal, Failure failure, ViolationReason reason) {
        Calls calls = illegal.calls();
        int target = illegal.target();
        IntStream last =
                IntStream.rangeClosed(Math.max(0, target - (reason.message() == null ? EXCERPT_CALLS : 0)), target);
        IntStream named = Stream.of(failure.core(), reason.deciding(), reason.context())
                .flatMap(invocations -> invocations.stream().limit(EXCERPT_CALLS))
                .mapToInt(Integer::intValue);
        List<Operation> operations = operations(IntStream.concat(last.map(calls::invoked), named));
        String message = reason.anomaly() + ": " + formatter().failingCall(calls.invoked(target)) + ", but "
                + clauseWithoutStates(illegal.action(), failure, reason);
        String heading =
                "No short counterexample was found that is invalid on its own. These operations lead to the violation";
        return new Evidence(
                Anomaly.NONLINEARIZABLE,
                message,
                explanation(operations, message, heading),
                operations,
                DetailMap.of(call(failure.index())).with(new Evidence.Label(reason.anomaly())),
                null);
    }

    private CallFormatter formatter() {
        return new CallFormatter(history, model, key);
    }

    /** Returns why the failing call {@code target} is illegal, as a clause that follows "but" in the message. */
    private String reasonClause(
            int target,
            Failure failure,
            ViolationReason reason,
            HistoryShrinker.Counterexample counterexample,
            List<@Nullable Object> states) {
        Action action = counterexample.calls().actionOf(target);
        if (action.impossibleReason() != null || reason.message() != null || states.isEmpty()) {
            return clauseWithoutStates(action, failure, reason);
        }
        if (counterexample.states().stream()
                .anyMatch(state -> !action.after(state).isEmpty())) {
            // The call is legal in some state, like an acquire of a free lock, so the conflict is with a concurrent
            // call.
            return "at every possible linearization point " + conflictingCalls(counterexample.calls(), target);
        }
        List<@Nullable Object> responses = new ArrayList<>();
        counterexample.states().forEach(state -> responses.addAll(action.legalResponses(state)));
        List<String> expected = responses.isEmpty()
                ? states.stream()
                        .map(state -> state instanceof String text
                                ? '"' + text + '"'
                                : formatter().value(state))
                        .toList()
                : responses.stream().map(formatter()::value).distinct().toList();
        String more =
                expected.size() > MAX_LISTED ? " or " + Formats.count(expected.size() - MAX_LISTED, "other value") : "";
        String caveat = counterexample.unobserved() == 0
                ? ""
                : "; " + Formats.count(counterexample.unobserved(), "unobserved indeterminate operation")
                        + " cannot explain it either";
        return "in every legal order of the operations up to that point, "
                + (responses.isEmpty() ? "the state is " : "the model returns ")
                + expected.stream().limit(MAX_LISTED).collect(Collectors.joining(" or "))
                + more + caveat;
    }

    private static String clauseWithoutStates(Action action, Failure failure, ViolationReason reason) {
        String extent = failure.certainty() == Certainty.INVOLVED ? "" : " up to that point";
        return Optional.ofNullable(action.impossibleReason())
                .or(() -> Optional.ofNullable(reason.message()))
                .orElse("no order of the operations" + extent + " allows this");
    }

    /**
     * Names the calls that completed while the failing call {@code target} was pending. Wherever the failing call takes
     * effect, it makes one of them illegal.
     */
    private String conflictingCalls(Calls calls, int target) {
        CallFormatter formatter = formatter();
        List<String> conflictingCalls = IntStream.range(0, calls.size())
                .filter(call ->
                        calls.returned(call) > calls.invoked(target) && calls.returned(call) < calls.returned(target))
                .mapToObj(call -> formatter.call(calls.invoked(call)))
                .toList();
        return "it conflicts with "
                + (conflictingCalls.isEmpty() || conflictingCalls.size() > MAX_LISTED
                        ? "an operation that"
                        : String.join(" or ", conflictingCalls) + ", which")
                + " completed in the meantime";
    }

    private static String explanation(List<Operation> operations, String message, String heading) {
        StringBuilder text = new StringBuilder(message + ".\n" + heading + ":\n");
        for (Operation operation : operations.subList(0, Math.min(MAX_LINES, operations.size()))) {
            text.append(String.format(
                    "  %6d  process %-4d %-6s %s %s%n",
                    operation.index(),
                    operation.process(),
                    operation.type().word(),
                    operation.f(),
                    Literal.of(operation.value())));
        }
        if (operations.size() > MAX_LINES) {
            text.append("  … and ")
                    .append(Formats.count(operations.size() - MAX_LINES, "more line"))
                    .append('\n');
        }
        return text.toString();
    }

    /** Returns the invocations at these history indexes and their completions, in history order. */
    private List<Operation> operations(IntStream invocations) {
        TreeMap<Integer, Operation> lines = new TreeMap<>();
        invocations.forEach(invocation -> {
            lines.put(invocation, history.get(invocation));
            int pair = history.pairOf(invocation);
            if (pair != History.NONE) {
                lines.put(pair, history.get(pair));
            }
        });
        return List.copyOf(lines.values());
    }

    /**
     * Returns whether a read returned what the model would have returned earlier, but no longer does. This is for
     * models that state their responses; the others say who wrote what, which gives a {@link ViolationReason}.
     */
    private static boolean isStaleRead(
            Action read, HistoryShrinker.Counterexample counterexample, List<TracingSearch.Node> orders) {
        return read.effect() == Action.Effect.READS
                && counterexample.states().stream()
                        .allMatch(state -> read.after(state).isEmpty()
                                && !read.legalResponses(state).isEmpty())
                && orders.stream()
                        .flatMap(last -> Stream.iterate(last, Objects::nonNull, TracingSearch.Node::before))
                        .anyMatch(step ->
                                !read.after(step.configuration().state()).isEmpty());
    }

    /** Returns the ends of some orders in which the calls can take effect before the failing call returns. */
    private List<TracingSearch.Node> orders(Calls calls, int failing, BudgetMeter meter) {
        try {
            List<TracingSearch.Node> last =
                    TracingSearch.until(calls, failing, initial, meter.withSteps(SEARCH_STEP_LIMIT));
            return last.subList(0, Math.min(MAX_PATHS, last.size()));
        } catch (BudgetExceededException e) {
            return List.of(); // The orders are optional and do not affect the verdict.
        }
    }

    private List<List<Linearizable.Step>> paths(Calls calls, List<TracingSearch.Node> orders) {
        List<List<Linearizable.Step>> paths = new ArrayList<>();
        for (TracingSearch.Node node : orders) {
            List<Linearizable.Step> steps = new ArrayList<>();
            for (TracingSearch.Node step = node;
                    step.before() != null && steps.size() < MAX_PATH_STEPS;
                    step = step.before()) {
                steps.add(new Linearizable.Step(
                        index(calls.invoked(step.call())),
                        Records.toJsonValue(model.toJson(step.configuration().state()))));
            }
            Collections.reverse(steps);
            paths.add(steps);
        }
        return paths;
    }

    private Linearizable.FailingCall call(int failing) {
        return new Linearizable.FailingCall(
                Records.toJsonValue(key), model.name(), index(failing), index(history.pairOf(failing)));
    }

    private long index(int position) {
        return history.get(position).index();
    }
}
