package io.schism.checkers.linear;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.internal.model.BagAction;
import io.schism.checkers.internal.model.QueueAction;
import io.schism.checkers.internal.model.SetAction;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Model;
import io.schism.checkers.spi.history.GeneratedCall;
import io.schism.checkers.spi.history.Literal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Formats calls and values for violation messages. */
final class CallFormatter {
    private static final int MAX_LIST_LENGTH = 12;
    /**
     * The earliest operation time that messages include, in nanoseconds. An earlier time would print as 0.000 s, or
     * means that the history has no timestamps.
     */
    private static final long MIN_TIME_NANOS = 1_000_000;

    /** The functions whose argument is only a placeholder for the result. */
    private static final Set<String> QUERIES = Set.of("read", "get", "dequeue");

    private final History history;
    private final Model model;
    private final @Nullable Object key;

    CallFormatter(History history, Model model, @Nullable Object key) {
        this.history = history;
        this.model = model;
        this.key = key;
    }

    String written(Action targetAction) {
        return targetAction instanceof SetAction
                ? "added"
                : targetAction instanceof QueueAction || targetAction instanceof BagAction ? "enqueued" : "written";
    }

    String wrote(Action targetAction) {
        return targetAction instanceof SetAction ? "added" : "wrote";
    }

    static String token(Object token) {
        return token instanceof Optional<?> value ? text(value.orElse(null)) : text(token);
    }

    /** Formats a value. A long list is abbreviated to its first elements and its length. */
    static String text(@Nullable Object value) {
        if (!(value instanceof List<?> list) || list.size() <= MAX_LIST_LENGTH) {
            return Literal.of(value);
        }
        String subset = Literal.of(list.subList(0, MAX_LIST_LENGTH / 2));
        return subset.substring(0, subset.length() - 1) + ", …] (" + list.size() + " elements)";
    }

    /** Formats an argument, a result, or a model state in its JSON form. */
    String value(@Nullable Object value) {
        String description = model.describe(value);
        return description == null ? text(value) : description;
    }

    /** Formats a call's argument. A compare-and-set is formatted as {@code 2 to 0}, as in the timeline drawings. */
    private String argument(Operation request) {
        Object argument = request.value();
        boolean plainCas = request.f().equals("cas") && model.describe(argument) == null;
        return plainCas && argument instanceof List<?> pair && pair.size() == 2
                ? text(pair.get(0)) + " to " + text(pair.get(1))
                : value(argument);
    }

    /** Names a call: {@code write 3 on n2 (operation 7)}. */
    String call(int invocation) {
        return call(invocation, "");
    }

    /** Describes the failing call: {@code read on n1 (key x, operation 9) returned 1 at 12.300 s}. */
    String failingCall(int invocation) {
        return call(invocation, key == null ? "" : "key " + key + ", ") + " " + outcome(invocation);
    }

    private String call(int invocation, String keyPrefix) {
        Operation request = history.get(invocation);
        int pair = history.pairOf(invocation);
        Operation last = pair == History.NONE ? request : history.get(pair);
        boolean hasArgument = request.value() != null && !QUERIES.contains(request.f());
        String argument = GeneratedCall.of(request.value())
                .map(call -> call.argument() == null ? "" : " " + value(call.argument()))
                .orElseGet(() -> hasArgument ? " " + argument(request) : "");
        return request.f() + argument + " " + last.origin() + " (" + keyPrefix + "operation " + last.index() + ")";
    }

    /** Describes an earlier call: {@code write 3 on n2 (operation 7) had already succeeded at 12.100 s}. */
    String completed(int invocation) {
        return call(invocation) + " had already " + outcome(invocation);
    }

    /**
     * Describes a completion: {@code returned 1 at 12.300 s}, or {@code succeeded} without a result.
     */
    String outcome(int invocation) {
        Operation request = history.get(invocation);
        Operation response = history.get(history.pairOf(invocation));
        boolean hasResult =
                GeneratedCall.of(request.value()).map(GeneratedCall::readOnly).orElse(QUERIES.contains(request.f()))
                        || (response.value() != null && !response.value().equals(request.value()));
        String success = hasResult ? "returned " + value(response.value()) : "succeeded";
        return (response.failedPrecondition() ? "found another value" : success)
                + (response.time() < MIN_TIME_NANOS ? "" : " at " + Formats.timestamp(response.time()));
    }
}
