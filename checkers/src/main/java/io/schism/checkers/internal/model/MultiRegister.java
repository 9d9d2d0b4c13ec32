package io.schism.checkers.internal.model;

import io.schism.checkers.internal.model.TransactionAction.Step;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Call;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NotInModelException;
import io.schism.checkers.model.NullRead;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A set of registers that are read and written in atomic transactions.
 *
 * <table>
 * <caption>Operations</caption>
 * <tr><th>f</th><th>argument</th><th>result</th><th>effect</th></tr>
 * <tr><td>{@code txn}, {@code read} or {@code write}</td><td>a list of micro-operations, each
 *     {@code ["r", register, null]} or {@code ["w", register, value]} ({@code "read"} and {@code "write"} also
 *     work)</td><td>the same list with the values read</td><td>applies the micro-operations in order; a read is legal
 *     if the register holds the value; null means unset (see {@link NullRead})</td></tr>
 * </table>
 *
 * <p>Registers and values can be any JSON value. All registers start unset by default. The initial value is an object
 * that maps registers to values or, for non-string registers, a list of pairs {@code [[register, value], …]}.
 */
final class MultiRegister implements Model {
    @Override
    public String name() {
        return "multi-register";
    }

    @Override
    public Object initial(@Nullable Object value) {
        RegisterValues state = RegisterValues.UNSET;
        if (value instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                state = state.with(Objects.requireNonNull(entry.getKey(), "register"), entry.getValue());
            }
        } else if (value instanceof List<?> pairs) {
            for (Object each : pairs) {
                if (!(each instanceof List<?> pair) || pair.size() != 2 || pair.get(0) == null) {
                    throw invalidInitialState(value);
                }
                state = state.with(Objects.requireNonNull(pair.get(0)), pair.get(1));
            }
        } else if (value != null) {
            throw invalidInitialState(value);
        }
        return state;
    }

    private static NotInModelException invalidInitialState(Object value) {
        return new NotInModelException("invalid initial state " + value
                + " for model multi-register; expected an object or a list of [register, value]");
    }

    @Override
    public @Nullable Action toAction(Call call) {
        switch (call.f()) {
            case "txn", "read", "write" -> {}
            default -> throw call.unsupported(this, "txn, read and write");
        }
        Object source = call.completed() && call.result() != null ? call.result() : call.argument();
        if (!(source instanceof List<?> list)) {
            throw call.malformed(this, source, "a list of [f, register, value]");
        }
        if (call.argument() instanceof List<?> requestSteps && requestSteps.size() != list.size()) {
            throw call.malformed(this, source, "as many micro-operations as in the invocation");
        }
        List<Step> steps = new ArrayList<>(list.size());
        for (Object each : list) {
            if (!(each instanceof List<?> step) || step.size() != 3 || step.get(0) == null || step.get(1) == null) {
                throw call.malformed(this, each, "[f, register, value]");
            }
            Object register = Objects.requireNonNull(step.get(1));
            switch (String.valueOf(step.get(0))) {
                case "r", "read" -> {
                    if (!call.isUninformative(step.get(2))) {
                        steps.add(new Step(false, register, step.get(2)));
                    }
                }
                case "w", "write" -> steps.add(new Step(true, register, step.get(2)));
                default -> throw call.malformed(this, each, "[\"r\" or \"w\", register, value]");
            }
        }
        return steps.isEmpty() ? null : new TransactionAction(List.copyOf(steps));
    }

    @Override
    public Object toJson(Object state) {
        Map<String, @Nullable Object> json = new TreeMap<>();
        ((RegisterValues) state).forEach((register, value) -> json.put(String.valueOf(register), value));
        return json;
    }
}
