package io.schism.checkers.spi.liveness;

import io.schism.checkers.history.Operation;
import io.schism.checkers.history.PendingInvocations;
import io.schism.checkers.spi.history.OperationKind;
import io.schism.checkers.spi.progress.Liveness;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * Finds the requests to which no node has responded lately, whether or not a fault is active. {@link Liveness} cannot
 * tell such an outage from the effect of frequent faults, so a run tries these requests again after healing. A
 * rejection counts as a response, except that a {@linkplain Attempt#declined declined} conditional write does not stand
 * in for the workload's unconditional ones. Requests that block by design are ignored. Thread-safe.
 */
public final class Outages {
    private static final int MIN_FAILURES = 5;

    private final IntFunction<String> nodeOf;
    private final PendingInvocations pending = new PendingInvocations();
    private final Set<Requests> served = EnumSet.noneOf(Requests.class);
    private final Map<Requests, Streak> streaks = new EnumMap<>(Requests.class);
    private boolean hasUnconditionalWrites;

    /** A class of requests, from the widest to the narrowest. */
    public enum Requests {
        ALL("request"),
        WRITES("write"),
        READS("read");

        private final String noun;

        Requests(String noun) {
            this.noun = noun;
        }

        /** Returns the name of one such request. */
        public String noun() {
            return noun;
        }
    }

    /**
     * The failures since the last response.
     *
     * @param nodes the nodes to which the requests were sent
     * @param lastError how the last one ended, such as {@code ended with "timeout"}
     */
    public record Outage(Duration duration, long failures, Set<String> nodes, String lastError) {}

    private static final class Streak {
        final long from;
        final Set<String> nodes = new HashSet<>();
        Attempt last;
        long failures;

        Streak(Attempt first) {
            from = first.start();
            last = first;
        }
    }

    /** Creates an empty record; {@code nodeOf} returns the node to which a process is connected. */
    public Outages(IntFunction<String> nodeOf) {
        this.nodeOf = nodeOf;
    }

    /** Returns an empty record for more requests of the same workload. */
    public synchronized Outages forProbe() {
        Outages probe = new Outages(nodeOf);
        probe.hasUnconditionalWrites = hasUnconditionalWrites;
        return probe;
    }

    /** Consumes the next operation of the history. */
    public synchronized void accept(Operation operation) {
        if (!operation.ofClient()) {
            return;
        }
        Operation invocation = pending.pair(operation);
        Attempt attempt = new Attempt(invocation, operation, operation.time());
        if (operation.type() == Operation.Type.INVOKE || operation.unasked() || attempt.blocking()) {
            return;
        }
        add(Requests.ALL, attempt);
        if (attempt.writes()) {
            boolean unconditional = OperationKind.isUnconditionalWrite(invocation);
            hasUnconditionalWrites |= unconditional;
            if (unconditional || !hasUnconditionalWrites || !attempt.declined()) {
                add(Requests.WRITES, attempt);
            }
        } else if (attempt.reads()) {
            add(Requests.READS, attempt);
        }
    }

    private void add(Requests requests, Attempt attempt) {
        if (attempt.served() || attempt.rejected()) {
            served.add(requests);
            streaks.remove(requests);
            return;
        }
        Streak streak = streaks.computeIfAbsent(requests, first -> new Streak(attempt));
        streak.nodes.add(nodeOf.apply(attempt.invocation().process()));
        streak.last = attempt;
        streak.failures++;
    }

    /** Returns whether a node has ever responded to such a request. */
    public synchronized boolean everServed(Requests requests) {
        return served.contains(requests);
    }

    /** Returns the outage that lasts until now, if it has too many failures to be explained by chance. */
    public synchronized Optional<Outage> current(Requests requests) {
        return Optional.ofNullable(streaks.get(requests))
                .filter(streak -> streak.failures >= MIN_FAILURES)
                .map(streak -> new Outage(
                        Duration.ofNanos(streak.last.end() - streak.from),
                        streak.failures,
                        Set.copyOf(streak.nodes),
                        streak.last.error()));
    }
}
