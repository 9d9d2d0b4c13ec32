package io.schism.checkers.linear;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.Texts;
import io.schism.checkers.spi.history.Literal;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/** Says what has kept the calls on a key from a verdict, and what to record differently. */
record Difficulty(Calls calls, Object initial) {
    private static final int MAX_VALUE_LENGTH = 40;

    /** Returns the cause and its remedy for the calls as a whole. */
    String describe() {
        int open = 0;
        int peak = 0;
        for (int event : calls.events()) {
            open += !calls.ok(event >> 1) ? 0 : (event & 1) == 0 ? 1 : -1;
            peak = Math.max(peak, open);
        }
        return remedy(peak, calls.distinctIndeterminate(Calls.NEVER));
    }

    /**
     * Returns how far a search came and what was open there, in parentheses, followed by the cause and its remedy.
     *
     * @param verified the history index before which all completions are known to be linearizable
     */
    String describe(int verified) {
        int invoked = calls.invokedBefore(verified);
        long returned = IntStream.range(0, invoked)
                .filter(call -> calls.returned(call) < verified)
                .count();
        long indeterminate =
                IntStream.range(0, invoked).filter(call -> !calls.ok(call)).count();
        long distinct = calls.distinctIndeterminate(verified);
        long concurrent = invoked - returned - indeterminate;
        return String.format(
                Locale.ROOT,
                "(verified the first %,d of %s; at that point, %,d were concurrent, and %,d indeterminate ones"
                        + " with %s could still take effect); %s",
                returned,
                Formats.count(IntStream.range(0, calls.size()).filter(calls::ok).count(), "ok operation"),
                concurrent,
                indeterminate,
                Formats.count(distinct, "distinct argument"),
                isSequential(concurrent, distinct) ? describe() : remedy(concurrent, distinct));
    }

    /** A register or a queue needs no search at all if its values are unique. */
    private Optional<String> repetition() {
        return Copies.of(calls, initial).map(copies -> {
            Copies.Value worst = copies.values().stream()
                    .max(Comparator.comparingInt(value -> value.sources().size()))
                    .orElseThrow();
            Object value = worst.token() instanceof Optional<?> held ? held.orElse(null) : worst.token();
            long updates = worst.sources().stream()
                    .filter(source -> source != Copies.INITIAL)
                    .count();
            return Texts.truncate(Literal.of(value), MAX_VALUE_LENGTH)
                    + (updates < worst.sources().size() ? " is in the initial state and" : "")
                    + (copies.overwrite() ? " is written " : " is enqueued ")
                    + Formats.count(updates, "time")
                    + ", and only repeated values need a search, so make each value unique, also in a retry";
        });
    }

    /** Each concurrent call, and each distinct indeterminate one, can double the search. */
    private String remedy(long concurrent, long distinctIndeterminate) {
        if (isSequential(concurrent, distinctIndeterminate)) {
            return "no operations overlap, so only the limit needs to be higher";
        }
        return repetition()
                .orElse(
                        concurrent > 1 && concurrent >= distinctIndeterminate
                                ? "the concurrency makes it hard, so use fewer clients on each key"
                                : "the indeterminate operations make it hard, so record definite failures as fail, and"
                                        + " move to a new key every few hundred operations");
    }

    private static boolean isSequential(long concurrent, long distinctIndeterminate) {
        return concurrent <= 1 && distinctIndeterminate == 0;
    }
}
