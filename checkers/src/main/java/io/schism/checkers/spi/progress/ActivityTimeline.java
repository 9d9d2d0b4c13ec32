package io.schism.checkers.spi.progress;

import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.checkers.spi.liveness.Attempt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The times of a history at which faults were active, clients were idle and operations succeeded, in nanoseconds. Built
 * one operation at a time. Not thread-safe.
 */
final class ActivityTimeline {
    /**
     * The shortest time without a pending operation that counts as idle, in nanoseconds. Shorter pauses come from the
     * clients' rate limit.
     */
    private static final long IDLE = Duration.ofSeconds(3).toNanos();

    /** Jepsen's conventional names for operations that end a fault. */
    private static final Pattern HEALS = Pattern.compile("(stop|heal|resume)(-.*)?");

    /** How far a request extends the busy time past its end, so that only idle periods remain as gaps. */
    private static final long PADDING = IDLE - 1;

    private final List<Operation> nemesis = new ArrayList<>();
    private final FaultTimeline faults = new FaultTimeline();

    /** The successes just before and after each nemesis operation. */
    private final NavigableSet<Long> successes = new TreeSet<>();

    // The padded intervals of all requests. The one that is still growing is kept apart, because that is cheaper.
    private final Intervals requests = new Intervals();
    private long latestFrom;
    private long latestTo;

    private boolean awaitingSuccess;
    private long lastSuccess = Long.MIN_VALUE;
    private long end = -1;

    /** Consumes the next operation. */
    void accept(Operation operation) {
        end = Math.max(end, operation.time());
        faults.accept(operation);
        if (!operation.ofClient()) {
            nemesis.add(operation);
            successes.add(lastSuccess);
            awaitingSuccess = true;
        }
    }

    /** Consumes the next attempt, in order of completion. */
    void add(Attempt attempt) {
        long to = Math.max(attempt.start(), attempt.end()) + PADDING;
        if (attempt.start() >= latestFrom && attempt.start() < latestTo) {
            latestTo = Math.max(latestTo, to);
        } else {
            requests.add(latestFrom, latestTo);
            latestFrom = attempt.start();
            latestTo = to;
        }
        if (attempt.ok()) {
            lastSuccess = Math.max(lastSuccess, attempt.end());
            if (awaitingSuccess) {
                successes.add(attempt.end());
                awaitingSuccess = attempt.end() < nemesis.getLast().time();
            }
        }
    }

    /** Returns the latest time of any operation, or -1. */
    long end() {
        return end;
    }

    /** Returns the time of the latest success, or {@link Long#MIN_VALUE}. */
    long lastSuccess() {
        return lastSuccess;
    }

    private NavigableMap<Long, Long> requests() {
        requests.add(latestFrom, latestTo);
        return requests.asMap();
    }

    /** Returns the total time during which clients were sending requests, excluding idle periods. */
    long busy() {
        return requests().entrySet().stream()
                .mapToLong(period -> period.getValue() - PADDING - period.getKey())
                .sum();
    }

    OptionalLong firstFault() {
        return faults.periods().stream().mapToLong(FaultPeriod::from).min();
    }

    /** Returns the times at which no progress is expected: while clients are idle, and those of {@link #faults}. */
    Intervals excused(Duration restart, Duration recovery) {
        Intervals excused = faults(restart, recovery);
        NavigableMap<Long, Long> periods = requests();
        periods.forEach((from, to) -> {
            Long next = periods.higherKey(from);
            if (next != null) {
                excused.add(to - PADDING, next);
            }
        });
        return excused;
    }

    /**
     * Returns the times of faults and of the recovery from them.
     *
     * @param restart the maximum time to wait, after a fault is healed, for the first success of any kind
     * @param recovery the additional time allowed after that success, or after the wait ends
     */
    Intervals faults(Duration restart, Duration recovery) {
        Intervals excused = new Intervals();
        for (FaultPeriod fault : faults.periods()) {
            excused.add(fault.from(), recovered(fault.to(), restart, recovery));
        }
        // FaultTimeline cannot parse the nemesis operations of other tools, so their whole span counts as one fault.
        long lastRequest = requests().isEmpty() ? 0 : requests().lastEntry().getValue() - PADDING;
        long foreignFrom = Long.MAX_VALUE;
        long foreignTo = 0;
        for (Operation operation : nemesis) {
            if (FaultTimeline.Phase.of(operation).isEmpty()) {
                foreignFrom = Math.min(foreignFrom, operation.time());
                foreignTo = HEALS.matcher(operation.f()).matches() ? operation.time() : lastRequest;
            }
        }
        excused.add(foreignFrom, recovered(foreignTo, restart, recovery));
        return excused;
    }

    private long recovered(long healed, Duration restart, Duration recovery) {
        Long next = successes.ceiling(healed);
        long nextSuccess = next != null ? next : lastSuccess >= healed ? lastSuccess : Long.MAX_VALUE;
        return Math.min(nextSuccess, healed + restart.toNanos()) + recovery.toNanos();
    }
}
