package io.schism.checkers.internal.model;

import io.schism.checkers.model.Action;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** An action on an unordered queue. The state is a {@link Map} from each element to its count, which is positive. */
public sealed interface BagAction extends Action {
    @Override
    default boolean has(Object state, Object token) {
        return ((Map<?, ?>) state).containsKey(token);
    }

    /** Adds the element. */
    record Enqueue(Object element) implements BagAction, Insertion {
        @Override
        public List<Object> after(Object state) {
            return List.of(with(state, element, 1));
        }
    }

    /** Removes the element, which must be present. */
    record Dequeue(Object element) implements BagAction {
        @Override
        public List<Object> after(Object state) {
            return ((Map<?, ?>) state).containsKey(element) ? List.of(with(state, element, -1)) : List.of();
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
    record Empty() implements BagAction {
        @Override
        public List<Object> after(Object state) {
            return ((Map<?, ?>) state).isEmpty() ? List.of(state) : List.of();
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

    /** An indeterminate dequeue, which removes any one element. */
    record IndeterminateDequeue() implements BagAction {
        @Override
        public List<Object> after(Object state) {
            return ((Map<?, ?>) state)
                    .keySet().stream().map(element -> with(state, element, -1)).toList();
        }

        @Override
        public List<Object> needs() {
            return List.of();
        }
    }

    private static Object with(Object state, Object element, int delta) {
        Map<Object, Integer> next = new HashMap<>();
        ((Map<?, ?>) state).forEach((each, count) -> next.put(each, (Integer) count));
        next.merge(element, delta, (before, change) -> before + change == 0 ? null : before + change);
        return next;
    }
}
