package io.schism.checkers.history;

import java.util.Map;

/**
 * How a history file is read. Immutable.
 *
 * @param tolerateTornEnd whether a last line of {@code .jsonl} that has no newline and cannot be read is left out and
 *     reported, as a killed run leaves it; anything else that is malformed stays an error
 * @param independentTuples whether the value {@code [k v]} of a client's operation is split into key and value, as in
 *     {@code jepsen.independent}
 * @param order what determines the order of operations
 * @param renames new names of client operations and transaction steps, by their names in the file
 */
public record HistoryOptions(
        boolean tolerateTornEnd, boolean independentTuples, Order order, Map<String, String> renames) {
    /** The source of the order of operations. */
    public enum Order {
        /** The lines, unless the timestamps clearly contradict them. */
        AUTO,
        /** The lines; timestamps are ignored. */
        LINES,
        /** The timestamps. */
        TIME
    }

    public HistoryOptions {
        renames = Map.copyOf(renames);
    }

    /** Returns the defaults: a torn end is an error, tuples stay values, {@link Order#AUTO}, no renames. */
    public static HistoryOptions ofDefaults() {
        return new HistoryOptions(false, false, Order.AUTO, Map.of());
    }

    /** Returns a copy that tolerates a torn end, or does not. */
    public HistoryOptions withTolerateTornEnd(boolean tolerate) {
        return new HistoryOptions(tolerate, independentTuples, order, renames);
    }

    /** Returns a copy that splits tuples, or does not. */
    public HistoryOptions withIndependentTuples(boolean split) {
        return new HistoryOptions(tolerateTornEnd, split, order, renames);
    }

    /** Returns a copy with another source of order. */
    public HistoryOptions withOrder(Order source) {
        return new HistoryOptions(tolerateTornEnd, independentTuples, source, renames);
    }

    /** Returns a copy that renames operations, from each key to its value. */
    public HistoryOptions withRenames(Map<String, String> names) {
        return new HistoryOptions(tolerateTornEnd, independentTuples, order, names);
    }
}
