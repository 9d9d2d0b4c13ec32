package io.schism.checkers.internal.model;

import io.schism.checkers.model.Action;
import io.schism.checkers.model.Call;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NotInModelException;
import io.schism.checkers.model.NullRead;
import org.jspecify.annotations.Nullable;

/**
 * An integer counter.
 *
 * <table>
 * <caption>Operations</caption>
 * <tr><th>f</th><th>argument</th><th>result</th><th>effect</th></tr>
 * <tr><td>{@code add}</td><td>an integer, negative to subtract; null is 1</td><td>ignored</td><td>always legal; adds
 *     the amount</td></tr>
 * <tr><td>{@code add-and-get}</td><td>an integer</td><td>the new total</td><td>legal if the new total equals the
 *     result</td></tr>
 * <tr><td>{@code read}</td><td>ignored</td><td>the total; null means 0, as for an untouched counter (see
 *     {@link NullRead})</td><td>legal if the result equals the total</td></tr>
 * </table>
 *
 * <p>The initial state is the given integer, or 0 by default. Totals are 64-bit and wrap on overflow.
 */
final class Counter implements Model {
    @Override
    public String name() {
        return "counter";
    }

    @Override
    public Object initial(@Nullable Object value) {
        if (value == null) {
            return 0L;
        }
        if (value instanceof Long total) {
            return total;
        }
        throw new NotInModelException("invalid initial state " + value + " for model counter; expected an integer");
    }

    @Override
    public @Nullable Action toAction(Call call) {
        return switch (call.f()) {
            case "read" ->
                call.isUninformative(call.result())
                        ? null
                        : new CounterAction.Read(call.result() == null ? (Object) 0L : call.result());
            case "add" -> new CounterAction.Add(call.argument() == null ? 1 : integer(call, call.argument()), null);
            case "add-and-get" ->
                new CounterAction.Add(
                        integer(call, call.argument()), call.completed() ? integer(call, call.result()) : null);
            default -> throw call.unsupported(this, "read, add and add-and-get");
        };
    }

    private long integer(Call call, @Nullable Object value) {
        return call.integer(this, value, "an integer");
    }
}
