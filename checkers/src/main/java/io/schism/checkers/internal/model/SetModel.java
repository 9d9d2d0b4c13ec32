package io.schism.checkers.internal.model;

import io.schism.checkers.model.Action;
import io.schism.checkers.model.Call;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NotInModelException;
import io.schism.checkers.model.NullRead;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A set of elements.
 *
 * <table>
 * <caption>Operations</caption>
 * <tr><th>f</th><th>argument</th><th>result</th><th>effect</th></tr>
 * <tr><td>{@code add}</td><td>the element</td><td>ignored</td><td>always legal; adds the element</td></tr>
 * <tr><td>{@code remove}</td><td>the element</td><td>ignored</td><td>always legal; removes the element</td></tr>
 * <tr><td>{@code contains}</td><td>the element</td><td>true or false, or {@code [element, true|false]}</td><td>legal if
 *     the result matches the set</td></tr>
 * <tr><td>{@code read}</td><td>ignored</td><td>all elements, in any order; null means the empty set (see
 *     {@link NullRead})</td><td>legal if the result lists each element of the set exactly once</td></tr>
 * </table>
 *
 * <p>Elements can be any JSON value except null. The initial value is a list, empty by default.
 */
final class SetModel implements Model {
    @Override
    public String name() {
        return "set";
    }

    @Override
    public Object initial(@Nullable Object value) {
        if (value == null) {
            return Set.of();
        }
        if (value instanceof Collection<?> elements && elements.stream().noneMatch(Objects::isNull)) {
            return new HashSet<Object>(elements);
        }
        throw new NotInModelException(
                "invalid initial state " + value + " for model set; expected a list of non-null elements");
    }

    @Override
    public @Nullable Action toAction(Call call) {
        return switch (call.f()) {
            case "add" -> new SetAction.Add(element(call));
            case "remove" -> new SetAction.Remove(element(call));
            case "contains" -> contains(call);
            case "read" -> read(call);
            default -> throw call.unsupported(this, "add, remove, contains and read");
        };
    }

    private Object element(Call call) {
        if (call.argument() == null) {
            throw call.malformed(this, null, "a non-null element");
        }
        return call.argument();
    }

    private @Nullable Action contains(Call call) {
        if (!call.completed()) {
            return null;
        }
        if (call.result() instanceof Boolean present) {
            return new SetAction.Contains(element(call), present);
        }
        if (call.result() instanceof List<?> pair
                && pair.size() == 2
                && pair.get(0) != null
                && (call.argument() == null || call.argument().equals(pair.get(0)))
                && pair.get(1) instanceof Boolean present) {
            return new SetAction.Contains(pair.get(0), present);
        }
        throw call.malformed(this, call.result(), "true or false, or [element, true or false]");
    }

    private @Nullable Action read(Call call) {
        if (call.isUninformative(call.result())) {
            return null;
        }
        if (call.result() == null) {
            return new SetAction.ReadAll(Set.of(), null);
        }
        if (!(call.result() instanceof Collection<?> response)
                || response.stream().anyMatch(Objects::isNull)) {
            throw call.malformed(this, call.result(), "a list of non-null elements");
        }
        Set<Object> elements = new HashSet<>();
        Object duplicate = null;
        for (Object element : response) {
            duplicate = elements.add(element) || duplicate != null ? duplicate : element;
        }
        return new SetAction.ReadAll(elements, duplicate);
    }

    @Override
    public Object toJson(Object state) {
        return List.copyOf((Set<?>) state);
    }
}
