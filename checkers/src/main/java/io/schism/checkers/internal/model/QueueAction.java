package io.schism.checkers.internal.model;

import io.schism.checkers.model.Action;
import java.util.ArrayList;
import java.util.List;

/** An action on a FIFO queue. The state is a {@link List} with the oldest element first. */
public sealed interface QueueAction extends Action {
    @Override
    default boolean has(Object state, Object token) {
        return ((List<?>) state).contains(token);
    }

    /** Appends the element to the tail. */
    record Enqueue(Object element) implements QueueAction, Insertion {
        @Override
        public List<Object> after(Object state) {
            List<Object> next = new ArrayList<>((List<?>) state);
            next.add(element);
            return List.of(List.copyOf(next));
        }
    }

    /** Removes the element, which must be at the head. */
    record Dequeue(Object element) implements QueueAction {
        @Override
        public List<Object> after(Object state) {
            List<?> before = (List<?>) state;
            return !before.isEmpty() && before.get(0).equals(element) ? List.of(tail(before)) : List.of();
        }

        @Override
        public List<Object> needs() {
            return List.of(element);
        }

        @Override
        public Object group() {
            return element;
        }
    }

    /** A dequeue that found the queue empty. */
    record Empty() implements QueueAction {
        @Override
        public List<Object> after(Object state) {
            return ((List<?>) state).isEmpty() ? List.of(state) : List.of();
        }

        @Override
        public Action.Effect effect() {
            return Action.Effect.READS;
        }

        @Override
        public List<Object> needs() {
            return List.of();
        }
    }

    /** An indeterminate dequeue, which removes whichever element is at the head. */
    record IndeterminateDequeue() implements QueueAction {
        @Override
        public List<Object> after(Object state) {
            List<?> before = (List<?>) state;
            return before.isEmpty() ? List.of() : List.of(tail(before));
        }

        @Override
        public List<Object> needs() {
            return List.of();
        }
    }

    private static Object tail(List<?> state) {
        return List.copyOf(state.subList(1, state.size()));
    }
}
