package io.schism.checkers.history;

import java.util.Map;

/**
 * Options for reading a history file. Immutable.
 *
 * @param tolerateTornEnd whether to drop and report an unparsable, unterminated last line of a {@code .jsonl} file, as
 *     left by a killed run; any other malformed input is still an error
 * @param independentTuples whether to split the value {@code [k v]} of a client operation into key and value, as in
 *     {@code jepsen.independent}
 * @param order whether operations are ordered by line or by timestamp
 * @param renames new names of client operations and transaction steps, keyed by their names in the file
 * @param keepsDoubles whether {@code 2.0} in JSON stays a Double, as the client returned it; otherwise it equals {@code 2}
 */
public record HistoryOptions(
        boolean tolerateTornEnd,
        boolean independentTuples,
        Order order,
        Map<String, String> renames,
        boolean keepsDoubles) {
    /** Selects whether lines or timestamps determine the order of operations. */
    public enum Order {
        /** Uses line order, unless the timestamps clearly contradict it. */
        AUTO,
        /** Uses line order and ignores timestamps. */
        LINES,
        /** Uses timestamp order. */
        TIME
    }

    public HistoryOptions {
        renames = Map.copyOf(renames);
    }

    /**
     * Returns the defaults: an incomplete last line is an error, tuples are not split, the order is {@link Order#AUTO},
     * nothing is renamed, and equal numbers are equal however they are spelled.
     */
    public static HistoryOptions ofDefaults() {
        return new HistoryOptions(false, false, Order.AUTO, Map.of(), false);
    }

    /** Returns a copy for a history that Schism recorded: its last line may be torn, and its numbers keep their types. */
    public HistoryOptions forOwnRun() {
        return new HistoryOptions(true, independentTuples, order, renames, true);
    }

    /** Returns a copy with the given {@code tolerateTornEnd}. */
    public HistoryOptions withTolerateTornEnd(boolean tolerate) {
        return new HistoryOptions(tolerate, independentTuples, order, renames, keepsDoubles);
    }

    /** Returns a copy with the given {@code independentTuples}. */
    public HistoryOptions withIndependentTuples(boolean split) {
        return new HistoryOptions(tolerateTornEnd, split, order, renames, keepsDoubles);
    }

    /** Returns a copy with the given {@code order}. */
    public HistoryOptions withOrder(Order source) {
        return new HistoryOptions(tolerateTornEnd, independentTuples, source, renames, keepsDoubles);
    }

    /** Returns a copy with the given {@code renames}, which map old operation names to new ones. */
    public HistoryOptions withRenames(Map<String, String> names) {
        return new HistoryOptions(tolerateTornEnd, independentTuples, order, names, keepsDoubles);
    }
}
