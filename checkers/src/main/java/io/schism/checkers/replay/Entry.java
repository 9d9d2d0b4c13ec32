package io.schism.checkers.replay;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A key as a store holds it, and at the same time the change that made it so. In a history it is a list: {@code [key, modified]} for a
 * deletion, else {@code [key, modified, value, version, created]}, with the lease behind it when there is one. Immutable.
 *
 * @param modified position of the change
 * @param value what was written, or null when the key was deleted
 * @param version how often the key was written since it was created, from 1; 0 for a deletion
 * @param created position at which the key was created; 0 for a deletion
 * @param lease the lease it goes with, 0 for none, or {@link #UNTOLD}
 */
public record Entry(String key, long modified, @Nullable String value, long version, long created, long lease) {
    /** The lease of an entry whose store does not say which one it goes with. */
    public static final long UNTOLD = -1;

    private static final int LONGEST_SHOWN = 80;

    public Entry {
        Objects.requireNonNull(key, "key");
    }

    /** The deletion of a key. */
    public static Entry deletion(String key, long position) {
        return new Entry(key, position, null, 0, 0, 0);
    }

    /** Whether this is the deletion of the key. */
    public boolean deleted() {
        return value == null;
    }

    /** The same without its value, as it is answered when only keys were asked for. */
    public Entry withoutValue() {
        return new Entry(key, modified, "", version, created, lease);
    }

    /** The same without word of its lease. */
    public Entry withoutLease() {
        return new Entry(key, modified, value, version, created, UNTOLD);
    }

    /** The list that stands for it in a history. */
    public List<Object> json() {
        if (value == null) {
            return List.of(key, modified);
        }
        return lease == 0
                ? List.of(key, modified, value, version, created)
                : List.of(key, modified, value, version, created, lease);
    }

    /**
     * Reads one from a history.
     *
     * @throws IllegalArgumentException when it is none
     */
    static Entry of(@Nullable Object json) {
        if (json instanceof List<?> list
                && list.size() >= 2
                && list.get(0) instanceof String key
                && list.get(1) instanceof Long modified) {
            if (list.size() == 2) {
                return deletion(key, modified);
            }
            if (list.size() <= 6
                    && list.size() >= 5
                    && list.get(2) instanceof String value
                    && list.get(3) instanceof Long version
                    && list.get(4) instanceof Long created
                    && (list.size() == 5 || list.get(5) instanceof Long)) {
                return new Entry(
                        key,
                        modified,
                        value,
                        version,
                        created,
                        list.size() == 5 ? 0 : (Long) Objects.requireNonNull(list.get(5)));
            }
        }
        throw new IllegalArgumentException(json + " is no entry, such as [\"k\", 7, \"value\", 1, 7]");
    }

    static List<Entry> listOf(@Nullable Object json) {
        if (!(json instanceof List<?> list)) {
            throw new IllegalArgumentException(json + " is no list of entries");
        }
        Entry[] entries = new Entry[list.size()];
        for (int i = 0; i < entries.length; i++) {
            entries[i] = of(list.get(i));
        }
        return Arrays.asList(entries);
    }

    /** For people: {@code k = 17.0 (version 3)}. */
    @Override
    public String toString() {
        if (value == null) {
            return key + " deleted";
        }
        return key + (value.isEmpty() ? "" : " = " + shortened(value)) + " (version " + version + ")";
    }

    /** A value for people: of a long one, its two ends and its length. */
    static String shortened(String value) {
        int length = value.length();
        return length <= LONGEST_SHOWN
                ? value
                : value.substring(0, 20) + "…" + value.substring(length - 20) + " (" + length + " characters)";
    }

    /**
     * For people who compare this entry with the right one: in which field they differ, where their words do not show it, such as
     * {@code " without its lease"}. Empty otherwise.
     */
    String difference(Entry right) {
        if (equals(right) || !toString().equals(right.toString())) {
            return "";
        }
        if (!Objects.equals(value, right.value)) {
            return " with other characters in the middle";
        }
        if (modified != right.modified) {
            return " of position " + modified + " instead of " + right.modified;
        }
        if (created != right.created) {
            return " created at position " + created + " instead of " + right.created;
        }
        if (lease == 0) {
            return " without its lease";
        }
        return " with lease " + lease + (right.lease == 0 ? " though it has none" : " instead of " + right.lease);
    }

    /** Entries for people, each with its {@link #difference} from the right one at the same place. */
    static String words(List<Entry> told, List<Entry> right) {
        return IntStream.range(0, told.size())
                .mapToObj(i -> told.get(i) + (i < right.size() ? told.get(i).difference(right.get(i)) : ""))
                .collect(Collectors.joining(", ", "[", "]"));
    }
}
