package io.schism.checkers.internal.model;

import io.schism.checkers.model.Action;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An action on a register. The state is an {@link Optional} that is empty while the register is unset.
 *
 * <p>Actions are interned by their hash code. The generated one would be the same for a read and a write of one value,
 * so the common actions define their own.
 */
public sealed interface RegisterAction extends Action {
    @Override
    default boolean has(Object state, Object token) {
        return state.equals(token);
    }

    @Override
    default boolean rulesOut(Object token) {
        Object state = resultingState();
        return state != null && !has(state, token);
    }

    /** A read that returned the given value, or null if the register was unset. */
    record Read(@Nullable Object value) implements RegisterAction {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Read that && Objects.equals(value, that.value);
        }

        @Override
        public int hashCode() {
            return 3 * Objects.hashCode(value);
        }

        @Override
        public Object resultingState() {
            return Optional.ofNullable(value);
        }

        @Override
        public List<Object> after(Object state) {
            return state.equals(Optional.ofNullable(value)) ? List.of(state) : List.of();
        }

        @Override
        public Action.Effect effect() {
            return Action.Effect.READS;
        }

        @Override
        public List<Object> needs() {
            return List.of(Optional.ofNullable(value));
        }
    }

    /** Sets the value unconditionally. */
    record Write(@Nullable Object value) implements RegisterAction {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Write that && Objects.equals(value, that.value);
        }

        @Override
        public int hashCode() {
            return 3 * Objects.hashCode(value) + 1;
        }

        @Override
        public Object resultingState() {
            return Optional.ofNullable(value);
        }

        @Override
        public List<Object> after(Object state) {
            return List.of(Optional.ofNullable(value));
        }

        @Override
        public Action.Effect effect() {
            return Action.Effect.OVERWRITES;
        }

        @Override
        public boolean omissible() {
            return true;
        }

        @Override
        public List<Object> offers() {
            return List.of(Optional.ofNullable(value));
        }

        @Override
        public List<Object> needs() {
            return List.of();
        }
    }

    /** Replaces {@code from} with {@code to}. Legal only if the register holds {@code from}. */
    record CompareAndSet(@Nullable Object from, @Nullable Object to) implements RegisterAction {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof CompareAndSet that
                    && Objects.equals(from, that.from)
                    && Objects.equals(to, that.to);
        }

        @Override
        public int hashCode() {
            return 3 * (17 * Objects.hashCode(from) + Objects.hashCode(to)) + 2;
        }

        @Override
        public Object resultingState() {
            return Optional.ofNullable(to);
        }

        @Override
        public List<Object> after(Object state) {
            return state.equals(Optional.ofNullable(from)) ? List.of(Optional.ofNullable(to)) : List.of();
        }

        @Override
        public boolean omissible() {
            return true;
        }

        @Override
        public List<Object> offers() {
            return List.of(Optional.ofNullable(to));
        }

        @Override
        public List<Object> needs() {
            return List.of(Optional.ofNullable(from));
        }
    }

    /** A compare-and-set that found a value other than {@code expected}. Any write may have caused that. */
    record Mismatch(@Nullable Object expected) implements RegisterAction {
        @Override
        public List<Object> after(Object state) {
            return state.equals(Optional.ofNullable(expected)) ? List.of() : List.of(state);
        }

        @Override
        public Action.Effect effect() {
            return Action.Effect.READS;
        }
    }

    /** Appends text to the value, treating an unset register as the empty string. Illegal for other value types. */
    record Append(String text) implements RegisterAction {
        @Override
        public List<Object> after(Object state) {
            Object value = ((Optional<?>) state).map(Object.class::cast).orElse("");
            if (value instanceof Unobserved) {
                return List.of(state);
            }
            return value instanceof String before ? List.of(Optional.of(before + text)) : List.of();
        }
    }
}
