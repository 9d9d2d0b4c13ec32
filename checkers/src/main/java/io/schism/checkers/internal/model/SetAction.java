package io.schism.checkers.internal.model;

import io.schism.checkers.model.Action;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An action on a set. The state is a {@link Set} of elements. */
public sealed interface SetAction extends Action {
    @Override
    default boolean has(Object state, Object token) {
        return ((Set<?>) state).contains(token);
    }

    /** Adds the element. */
    record Add(Object element) implements SetAction, Insertion {
        @Override
        public List<Object> after(Object state) {
            return with(state, element, true);
        }
    }

    /** Removes the element, if it is present. */
    record Remove(Object element) implements SetAction {
        @Override
        public boolean rulesOut(Object token) {
            return element.equals(token);
        }

        @Override
        public List<Object> after(Object state) {
            return with(state, element, false);
        }

        @Override
        public List<Object> needs() {
            return List.of();
        }

        @Override
        public Object group() {
            return element;
        }
    }

    /** A membership test that returned {@code present}. */
    record Contains(Object element, boolean present) implements SetAction {
        @Override
        public boolean rulesOut(Object token) {
            return !present && element.equals(token);
        }

        @Override
        public List<Object> after(Object state) {
            return ((Set<?>) state).contains(element) == present ? List.of(state) : List.of();
        }

        @Override
        public Action.Effect effect() {
            return Action.Effect.READS;
        }

        @Override
        public List<Object> needs() {
            return present ? List.of(element) : List.of();
        }

        @Override
        public Object group() {
            return element;
        }
    }

    /**
     * A read of the whole set. {@code duplicate} is an element that the response listed more than once, which is always
     * illegal, or null if there is none.
     */
    record ReadAll(Set<Object> elements, @Nullable Object duplicate) implements SetAction {
        @Override
        public boolean rulesOut(Object token) {
            return !elements.contains(token);
        }

        @Override
        public List<Object> after(Object state) {
            return duplicate == null && state.equals(elements) ? List.of(state) : List.of();
        }

        @Override
        public @Nullable String impossibleReason() {
            return duplicate == null ? null : "a set cannot contain " + duplicate + " twice";
        }

        @Override
        public List<Object> needs() {
            return List.copyOf(elements);
        }

        @Override
        public Action.Effect effect() {
            return Action.Effect.READS;
        }
    }

    private static List<Object> with(Object state, Object element, boolean present) {
        Set<?> before = (Set<?>) state;
        if (before.contains(element) == present) {
            return List.of(state);
        }
        Set<Object> next = new HashSet<>(before);
        if (present) {
            next.add(element);
        } else {
            next.remove(element);
        }
        return List.of(next);
    }
}
