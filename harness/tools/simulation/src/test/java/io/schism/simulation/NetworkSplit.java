package io.schism.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A partition topology whose effect on a cluster can be simulated.
 *
 * @param name a description of the topology
 * @param open the links that stay connected
 */
public record NetworkSplit(String name, Links open) {
    /** The number of election timeouts for which the cluster is observed after the partition starts. */
    public static final int OBSERVED_TIMEOUTS = 30;

    private static final int TRIALS = 15;

    /** Decides whether each directed link stays connected. Node 0 is the leader. */
    @FunctionalInterface
    public interface Links {
        boolean isOpen(int from, int to);
    }

    /**
     * The median outcome over many trials.
     *
     * @param served the number of periods, each one election timeout long, in which a write succeeded
     * @param servedAtEnd whether writes succeeded in each of the last ten periods
     * @param pause the longest gap between successful writes, in election timeouts; 0 if it was under half a timeout
     * @param elections the number of leaders elected after the partition
     */
    public record SplitEffect(int served, boolean servedAtEnd, double pause, int elections) {}

    /** Returns the notable topologies for a cluster of the given size, which must be odd and at least 3. */
    public static List<NetworkSplit> of(int nodes) {
        int minority = (nodes - 1) / 2;
        int last = nodes - 1;
        List<NetworkSplit> all = new ArrayList<>();
        all.add(new NetworkSplit("the leader isolated", (from, to) -> from == 0 == (to == 0)));
        if (minority > 1) {
            all.add(new NetworkSplit(
                    "the leader in a minority (" + minority + " of " + nodes + ")",
                    (from, to) -> from < minority == to < minority));
        }
        all.add(new NetworkSplit(
                "the leader in a majority (" + (minority + 1) + " of " + nodes + ")",
                (from, to) -> from <= minority == to <= minority));
        all.add(new NetworkSplit(
                "three components, none with a majority (" + minority + ", " + minority + ", 1)",
                (from, to) -> from != last && to != last && from / minority == to / minority));
        all.add(new NetworkSplit("the leader's inbound traffic dropped", (from, to) -> to != 0));
        all.add(new NetworkSplit("the leader's outbound traffic dropped", (from, to) -> from != 0));
        all.add(new NetworkSplit(
                "traffic from the leader to one follower dropped", (from, to) -> from != 0 || to != last));
        all.add(new NetworkSplit("one follower's inbound traffic dropped", (from, to) -> to != last));
        all.add(new NetworkSplit(
                "traffic between the leader and one follower dropped",
                (from, to) -> Math.min(from, to) != 0 || Math.max(from, to) != last));
        if (minority > 1) {
            all.add(new NetworkSplit(
                    "two halves, bridged by one follower",
                    (from, to) -> from == minority || to == minority || from < minority == to < minority));
            all.add(new NetworkSplit("a star with one follower at the center", (from, to) -> from == 1 || to == 1));
        }
        return all;
    }

    /** Partitions a cluster under continuous client writes. Deterministic for a given seed. */
    public SplitEffect simulate(ClusterModel model, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Trial[] trials = new Trial[TRIALS];
        Arrays.setAll(trials, i -> new Trial(model.withClients(true), random.split()));
        long steady = Arrays.stream(trials).filter(Trial::servedAtEnd).count();
        return new SplitEffect(
                (int) median(Arrays.stream(trials).mapToDouble(Trial::served).toArray()),
                steady > TRIALS / 2,
                median(Arrays.stream(trials).mapToDouble(Trial::pause).toArray()),
                (int) median(Arrays.stream(trials)
                        .mapToDouble(trial -> trial.elections)
                        .toArray()));
    }

    private static double median(double[] values) {
        Arrays.sort(values);
        return values[values.length / 2];
    }

    private final class Trial {
        private final boolean[] served = new boolean[OBSERVED_TIMEOUTS];
        private final long timeout;
        private long partitionedAt = -1;
        private long lastWrite;
        private long longestPause;
        private int elections;

        private Trial(ClusterModel model, SplittableRandom random) {
            timeout = model.electionTimeout().toNanos();
            Simulation simulation = new Simulation(model, random, this::observe, model.protocol::node);
            simulation.lead(0);
            simulation.run(simulation.warmUpTime());
            partitionedAt = simulation.now();
            lastWrite = partitionedAt;
            for (int from = 0; from < model.nodes; from++) {
                for (int to = 0; to < model.nodes; to++) {
                    if (from != to && !open.isOpen(from, to)) {
                        simulation.cut(from, to);
                    }
                }
            }
            simulation.run(Duration.ofNanos(OBSERVED_TIMEOUTS * timeout - 1));
        }

        private void observe(SimulationEvent step) {
            if (partitionedAt < 0) {
                return;
            }
            if (step.kind() == SimulationEvent.Kind.LEADS) {
                elections++;
            } else if (step.kind() == SimulationEvent.Kind.SERVES || step.kind() == SimulationEvent.Kind.WRITES) {
                longestPause = Math.max(longestPause, step.nanos() - lastWrite);
                lastWrite = step.nanos();
                served[(int) ((step.nanos() - partitionedAt) / timeout)] = true;
            }
        }

        private int served() {
            int count = 0;
            for (boolean each : served) {
                count += each ? 1 : 0;
            }
            return count;
        }

        private boolean servedAtEnd() {
            for (int i = OBSERVED_TIMEOUTS - 10; i < OBSERVED_TIMEOUTS; i++) {
                if (!served[i]) {
                    return false;
                }
            }
            return true;
        }

        private double pause() {
            return longestPause < timeout / 2 ? 0 : (double) longestPause / timeout;
        }
    }
}
