package io.schism.checkers.store;

import java.util.Locale;

/** The types of events that a watch delivers, like etcd's {@code NOPUT} and {@code NODELETE} filters. */
public enum EventFilter {
    ALL,
    PUTS,
    DELETES;

    /** Returns whether the watch delivers a deletion, or a put if {@code deletion} is false. */
    public boolean accepts(boolean deletion) {
        return this == ALL || deletion == (this == DELETES);
    }

    String id() {
        return name().toLowerCase(Locale.ROOT);
    }
}
