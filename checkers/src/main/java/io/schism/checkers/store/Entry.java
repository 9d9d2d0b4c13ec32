package io.schism.checkers.store;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.Texts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A key-value pair with its metadata, like etcd's {@code KeyValue}. It also represents the watch event that produced
 * it. In a history it is a list: {@code [key, modified]} for a deletion, otherwise {@code [key, modified, value,
 * version, created]}, followed by the lease if there is one. Immutable.
 *
 * @param modRevision the mod_revision
 * @param value the value, or null if the key was deleted
 * @param version the number of writes since the key was created, starting at 1, or {@link #UNKNOWN_VERSION};
 *     0 for a deletion
 * @param createRevision the create_revision, or {@link #CREATED_EARLIER}; 0 for a deletion
 * @param lease the ID of the attached lease, 0 for none, or {@link #UNKNOWN_LEASE}
 */
public record Entry(
        String key, long modRevision, @Nullable String value, long version, long createRevision, long lease) {
    /** The lease ID of an entry whose store does not report leases. */
    public static final long UNKNOWN_LEASE = -1;

    /** The version of an entry whose store does not count versions. All entries of such a store must have it. */
    public static final long UNKNOWN_VERSION = -1;

    /** The create_revision of an updated key, if its store reports only whether a write created the key. */
    public static final long CREATED_EARLIER = -1;

    private static final int MAX_DISPLAYED_LENGTH = 80;
    private static final int MAX_EVENTS = 12;

    public Entry {
        Objects.requireNonNull(key, "key");
    }

    /** Returns the event that deletes a key at a revision. */
    public static Entry deletion(String key, long revision) {
        return new Entry(key, revision, null, 0, 0, 0);
    }

    /** Returns whether this entry is a deletion. */
    public boolean deleted() {
        return value == null;
    }

    /** Returns a copy with an empty value, as a keys-only request returns it. */
    public Entry withoutValue() {
        return new Entry(key, modRevision, "", version, createRevision, lease);
    }

    /** Returns a copy whose lease is unknown. */
    public Entry withoutLease() {
        return new Entry(key, modRevision, value, version, createRevision, UNKNOWN_LEASE);
    }

    /** Returns the representation of this entry in a history. */
    public List<Object> json() {
        if (value == null) {
            return List.of(key, modRevision);
        }
        return lease == 0
                ? List.of(key, modRevision, value, version, createRevision)
                : List.of(key, modRevision, value, version, createRevision, lease);
    }

    /**
     * Parses an entry from a history.
     *
     * @throws IllegalArgumentException if the value is not an entry
     */
    static Entry of(@Nullable Object json) {
        if (json instanceof List<?> list
                && list.size() >= 2
                && list.get(0) instanceof String key
                && list.get(1) instanceof Long modRevision) {
            if (list.size() == 2) {
                return deletion(key, modRevision);
            }
            if (list.size() <= 6
                    && list.size() >= 5
                    && list.get(2) instanceof String value
                    && list.get(3) instanceof Long version
                    && list.get(4) instanceof Long createRevision
                    && (list.size() == 5 || list.get(5) instanceof Long)) {
                return new Entry(
                        key,
                        modRevision,
                        value,
                        version,
                        createRevision,
                        list.size() == 5 ? 0 : (Long) Objects.requireNonNull(list.get(5)));
            }
        }
        throw new IllegalArgumentException(
                json + " is not an entry; expected a list such as [\"k\", 7, \"value\", 1, 7]");
    }

    /**
     * Parses a list of entries from a history.
     *
     * @throws IllegalArgumentException if the value is not a list of entries
     */
    public static List<Entry> listOf(@Nullable Object json) {
        if (!(json instanceof List<?> list)) {
            throw new IllegalArgumentException(json + " is not a list of entries");
        }
        Entry[] entries = new Entry[list.size()];
        for (int i = 0; i < entries.length; i++) {
            entries[i] = of(list.get(i));
        }
        return Arrays.asList(entries);
    }

    // The generated method is several times slower without the optimizing compiler, which a run does not use.
    @Override
    public boolean equals(@Nullable Object object) {
        return object instanceof Entry other
                && modRevision == other.modRevision
                && version == other.version
                && createRevision == other.createRevision
                && lease == other.lease
                && key.equals(other.key)
                && Objects.equals(value, other.value);
    }

    @Override
    public int hashCode() {
        return 31 * key.hashCode() + Long.hashCode(modRevision);
    }

    /** Formats this entry as a key-value pair: {@code k=17 (mod_revision=9, version=3)}. */
    @Override
    public String toString() {
        return describe(null);
    }

    /** Formats this entry like {@link #toString}, and adds the fields that distinguish it from a similar entry. */
    String describe(@Nullable Entry other) {
        if (deleted()) {
            return event() + " (mod_revision=" + modRevision + ")";
        }
        List<String> fields = new ArrayList<>(List.of("mod_revision=" + modRevision));
        if (version != UNKNOWN_VERSION) {
            fields.add("version=" + version);
        }
        if (other != null && modRevision == other.modRevision && version == other.version) {
            fields.addAll(differences(other));
        }
        return pair() + " (" + String.join(", ", fields) + ")";
    }

    /** Formats this entry as a watch event: {@code PUT k=17} or {@code DELETE k}. */
    String event() {
        return (deleted() ? "DELETE " : "PUT ") + pair();
    }

    private String pair() {
        return value == null || value.isEmpty() ? key : key + "=" + abbreviate(value);
    }

    /** Abbreviates a long value to its two ends and its length. */
    static String abbreviate(String value) {
        int length = value.length();
        return length <= MAX_DISPLAYED_LENGTH
                ? value
                : Texts.head(value, 20) + "…" + Texts.tail(value, 20) + " (" + length + " characters)";
    }

    /**
     * Formats the fields in which this entry differs from another. Empty if {@link #event} already tells them apart.
     */
    private List<String> differences(Entry other) {
        List<String> fields = new ArrayList<>();
        if (!event().equals(other.event())) {
            return fields;
        }
        if (!Objects.equals(value, other.value)) {
            fields.add("value hash " + Integer.toHexString(Objects.hashCode(value)));
        }
        if (version != other.version) {
            fields.add("version=" + version);
        }
        if (createRevision != other.createRevision) {
            fields.add("create_revision=" + createRevision);
        }
        if (lease != other.lease) {
            fields.add("lease=" + lease);
        }
        return fields;
    }

    /** Formats the events of one revision: {@code PUT a=1 and DELETE b}, or {@code no event}. */
    static String events(List<Entry> events) {
        return events(events, List.of());
    }

    /**
     * Formats the events of one revision, each with the fields that distinguish it from the event at the same index in
     * {@code others}. Of many events, shows only some, starting no later than the first that differs.
     */
    static String events(List<Entry> events, List<Entry> others) {
        int shown = Math.min(events.size(), MAX_EVENTS);
        int from = 0;
        while (from + shown < events.size()
                && from < others.size()
                && events.get(from).equals(others.get(from))) {
            from++;
        }
        StringJoiner text = new StringJoiner(" and ").setEmptyValue("no event");
        for (int i = from; i < from + shown; i++) {
            List<String> fields = i < others.size() ? events.get(i).differences(others.get(i)) : List.of();
            text.add(events.get(i).event() + (fields.isEmpty() ? "" : " (" + String.join(", ", fields) + ")"));
        }
        if (shown < events.size()) {
            text.add(Formats.count(events.size() - shown, "other event"));
        }
        return text.toString();
    }

    /**
     * Formats key-value pairs, each with the fields that distinguish it from the entry at the same index in
     * {@code others}.
     */
    static String describeAll(List<Entry> entries, List<Entry> others) {
        return IntStream.range(0, entries.size())
                .mapToObj(i -> entries.get(i).describe(i < others.size() ? others.get(i) : null))
                .collect(Collectors.joining(", ", "[", "]"));
    }
}
