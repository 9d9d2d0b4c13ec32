package io.schism.tune.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.UsageException;
import io.schism.core.spi.run.LockStepService;
import io.schism.simulation.FailoverStatistics.Way;
import io.schism.tune.internal.InjectedStall.Kind;
import io.schism.tune.internal.TrialLog.Event;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Fails a cluster's leader repeatedly. Before each fault, all nodes must agree on leader and term and accept a write.
 * Leader pauses and leader failures alternate, so that each pause hits a new leader. Immutable.
 *
 * @param pause the length of leader pauses; zero for none
 * @param slowSync how long the fsyncs of each leader are blocked; zero for not at all
 */
public record FailoverTrials(
        Conditions conditions, Timeouts timeouts, Way way, Duration pause, Duration slowSync, long seed) {
    public static final int MAX_FAILOVERS = 100;

    /** The time that the failed leader stays down after the failover, so that it misses some writes. */
    private static final Duration EXTRA_DOWNTIME = Duration.ofMillis(300);

    /**
     * Measures failovers of a new cluster, and stores them and its run in a new directory.
     *
     * @param budget the time after which no failover starts, except the first
     * @param needsMore is asked after each failover
     * @throws EnvironmentException if the cluster does not start
     */
    Measurement measureWhile(Path directory, Duration budget, Predicate<Measurement> needsMore) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Event> events = new ArrayList<>();
        boolean blocksSyncs = !slowSync.isZero() && conditions.canBlockSyncs();
        TrialRun run = new TrialRun(blocksSyncs ? conditions.withFsyncStalls() : conditions, timeouts, directory, seed);
        Map<Kind, Duration> stalls = new EnumMap<>(Kind.class);
        Duration frozen = blocksSyncs ? pause : silence();
        if (!frozen.isZero()) {
            stalls.put(Kind.PAUSE, frozen);
        }
        if (blocksSyncs) {
            stalls.put(Kind.FSYNC, slowSync);
        }
        TrialRun.Ending ending = run.execute(() -> {
            TrialRun.Leader before = run.awaitHealthy();
            if (!stalls.isEmpty() && before.term() == 0) {
                throw new EnvironmentException(
                        "cannot detect elections, because no term is known; implement roles() or omit --pause");
            }
            do {
                for (Map.Entry<Kind, Duration> stall : stalls.entrySet()) {
                    Duration length = stall.getValue();
                    long from = run.now();
                    TrialRun.sleep(randomPhase(random));
                    boolean onTime = stall.getKey() == Kind.PAUSE
                            ? run.stall(before.node(), length)
                            : run.blockSyncs(before.node(), length);
                    TrialRun.Leader after = run.awaitHealthy();
                    if (!onTime && !after.equals(before)) {
                        throw new EnvironmentException("a pause lasted much longer than requested; use idle machines");
                    }
                    events.add(new Event(from, run.now(), stall.getKey(), length.toNanos(), !after.equals(before)));
                    before = after;
                }
                TrialRun.sleep(randomPhase(random));
                events.add(run.failOver(before.node(), way, EXTRA_DOWNTIME.plus(randomPhase(random))));
                before = run.awaitHealthy();
            } while (needsMore.test(new TrialLog(events, run.roles(), false, "", Measurement.Consistency.NONE)
                            .measurement(timeouts))
                    && run.now() < budget.toNanos());
        });
        boolean over = !Thread.currentThread().isInterrupted();
        TrialLog log =
                new TrialLog(events, ending.roles(), over, ending.problem().orElse(""), ending.consistency());
        log.write(directory);
        return log.measurement(timeouts);
    }

    /**
     * Measures the same failovers with real servers on a virtual clock.
     *
     * @throws UsageException if the conditions or this machine rule that out; the message says why
     */
    Measurement measureVirtually(int maxFailovers, Duration budget) throws IOException {
        // A frozen leader stands in for a killed one only if candidates do not wait for its response.
        if (way == Way.TERMINATE || (way == Way.KILL && conditions.followersSleep())) {
            throw new UsageException("it does not support this --leader-fault");
        }
        if (conditions.loss() > 0 || conditions.machines().isPresent()) {
            throw new UsageException("it supports neither --loss nor --env ssh");
        }
        List<List<Duration>> latencies = IntStream.range(0, conditions.nodes())
                .mapToObj(from -> IntStream.range(0, conditions.nodes())
                        .mapToObj(to -> conditions
                                .topology()
                                .roundTrip(from, to)
                                .plus(extraLatency())
                                .dividedBy(2))
                        .toList())
                .toList();
        LockStepService.Failovers found = LockStepService.require()
                .measure(
                        conditions.provider(),
                        new LockStepService.FailoverPlan(
                                conditions.program(),
                                conditions.settings(timeouts),
                                latencies,
                                silence(),
                                conditions.replicatesUnevenly(),
                                maxFailovers,
                                budget,
                                seed));
        return new Measurement(
                timeouts,
                found.outages().stream()
                        .map(outage -> new Measurement.Failover(outage, Optional.empty(), Optional.empty()))
                        .toList(),
                List.of(new InjectedStall(
                        Kind.PAUSE, silence(), found.pauses().size(), Collections.frequency(found.pauses(), true))),
                0,
                Optional.empty(),
                new Measurement.Consistency(found.verdict(), found.reason() + " (on the virtual clock)", 0));
    }

    /** Returns the pause that stands in for both kinds of stall where fsyncs cannot be blocked. */
    private Duration silence() {
        return conditions.syncsInBackground() ? pause : Grid.max(pause, slowSync);
    }

    /** Returns a random part of the followers' election timer cycle, so that faults hit every phase of the cycle. */
    private Duration randomPhase(SplittableRandom random) {
        // A ticking follower resets its timer on each heartbeat. A sleeping one checks for heartbeats only on waking.
        Duration cycle =
                conditions.followersSleep() || conditions.isPlugin() ? timeouts.election() : timeouts.heartbeat();
        return Duration.ofNanos(random.nextLong(cycle.toNanos() + 1));
    }

    /** Returns what the virtual clock adds to each round trip: the jitter and about one fsync. */
    Duration extraLatency() {
        return conditions.jitter().plus(conditions.sync()).plus(conditions.diskDelay());
    }
}
