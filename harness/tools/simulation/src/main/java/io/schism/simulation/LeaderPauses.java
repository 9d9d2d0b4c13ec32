package io.schism.simulation;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Simulates whether a leader pause, such as a long garbage collection, triggers an election. */
public final class LeaderPauses {
    private LeaderPauses() {}

    /**
     * Returns the fraction of trials in which a pause of the given length led to a new leader. Deterministic for a
     * given seed.
     */
    public static double elections(ClusterModel model, Duration pause, int trials, long seed) {
        if (trials < 1) {
            throw new IllegalArgumentException("trials (" + trials + ") must be at least 1");
        }
        SplittableRandom random = new SplittableRandom(seed);
        int elections = 0;
        for (int i = 0; i < trials; i++) {
            elections += causesElection(model, model.leaderOfTrial(i), pause, random.split()) ? 1 : 0;
        }
        return (double) elections / trials;
    }

    /** Returns the longest pause that caused no election in any trial, to within 1% of the election timeout. */
    public static Duration longestToleratedPause(ClusterModel model, int trials, long seed) {
        long step = Math.max(1, model.electionTimeout().toNanos() / 100);
        Duration unit = Duration.ofNanos(step);
        long tolerated = 2 * model.longestTimeout() / step - 1;
        SplittableRandom random = new SplittableRandom(seed);
        // Few trials lower the minimum so far, and only those need a search.
        for (int i = 0; i < trials && tolerated > 0; i++) {
            if (causesElection(model, model.leaderOfTrial(i), unit.multipliedBy(tolerated), random.split())) {
                tolerated = toleratedUnits(model, i, seed, unit, tolerated);
            }
        }
        return unit.multipliedBy(tolerated);
    }

    /** Bisects the length of the pause in one trial, in which {@code tooMany} units cause an election. */
    private static long toleratedUnits(ClusterModel model, int trial, long seed, Duration unit, long tooMany) {
        long harmless = 0;
        long harmful = tooMany;
        while (harmful - harmless > 1) {
            long middle = (harmless + harmful) / 2;
            SplittableRandom random = Stream.generate(new SplittableRandom(seed)::split)
                    .skip(trial)
                    .findFirst()
                    .orElseThrow();
            if (causesElection(model, model.leaderOfTrial(trial), unit.multipliedBy(middle), random)) {
                harmful = middle;
            } else {
                harmless = middle;
            }
        }
        return harmless;
    }

    /**
     * Returns the distribution of the shortest leader pause that triggers an election, one sample per new term. A pause
     * triggers one as soon as a follower increments its term, which the resumed leader can no longer prevent.
     */
    public static Times thresholds(ClusterModel model, int trials, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        long[] thresholds = new long[trials];
        for (int i = 0; i < trials; i++) {
            boolean[] campaigned = new boolean[1];
            Simulation simulation = new Simulation(
                    model,
                    random.split(),
                    step -> campaigned[0] |= step.kind() == SimulationEvent.Kind.CAMPAIGNS,
                    model.protocol::node);
            simulation.lead(model.leaderOfTrial(i));
            simulation.run(simulation.warmUpTime());
            long start = simulation.now();
            simulation.pause(model.leaderOfTrial(i));
            simulation.run(Duration.ofNanos(10 * model.longestTimeout()), () -> campaigned[0]);
            thresholds[i] = simulation.now() - start;
        }
        return new Times(thresholds);
    }

    private static boolean causesElection(ClusterModel model, int leader, Duration pause, SplittableRandom random) {
        boolean[] elected = new boolean[1];
        Simulation simulation = new Simulation(
                model, random, step -> elected[0] |= step.kind() == SimulationEvent.Kind.LEADS, model.protocol::node);
        simulation.lead(leader);
        simulation.run(simulation.warmUpTime());
        simulation.pause(leader);
        simulation.run(pause, () -> elected[0]);
        simulation.resume(leader);
        // A candidate whose votes are still in flight can win after the pause has ended.
        long resumedAt = simulation.now();
        simulation.run(
                Duration.ofNanos(2 * model.longestTimeout()),
                // With mixed timeouts, a follower can also time out between two ordinary heartbeats.
                () -> elected[0] || (model.hasUniformTimeouts() && simulation.allHeardFrom(leader, resumedAt)));
        return elected[0];
    }
}
