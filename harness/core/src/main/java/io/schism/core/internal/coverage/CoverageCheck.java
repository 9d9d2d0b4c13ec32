package io.schism.core.internal.coverage;

import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.PendingInvocations;
import io.schism.core.internal.coverage.CoverageCounter.Tally;
import io.schism.nemesis.spi.Coverage;
import io.schism.results.spi.CoverageSummary;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunInfo;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Counts the {@link Coverage} of a run while its history is recorded or read. A call is counted, and then forgotten,
 * once it is old enough that the faults and role changes around it are known. Thread-safe.
 */
public final class CoverageCheck implements IncrementalCheck {
    /** How long a call is kept. Injecting and verifying a fault takes less. */
    private static final long DELAY = TimeUnit.SECONDS.toNanos(30);

    /** The interval at which old calls are counted. */
    private static final long PERIOD = TimeUnit.SECONDS.toNanos(10);

    /** How far before a call its context reaches, for example to the leader changes since a lease was granted. */
    private static final long CONTEXT = TimeUnit.MINUTES.toNanos(3);

    /** The interval at which {@link #lackingLoad} is updated. */
    private static final long STEERING_PERIOD = TimeUnit.MILLISECONDS.toNanos(250);

    private final RunInfo info;
    private final Supplier<ClusterEvents> cluster;
    private final PendingInvocations pending = new PendingInvocations();
    /** The calls that have not been counted, in order of completion. */
    private final Deque<CoveredCall> calls = new ArrayDeque<>();

    private final Tally tally = new Tally();
    private final RaceCounter races;
    private final RacingWriteCounter racingWrites = new RacingWriteCounter();
    private final WatchCounter watches = new WatchCounter();
    private long now;
    private long nextSteering;
    private volatile Set<String> lackingLoad = Set.of();

    /**
     * Starts counting.
     *
     * @param cluster supplies the events of the whole run so far
     */
    public CoverageCheck(RunInfo info, Supplier<ClusterEvents> cluster) {
        this.info = info;
        this.cluster = cluster;
        this.races = new RaceCounter(info);
    }

    @Override
    public synchronized void accept(Operation operation) {
        now = Math.max(now, operation.time());
        if (!operation.ofClient()) {
            return;
        }
        if (operation.type() == Operation.Type.INVOKE) {
            pending.add(operation);
            races.invoked(operation);
            racingWrites.invoked(operation);
            return;
        }
        Operation invocation = pending.complete(operation);
        if (invocation != null) {
            RecordedCall call = new RecordedCall(invocation, operation);
            calls.add(CoveredCall.of(call));
            racingWrites.completed(call);
            races.completed(invocation, operation);
            watches.completed(invocation, operation);
        }
        if (now >= nextSteering) {
            nextSteering = now + STEERING_PERIOD;
            lackingLoad = lacking(races.counts()).stream().map(Coverage::id).collect(Collectors.toUnmodifiableSet());
        }
        if (!calls.isEmpty() && calls.getFirst().end() < now - DELAY - PERIOD) {
            List<CoveredCall> old = new ArrayList<>();
            while (!calls.isEmpty() && calls.getFirst().end() < now - DELAY) {
                old.add(calls.removeFirst());
            }
            count(old, cluster.get(), tally);
        }
    }

    private void count(List<CoveredCall> batch, ClusterEvents events, Tally into) {
        long from = batch.stream().mapToLong(CoveredCall::start).min().orElse(now);
        new CoverageCounter(info, events.between(from - CONTEXT, now + DELAY), now).count(batch, into);
    }

    /** Returns false, because coverage never makes a run invalid. */
    @Override
    public boolean violated() {
        return false;
    }

    @Override
    public CheckResult finish() {
        return CoverageSummary.result(counts());
    }

    /**
     * Returns the coverage conditions that the run can detect but that are still {@linkplain Coverage#isLacking
     * lacking}.
     */
    public synchronized Set<Coverage> uncovered() {
        return lacking(counts());
    }

    /** Returns the ids of those {@link #uncovered} conditions that the workload provokes. Does not block. */
    public Set<String> lackingLoad() {
        return lackingLoad;
    }

    private Set<Coverage> lacking(Map<Coverage, ? extends @Nullable Long> counts) {
        Duration elapsed = Duration.ofNanos(now);
        return counts.entrySet().stream()
                .filter(count -> count.getValue() != null && count.getKey().isLacking(count.getValue(), elapsed))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /**
     * Returns whether a {@linkplain NearMisses near miss} occurred in the last 30 s, during a healed partition that
     * began after the given time.
     *
     * @param time nanoseconds since the start of the run
     */
    public synchronized boolean nearMissSince(long time) {
        return NearMisses.since(time, info, cluster.get().faults(), calls);
    }

    private synchronized Map<Coverage, @Nullable Long> counts() {
        List<CoveredCall> rest = new ArrayList<>(calls);
        pending.remaining().forEach(invocation -> rest.add(CoveredCall.of(new RecordedCall(invocation, null))));
        ClusterEvents events = cluster.get();
        Tally total = tally.copy();
        count(rest, events, total);
        Map<Coverage, @Nullable Long> counts = new CoverageCounter(info, events, now).counts(total);
        counts.putAll(races.counts());
        counts.putAll(racingWrites.counts());
        counts.putAll(watches.counts());
        return counts;
    }
}
