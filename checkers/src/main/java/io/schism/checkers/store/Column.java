package io.schism.checkers.store;

import java.util.Comparator;
import java.util.Locale;
import java.util.Objects;

/** A field of an entry that requests can sort by or compare. */
public enum Column {
    KEY,
    VERSION,
    CREATED,
    MODIFIED,
    VALUE,
    /** The lease ID. Requests can compare it, but not sort by it. */
    LEASE;

    /** Returns etcd's name for this field. */
    String fieldName() {
        return switch (this) {
            case CREATED -> "create_revision";
            case MODIFIED -> "mod_revision";
            case KEY, VERSION, VALUE, LEASE -> name().toLowerCase(Locale.ROOT);
        };
    }

    /** Returns a comparator that sorts entries by this field in ascending order. */
    public Comparator<Entry> comparator() {
        return switch (this) {
            case KEY -> Comparator.comparing(Entry::key);
            case VERSION -> Comparator.comparingLong(Entry::version);
            case CREATED -> Comparator.comparingLong(Entry::createRevision);
            case MODIFIED -> Comparator.comparingLong(Entry::modRevision);
            case LEASE -> Comparator.comparingLong(Entry::lease);
            case VALUE -> Comparator.comparing(entry -> Objects.requireNonNullElse(entry.value(), ""));
        };
    }
}
