package io.schism.checkers.internal.model;

import io.schism.checkers.model.Action;
import io.schism.checkers.model.Call;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NotInModelException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A lock that tracks its owner and issues strictly increasing fencing tokens.
 *
 * <table>
 * <caption>Operations</caption>
 * <tr><th>f</th><th>argument</th><th>result</th><th>effect</th></tr>
 * <tr><td>{@code acquire}</td><td>ignored</td><td>the token, an integer</td><td>legal if the lock is free and the token
 *     exceeds all earlier tokens; the process becomes the owner</td></tr>
 * <tr><td>{@code release}</td><td>ignored</td><td>ignored</td><td>legal if the process is the owner; frees the
 *     lock</td></tr>
 * </table>
 *
 * <p>The lock is not reentrant and starts free. An integer initial value sets the last token issued. An indeterminate
 * acquire may hold the lock forever. It is assumed to get the smallest possible token, which is the least restrictive.
 */
final class FencingLock implements Model {
    private static final int FREE = -1;

    @Override
    public String name() {
        return "fencing-lock";
    }

    @Override
    public Object initial(@Nullable Object value) {
        if (value == null || value.equals("free")) {
            return new State(FREE, Long.MIN_VALUE);
        }
        if (value instanceof Long token) {
            return new State(FREE, token);
        }
        throw new NotInModelException("invalid initial state " + value
                + " for model fencing-lock; expected \"free\" or the last token issued");
    }

    @Override
    public Action toAction(Call call) {
        return switch (call.f()) {
            case "acquire" -> acquire(call);
            case "release" -> new Release(call.process());
            default -> throw call.unsupported(this, "acquire and release");
        };
    }

    private Action acquire(Call call) {
        if (!call.completed()) {
            return new Acquire(call.process(), null);
        }
        return new Acquire(call.process(), call.integer(this, call.result(), "the fencing token, an integer"));
    }

    @Override
    public Object toJson(Object state) {
        State lock = (State) state;
        return (lock.owner == FREE ? "free" : "held by process " + lock.owner)
                + (lock.token == Long.MIN_VALUE ? "" : ", next token above " + lock.token);
    }

    /** The current owner and the last token issued. */
    record State(int owner, long token) {}

    /** Acquires the lock for a process. The token is null if the call is indeterminate. */
    record Acquire(int process, @Nullable Long token) implements LockAction {
        @Override
        public List<Object> after(Object state) {
            State before = (State) state;
            if (before.owner != FREE) {
                return List.of();
            }
            if (token == null) {
                // An indeterminate acquire gets the smallest possible token. If none has been issued yet, that is
                // Long.MIN_VALUE, which is below any observable token.
                long least = before.token == Long.MIN_VALUE ? Long.MIN_VALUE : Math.addExact(before.token, 1);
                return List.of(new State(process, least));
            }
            return token > before.token ? List.of(new State(process, token)) : List.of();
        }

        @Override
        public boolean isStillPossible(Object state) {
            return token == null || token > ((State) state).token;
        }
    }

    /** Releases the lock, which the process must hold. */
    record Release(int process) implements LockAction {
        @Override
        public List<Object> after(Object state) {
            State before = (State) state;
            return before.owner == process ? List.of(new State(FREE, before.token)) : List.of();
        }
    }
}
