package io.schism.checkers.internal.model;

import io.schism.checkers.model.Action;
import io.schism.checkers.model.Call;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NotInModelException;
import io.schism.checkers.model.NullRead;
import io.schism.checkers.spi.history.Literal;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A register whose version increases by one with each change, like an etcd key and its {@code version}. Checking the
 * version as well as the value exposes lost or duplicated writes that the values alone would hide. Jepsen's etcd tests
 * use the same model.
 *
 * <table>
 * <caption>Operations</caption>
 * <tr><th>f</th><th>argument</th><th>result</th><th>effect</th></tr>
 * <tr><td>{@code read}</td><td>ignored</td><td>{@code [version, value]}</td><td>legal if both match; a null version
 *     matches any version, and a null value means unset (see {@link NullRead})</td></tr>
 * <tr><td>{@code write}</td><td>{@code [null, value]}</td><td>{@code [version, value]}</td><td>legal if the version is
 *     null or the previous version plus one</td></tr>
 * <tr><td>{@code cas}</td><td>{@code [null, [old, new]]}</td><td>{@code [version, [old, new]]}</td><td>legal if the
 *     register holds {@code old} and the version is null or the previous version plus one</td></tr>
 * <tr><td>{@code write-at-version}</td><td>{@code [version, value]}</td><td>{@code "applied"}, {@code "rejected"},
 *     {@code "absent"} (rejected at version 0) or {@code "maybe"}</td><td>writes if and only if the register is at that
 *     version, like a put in MIT 6.5840; legal if the result agrees</td></tr>
 * </table>
 *
 * <p>The initial value is {@code [version, value]}. By default the register is unset, at version 0.
 */
public final class VersionedRegister implements Model {
    /** A placeholder for every value that is written but never read, so that the search treats such writes alike. */
    private static final Object UNOBSERVED = new Object();

    @Override
    public String name() {
        return "versioned-register";
    }

    @Override
    public Object initial(@Nullable Object value) {
        if (value == null) {
            return new State(0, null);
        }
        if (value instanceof List<?> pair && pair.size() == 2 && pair.get(0) instanceof Long version) {
            return new State(version, pair.get(1));
        }
        throw new NotInModelException(
                "invalid initial state " + value + " for model versioned-register; expected [version, value]");
    }

    @Override
    public @Nullable Action toAction(Call call) {
        return switch (call.f()) {
            case "read" -> read(call);
            case "write" -> new Write(version(call), second(call, call.argument()));
            case "cas" -> compareAndSet(call);
            case "write-at-version" -> writeAtVersion(call);
            default -> throw call.unsupported(this, "read, write, cas and write-at-version");
        };
    }

    @Override
    public @Nullable Action toFailedAction(Call call) {
        return call.f().equals("cas") ? new Mismatch(compareAndSet(call).from) : null;
    }

    private @Nullable Action read(Call call) {
        if (!call.completed()) {
            return null;
        }
        Long version = version(call);
        Object value = call.result() == null ? null : second(call, call.result());
        boolean anyValue = call.isUninformative(value);
        return version == null && anyValue ? null : new Read(version, value, anyValue);
    }

    private CompareAndSet compareAndSet(Call call) {
        if (second(call, call.argument()) instanceof List<?> pair && pair.size() == 2) {
            return new CompareAndSet(version(call), pair.get(0), pair.get(1));
        }
        throw call.malformed(this, call.argument(), "[null, [old, new]]");
    }

    private Action writeAtVersion(Call call) {
        if (!(call.argument() instanceof List<?> pair && pair.size() == 2 && pair.get(0) instanceof Long version)) {
            throw call.malformed(this, call.argument(), "[version, value]");
        }
        return switch (call.completed() ? String.valueOf(call.result()) : "maybe") {
            case "applied" -> new Write(version + 1, pair.get(1));
            case "rejected" -> new VersionMismatch(version, false);
            case "absent" -> new VersionMismatch(version, true);
            case "maybe" -> new WriteIfCurrent(version, pair.get(1));
            default -> throw call.malformed(this, call.result(), "applied, rejected, absent or maybe");
        };
    }

    private @Nullable Long version(Call call) {
        if (!call.completed() || call.result() == null) {
            return null;
        }
        if (call.result() instanceof List<?> pair && pair.size() == 2) {
            return pair.get(0) == null ? null : (Long) call.integer(this, pair.get(0), "an integer version");
        }
        throw call.malformed(this, call.result(), "[version, value]");
    }

    private @Nullable Object second(Call call, @Nullable Object value) {
        if (value instanceof List<?> pair && pair.size() == 2) {
            return pair.get(1);
        }
        throw call.malformed(this, value, "[version, value]");
    }

    @Override
    public @Nullable String describe(@Nullable Object value) {
        if (!(value instanceof List<?> pair) || pair.size() != 2) {
            return null;
        }
        return Literal.of(pair.get(1)) + (pair.get(0) == null ? "" : " (version " + pair.get(0) + ")");
    }

    @Override
    public Object toJson(Object state) {
        State register = (State) state;
        return Arrays.asList(register.version, register.value == UNOBSERVED ? "an unobserved value" : register.value);
    }

    /** A version and the value that it holds. */
    public record State(long version, @Nullable Object value) {
        boolean holds(@Nullable Object other) {
            return Objects.equals(value, other);
        }
    }

    /** A read of a version and a value. A null version matches any version, and {@code anyValue} matches any value. */
    public record Read(@Nullable Long version, @Nullable Object value, boolean anyValue) implements Action {
        @Override
        public boolean has(Object state, Object token) {
            return Optional.ofNullable(((State) state).value).equals(token);
        }

        @Override
        public boolean rulesOut(Object token) {
            return !anyValue && !token.equals(Optional.ofNullable(value));
        }

        @Override
        public @Nullable Object resultingState() {
            return version == null || anyValue ? null : new State(version, value);
        }

        @Override
        public List<Object> after(Object state) {
            State before = (State) state;
            boolean versionMatches = version == null || version == before.version;
            return versionMatches && (anyValue || before.holds(value)) ? List.of(state) : List.of();
        }

        @Override
        public boolean isStillPossible(Object state) {
            return version == null || ((State) state).version <= version;
        }

        @Override
        public List<Object> needs() {
            return anyValue ? List.of() : List.of(Optional.ofNullable(value));
        }

        @Override
        public Action.Effect effect() {
            return Action.Effect.READS;
        }
    }

    /** A compare-and-set that found a value other than {@code expected}. */
    record Mismatch(@Nullable Object expected) implements Action {
        @Override
        public List<Object> after(Object state) {
            return ((State) state).holds(expected) ? List.of() : List.of(state);
        }

        @Override
        public Action.Effect effect() {
            return Action.Effect.READS;
        }
    }

    /** A write that found a version other than {@code expected}; if {@code absent}, that version was 0. */
    record VersionMismatch(long expected, boolean absent) implements Action {
        @Override
        public List<Object> after(Object state) {
            long version = ((State) state).version;
            return version != expected && (!absent || version == 0) ? List.of(state) : List.of();
        }

        @Override
        public List<Object> needs() {
            return List.of();
        }

        @Override
        public Action.Effect effect() {
            return Action.Effect.READS;
        }
    }

    /** Sets the value if the register is at the version {@code expected}, and otherwise does nothing. */
    public record WriteIfCurrent(long expected, @Nullable Object value) implements Action {
        @Override
        public List<Object> after(Object state) {
            return List.of(((State) state).version == expected ? new State(expected + 1, value) : state);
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

    /** Sets the value. {@code version} is the resulting version, or null if it is unknown. */
    public record Write(@Nullable Long version, @Nullable Object value) implements Action {
        @Override
        public boolean has(Object state, Object token) {
            return Optional.ofNullable(((State) state).value).equals(token);
        }

        @Override
        public boolean rulesOut(Object token) {
            return !token.equals(Optional.ofNullable(value));
        }

        @Override
        public @Nullable Object resultingState() {
            return version == null ? null : new State(version, value);
        }

        @Override
        public List<Object> after(Object state) {
            long next = ((State) state).version + 1;
            return version == null || version == next ? List.of(new State(next, value)) : List.of();
        }

        @Override
        public List<Object> offers() {
            return List.of(Optional.ofNullable(value));
        }

        @Override
        public Action anonymous() {
            return new Write(version, UNOBSERVED);
        }

        @Override
        public boolean isStillPossible(Object state) {
            return version == null || ((State) state).version < version;
        }

        @Override
        public List<Object> needs() {
            return List.of();
        }
    }

    /** Replaces {@code from} with {@code to}. {@code version} is the resulting version, or null if it is unknown. */
    public record CompareAndSet(
            @Nullable Long version,
            @Nullable Object from,
            @Nullable Object to) implements Action {
        @Override
        public boolean has(Object state, Object token) {
            return Optional.ofNullable(((State) state).value).equals(token);
        }

        @Override
        public boolean rulesOut(Object token) {
            return !token.equals(Optional.ofNullable(to));
        }

        @Override
        public @Nullable Object resultingState() {
            return version == null ? null : new State(version, to);
        }

        @Override
        public List<Object> after(Object state) {
            State before = (State) state;
            long next = before.version + 1;
            boolean matches = before.holds(from) && (version == null || version == next);
            return matches ? List.of(new State(next, to)) : List.of();
        }

        @Override
        public List<Object> offers() {
            return List.of(Optional.ofNullable(to));
        }

        @Override
        public Action anonymous() {
            return new CompareAndSet(version, from, UNOBSERVED);
        }

        @Override
        public boolean isStillPossible(Object state) {
            return version == null || ((State) state).version < version;
        }

        @Override
        public List<Object> needs() {
            return List.of(Optional.ofNullable(from));
        }
    }
}
