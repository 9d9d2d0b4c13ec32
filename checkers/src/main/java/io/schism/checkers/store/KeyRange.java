package io.schism.checkers.store;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A single key or a half-open range of keys. Immutable.
 *
 * @param first the key, or the start of the range
 * @param end the exclusive end of the range (etcd's range_end), or null for a single key
 */
public record KeyRange(String first, @Nullable String end) {
    /** The end of a range that has no end. It sorts after every key that workloads use. */
    public static final String NO_END = "∞";

    public KeyRange {
        Objects.requireNonNull(first, "first");
    }

    /** Returns the range that contains only this key. */
    public static KeyRange one(String key) {
        return new KeyRange(key, null);
    }

    /** Returns the range of this key and all later ones. */
    public static KeyRange from(String key) {
        return new KeyRange(key, NO_END);
    }

    /** Returns the range of all keys with this prefix, which must not be empty. */
    public static KeyRange prefix(String prefix) {
        int last = prefix.length() - 1;
        return new KeyRange(prefix, prefix.substring(0, last) + (char) (prefix.charAt(last) + 1));
    }

    /** Returns whether the key is in this range. */
    public boolean contains(String key) {
        return end == null ? key.equals(first) : key.compareTo(first) >= 0 && key.compareTo(end) < 0;
    }

    @Override
    public String toString() {
        return end == null ? first : "[" + first + ", " + end + ")";
    }
}
