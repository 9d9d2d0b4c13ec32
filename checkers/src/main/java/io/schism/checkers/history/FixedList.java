package io.schism.checkers.history;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * An unmodifiable list that, unlike {@link java.util.List#of}, permits null. Takes ownership of its array and adds only
 * 24 bytes to it, which matters because a history can hold tens of millions of lists.
 */
final class FixedList extends AbstractList<@Nullable Object> implements RandomAccess {
    private final @Nullable Object[] elements;

    FixedList(@Nullable Object[] elements) {
        this.elements = elements;
    }

    @Override
    public @Nullable Object get(int index) {
        return elements[index];
    }

    @Override
    public int size() {
        return elements.length;
    }

    @Override
    @SuppressWarnings("NullAway") // the array may hold null, which Collection's signature cannot express
    public Object[] toArray() {
        return Arrays.copyOf(elements, elements.length, Object[].class);
    }

    @Override
    public boolean contains(@Nullable Object target) {
        for (Object element : elements) {
            if (Objects.equals(target, element)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Replaces each element with the instance at the same index of the other list if the two are equal, to save memory.
     * Call only before publishing this list.
     */
    void share(FixedList other) {
        if (other.elements.length != elements.length) {
            return;
        }
        for (int i = 0; i < elements.length; i++) {
            if (elements[i] != null && elements[i].equals(other.elements[i])) {
                elements[i] = other.elements[i];
            }
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof FixedList list ? Arrays.equals(elements, list.elements) : super.equals(other);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(elements);
    }
}
