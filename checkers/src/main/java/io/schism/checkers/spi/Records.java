package io.schism.checkers.spi;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts records to and from the JSON values of histories and results. A component becomes the member of the same
 * name; an empty {@link Optional} is left out. Jackson databind could do this too, but its start-up slows down every
 * check by about 0.1 s of CPU time. Thread-safe.
 */
public final class Records {
    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            for (RecordComponent component : type.getRecordComponents()) {
                try {
                    Field field = type.getDeclaredField(component.getName());
                    field.setAccessible(true);
                    fields.add(field);
                } catch (NoSuchFieldException e) {
                    throw new IllegalStateException("cannot access " + component + " of " + type.getName(), e);
                }
            }
            return fields;
        }
    };

    /** The result of reading a value that does not have the expected type. */
    private static final Object MISMATCH = new Object();

    private Records() {}

    /** Returns an unmodifiable JSON object with the components of all the records, in order. */
    public static Map<String, @Nullable Object> toJson(Record... records) {
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        for (Record record : records) {
            for (Field field : FIELDS.get(record.getClass())) {
                try {
                    Object value = field.get(record);
                    if (!(value instanceof Optional<?> optional && optional.isEmpty())) {
                        members.put(field.getName(), toJsonValue(value));
                    }
                } catch (IllegalAccessException e) {
                    throw new IllegalStateException("cannot read " + field, e);
                }
            }
        }
        return Collections.unmodifiableMap(members);
    }

    /** Returns the names of a record's components. */
    static Stream<String> names(Record record) {
        return FIELDS.get(record.getClass()).stream().map(Field::getName);
    }

    /** Returns a value with its records and maps as JSON objects, and its collections as arrays. */
    public static @Nullable Object toJsonValue(@Nullable Object value) {
        if (value instanceof Record record) {
            return toJson(record);
        }
        if (value instanceof Optional<?> optional) {
            return toJsonValue(optional.orElse(null));
        }
        if (value instanceof Collection<?> elements) {
            List<@Nullable Object> array = new ArrayList<>(elements.size());
            for (Object element : elements) {
                array.add(toJsonValue(element));
            }
            return array;
        }
        if (value instanceof Map<?, ?> entries) {
            Map<String, @Nullable Object> object = new LinkedHashMap<>();
            for (Map.Entry<?, ?> entry : entries.entrySet()) {
                object.put(String.valueOf(entry.getKey()), toJsonValue(entry.getValue()));
            }
            return object;
        }
        return value;
    }

    /**
     * Reads a JSON object as a record, ignoring other members. If a member is missing or has another type, an
     * {@link Optional} component is empty; for any other component, the result is.
     */
    public static <R extends Record> Optional<R> fromJson(@Nullable Object json, Class<R> type) {
        Object record = read(json, type);
        return type.isInstance(record) ? Optional.of(type.cast(record)) : Optional.empty();
    }

    private static @Nullable Object read(@Nullable Object json, Type type) {
        if (type instanceof ParameterizedType container) {
            Type[] arguments = container.getActualTypeArguments();
            return readContainer(json, container.getRawType(), arguments[arguments.length - 1]);
        }
        Class<?> expected = (Class<?>) type;
        if (json == null) {
            return expected.isPrimitive() ? MISMATCH : null;
        }
        if (expected.isRecord()) {
            return json instanceof Map<?, ?> members ? readRecord(members, expected) : MISMATCH;
        }
        if (expected == long.class || expected == Long.class) {
            return json instanceof Integer small ? Long.valueOf(small) : json instanceof Long ? json : MISMATCH;
        }
        if (expected == double.class || expected == Double.class) {
            return json instanceof Number number ? number.doubleValue() : MISMATCH;
        }
        if (expected.isPrimitive() && expected != boolean.class) {
            throw new IllegalArgumentException("cannot read a component of type " + type + "; use long or double");
        }
        return (expected == boolean.class ? Boolean.class : expected).isInstance(json) ? json : MISMATCH;
    }

    private static Object readContainer(@Nullable Object json, Type container, Type element) {
        if (container.equals(Optional.class)) {
            Object value = read(json, element);
            return MISMATCH.equals(value) ? Optional.empty() : Optional.ofNullable(value);
        }
        if (container.equals(List.class) && json instanceof List<?> array) {
            List<@Nullable Object> list = new ArrayList<>();
            for (Object value : array) {
                list.add(read(value, element));
            }
            return list.contains(MISMATCH) ? MISMATCH : list;
        }
        if (container.equals(Map.class) && json instanceof Map<?, ?> object) {
            Map<String, @Nullable Object> map = new LinkedHashMap<>();
            for (Map.Entry<?, ?> member : object.entrySet()) {
                map.put(String.valueOf(member.getKey()), read(member.getValue(), element));
            }
            return map.containsValue(MISMATCH) ? MISMATCH : map;
        }
        return MISMATCH;
    }

    private static Object readRecord(Map<?, ?> members, Class<?> type) {
        List<Field> fields = FIELDS.get(type);
        Class<?>[] types = new Class<?>[fields.size()];
        @Nullable Object[] values = new @Nullable Object[fields.size()];
        for (int i = 0; i < fields.size(); i++) {
            Field field = fields.get(i);
            types[i] = field.getType();
            Object absent = types[i] == Optional.class ? Optional.empty() : MISMATCH;
            String name = field.getName();
            values[i] = members.containsKey(name) ? read(members.get(name), field.getGenericType()) : absent;
            if (MISMATCH.equals(values[i])) {
                return MISMATCH;
            }
        }
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(types);
            constructor.setAccessible(true);
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot create " + type.getName(), e);
        }
    }
}
