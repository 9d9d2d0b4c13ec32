package io.schism.checkers.store;

import java.util.Locale;

/** The sort order of a range read. In a history it is {@code version}, or {@code -version} for descending. */
public record Order(Column column, boolean descending) {
    static Order of(String text) {
        boolean descending = text.startsWith("-");
        return new Order(Column.valueOf(text.substring(descending ? 1 : 0).toUpperCase(Locale.ROOT)), descending);
    }

    @Override
    public String toString() {
        return (descending ? "-" : "") + column.name().toLowerCase(Locale.ROOT);
    }
}
