package io.schism.checkers.replay;

import io.schism.checkers.replay.StoreRequest.Column;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A condition on one key; in a history {@code ["k", "version", "=", 3]}. Every number of a key that does not exist is 0, and it has no value: no
 * comparison with one holds. A condition on a range must hold for each of its keys; an empty range counts as one key that does not exist. In a history the
 * end of the range comes last: {@code ["k", "version", "=", 3, "m"]}.
 *
 * @param key the key, or the first of the range
 * @param column {@code VALUE} with a string, everything else with an integer
 * @param operand a String or a Long
 * @param end the first key behind the range; null for one key
 */
public record Comparison(
        String key,
        Column column,
        Sign sign,
        Object operand,
        @Nullable String end) {
    public Comparison {
        if (column == Column.KEY || !(column == Column.VALUE ? operand instanceof String : operand instanceof Long)) {
            throw new IllegalArgumentException("cannot compare the " + column + " of a key with " + operand);
        }
    }

    /** Of one key. */
    public Comparison(String key, Column column, Sign sign, Object operand) {
        this(key, column, sign, operand, null);
    }

    /** The keys that it is about. */
    public Keys keys() {
        return new Keys(key, end);
    }

    /** Holds while the key has exactly this value. */
    public static Comparison valueIs(String key, String value) {
        return new Comparison(key, Column.VALUE, Sign.EQUAL, value);
    }

    /** Holds while the key was last written at this position; 0: it does not exist. */
    public static Comparison writtenAt(String key, long position) {
        return new Comparison(key, Column.MODIFIED, Sign.EQUAL, position);
    }

    /** Holds while the key was written this often since it was created; 0: it does not exist. */
    public static Comparison versionIs(String key, long version) {
        return new Comparison(key, Column.VERSION, Sign.EQUAL, version);
    }

    /** Holds while the key does not exist. */
    public static Comparison absent(String key) {
        return versionIs(key, 0);
    }

    /** Holds while the key exists. */
    public static Comparison present(String key) {
        return new Comparison(key, Column.VERSION, Sign.GREATER, 0L);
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
                    Sign.of(list.get(2)),
                    list.get(3),
                    list.size() == 5 ? (String) list.get(4) : null);
        }
        throw new IllegalArgumentException(json + " is no comparison, such as [\"k\", \"version\", \"=\", 3]");
    }

    List<Object> json() {
        String name = column.name().toLowerCase(Locale.ROOT);
        return end == null ? List.of(key, name, sign.text, operand) : List.of(key, name, sign.text, operand, end);
    }

    /** Whether it holds for what there is of its {@link #keys}. */
    public boolean holdsForAll(List<Entry> entries) {
        return entries.isEmpty() ? holds(null) : entries.stream().allMatch(this::holds);
    }

    /** Whether it holds for what the key has; null for nothing. */
    public boolean holds(@Nullable Entry entry) {
        return switch (column) {
            case VALUE ->
                entry != null
                        && entry.value() != null
                        && sign.holds(entry.value().compareTo((String) operand));
            case VERSION -> holds(entry == null ? 0 : entry.version());
            case CREATED -> holds(entry == null ? 0 : entry.created());
            case MODIFIED -> holds(entry == null ? 0 : entry.modified());
            case KEY -> throw new IllegalStateException("keys are not compared");
        };
    }

    private boolean holds(long number) {
        return sign.holds(Long.compare(number, (Long) operand));
    }

    @Override
    public String toString() {
        return column.name().toLowerCase(Locale.ROOT) + " of " + keys() + " " + sign.text + " "
                + Entry.shortened(operand.toString());
    }

    /** How the key's value or number must stand to the operand. */
    public enum Sign {
        EQUAL("="),
        NOT_EQUAL("!="),
        GREATER(">"),
        LESS("<");

        private final String text;

        Sign(String text) {
            this.text = text;
        }

        private static Sign of(@Nullable Object text) {
            for (Sign sign : values()) {
                if (sign.text.equals(text)) {
                    return sign;
                }
            }
            throw new IllegalArgumentException("'" + text + "' is none of =, !=, >, <");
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
