package io.schism.checkers.internal.model;

import io.schism.checkers.model.Action;
import io.schism.checkers.model.Call;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NotInModelException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The FIFO and unordered queue models. */
final class Queues {
    private Queues() {}

    static List<Object> initial(Model model, @Nullable Object value) {
        if (value == null) {
            return List.of();
        }
        if (value instanceof List<?> elements && elements.stream().noneMatch(Objects::isNull)) {
            return List.copyOf(elements);
        }
        throw new NotInModelException("invalid initial state " + value + " for model " + model.name()
                + "; expected a list of non-null elements");
    }

    static Object element(Model model, Call call) {
        if (call.argument() == null) {
            throw call.malformed(model, null, "a non-null element");
        }
        return call.argument();
    }

    /**
     * A first-in, first-out queue.
     *
     * <table>
     * <caption>Operations</caption>
     * <tr><th>f</th><th>argument</th><th>result</th><th>effect</th></tr>
     * <tr><td>{@code enqueue}</td><td>the element</td><td>ignored</td><td>always legal; appends the element</td></tr>
     * <tr><td>{@code dequeue}</td><td>ignored</td><td>the element, or null</td><td>legal if the element is at the head,
     *     and removes it; null is legal if the queue is empty</td></tr>
     * </table>
     *
     * <p>Elements can be any JSON value except null. The initial value is a list with the head first, empty by default.
     * An empty dequeue may also be recorded as {@code fail}, in which case it is ignored. An indeterminate dequeue may
     * have removed the head.
     */
    static final class FifoQueue implements Model {
        @Override
        public String name() {
            return "fifo-queue";
        }

        @Override
        public Object initial(@Nullable Object value) {
            return Queues.initial(this, value);
        }

        @Override
        public Action toAction(Call call) {
            return switch (call.f()) {
                case "enqueue" -> new QueueAction.Enqueue(element(this, call));
                case "dequeue" -> dequeue(call);
                default -> throw call.unsupported(this, "enqueue and dequeue");
            };
        }

        private static Action dequeue(Call call) {
            if (!call.completed()) {
                return new QueueAction.IndeterminateDequeue();
            }
            return call.result() == null ? new QueueAction.Empty() : new QueueAction.Dequeue(call.result());
        }

        @Override
        public Object toJson(Object state) {
            return List.copyOf((List<?>) state);
        }
    }

    /**
     * A queue without an ordering guarantee: a multiset from which each enqueued element can be dequeued once.
     *
     * <table>
     * <caption>Operations</caption>
     * <tr><th>f</th><th>argument</th><th>result</th><th>effect</th></tr>
     * <tr><td>{@code enqueue}</td><td>the element</td><td>ignored</td><td>always legal; adds one copy</td></tr>
     * <tr><td>{@code dequeue}</td><td>ignored</td><td>the element, or null</td><td>legal if the element is present, and
     *     removes one copy; null is legal if the queue is empty</td></tr>
     * </table>
     *
     * <p>Elements can be any JSON value except null. The initial value is a list, empty by default. An empty dequeue
     * may also be recorded as {@code fail}, in which case it is ignored. An indeterminate dequeue may have removed any
     * element.
     */
    static final class UnorderedQueue implements Model {
        @Override
        public String name() {
            return "unordered-queue";
        }

        @Override
        public Object initial(@Nullable Object value) {
            Map<Object, Integer> counts = new HashMap<>();
            Queues.initial(this, value).forEach(element -> counts.merge(element, 1, Integer::sum));
            return counts;
        }

        @Override
        public Action toAction(Call call) {
            return switch (call.f()) {
                case "enqueue" -> new BagAction.Enqueue(element(this, call));
                case "dequeue" -> dequeue(call);
                default -> throw call.unsupported(this, "enqueue and dequeue");
            };
        }

        private static Action dequeue(Call call) {
            if (!call.completed()) {
                return new BagAction.IndeterminateDequeue();
            }
            return call.result() == null ? new BagAction.Empty() : new BagAction.Dequeue(call.result());
        }

        @Override
        public Object toJson(Object state) {
            List<Object> elements = new ArrayList<>();
            ((Map<?, ?>) state)
                    .forEach((element, count) -> elements.addAll(Collections.nCopies((Integer) count, element)));
            elements.sort(Comparator.comparing(String::valueOf));
            return elements;
        }
    }
}
