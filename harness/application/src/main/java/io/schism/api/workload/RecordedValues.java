package io.schism.api.workload;

import io.schism.checkers.UsageException;
import io.schism.checkers.history.OperationJson;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Converts a user's arguments and responses to the JSON values of a history, in which form they are compared. */
final class RecordedValues {

    /** The only field of a response that is an expected error; holds the name of its class. */
    static final String ERROR = "@error";

    /** The only field of a response that could not be converted; holds the reason. */
    static final String UNRECORDED = "@unrecorded";

    private RecordedValues() {}

    /** Returns the text of {@link #ERROR} or {@link #UNRECORDED}, if the response has that field. */
    static Optional<String> field(@Nullable Object response, String name) {
        return response instanceof Map<?, ?> fields && fields.get(name) instanceof String text
                ? Optional.of(text)
                : Optional.empty();
    }

    /**
     * Converts a value. Sets and maps are sorted, because equal ones may iterate in different orders.
     *
     * @param subject names the value in an error message
     * @throws UsageException if the value contains an unsupported type
     */
    static @Nullable Object of(@Nullable Object value, String subject) {
        if (value == null || value instanceof Boolean || value instanceof Long) {
            return value;
        } else if (value instanceof Integer || value instanceof Short || value instanceof Byte) {
            return ((Number) value).longValue();
        } else if (value instanceof Double || value instanceof Float) {
            double number = ((Number) value).doubleValue();
            return Double.isFinite(number) ? (Object) number : value.toString();
        } else if (value instanceof CharSequence
                || value instanceof Character
                || value instanceof BigInteger
                || value instanceof BigDecimal) {
            return value.toString();
        } else if (value instanceof Enum<?> constant) {
            return constant.name();
        } else if (value instanceof Optional<?> optional) {
            return of(optional.orElse(null), subject);
        } else if (value instanceof Collection<?> collection) {
            return elements(collection, subject);
        } else if (value.getClass().isArray()) {
            return elements(
                    IntStream.range(0, Array.getLength(value))
                            .mapToObj(i -> Array.get(value, i))
                            .toList(),
                    subject);
        } else if (value instanceof Map<?, ?> map) {
            return entries(map, subject);
        } else if (value instanceof Record) {
            return Map.of(value.getClass().getSimpleName(), components(value, subject));
        }
        throw new UsageException(subject + " contains a " + value.getClass().getName()
                + "; convert it to a string, number, record or collection");
    }

    /** Returns whether a converted value equals one in a history, whose reader may have made 2 of 2.0. */
    static boolean matches(@Nullable Object converted, @Nullable Object read) {
        if (Objects.equals(converted, read)) {
            return true;
        } else if (converted instanceof Double number && !(read instanceof Double)) {
            return OperationJson.number(number.toString()).equals(read);
        } else if (converted instanceof List<?> list && read instanceof List<?> other) {
            return list.size() == other.size()
                    && IntStream.range(0, list.size()).allMatch(i -> matches(list.get(i), other.get(i)));
        } else if (converted instanceof Map<?, ?> map && read instanceof Map<?, ?> other) {
            return map.keySet().equals(other.keySet())
                    && map.entrySet().stream().allMatch(entry -> matches(entry.getValue(), other.get(entry.getKey())));
        }
        return false;
    }

    private static Object elements(Collection<?> collection, String subject) {
        List<@Nullable Object> list = new ArrayList<>();
        collection.forEach(element -> list.add(of(element, subject)));
        if (collection instanceof Set) {
            list.sort(Comparator.comparing(OperationJson::text));
        }
        return list;
    }

    private static Object entries(Map<?, ?> map, String subject) {
        Map<String, @Nullable Object> entries = new TreeMap<>();
        map.forEach((key, value) -> {
            Object name = of(key, subject);
            entries.put(name instanceof String text ? text : OperationJson.text(name), of(value, subject));
        });
        return entries;
    }

    private static Object components(Object record, String subject) {
        Map<String, @Nullable Object> components = new LinkedHashMap<>();
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            Method accessor = component.getAccessor();
            accessor.trySetAccessible();
            try {
                components.put(component.getName(), of(accessor.invoke(record), subject));
            } catch (ReflectiveOperationException e) {
                throw new UsageException(
                        subject + " cannot be read (" + e + "); open the package of "
                                + record.getClass().getName(),
                        e);
            }
        }
        return components;
    }
}
