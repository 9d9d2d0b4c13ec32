package io.schism.checkers.store;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A condition of a transaction, like etcd's {@code Compare}. In a history it is {@code ["k", "version", "=", 3]}, or
 * {@code ["k", "version", "=", 3, "m"]} for a range.
 *
 * <p>For a missing key, all numeric fields are 0 and every value comparison is false. A condition on a range must hold
 * for every key in it; an empty range counts as one missing key.
 *
 * @param key the key, or the start of the range
 * @param column the field to compare
 * @param operand a String for {@code VALUE}, otherwise a Long
 * @param end the exclusive end of the range, or null for a single key
 */
public record Comparison(
        String key,
        Column column,
        Operator sign,
        Object operand,
        @Nullable String end) {
    public Comparison {
        if (column == Column.KEY || !(column == Column.VALUE ? operand instanceof String : operand instanceof Long)) {
            throw new IllegalArgumentException("cannot compare the " + column + " of a key with " + operand);
        }
    }

    /** Creates a condition on a single key. */
    public Comparison(String key, Column column, Operator sign, Object operand) {
        this(key, column, sign, operand, null);
    }

    /** Returns the keys that this condition reads. */
    public KeyRange keys() {
        return new KeyRange(key, end);
    }

    /** Returns the condition that the key has this value. */
    public static Comparison valueIs(String key, String value) {
        return new Comparison(key, Column.VALUE, Operator.EQUAL, value);
    }

    /** Returns the condition that the key has this mod_revision; 0 means that the key does not exist. */
    public static Comparison modRevisionIs(String key, long revision) {
        return new Comparison(key, Column.MODIFIED, Operator.EQUAL, revision);
    }

    /** Returns the condition that the key has this version; 0 means that the key does not exist. */
    public static Comparison versionIs(String key, long version) {
        return new Comparison(key, Column.VERSION, Operator.EQUAL, version);
    }

    /** Returns the condition that the key does not exist. */
    public static Comparison absent(String key) {
        return versionIs(key, 0);
    }

    /** Returns the condition that the key exists. */
    public static Comparison present(String key) {
        return new Comparison(key, Column.VERSION, Operator.GREATER, 0L);
    }

    static Comparison of(@Nullable Object json) {
        if (json instanceof List<?> list
                && (list.size() == 4 || (list.size() == 5 && list.get(4) instanceof String))
                && list.get(0) instanceof String key
                && list.get(1) instanceof String column
                && list.get(3) != null) {
            return new Comparison(
                    key,
                    Column.valueOf(column.toUpperCase(Locale.ROOT)),
                    Operator.of(list.get(2)),
                    list.get(3),
                    list.size() == 5 ? (String) list.get(4) : null);
        }
        throw new IllegalArgumentException(
                json + " is not a comparison; expected a list such as [\"k\", \"version\", \"=\", 3]");
    }

    List<Object> json() {
        String name = column.name().toLowerCase(Locale.ROOT);
        return end == null ? List.of(key, name, sign.text, operand) : List.of(key, name, sign.text, operand, end);
    }

    /** Returns whether the condition holds, given the entries that exist in its {@link #keys}. */
    public boolean holdsForAll(List<Entry> entries) {
        return entries.isEmpty() ? holds(null) : entries.stream().allMatch(this::holds);
    }

    /** Returns whether the condition holds for one entry; null stands for a missing key. */
    public boolean holds(@Nullable Entry entry) {
        return switch (column) {
            case VALUE ->
                entry != null
                        && entry.value() != null
                        && sign.holds(entry.value().compareTo((String) operand));
            case VERSION -> holds(entry == null ? 0 : entry.version());
            case CREATED -> holds(entry == null ? 0 : entry.createRevision());
            case MODIFIED -> holds(entry == null ? 0 : entry.modRevision());
            case LEASE -> holds(entry == null ? 0 : entry.lease());
            case KEY -> throw new IllegalStateException("keys are not compared");
        };
    }

    private boolean holds(long number) {
        return sign.holds(Long.compare(number, (Long) operand));
    }

    @Override
    public String toString() {
        return column.fieldName() + "(" + keys() + ") " + sign.text + " " + Entry.abbreviate(operand.toString());
    }

    /** The comparison operator. */
    public enum Operator {
        EQUAL("="),
        NOT_EQUAL("!="),
        GREATER(">"),
        LESS("<");

        private final String text;

        Operator(String text) {
            this.text = text;
        }

        private static Operator of(@Nullable Object text) {
            for (Operator sign : values()) {
                if (sign.text.equals(text)) {
                    return sign;
                }
            }
            throw new IllegalArgumentException("'" + text + "' is not a comparison operator; use =, !=, > or <");
        }

        private boolean holds(int order) {
            return switch (this) {
                case EQUAL -> order == 0;
                case NOT_EQUAL -> order != 0;
                case GREATER -> order > 0;
                case LESS -> order < 0;
            };
        }
    }
}
