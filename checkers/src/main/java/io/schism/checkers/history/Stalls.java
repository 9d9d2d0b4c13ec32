package io.schism.checkers.history;

import java.util.List;

/**
 * The periods in which the harness itself did not run, for example after Ctrl-Z or in a long garbage collection.
 * Clients and proxies stop with it, so to the nodes a stall is a partition of every link. It is recorded as a
 * {@link FaultPeriod} that targets all nodes. A stall excuses missed deadlines, never safety violations. Times are in
 * nanoseconds. Immutable.
 *
 * @param periods the stalls in chronological order; they do not overlap
 */
public record Stalls(List<FaultPeriod> periods) {
    /** The fault family of a stall, in the history and in {@code faults.jsonl}. */
    public static final String FAMILY = "stall";

    public Stalls {
        periods = List.copyOf(periods);
    }

    /** Returns the stalls that a history records. */
    public static Stalls in(History history) {
        return new Stalls(
                FaultPeriod.in(history).stream().filter(Stalls::isStall).toList());
    }

    /** Returns whether the period is a stall rather than an injected fault. */
    public static boolean isStall(FaultPeriod period) {
        return period.family().equals(FAMILY);
    }

    /** Returns for how long the harness was stalled between two times. */
    public long nanosBetween(long from, long to) {
        return periods.stream()
                .mapToLong(stall -> Math.max(0, Math.min(to, stall.to()) - Math.max(from, stall.from())))
                .sum();
    }
}
