package io.schism.results.spi.viewer;

import java.util.ArrayList;
import java.util.List;

/**
 * The terms of a member's log entries. Immutable.
 *
 * @param runs the latest runs of entries with one term, in log order. The terms of earlier entries are unknown.
 * @param last the index of the last entry, or 0
 */
public record TermLog(List<Run> runs, long last) {
    static final TermLog EMPTY = new TermLog(List.of(), 0);

    private static final int MAX_RUNS = 12;

    /** The entries from an index up to the next run. Their term is 0 if it is unknown. */
    public record Run(long from, long term) {}

    public TermLog {
        runs = List.copyOf(runs.subList(Math.max(0, runs.size() - MAX_RUNS), runs.size()));
    }

    /** Returns the term of an entry, or 0 if it is unknown or there is no such entry. */
    public long termAt(long index) {
        long term = 0;
        for (Run run : runs) {
            term = run.from() <= index && index <= last ? run.term() : term;
        }
        return term;
    }

    /** Returns the log with this entry, which replaces a conflicting one and all that follow it. */
    TermLog with(long index, long term) {
        if (index < 1 || term < 1 || termAt(index) == term) {
            return this;
        }
        if (index <= last && termAt(index) == 0) {
            return this; // an entry of unknown term is no evidence of a conflict
        }
        List<Run> changed = new ArrayList<>(upTo(index - 1).runs());
        if (index > last + 1) {
            if (termAt(last) != term) {
                changed.addAll(List.of(new Run(last + 1, 0), new Run(index, term)));
            }
        } else if (termAt(index - 1) != term) {
            changed.add(new Run(index, term));
        }
        return new TermLog(changed, index);
    }

    /** Returns the log without the entries after an index. */
    TermLog upTo(long index) {
        return index >= last
                ? this
                : new TermLog(runs.stream().filter(run -> run.from() <= index).toList(), index);
    }
}
