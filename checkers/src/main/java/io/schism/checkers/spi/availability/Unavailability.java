package io.schism.checkers.spi.availability;

import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.availability.CompletionTimes.Interval;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.OperationKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The periods in which no node served reads, or no node served writes. Times are in nanoseconds.
 *
 * <p>Any response serves a read, but a serializable read is ignored, because it needs no quorum. {@link ServedWrites}
 * decides which writes were served.
 *
 * @param responses when operations of this kind were served
 * @param run the interval from the first to the last event of a read or write
 * @param idle the pauses of at least one second that do not count as unavailability: either no read or write was
 *     pending, or no operation of this kind was pending while the cluster served the other kind
 * @param byNode the {@code responses} of each node that was sent an operation of this kind
 * @param byF the {@code responses} of each function
 */
record Unavailability(
        OperationKind kind,
        EventTimes responses,
        Interval run,
        List<Interval> idle,
        Map<String, EventTimes> byNode,
        Map<String, EventTimes> byF) {
    /** Measures the unavailability of reads or of writes, one operation at a time. Not thread-safe. */
    static final class Tracker {
        private final EventTimes responses = new EventTimes();
        private final Map<String, EventTimes> byNode = new HashMap<>();
        private final Map<String, EventTimes> byF = new HashMap<>();
        private final Function<Operation, String> nodeOf;
        private final OperationKind kind;
        private final List<Interval> idle = new ArrayList<>();
        private final ServedWrites writes;
        /** Each node on its own, so that the writes of another do not excuse those that it declines. */
        private final Map<String, ServedWrites> writesByNode = new HashMap<>();

        private final Function<String, ServedWrites> newNode;

        private int pendingCount;
        private long quietSince = -1;
        private boolean otherKindServed;

        Tracker(OperationKind kind, Function<Operation, String> nodeOf) {
            this.kind = kind;
            this.nodeOf = nodeOf;
            this.writes = new ServedWrites(nodeOf, this::serve);
            this.newNode = node -> new ServedWrites(nodeOf, this::serveAtNode);
        }

        private void serve(Operation completion) {
            responses.add(completion.time());
            timesOf(byF, completion.f()).add(completion.time());
        }

        private void serveAtNode(Operation completion) {
            timesOf(byNode, nodeOf.apply(completion)).add(completion.time());
        }

        private static EventTimes timesOf(Map<String, EventTimes> parts, String name) {
            return parts.computeIfAbsent(name, _ -> new EventTimes());
        }

        /** Returns every series of times that this tracker records. */
        List<EventTimes> allTimes() {
            List<EventTimes> all = new ArrayList<>(List.of(responses));
            all.addAll(byNode.values());
            all.addAll(byF.values());
            return all;
        }

        /** Returns the number of declined writes that counted as served. Complete only after {@link #result}. */
        long excused() {
            return writes.excused();
        }

        /** Consumes an event of a read or write that needs a quorum, in a run that began at {@code runStart}. */
        void accept(Operation invocation, Operation event, OperationKind eventKind, long runStart) {
            quietSince = quietSince < 0 ? runStart : quietSince;
            if (eventKind != kind) {
                otherKindServed |= isResponse(event);
                return;
            }
            if (kind == OperationKind.WRITE) {
                writes.accept(invocation, event);
                writesByNode.computeIfAbsent(nodeOf.apply(invocation), newNode).accept(invocation, event);
            } else if (isResponse(event)) {
                serve(event);
                serveAtNode(event);
            }
            if (event.type() == Operation.Type.INVOKE) {
                if (isIdleUntil(event.time())) {
                    idle.add(new Interval(quietSince, event.time()));
                }
                byNode.computeIfAbsent(nodeOf.apply(event), node -> new EventTimes());
                byF.computeIfAbsent(event.f(), f -> new EventTimes());
                pendingCount++;
            } else {
                pendingCount--;
                quietSince = event.time();
                otherKindServed = false;
            }
        }

        private boolean isIdleUntil(long time) {
            return pendingCount == 0 && otherKindServed && time - quietSince >= CompletionTimes.MIN_IDLE_NANOS;
        }

        /** Returns empty if there was no operation of this kind. {@code allIdle} is when no client was active. */
        Optional<Unavailability> result(Interval run, List<Interval> allIdle) {
            writes.endOutage(run.to());
            writesByNode.values().forEach(node -> node.endOutage(run.to()));
            List<Interval> pauses = new ArrayList<>(allIdle);
            pauses.addAll(idle);
            if (isIdleUntil(run.to())) {
                pauses.add(new Interval(quietSince, run.to()));
            }
            List<Interval> merged = run.without(run.without(pauses));
            return byF.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Unavailability(kind, responses, run, merged, byNode, byF));
        }
    }

    private static boolean isResponse(Operation event) {
        return event.type() == Operation.Type.OK
                || (event.type() == Operation.Type.FAIL
                        && event.error() != null
                        && !event.unserved()
                        && !event.unasked()
                        && !event.unexpected());
    }

    /** Returns the unavailability of one node or function, given its responses. */
    Unavailability of(EventTimes part) {
        return new Unavailability(kind, part, run, idle, Map.of(), Map.of());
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
        if (fault.healed() == null || fault.to() > run.to()) {
            return Outage.NEVER;
        }
        long recoveryNanos = EventTimes.lengthExcludingIdle(new Interval(fault.to(), next < 0 ? run.to() : next), idle);
        return next < 0 && recoveryNanos > 0 ? Outage.NEVER : recoveryNanos;
    }
}
