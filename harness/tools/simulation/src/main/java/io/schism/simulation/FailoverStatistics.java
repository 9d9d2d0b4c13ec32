package io.schism.simulation;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Failover statistics over many trials in which the leader fails permanently. Times are measured from the failure
 * unless noted. A trial that has not recovered after 100 election timeouts is abandoned and reports that duration.
 *
 * @param detected the time until the first node detected the failure
 * @param elected the time until a new leader was elected
 * @param followed the time until all other nodes had heard from the new leader, which the Raft paper reports as time
 *     without a leader
 * @param served the time until a client write succeeded again
 * @param recovery the time from detection until a client write succeeded again, which excludes the initial timeout
 * @param severalRounds the fraction of trials that needed more than one candidacy
 * @param givenUp the fraction of trials in which the cluster did not recover
 */
public record FailoverStatistics(
        Times detected,
        Times elected,
        Times followed,
        Times served,
        Times recovery,
        double severalRounds,
        double givenUp) {
    private static final int MAX_ELECTION_TIMEOUTS = 100;

    /**
     * The way in which the leader fails. A candidate need not wait for a dead node's vote, but must wait for an
     * unresponsive node's.
     */
    public enum Way {
        /** The leader's process is killed. */
        KILL,
        /** The leader is partitioned from all other nodes. */
        PARTITION,
        /** The leader's process is paused. */
        PAUSE,
        /** The leader shuts down gracefully, as in a rolling restart. */
        TERMINATE
    }

    /** Kills the leader of a new cluster in each trial. Deterministic for a given seed. */
    public static FailoverStatistics simulate(ClusterModel model, int trials, long seed) {
        return simulate(model, Way.KILL, trials, seed);
    }

    /** Fails the leader of a new cluster in each trial, in the given way. Deterministic for a given seed. */
    public static FailoverStatistics simulate(ClusterModel model, Way way, int trials, long seed) {
        return simulateTrials(model, way, List.of(), trials, seed);
    }

    /**
     * Silences several nodes at once, one of which leads, as the loss of a zone does. A trial ends with the first
     * write, which {@link #followed} then reports too. Deterministic for a given seed.
     *
     * @param lost the nodes, numbered from 0; not empty
     */
    public static FailoverStatistics simulateLoss(ClusterModel model, List<Integer> lost, int trials, long seed) {
        return simulateTrials(model.withLeaders(lost), Way.PAUSE, lost, trials, seed);
    }

    private static FailoverStatistics simulateTrials(
            ClusterModel model, Way way, List<Integer> lost, int trials, long seed) {
        if (trials < 1) {
            throw new IllegalArgumentException("trials (" + trials + ") must be at least 1");
        }
        SplittableRandom random = new SplittableRandom(seed);
        long[][] times = new long[5][trials];
        int multiRoundTrials = 0;
        int givenUp = 0;
        for (int i = 0; i < trials; i++) {
            Trial trial = new Trial(model, model.leaderOfTrial(i), way, lost, random.split());
            times[0][i] = trial.detected;
            times[1][i] = trial.elected;
            times[2][i] = trial.followed;
            times[3][i] = trial.served;
            times[4][i] = trial.served - trial.detected;
            multiRoundTrials += trial.candidacies > 1 ? 1 : 0;
            givenUp += trial.recovered ? 0 : 1;
        }
        return new FailoverStatistics(
                new Times(times[0]),
                new Times(times[1]),
                new Times(times[2]),
                new Times(times[3]),
                new Times(times[4]),
                (double) multiRoundTrials / trials,
                (double) givenUp / trials);
    }

    private static final class Trial {
        private final Simulation simulation;
        private int failedLeader = SimulatedNode.NONE;
        private long failedAt;
        private final boolean recovered;
        private int candidacies;
        private long detected = -1;
        private long elected = -1;
        private long followed = -1;
        private long served = -1;

        private Trial(ClusterModel model, int leader, Way way, List<Integer> lost, SplittableRandom random) {
            simulation = new Simulation(model, random, this::observe, model.protocol::node);
            simulation.lead(leader);
            simulation.run(simulation.warmUpTime());
            failedAt = simulation.now();
            failedLeader = simulation.leader().orElse(leader);
            failLeader(way);
            lost.stream().filter(node -> node != failedLeader).forEach(simulation::pause);
            if (random.nextDouble() < model.differentLogs) {
                simulation.divergeLogs(failedLeader);
            }
            Duration limit = Duration.ofNanos(model.longestTimeout()).multipliedBy(MAX_ELECTION_TIMEOUTS);
            recovered = simulation.run(limit, () -> served >= 0 && (followed >= 0 || !lost.isEmpty()));
            followed = lost.isEmpty() ? followed : served;
            if (!recovered) {
                detected = detected < 0 ? limit.toNanos() : detected;
                elected = elected < 0 ? limit.toNanos() : elected;
                followed = followed < 0 ? limit.toNanos() : followed;
                served = served < 0 ? limit.toNanos() : served;
            }
        }

        private void failLeader(Way way) {
            switch (way) {
                case KILL -> simulation.kill(failedLeader);
                case TERMINATE -> simulation.terminate(failedLeader);
                case PAUSE -> simulation.pause(failedLeader);
                case PARTITION -> {
                    for (int other = 0; other < simulation.model.nodes; other++) {
                        if (other != failedLeader) {
                            simulation.cut(failedLeader, other);
                            simulation.cut(other, failedLeader);
                        }
                    }
                }
            }
        }

        private void observe(SimulationEvent step) {
            if (failedLeader == SimulatedNode.NONE || step.node() == failedLeader) {
                return;
            }
            long time = step.nanos() - failedAt;
            switch (step.kind()) {
                case REQUESTS_PRE_VOTES, CAMPAIGNS -> {
                    detected = detected < 0 ? time : detected;
                    candidacies += step.kind() == SimulationEvent.Kind.CAMPAIGNS && elected < 0 ? 1 : 0;
                }
                case LEADS -> elected = elected < 0 ? time : elected;
                case FOLLOWS ->
                    followed = followed < 0 && simulation.allFollow(step.other(), failedLeader) ? time : followed;
                case SERVES -> served = served < 0 ? time : served;
                default -> {
                    // Other steps do not affect the statistics.
                }
            }
        }
    }
}
