package io.schism.checkers.internal.model;

import io.schism.checkers.model.Action;
import io.schism.checkers.model.Call;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NotInModelException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A lock that tracks its owner.
 *
 * <table>
 * <caption>Operations</caption>
 * <tr><th>f</th><th>argument</th><th>result</th><th>effect</th></tr>
 * <tr><td>{@code acquire}</td><td>ignored</td><td>ignored</td><td>legal if the lock is free; the process becomes the
 *     owner</td></tr>
 * <tr><td>{@code release}</td><td>ignored</td><td>ignored</td><td>legal if the process is the owner; frees the
 *     lock</td></tr>
 * </table>
 *
 * <p>The lock is not reentrant. The initial value is {@code "free"} (the default) or the owner's process number. A
 * rejected acquire must be recorded as {@code fail}. An indeterminate acquire may hold the lock forever.
 */
final class Mutex implements Model {
    @Override
    public String name() {
        return "mutex";
    }

    @Override
    public Object initial(@Nullable Object value) {
        if (value == null || value.equals("free")) {
            return Optional.empty();
        }
        if (value instanceof Number process) {
            return Optional.of(process.intValue());
        }
        throw new NotInModelException(
                "invalid initial state " + value + " for model mutex; expected \"free\" or the owner's process number");
    }

    @Override
    public Action toAction(Call call) {
        return switch (call.f()) {
            case "acquire" -> new Acquire(call.process());
            case "release" -> new Release(call.process());
            default -> throw call.unsupported(this, "acquire and release");
        };
    }

    @Override
    public Object toJson(Object state) {
        return ((Optional<?>) state).map(owner -> "held by process " + owner).orElse("free");
    }

    /** Acquires the lock for a process. */
    record Acquire(int process) implements LockAction {
        @Override
        public Object resultingState() {
            return Optional.of(process);
        }

        @Override
        public List<Object> after(Object state) {
            return state.equals(Optional.empty()) ? List.of(Optional.of(process)) : List.of();
        }
    }

    /** Releases the lock, which the process must hold. */
    record Release(int process) implements LockAction {
        @Override
        public Object resultingState() {
            return Optional.empty();
        }

        @Override
        public List<Object> after(Object state) {
            return state.equals(Optional.of(process)) ? List.of(Optional.empty()) : List.of();
        }
    }
}
