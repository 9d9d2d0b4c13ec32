package io.schism.checkers.spi.availability;

import io.schism.checkers.spi.history.FaultPeriod;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The fraction of calls that no node served, among those that overlap no fault. Not thread-safe. */
final class ErrorRate {
    /** The grace period after a fault during which errors are still attributed to it, in nanoseconds. */
    private static final long GRACE_PERIOD_NANOS = 2_000_000_000;
    /** The minimum sample size for an error rate. With fewer calls, a single error would exceed 1%. */
    private static final int MIN_CALLS = 100;

    private record Call(long start, long end, boolean unserved) {}

    /** The calls that a fault may still turn out to overlap, in order of completion. */
    private final Deque<Call> recent = new ArrayDeque<>();

    private long calls;
    private long unserved;

    void add(long start, long end, boolean wasUnserved) {
        recent.add(new Call(start, end, wasUnserved));
    }

    /** Counts the calls that completed by the horizon, given all faults that began by then. */
    void settle(long horizon, List<FaultPeriod> faults) {
        long earliest = recent.stream().mapToLong(Call::start).min().orElse(0);
        List<FaultPeriod> near = faults.stream()
                .filter(fault -> fault.to() + GRACE_PERIOD_NANOS > earliest)
                .toList();
        while (!recent.isEmpty() && recent.element().end <= horizon) {
            Call call = recent.remove();
            if (near.stream()
                    .allMatch(fault -> call.end < fault.from() || call.start >= fault.to() + GRACE_PERIOD_NANOS)) {
                calls++;
                unserved += call.unserved ? 1 : 0;
            }
        }
    }

    /** Returns the rate among the settled calls, from 0 to 1, or null if there are too few. */
    @Nullable Double rate() {
        return calls < MIN_CALLS ? null : (Double) ((double) unserved / calls);
    }
}
