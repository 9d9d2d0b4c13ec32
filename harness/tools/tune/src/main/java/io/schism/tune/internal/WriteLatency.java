package io.schism.tune.internal;

import static io.schism.api.system.timeouts.Timeouts.format;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import io.schism.simulation.Delay;
import io.schism.simulation.StallTimeline;
import io.schism.tune.internal.observation.ClusterMetrics;
import io.schism.tune.internal.observation.Histogram;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Simulates the time from the arrival of a write at the leader until the leader and a quorum have synced it. Covers the
 * network, the disks and the stalls of known frequency, but neither processing nor queueing. Immutable.
 */
final class WriteLatency {
    private static final int WRITES = 5_000;

    /** The share of delayed writes from which stalls show in the p99. */
    private static final double NOTABLE_SHARE = 0.01;

    /** The writes under one leader, and the share of them that a stall delayed. */
    private record UnderLeader(String zone, Distribution times, double stalled) {}

    /** Delays with their probabilities. With the probability that remains, there is no delay. */
    private static final class Mixture implements Delay {
        private final NavigableMap<Double, Delay> byCumulativeShare = new TreeMap<>();
        private double total;

        void add(double share, Duration shortest, Duration longest) {
            total += share;
            byCumulativeShare.putIfAbsent(total, Delay.between(shortest, longest));
        }

        @Override
        public long sample(SplittableRandom random) {
            Map.Entry<Double, Delay> drawn = byCumulativeShare.higherEntry(random.nextDouble() * Math.max(1, total));
            return drawn == null ? 0 : drawn.getValue().sample(random);
        }
    }

    private final TunedDeployment deployment;
    private final Conditions conditions;
    private final List<UnderLeader> leaders;

    WriteLatency(TunedDeployment deployment, long seed) {
        this.deployment = deployment;
        conditions = deployment.conditions();
        leaders = IntStream.range(0, conditions.nodes())
                .mapToObj(leader -> simulate(leader, seed))
                .toList();
    }

    /** Evaluates the slowest leader, because any member can win an election. */
    Requirement evaluate(Timeouts setting) {
        UnderLeader worst = Collections.max(leaders, Comparator.comparing(leader -> leader.times.percentile(99)));
        Distribution.Interval interval = worst.times.strictInterval(99).withModelError();
        if (!conditions.syncsInBackground()) {
            // A failover can end the wait for a stalled leader.
            interval = new Distribution.Interval(
                    interval.low().map(low -> Grid.min(low, setting.election())), interval.high());
        }
        Requirement row = Requirement.ofTime(
                "write latency p99",
                "The p99 write latency",
                deployment.limits().writeLatency(),
                worst.times.percentile(99),
                interval,
                Requirement.SIMULATED);
        if (!row.onlyReports()
                && row.verdict() == Verdict.VALID
                && conditions.roundTrip().isZero()) {
            row = row.and(Verdict.UNKNOWN, "The write latency depends on the round trip. State it with --rtt.");
        }
        if (worst.stalled >= NOTABLE_SHARE && !deployment.spikes().isEmpty()) {
            row = row.and(
                    Verdict.VALID,
                    "Slow fsyncs block writes for up to " + Math.round(100 * worst.stalled) + "% of the time"
                            + (conditions.syncsInBackground() ? ", with any timeouts: they cause no election." : "."));
        }
        Comparator<UnderLeader> byMedian = Comparator.comparing(leader -> leader.times.median());
        UnderLeader slow = Collections.max(leaders, byMedian);
        UnderLeader fast = Collections.min(leaders, byMedian);
        boolean differs = !slow.zone.equals(fast.zone)
                && slow.times.median().toNanos() > fast.times.median().toNanos() * (1 + Distribution.MODEL_ERROR);
        return differs
                ? row.and(
                        Verdict.VALID,
                        "Writes are slower under a leader in zone " + slow.zone + ": " + format(slow.times.median())
                                + ", against " + format(fast.times.median()) + " in zone " + fast.zone + " (p50).")
                : row;
    }

    private UnderLeader simulate(int leader, long seed) {
        int nodes = conditions.nodes();
        // Separate streams keep the ordinary latencies the same with and without stalls.
        SplittableRandom random = new SplittableRandom(seed);
        SplittableRandom ofStalls = random.split();
        List<Delay> ordinary = IntStream.range(0, nodes)
                .mapToObj(node -> acknowledgment(leader, node))
                .toList();
        List<Delay> stalls = IntStream.range(0, nodes)
                .mapToObj(node -> currentStall(leader, node))
                .toList();
        List<Duration> times = new ArrayList<>();
        int stalled = 0;
        for (int write = 0; write < WRITES; write++) {
            long[] waits = new long[nodes];
            long[] synced = new long[nodes];
            for (int node = 0; node < nodes; node++) {
                waits[node] = Math.round(stalls.get(node).sample(ofStalls) * ofStalls.nextDouble());
                synced[node] = waits[node] + ordinary.get(node).sample(random);
            }
            stalled += committed(waits, leader) > 0 ? 1 : 0;
            times.add(Duration.ofNanos(committed(synced, leader)));
        }
        return new UnderLeader(
                conditions.topology().zones().get(leader), new Distribution(times), (double) stalled / WRITES);
    }

    private static long committed(long[] synced, int leader) {
        long[] sorted = synced.clone();
        Arrays.sort(sorted);
        return Math.max(synced[leader], sorted[sorted.length / 2]);
    }

    private Delay acknowledgment(int leader, int node) {
        Delay link = node == leader
                ? Delay.of(Duration.ZERO)
                : conditions
                        .oneWay(conditions.topology().roundTrip(leader, node))
                        .withLoss(conditions.loss());
        Delay sync = sync(node);
        return random -> link.sample(random)
                + sync.sample(random)
                + conditions.diskDelay().toNanos()
                + link.sample(random);
    }

    private Delay sync(int node) {
        List<ClusterMetrics.Member> members = deployment.stalls().observed().measuredInFull().stream()
                .filter(member -> member.logSyncs().count() > 0)
                .toList();
        if (members.isEmpty()) {
            return Delay.of(conditions.sync());
        }
        Histogram histogram = members.get(node % members.size()).logSyncs();
        Mixture syncs = new Mixture();
        histogram.buckets().stream()
                .filter(bucket -> bucket.count() > 0)
                .forEach(bucket -> syncs.add((double) bucket.count() / histogram.count(), bucket.low(), bucket.high()));
        return syncs;
    }

    /** Returns the length of the stall that a node is in. Weighted by their length, log-uniform lengths are uniform. */
    private Delay currentStall(int leader, int node) {
        Mixture stalls = new Mixture();
        List<StallTimeline.Undated> undated = new ArrayList<>();
        deployment.stalls().timeline().ifPresent(timeline -> {
            undated.addAll(timeline.undated());
            for (StallTimeline.Stall stall : timeline.dated()) {
                if (node == (stall.node() == StallTimeline.UNKNOWN ? leader : stall.node())) {
                    Duration length = Duration.ofNanos(Math.round(stall.length() * 1e9));
                    stalls.add(stall.length() / timeline.span().toSeconds(), length, length);
                }
            }
        });
        if (conditions.syncsInBackground() || !deployment.stalls().hasRates()) {
            deployment.spikes().forEach(spike -> undated.add(spike.on(conditions.nodes())));
        }
        undated.stream()
                .filter(each -> each.nodes().contains(node))
                .forEach(each -> stalls.add(each.perSecond() * each.meanLength(), each.shortest(), each.longest()));
        return stalls;
    }
}
