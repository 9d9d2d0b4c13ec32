package io.schism.checkers.spi.availability;

import static io.schism.checkers.spi.availability.CompletionTimes.MIN_IDLE_NANOS;

import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.liveness.Attempt;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Finds the times at which writes were available. An outage lasts from one applied write to the next.
 *
 * <p>A {@linkplain Attempt#declined declined} write proves nothing, because a node can decline it from a stale copy.
 * But while a lock is held, every write is declined, and that is no outage. So a declined write interrupts an outage
 * only if nothing contradicts it: neither its own node nor a majority of the nodes was stuck at that time. A node is
 * stuck from its first to its last failed write of the outage, and while it keeps a write waiting. Not thread-safe.
 */
final class ServedWrites {
    private final Function<Operation, String> nodeOf;
    private final LongConsumer served;
    private final Set<String> nodes = new HashSet<>();
    private final Map<Integer, Operation> pending = new HashMap<>();

    // What has happened since the last applied write.
    private final List<Operation> declined = new ArrayList<>();
    private final Map<String, Stuck> failures = new HashMap<>();
    private final List<Stuck> waits = new ArrayList<>();
    private long since = -1;

    /**
     * A period in which a node did not serve writes, in nanoseconds.
     *
     * @param redirects whether it only said that it is not the leader, as a healthy follower may
     */
    private record Stuck(String node, long from, long to, boolean redirects) {
        Stuck merge(Stuck later) {
            return new Stuck(node, Math.min(from, later.from), later.to, redirects && later.redirects);
        }

        /** Extends the period to each end of the outage that is too close for a pause in between. */
        Stuck extend(long start, long end) {
            return new Stuck(
                    node,
                    from - start < MIN_IDLE_NANOS ? start : from,
                    end - to < MIN_IDLE_NANOS ? end : to,
                    redirects);
        }
    }

    /** Creates an empty record, which passes the times to {@code served} in order. */
    ServedWrites(Function<Operation, String> nodeOf, LongConsumer served) {
        this.nodeOf = nodeOf;
        this.served = served;
    }

    /** Consumes the invocation or the completion of a write. */
    void accept(Operation invocation, Operation event) {
        long time = event.time();
        String node = nodeOf.apply(invocation);
        if (event.type() == Operation.Type.INVOKE) {
            since = since < 0 ? time : since;
            nodes.add(node);
            pending.put(event.process(), event);
            return;
        }
        Attempt attempt = new Attempt(invocation, event, time);
        if (attempt.declined()) {
            declined.add(event);
            if (time - attempt.start() >= MIN_IDLE_NANOS) {
                addWait(invocation, time);
            }
        } else if (attempt.ok()) {
            endOutage(time);
            served.accept(time);
        } else if (!event.unasked()) {
            boolean redirects = event.errorKind() == ErrorKind.NOT_LEADER;
            failures.merge(node, new Stuck(node, attempt.start(), time, redirects), Stuck::merge);
        }
        pending.remove(event.process());
    }

    /** Decides which declined writes count as served. Called when a write is applied, and at the end of the run. */
    void endOutage(long time) {
        if (!declined.isEmpty()) {
            pending.values().forEach(invocation -> addWait(invocation, time));
            List<Stuck> stuck = new ArrayList<>();
            waits.forEach(wait -> stuck.add(wait.to - wait.from < MIN_IDLE_NANOS ? wait : wait.extend(since, time)));
            failures.values().forEach(period -> stuck.add(period.extend(since, time)));
            for (Operation completion : declined) {
                if (!isContradicted(completion, stuck)) {
                    served.accept(completion.time());
                }
            }
        }
        declined.clear();
        failures.clear();
        waits.clear();
        since = time;
    }

    private void addWait(Operation invocation, long until) {
        if (!new Attempt(invocation, null, until).blocking()) {
            waits.add(new Stuck(nodeOf.apply(invocation), invocation.time(), until, false));
        }
    }

    private boolean isContradicted(Operation completion, List<Stuck> stuck) {
        Set<String> stuckNodes = new HashSet<>();
        for (Stuck period : stuck) {
            if (period.from <= completion.time() && completion.time() < period.to) {
                if (period.node.equals(nodeOf.apply(completion))) {
                    return true;
                } else if (!period.redirects) {
                    stuckNodes.add(period.node);
                }
            }
        }
        return 2 * stuckNodes.size() > nodes.size();
    }
}
