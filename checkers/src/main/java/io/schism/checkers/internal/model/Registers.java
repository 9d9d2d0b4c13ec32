package io.schism.checkers.internal.model;

import io.schism.checkers.model.Action;
import io.schism.checkers.model.Call;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NullRead;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The register models, whose state is a single value. */
final class Registers {
    private Registers() {}

    private static RegisterAction.CompareAndSet compareAndSet(Model model, Call call) {
        if (call.argument() instanceof List<?> pair && pair.size() == 2) {
            return new RegisterAction.CompareAndSet(pair.get(0), pair.get(1));
        }
        throw call.malformed(model, call.argument(), "[old, new]");
    }

    private static @Nullable Action mismatch(Model model, Call call) {
        return call.f().equals("cas")
                ? new RegisterAction.Mismatch(compareAndSet(model, call).from())
                : null;
    }

    /**
     * A read/write register.
     *
     * <table>
     * <caption>Operations</caption>
     * <tr><th>f</th><th>argument</th><th>result</th><th>effect</th></tr>
     * <tr><td>{@code read}</td><td>ignored</td><td>the value</td><td>legal if the register holds the value; null means
     *     unset (see {@link NullRead})</td></tr>
     * <tr><td>{@code write}</td><td>the value</td><td>ignored</td><td>always legal; sets the value</td></tr>
     * </table>
     *
     * <p>Values can be any JSON value. The register starts unset unless an initial value is given. An indeterminate
     * read is ignored. An indeterminate write may take effect at any time after its invocation, or never.
     */
    static final class Register implements Model {
        @Override
        public String name() {
            return "register";
        }

        @Override
        public Object initial(@Nullable Object value) {
            return Optional.ofNullable(value);
        }

        @Override
        public @Nullable Action toAction(Call call) {
            return switch (call.f()) {
                case "read" -> call.isUninformative(call.result()) ? null : new RegisterAction.Read(call.result());
                case "write" -> new RegisterAction.Write(call.argument());
                default -> throw call.unsupported(this, "read and write");
            };
        }
    }

    /**
     * A register with compare-and-set.
     *
     * <table>
     * <caption>Operations</caption>
     * <tr><th>f</th><th>argument</th><th>result</th><th>effect</th></tr>
     * <tr><td>{@code read}</td><td>ignored</td><td>the value</td><td>legal if the register holds the value; null means
     *     unset (see {@link NullRead})</td></tr>
     * <tr><td>{@code write}</td><td>the value</td><td>ignored</td><td>always legal; sets the value</td></tr>
     * <tr><td>{@code cas}</td><td>{@code [old, new]}</td><td>ignored</td><td>legal if the register holds {@code old};
     *     sets it to {@code new}</td></tr>
     * </table>
     *
     * <p>Values can be any JSON value. The register starts unset unless an initial value is given. A {@code cas} whose
     * comparison failed must be recorded as {@code fail}. With the error kind {@code precondition-failed}, it is legal
     * only if the register does not hold {@code old}, as in Porcupine's etcd model; otherwise it is ignored, as in
     * Jepsen. The comparison of an indeterminate {@code cas} may or may not have succeeded.
     */
    static final class CasRegister implements Model {
        @Override
        public String name() {
            return "cas-register";
        }

        @Override
        public Object initial(@Nullable Object value) {
            return Optional.ofNullable(value);
        }

        @Override
        public @Nullable Action toAction(Call call) {
            return switch (call.f()) {
                case "read" -> call.isUninformative(call.result()) ? null : new RegisterAction.Read(call.result());
                case "write" -> new RegisterAction.Write(call.argument());
                case "cas" -> compareAndSet(this, call);
                default -> throw call.unsupported(this, "read, write and cas");
            };
        }

        @Override
        public @Nullable Action toFailedAction(Call call) {
            return mismatch(this, call);
        }
    }

    /**
     * A key-value map. Keys are checked independently, so a state is the value of one key.
     *
     * <table>
     * <caption>Operations</caption>
     * <tr><th>f</th><th>argument</th><th>result</th><th>effect</th></tr>
     * <tr><td>{@code get} (or {@code read})</td><td>ignored</td><td>the value</td><td>legal if the key holds the value;
     *     null means that the key is absent (see {@link NullRead})</td></tr>
     * <tr><td>{@code put} (or {@code write})</td><td>the value</td><td>ignored</td><td>always legal; sets the
     *     value</td></tr>
     * <tr><td>{@code delete}</td><td>ignored</td><td>ignored</td><td>always legal; removes the key</td></tr>
     * <tr><td>{@code append}</td><td>a string</td><td>ignored</td><td>appends the string, treating an absent key as the
     *     empty string</td></tr>
     * <tr><td>{@code cas}</td><td>{@code [old, new]}</td><td>ignored</td><td>legal if the key holds {@code old}; sets
     *     it to {@code new}</td></tr>
     * </table>
     *
     * <p>The key is the operation's {@code key}. Values can be any JSON value, but {@code append} requires strings.
     * Every key starts absent unless an initial value is given (Porcupine's test data starts at {@code ""}).
     */
    static final class KeyValueMap implements Model {
        @Override
        public String name() {
            return "kv";
        }

        @Override
        public Object initial(@Nullable Object value) {
            return Optional.ofNullable(value);
        }

        @Override
        public @Nullable Action toAction(Call call) {
            return switch (call.f()) {
                case "get", "read" ->
                    call.isUninformative(call.result()) ? null : new RegisterAction.Read(call.result());
                case "put", "write" -> new RegisterAction.Write(call.argument());
                case "delete" -> new RegisterAction.Write(null);
                case "append" -> append(call);
                case "cas" -> compareAndSet(this, call);
                default -> throw call.unsupported(this, "get, put, delete, append and cas");
            };
        }

        @Override
        public @Nullable Action toFailedAction(Call call) {
            return mismatch(this, call);
        }

        private Action append(Call call) {
            if (call.argument() instanceof String text) {
                return new RegisterAction.Append(text);
            }
            throw call.malformed(this, call.argument(), "a string");
        }
    }
}
