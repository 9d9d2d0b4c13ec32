package io.schism.tune.internal;

import io.schism.api.system.timeouts.Timeouts;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The trials in which real leaders had a stall of one kind and length. Immutable.
 *
 * @param elections the number of trials that led to a new term
 */
public record InjectedStall(Kind kind, Duration length, int trials, int elections) {

    /** What stood still: the process, or only its fsyncs. */
    public enum Kind {
        PAUSE,
        FSYNC
    }

    /** Adds up the trials of equal stalls, in the order in which they first occur. Omits stalls without a trial. */
    static List<InjectedStall> totals(List<InjectedStall> stalls) {
        Map<List<Object>, InjectedStall> totals = new LinkedHashMap<>();
        stalls.forEach(stall -> totals.merge(List.of(stall.kind, stall.length), stall, InjectedStall::plus));
        return totals.values().stream().filter(stall -> stall.trials > 0).toList();
    }

    private InjectedStall plus(InjectedStall more) {
        return new InjectedStall(kind, length, trials + more.trials, elections + more.elections);
    }

    /** Returns the kind and the length, such as {@code pause of 500 ms}. */
    public String describe() {
        return (kind == Kind.PAUSE ? "pause" : "fsync") + " of " + Timeouts.format(length);
    }
}
