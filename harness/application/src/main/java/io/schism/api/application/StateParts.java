package io.schism.api.application;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The children of a {@link StateFields}, in the order of their names. Each case builds and compares thousands, which
 * takes far less time with two arrays than with a tree. Immutable.
 */
final class StateParts extends AbstractMap<String, StateFields> {
    private final String[] names;
    private final StateFields[] values;

    /** Takes over two arrays of one length. The names ascend. */
    StateParts(String[] names, StateFields[] values) {
        this.names = names;
        this.values = values;
    }

    static StateParts copyOf(Map<String, StateFields> parts) {
        if (parts instanceof StateParts immutable) {
            return immutable;
        }
        String[] names = parts.keySet().toArray(new String[0]);
        Arrays.sort(names);
        StateFields[] values = new StateFields[names.length];
        Arrays.setAll(values, i -> parts.get(names[i]));
        return new StateParts(names, values);
    }

    @Override
    public int size() {
        return names.length;
    }

    @Override
    public boolean containsKey(@Nullable Object name) {
        return get(name) != null;
    }

    @Override
    public @Nullable StateFields get(@Nullable Object name) {
        int index = name instanceof String ? Arrays.binarySearch(names, name) : -1;
        return index < 0 ? null : values[index];
    }

    @Override
    public Set<Entry<String, StateFields>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return names.length;
            }

            @Override
            public Iterator<Entry<String, StateFields>> iterator() {
                return IntStream.range(0, names.length)
                        .mapToObj(i -> Map.entry(names[i], values[i]))
                        .iterator();
            }
        };
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof StateParts parts
                ? Arrays.equals(names, parts.names) && Arrays.equals(values, parts.values)
                : super.equals(other);
    }

    @Override
    public int hashCode() {
        return super.hashCode();
    }
}
