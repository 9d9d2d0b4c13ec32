package io.schism.checkers.spi.availability;

import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.PendingInvocations;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.checkers.spi.history.OperationKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The times at which client operations succeeded and completed, collected one operation at a time. Ignores operations
 * that neither read nor write data, such as watch polls. Not thread-safe.
 *
 * <p>Times that are older than a minute are thinned out to those that describe the faults known by then. A fault is
 * recorded when its injection ends, so the metrics are exact unless an injection takes longer than that.
 */
final class CompletionTimes {
    private static final long HORIZON_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int OPERATIONS_BETWEEN_CLEANUPS = 1 << 15;

    /**
     * The shortest time without a request in flight that counts as idle, in nanoseconds. Shorter pauses come from the
     * clients' rate limit. Idle time does not count as downtime, so treating those pauses as idle would hide an outage
     * in which the system rejects requests quickly.
     */
    static final long MIN_IDLE_NANOS = 1_000_000_000;

    private final PendingInvocations pending = new PendingInvocations();
    private final FaultTimeline timeline = new FaultTimeline();
    /** The intervals with no request in flight, such as before the final reads. They are not downtime. */
    private final List<Interval> idle = new ArrayList<>();

    private final EventTimes ok = new EventTimes();
    private final EventTimes completed = new EventTimes();
    private final ErrorRate errors = new ErrorRate();
    private final List<Unavailability.Tracker> kinds;
    private long first = -1;
    private long last = -1;
    private long latest;
    private long operations;
    private int pendingCount;
    private boolean timed = true;

    /** Creates an empty collection. {@code nodes} maps a process to its node, or to null if that is unknown. */
    CompletionTimes(IntFunction<@Nullable String> nodes) {
        Function<Operation, String> nodeOf = event -> Objects.requireNonNullElse(nodes.apply(event.process()), "");
        this.kinds = List.of(
                new Unavailability.Tracker(OperationKind.READ, nodeOf),
                new Unavailability.Tracker(OperationKind.WRITE, nodeOf));
    }

    /** Consumes the next operation. */
    void accept(Operation operation) {
        timed &= operation.time() >= 0;
        if (!timed) {
            return;
        }
        latest = Math.max(latest, operation.time());
        if (!operation.ofClient()) {
            timeline.accept(operation);
            return;
        }
        Operation invocation = pending.pair(operation);
        OperationKind kind = OperationKind.of(invocation);
        if (kind == OperationKind.BOOKKEEPING) {
            return;
        }
        add(invocation, operation);
        if (!OperationKind.isLocalRead(invocation)) {
            for (int i = 0; i < kinds.size(); i++) {
                kinds.get(i).accept(invocation, operation, kind, first);
            }
        }
        if (++operations % OPERATIONS_BETWEEN_CLEANUPS == 0) {
            thinOut(latest - HORIZON_NANOS);
        }
    }

    private void add(Operation invocation, Operation operation) {
        first = first < 0 ? operation.time() : first;
        if (operation.type() == Operation.Type.INVOKE) {
            if (pendingCount == 0 && last >= 0 && operation.time() - last >= MIN_IDLE_NANOS) {
                idle.add(new Interval(last, operation.time()));
            }
            pendingCount++;
        } else {
            pendingCount--;
            completed.add(operation.time());
            if (operation.errorKind() != ErrorKind.NOT_LEADER) { // a follower that does not forward is healthy
                errors.add(invocation.time(), operation.time(), operation.unserved());
            }
        }
        if (operation.type() == Operation.Type.OK) {
            ok.add(operation.time());
        }
        last = Math.max(last, operation.time());
    }

    private void thinOut(long horizon) {
        List<FaultPeriod> faults = faults();
        NavigableSet<Long> boundaries = new TreeSet<>();
        faults.forEach(fault -> boundaries.addAll(List.of(fault.from(), fault.to())));
        List<EventTimes> all = new ArrayList<>(List.of(ok, completed));
        kinds.forEach(tracker -> all.addAll(tracker.allTimes()));
        all.forEach(times -> times.thinOut(horizon, boundaries));
        errors.settle(horizon, faults);
    }

    /** Ends the history, and returns the {@link ErrorRate}. Call once. */
    @Nullable Double errorsWithoutFault() {
        pending.remaining().stream()
                .filter(invocation -> OperationKind.of(invocation) != OperationKind.BOOKKEEPING)
                .forEach(invocation -> errors.add(invocation.time(), Long.MAX_VALUE, true));
        errors.settle(Long.MAX_VALUE, faults());
        return errors.rate();
    }

    /** Returns whether every operation has a timestamp. If not, the other methods are meaningless. */
    boolean timed() {
        return timed;
    }

    List<FaultPeriod> faults() {
        timeline.advanceTo(latest);
        return timeline.periods();
    }

    /** Returns the unavailability of reads and of writes, omitting a kind that the history lacks. */
    List<Unavailability> unavailability() {
        return kinds.stream()
                .flatMap(tracker -> tracker.result(run(), idle).stream())
                .toList();
    }

    /** Returns the interval from the first to the last client operation. */
    Interval run() {
        return new Interval(Math.max(0, first), Math.max(0, last));
    }

    /** Returns the times of all successes. */
    EventTimes ok() {
        return ok;
    }

    /** Returns the times of all completions, with any outcome. */
    EventTimes completed() {
        return completed;
    }

    /** Returns the number of declined writes that counted as served. Call after {@link #unavailability}. */
    long declinedWritesServed() {
        return kinds.stream().mapToLong(Unavailability.Tracker::excused).sum();
    }

    /** A time interval, in nanoseconds since the start of the run. */
    record Interval(long from, long to) {
        static Interval of(FaultPeriod fault) {
            return new Interval(fault.from(), fault.to());
        }

        long length() {
            return to - from;
        }

        /** Returns the length of the overlap with another interval. */
        long overlap(Interval other) {
            return Math.max(0, Math.min(to, other.to) - Math.max(from, other.from));
        }

        /** Returns the parts of this interval that none of the others covers, in order. */
        List<Interval> without(List<Interval> others) {
            List<Interval> remainder = new ArrayList<>();
            long at = from;
            for (Interval other : others.stream()
                    .sorted(Comparator.comparingLong(Interval::from))
                    .toList()) {
                if (other.from > at) {
                    remainder.add(new Interval(at, Math.min(other.from, to)));
                }
                at = Math.max(at, other.to);
                if (at >= to) {
                    return remainder;
                }
            }
            remainder.add(new Interval(at, to));
            return remainder;
        }
    }
}
