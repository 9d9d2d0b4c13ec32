package io.schism.checkers.spi.availability;

import static io.schism.checkers.spi.availability.CompletionTimes.MIN_IDLE_NANOS;

import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.GeneratedCall;
import io.schism.checkers.spi.liveness.Attempt;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Finds the times at which writes were available. An outage lasts from one applied write to the next.
 *
 * <p>A {@linkplain Attempt#declined declined} write proves nothing, because a node can decline it from a stale copy.
 * But while a lock is held, every write is declined, and that is no outage. So a declined write interrupts an outage
 * only if nothing contradicts it: neither its own node nor a majority of the nodes was stuck at that time. A node is
 * stuck from its first to its last failed write of the outage, and while it keeps a write waiting. A write that has no
 * precondition is never declined: if it is rejected, it has failed. Of a user's write, its model says that.
 *
 * <p>A declined write is decided after 30 s at the latest, from what is known by then. Not thread-safe.
 */
final class ServedWrites {
    /** Half the age at which {@link CompletionTimes} thins out its times, so that none arrives after that. */
    private static final long MAX_UNDECIDED_NANOS = Duration.ofSeconds(30).toNanos();

    private final Function<Operation, String> nodeOf;
    private final Consumer<Operation> served;
    private final Set<String> nodes = new HashSet<>();
    private final Map<Integer, Operation> pending = new HashMap<>();

    // What has happened since the last applied write.
    private final Deque<Operation> declined = new ArrayDeque<>();
    private final Map<String, Stuck> failures = new HashMap<>();
    private final List<Stuck> waits = new ArrayList<>();
    private long since = -1;

    private long excused;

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

    /** Creates an empty record, which passes the completions of served writes to {@code served} in order. */
    ServedWrites(Function<Operation, String> nodeOf, Consumer<Operation> served) {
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
        if (attempt.declined() && attempt.progressed() && !isUnconditional(invocation)) {
            declined.add(event);
            if (time - attempt.start() >= MIN_IDLE_NANOS) {
                waitOf(invocation, time).ifPresent(waits::add);
            }
        } else if (attempt.ok()) {
            endOutage(time);
            served.accept(event);
        } else if (!event.unasked()) {
            boolean redirects = event.errorKind() == ErrorKind.NOT_LEADER;
            failures.merge(node, new Stuck(node, attempt.start(), time, redirects), Stuck::merge);
        }
        pending.remove(event.process());
        if (!declined.isEmpty() && time - declined.getFirst().time() > MAX_UNDECIDED_NANOS) {
            decideUntil(time - MAX_UNDECIDED_NANOS / 2, time);
        }
    }

    private static boolean isUnconditional(Operation invocation) {
        return GeneratedCall.of(invocation.value())
                .filter(GeneratedCall::unconditional)
                .isPresent();
    }

    /** Returns the number of declined writes that have counted as served. */
    long excused() {
        return excused;
    }

    /** Returns the number of declined writes and waits that are retained. */
    int retained() {
        return declined.size() + waits.size();
    }

    /** Decides all declined writes. Called when a write is applied, and at the end of the run. */
    void endOutage(long time) {
        decideUntil(Long.MAX_VALUE, time);
        failures.clear();
        waits.clear();
        since = time;
    }

    /** Decides which of the writes that were declined up to a limit count as served. */
    private void decideUntil(long limit, long now) {
        if (declined.isEmpty()) {
            return;
        }
        List<Stuck> stuck = new ArrayList<>(waits);
        pending.values().forEach(invocation -> waitOf(invocation, now).ifPresent(stuck::add));
        stuck.replaceAll(wait -> wait.to - wait.from < MIN_IDLE_NANOS ? wait : wait.extend(since, now));
        failures.values().forEach(period -> stuck.add(period.extend(since, now)));
        while (!declined.isEmpty() && declined.getFirst().time() <= limit) {
            Operation completion = declined.removeFirst();
            if (!isContradicted(completion, stuck)) {
                excused++;
                served.accept(completion);
            }
        }
        waits.removeIf(wait -> wait.to <= limit);
    }

    private Optional<Stuck> waitOf(Operation invocation, long until) {
        return new Attempt(invocation, null, until).blocking()
                ? Optional.empty()
                : Optional.of(new Stuck(nodeOf.apply(invocation), invocation.time(), until, false));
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
