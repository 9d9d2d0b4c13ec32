package io.schism.workloads.generate;

import org.jspecify.annotations.Nullable;

/**
 * An operation that has not yet been assigned a process or a time.
 *
 * @param f the function, such as {@code read} or {@code write}
 * @param key the independent key, or null if {@link Generators#perKey} supplies it or the history has a single key
 * @param value the argument, in the form that {@link io.schism.checkers.history.Operation} requires
 */
public record Task(String f, @Nullable Object key, @Nullable Object value) {
    /** Creates a task without a key. */
    public static Task of(String f, @Nullable Object value) {
        return new Task(f, null, value);
    }

    /** Pairs this task with the next state, as a step of {@link Generators#unfold}. */
    public <S> Then<S> then(S state) {
        return new Then<>(this, state);
    }

    /**
     * One step of {@link Generators#unfold}.
     *
     * @param task the task to emit
     * @param state the state for the next step
     */
    public record Then<S>(Task task, S state) {}
}
