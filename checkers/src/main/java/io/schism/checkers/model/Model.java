package io.schism.checkers.model;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of an object: its initial state and the effect of each call. Implementations are
 * immutable, thread-safe and free of side effects. States are immutable, non-null, and define {@code equals} and
 * {@code hashCode}.
 *
 * <p>A custom model needs two small classes:
 *
 * <pre>{@code
 * record Add(long amount) implements Action {
 *     public List<Object> after(Object state) { return List.of((Long) state + amount); }
 * }
 * final class Tally implements Model {
 *     public String name() { return "tally"; }
 *     public Object initial(Object value) { return value == null ? 0L : value; }
 *     public Action toAction(Call call) { return new Add((Long) call.argument()); }
 * }
 * }</pre>
 */
public interface Model {
    /** Returns the stable name used on the command line, such as {@code cas-register} or {@code fifo-queue}. */
    String name();

    /**
     * Returns the initial state.
     *
     * @param value the user's initial value as a JSON value, or null for the model's default
     * @throws NotInModelException if the value is not a state of this model
     */
    Object initial(@Nullable Object value);

    /**
     * Converts a call to its action. Calls with equal actions are interchangeable.
     *
     * @return null if the call neither observes nor changes the state, such as an indeterminate read
     * @throws NotInModelException if the function is unsupported or the value is malformed
     */
    @Nullable Action toAction(Call call);

    /**
     * Converts a call whose precondition definitely failed to what it observed. The call had no effect, so the action
     * must {@linkplain Action.Effect#READS only read}. Other failed calls are never passed to a model.
     *
     * @return null, the default, if the failure says nothing about the state
     * @throws NotInModelException if the value is malformed
     */
    default @Nullable Action toFailedAction(Call call) {
        return null;
    }

    /**
     * Formats an argument, a result or a state (as returned by {@link #toJson}) for a violation message. Returns null,
     * the default, to print the value as a literal.
     */
    default @Nullable String describe(@Nullable Object value) {
        return null;
    }

    /** Converts a state to a JSON value for the evidence. */
    default @Nullable Object toJson(Object state) {
        if (state instanceof Optional<?> optional) {
            return optional.orElse(null);
        }
        return state;
    }
}
