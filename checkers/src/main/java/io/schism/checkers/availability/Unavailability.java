package io.schism.checkers.availability;

import io.schism.checkers.availability.CompletionTimes.EventTimes;
import io.schism.checkers.availability.CompletionTimes.Interval;
import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.OperationKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The periods in which no node served reads, or no node served writes. Each period lasts from one response to the next.
 * Times are in nanoseconds.
 *
 * <p>A failed precondition counts as a response. A serializable read is ignored, because it needs no quorum.
 *
 * @param responses when operations of this kind were served
 * @param run the interval from the first to the last event of a read or write
 * @param idle the pauses of at least one second that do not count as unavailability: either no read or write was
 *     pending, or no operation of this kind was pending while the cluster served the other kind
 */
record Unavailability(OperationKind kind, EventTimes responses, Interval run, List<Interval> idle) {
    /**
     * Measures the unavailability of reads or of writes. Returns empty if the history has no operation of that kind.
     */
    static Optional<Unavailability> of(OperationKind kind, History history, CompletionTimes completionTimes) {
        EventTimes responses = new EventTimes();
        List<Interval> idle = new ArrayList<>(completionTimes.idle());
        boolean invoked = false;
        int pendingCount = 0;
        long quietSince = completionTimes.run().from();
        boolean otherKindServed = false;
        for (int i = 0; i < history.size(); i++) {
            Operation event = history.get(i);
            Operation invocation = CompletionTimes.invocation(history, i);
            OperationKind eventKind = event.ofClient() ? OperationKind.of(invocation) : OperationKind.BOOKKEEPING;
            if (eventKind == OperationKind.BOOKKEEPING || OperationKind.isLocalRead(invocation)) {
                continue;
            }
            if (eventKind != kind) {
                otherKindServed |= isResponse(event);
            } else if (event.type() == Operation.Type.INVOKE) {
                if (pendingCount == 0
                        && otherKindServed
                        && event.time() - quietSince >= CompletionTimes.MIN_IDLE_NANOS) {
                    idle.add(new Interval(quietSince, event.time()));
                }
                invoked = true;
                pendingCount++;
            } else {
                pendingCount--;
                quietSince = event.time();
                otherKindServed = false;
                if (isResponse(event)) {
                    responses.add(event.time());
                }
            }
        }
        Interval run = completionTimes.run();
        if (pendingCount == 0 && otherKindServed && run.to() - quietSince >= CompletionTimes.MIN_IDLE_NANOS) {
            idle.add(new Interval(quietSince, run.to()));
        }
        List<Interval> merged = run.without(run.without(idle));
        return invoked ? Optional.of(new Unavailability(kind, responses, run, merged)) : Optional.empty();
    }

    private static boolean isResponse(Operation event) {
        return event.type() == Operation.Type.OK
                || (event.type() == Operation.Type.FAIL
                        && event.error() != null
                        && !event.unserved()
                        && !event.unasked()
                        && !event.unexpected());
    }

    /** Returns the length of the longest unavailability within any of the given intervals, in nanoseconds. */
    long longest(List<Interval> intervals) {
        return intervals.stream()
                .mapToLong(interval -> responses.longestGapInside(interval, idle))
                .max()
                .orElse(0);
    }

    /** Returns the longest unavailability that overlaps a fault, including the recovery after it was healed. */
    long around(FaultPeriod fault) {
        return responses.longestGapOverlapping(Interval.of(fault), run, idle);
    }

    /**
     * Returns the time from healing the fault to the next response, or {@link Outage#NEVER} if the fault was not healed
     * or no response followed.
     */
    long recovery(FaultPeriod fault) {
        long next = responses.next(fault.to());
        if (!fault.healed() || fault.to() > run.to()) {
            return Outage.NEVER;
        }
        long recoveryNanos = EventTimes.lengthExcludingIdle(new Interval(fault.to(), next < 0 ? run.to() : next), idle);
        return next < 0 && recoveryNanos > 0 ? Outage.NEVER : recoveryNanos;
    }
}
