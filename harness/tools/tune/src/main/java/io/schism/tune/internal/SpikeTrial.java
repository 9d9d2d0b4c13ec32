package io.schism.tune.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.spi.Formats;
import io.schism.nemesis.control.Node;
import io.schism.simulation.StallForecast;
import io.schism.tune.internal.Measurement.Consistency;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;

/**
 * The result of injecting random fsync spikes into a real cluster under load. Immutable.
 *
 * @param duration how long the cluster ran with spikes
 * @param spikes the spikes that were verified to block an fsync
 * @param leaderSpikes those among them that hit the leader
 * @param elections the number of terms in which a leader was elected
 * @param problem the reason the trial was aborted, if any
 * @param consistency the result of checking the client history
 */
public record SpikeTrial(
        Duration duration,
        int spikes,
        int leaderSpikes,
        int elections,
        Optional<String> problem,
        Consistency consistency) {
    /** The minimum number of leader spikes for a valid verdict. */
    private static final int MIN_LEADER_SPIKES = 5;

    /** A spike that begins at the given time or, if it is active, ends then. */
    private record Step(long at, Node node, Spike spike, boolean onLeader, Optional<TrialRun.Injected> active) {}

    /**
     * Runs a cluster with spikes until the budget is spent or the thread is interrupted.
     *
     * @throws EnvironmentException if the cluster does not start, or this machine cannot slow down disks
     */
    public static SpikeTrial run(
            Conditions conditions, Timeouts timeouts, List<Spike> spikes, Duration budget, Path directory, long seed) {
        Conditions withDisks = conditions.withFsyncStalls();
        if (!withDisks.supportedLocally().fsyncStalls()) {
            throw new EnvironmentException("injecting fsync spikes needs --env local and FUSE (see schism doctor);"
                    + " omit --check to simulate them");
        }
        SplittableRandom random = new SplittableRandom(seed);
        Queue<Step> steps = new PriorityQueue<>(Comparator.comparingLong(Step::at));
        List<Step> verified = new ArrayList<>();
        TrialRun run = new TrialRun(withDisks, timeouts, directory, seed);
        TrialRun.Ending ending = run.execute(() -> {
            long end = run.now() + budget.toNanos();
            for (Node node : run.nodes()) {
                spikes.forEach(spike -> steps.add(next(run.now(), node, spike, random)));
            }
            while (!steps.isEmpty()) {
                Step step = steps.remove();
                TrialRun.sleep(
                        Duration.ofNanos((step.active.isPresent() ? step.at : Math.min(step.at, end)) - run.now()));
                if (step.active.filter(run::healAndVerify).isPresent()) {
                    verified.add(step);
                }
                if (step.active.isPresent() || step.at > end) {
                    continue;
                }
                steps.add(next(step.at, step.node, step.spike, random));
                if (steps.stream().noneMatch(other -> other.node.equals(step.node) && other.active.isPresent())) {
                    boolean leads = run.lastElected().map(TrialRun.Leader::node).equals(Optional.of(step.node));
                    TrialRun.Injected stall = run.stall(step.node);
                    long until = stall.active() + step.spike.length(random).toNanos();
                    steps.add(new Step(until, step.node, step.spike, leads, Optional.of(stall)));
                }
            }
            run.awaitHealthy();
        });
        int onLeader = (int) verified.stream().filter(Step::onLeader).count();
        int elections = TrialLog.elections(ending.roles());
        return new SpikeTrial(
                ending.duration(), verified.size(), onLeader, elections, ending.problem(), ending.consistency());
    }

    private static Step next(long after, Node node, Spike spike, SplittableRandom random) {
        return new Step(after + spike.gap(random).toNanos(), node, spike, false, Optional.empty());
    }

    /**
     * Returns invalid if the spikes caused an election, here or in the simulation, or if consistency was violated.
     * Returns valid only if the trial finished, enough spikes hit the leader, and the history is linearizable.
     *
     * @param predicted the simulated elections in one day
     */
    public Check.Result evaluate(StallForecast.Estimate predicted) {
        List<String> problems = new ArrayList<>();
        if (elections > 0) {
            problems.add("The cluster held " + Formats.count(elections, "election") + " under these fsync spikes.");
        } else if (predicted.mean() > 0) {
            problems.add("These fsync spikes can cause an election in the simulation, although they caused none here.");
        }
        Optional<String> tooFew = Optional.of("Too few spikes hit the leader (" + leaderSpikes + " of the required "
                        + MIN_LEADER_SPIKES + "); increase --budget, or shorten the interval.")
                .filter(reason -> leaderSpikes < MIN_LEADER_SPIKES);
        return Check.Result.of(problems, problem, tooFew, consistency);
    }
}
