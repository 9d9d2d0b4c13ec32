package io.schism.workloads.internal.application;

import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.Records;
import io.schism.checkers.store.StoreRequest;
import io.schism.workloads.generate.Task;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The next operation of a sequential program, and the rest of that program. Immutable.
 *
 * @param delayMillis the pause between the previous completion and this operation
 * @param then maps the operation's completion to the next step, or to null at the end; must be pure
 */
record ProgramStep(Task task, long delayMillis, Function<Reply, @Nullable ProgramStep> then) {
    static ProgramStep of(StoreRequest request, Function<Reply, @Nullable ProgramStep> then) {
        return new ProgramStep(Task.of(request.f(), request.json()), 0, then);
    }

    static ProgramStep of(String f, Map<String, Object> value, Function<Reply, @Nullable ProgramStep> then) {
        return new ProgramStep(Task.of(f, new TreeMap<>(value)), 0, then);
    }

    /** Returns the step that collects what the process's listeners have heard. */
    static ProgramStep listen(Function<Reply, @Nullable ProgramStep> then) {
        return of("listen", Map.of(), then);
    }

    static ProgramStep unsubscribe(long subscription, Function<Reply, @Nullable ProgramStep> then) {
        return of("unsubscribe", Map.of("id", subscription), then);
    }

    static ProgramStep subscribe(WatchSubscription watch, Function<Reply, @Nullable ProgramStep> then) {
        return of("subscribe", Records.toJson(watch), then);
    }

    /** Returns a copy that starts after a pause. */
    ProgramStep after(long millis) {
        return new ProgramStep(task, millis, then);
    }

    /**
     * The completion of a step.
     *
     * @param closing whether the time limit has passed, so that the program should release what it holds and end
     */
    record Reply(Operation completion, RandomGenerator random, boolean closing) {
        boolean ok() {
            return completion.type() == Operation.Type.OK;
        }

        /** Returns whether the outcome is indeterminate, which ends the process and its subscriptions. */
        boolean crashed() {
            return completion.type() == Operation.Type.INFO;
        }

        /** Returns the time of the completion in milliseconds. */
        long millis() {
            return completion.time() / 1_000_000;
        }

        /** Returns a number that no other completion of the run has. */
        long unique() {
            return completion.index();
        }

        boolean oneIn(int times) {
            return random.nextInt(times) == 0;
        }

        @Nullable Object field(String name) {
            return completion.value() instanceof Map<?, ?> value ? value.get(name) : null;
        }

        /** Returns a numeric field of the response, or 0 if there is none. */
        long number(String name) {
            return field(name) instanceof Long number ? number : 0;
        }

        /** Returns the notifications in the response to {@link #listen}. */
        List<? extends Map<?, ?>> heard() {
            return field("heard") instanceof List<?> heard
                    ? heard.stream().map(each -> (Map<?, ?>) each).toList()
                    : List.of();
        }

        /** Returns whether the response to {@link #listen} has a notification of this type for the subscription. */
        boolean heard(long subscription, String type) {
            return heard().stream()
                    .anyMatch(each -> type.equals(each.get("type"))
                            && Long.valueOf(subscription).equals(each.get("id")));
        }
    }
}
