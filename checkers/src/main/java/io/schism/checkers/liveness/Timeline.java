package io.schism.checkers.liveness;

import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** The times of a history at which faults were active, clients were idle and operations succeeded, in nanoseconds. */
final class Timeline {
    /**
     * The shortest time without a pending operation that counts as idle, in nanoseconds. Shorter pauses come from the
     * clients' rate limit.
     */
    private static final long IDLE = Duration.ofSeconds(3).toNanos();

    /** Jepsen's conventional names for operations that end a fault. */
    private static final Pattern HEALS = Pattern.compile("(stop|heal|resume)(-.*)?");

    private final List<FaultPeriod> faults;
    private final Intervals idle = new Intervals();
    private final long[] successes;
    private final long busy;

    /**
     * The start of the time span of the nemesis operations that are in another tool's format, which {@link FaultPeriod}
     * cannot parse. {@code foreignTo} is its end. The span is empty if there are no such operations.
     */
    private long foreignFrom = Long.MAX_VALUE;

    private long foreignTo;

    Timeline(History history, List<Attempt> attempts) {
        faults = FaultPeriod.in(history);
        successes = attempts.stream()
                .filter(Attempt::ok)
                .mapToLong(Attempt::end)
                .sorted()
                .toArray();
        long first = attempts.stream().mapToLong(Attempt::start).min().orElse(0);
        long last = first;
        for (Attempt attempt : attempts.stream()
                .sorted(Comparator.comparingLong(Attempt::start))
                .toList()) {
            if (attempt.start() - last >= IDLE) {
                idle.add(last, attempt.start());
            }
            last = Math.max(last, attempt.end());
        }
        busy = idle.uncovered(first, last);
        for (Operation operation : history.operations()) {
            if (!operation.ofClient()
                    && !(operation.value() instanceof Map<?, ?> value && value.containsKey("phase"))) {
                foreignFrom = Math.min(foreignFrom, operation.time());
                foreignTo = HEALS.matcher(operation.f()).matches() ? operation.time() : last;
            }
        }
    }

    /** Returns the total time during which clients were sending requests, excluding idle periods. */
    long busy() {
        return busy;
    }

    OptionalLong firstFault() {
        return faults.stream().mapToLong(FaultPeriod::from).min();
    }

    /** Returns the time of the first success at or after {@code time}, or {@link Long#MAX_VALUE}. */
    long nextSuccess(long time) {
        int found = Arrays.binarySearch(successes, time);
        int index = found >= 0 ? found : -found - 1;
        return index < successes.length ? successes[index] : Long.MAX_VALUE;
    }

    /**
     * Returns the times at which no progress is expected: while clients are idle, during faults, and during recovery.
     *
     * @param restart the maximum time to wait, after a fault is healed, for the first success of any kind
     * @param recovery the additional time allowed after that success, or after the wait ends
     */
    Intervals excused(Duration restart, Duration recovery) {
        Intervals excused = new Intervals();
        excused.addAll(idle);
        faults.forEach(fault -> excused.add(fault.from(), recovered(fault.to(), restart, recovery)));
        excused.add(foreignFrom, recovered(foreignTo, restart, recovery));
        return excused;
    }

    private long recovered(long healed, Duration restart, Duration recovery) {
        return Math.min(nextSuccess(healed), healed + restart.toNanos()) + recovery.toNanos();
    }
}
