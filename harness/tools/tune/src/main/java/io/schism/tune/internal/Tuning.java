package io.schism.tune.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.UsageException;
import io.schism.checkers.spi.Formats;
import io.schism.simulation.FailoverStatistics;
import io.schism.simulation.FailoverStatistics.Way;
import io.schism.tune.internal.Advice.Decision;
import io.schism.tune.internal.Advice.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Tests the {@link Advisor}'s decision on a real cluster: measures the current setting, calibrates the simulator with
 * it, decides, and measures the proposed setting, if any, and its rollout. Not thread-safe.
 * An interrupt stops the cluster, and the next search in the same directory resumes.
 */
public final class Tuning {
    private static final int MAX_FAILOVERS = 40;
    private static final int MAX_VIRTUAL_FAILOVERS = 500;
    private static final Duration MAX_VIRTUAL_TIME = Duration.ofSeconds(30);

    /** The fewest failovers that give their median a confidence interval. */
    private static final int REAL_CHECKS = 6;

    private static final int CALIBRATION_TRIALS = 300;
    private static final Duration MIN_ROLLOUT_TIME = Duration.ofSeconds(10);
    private static final Duration MAX_DISK_LATENCY = Duration.ofMillis(100);

    private final Conditions conditions;
    private final Goals goals;
    private final Way way;
    private final Path outputDirectory;
    private final long seed;
    private final Consumer<String> progress;
    private long end;
    private boolean virtualClock = true;
    private final Duration budget;
    private final List<Measurement> measured = new ArrayList<>();

    /**
     * Creates a search and starts its time budget.
     *
     * @param outputDirectory the directory for node logs; results of an interrupted search in it are reused
     * @param progress receives progress messages
     */
    public Tuning(
            Conditions conditions,
            Goals goals,
            Way way,
            Duration budget,
            Path outputDirectory,
            long seed,
            Consumer<String> progress) {
        this.conditions = conditions;
        this.goals = goals;
        this.way = way;
        this.outputDirectory = outputDirectory;
        this.seed = seed;
        this.progress = progress;
        this.budget = budget;
        this.end = System.nanoTime() + budget.toNanos();
    }

    /**
     * Runs the search.
     *
     * @throws EnvironmentException if a cluster does not start, calibration fails, or the thread is interrupted
     */
    public Recommendation run() {
        Timeouts first = first();
        // Decide once without calibration, to learn which stall to inject and whether a second setting needs time.
        Advice expected = new Advisor(conditions, goals, way, conditions.sync(), seed).advise();
        if (expected.decision() == Decision.FIX_STALLS) {
            return Recommendation.simulated(conditions, new Advisor(conditions, goals, way, conditions.sync(), seed));
        }
        Duration stall =
                List.of(Reason.RARE_ELECTIONS, Reason.NO_ELECTIONS_SEEN).contains(expected.reason())
                        ? Duration.ZERO
                        : expected.stall();
        Measurement calibration = measure("measuring", first, stall, expected.decision() == Decision.KEEP ? 0.8 : 0.4);
        if (calibration.isEmpty()) {
            throw new EnvironmentException("no failover could be measured at " + first + ": "
                    + calibration.problem().orElse("the time ran out; increase --budget"));
        }
        if (calibration.sample().lost().size() < Check.MIN_FAILOVERS) {
            progress.accept("measured only " + calibration.lost().size() + " of the required " + Check.MIN_FAILOVERS
                    + " failovers, so the simulation is poorly calibrated; increase --budget");
        }
        Duration disk = calibration
                .recovery()
                .filter(recovery -> way != Way.TERMINATE)
                .map(recovery -> disk(first, recovery))
                .orElse(conditions.sync());
        progress.accept("simulating other settings" + timeLeftSuffix());
        // The fitted disk latency already includes any injected disk delay.
        Conditions rest = conditions.diskIsSimulated() ? conditions : conditions.withDiskDelay(Duration.ZERO);
        Advisor advisor = new Advisor(rest, goals, way, disk, seed);
        Advice advice = advisor.advise();
        if (advice.decision() == Decision.CHANGE) {
            advice = confirm(advice, advisor, calibration);
        }
        return new Recommendation(conditions, advisor, advice, measured, rollOut(first, advice));
    }

    /** Tests the change to the proposed setting, if there is one, the system supports that, and time is left. */
    private Optional<Measurement> rollOut(Timeouts from, Advice advice) {
        Timeouts to = advice.proposed().timeouts();
        if (advice.decision() != Decision.CHANGE
                || to.equals(from)
                || !conditions.timeouts().supportsRollout()
                || conditions.nodes() < 3
                || remaining().compareTo(MIN_ROLLOUT_TIME) < 0) {
            return Optional.empty();
        }
        progress.accept("rolling out " + conditions.describe(to) + timeLeftSuffix());
        Measurement rollout =
                new RolloutTrial(conditions, from, to, way, seed).measure(outputDirectory.resolve("rollout"));
        requireNoInterrupt();
        return Optional.of(rollout);
    }

    private void requireNoInterrupt() {
        if (Thread.currentThread().isInterrupted()) {
            throw new EnvironmentException("interrupted; run the same command to resume (" + outputDirectory + ")");
        }
    }

    /**
     * Tests the proposed setting on a real cluster. A faster setting is withdrawn unless it proves significantly
     * faster. A safer one is replaced by a still safer one if a stall causes an election, for example because this
     * machine is overloaded, or if consistency is violated.
     */
    private Advice confirm(Advice advice, Advisor advisor, Measurement baseline) {
        Forecast chosen = advice.proposed();
        Measurement measurement = measure("confirming", chosen.timeouts(), advice.stall(), 0.7);
        if (advice.reason() == Reason.FASTER_FAILOVER) {
            return passed(measurement) && Recommendation.isSignificantlyFaster(measurement.sample(), baseline.sample())
                    ? advice
                    : advisor.advice(
                            Reason.GAIN_NOT_CONFIRMED,
                            advice.current(),
                            advice.current(),
                            advice.stall(),
                            advice.grid());
        }
        while (!passed(measurement) && remaining().compareTo(budget.dividedBy(10)) > 0) {
            Optional<Forecast> safer =
                    advice.grid().safer(chosen).filter(each -> each.p90().compareTo(goals.maxOutage()) <= 0);
            if (safer.isEmpty()) {
                break;
            }
            chosen = safer.get();
            progress.accept((measurement.violatesConsistency()
                            ? "the run was invalid"
                            : "a stall of " + Timeouts.format(advice.stall()) + " caused an election")
                    + "; continuing with " + conditions.describe(chosen.timeouts()));
            measurement = measure("confirming", chosen.timeouts(), advice.stall(), 0.6);
        }
        return advisor.advice(advice.reason(), advice.current(), chosen, advice.stall(), advice.grid());
    }

    private static boolean passed(Measurement measurement) {
        return measurement.toleratedPauses() && !measurement.violatesConsistency();
    }

    /** Returns the timeouts with which the simulation is calibrated: the current ones, unless they cannot work. */
    private Timeouts first() {
        Duration election = conditions.meanRoundTrip().multipliedBy(10);
        if (election.compareTo(goals.current().election().multipliedBy(3)) <= 0) {
            return goals.current();
        }
        return new Timeouts(Duration.ofMillis(election.toMillis() / 10), election);
    }

    /** Measures for this fraction of the remaining budget: on the virtual clock if possible, and in real time as a check. */
    private Measurement measure(String activity, Timeouts timeouts, Duration pauses, double fraction) {
        Duration time = Duration.ofNanos((long) (remaining().toNanos() * fraction));
        long began = System.nanoTime();
        FailoverTrials trials = new FailoverTrials(conditions, timeouts, way, pauses, seed + measured.size());
        UnaryOperator<Measurement> withVirtual = UnaryOperator.identity();
        try {
            if (virtualClock && !time.isZero()) {
                progress.accept(
                        activity + " " + conditions.describe(timeouts) + " on a virtual clock" + timeLeftSuffix());
                Measurement virtual = trials.measureVirtually(
                        MAX_VIRTUAL_FAILOVERS, Collections.min(List.of(time.dividedBy(2), MAX_VIRTUAL_TIME)));
                withVirtual = real ->
                        real.withVirtual(virtual, conditions.meanRoundTrip().plus(trials.extraLatency()));
            }
        } catch (UsageException | IOException e) {
            requireNoInterrupt();
            virtualClock = false;
            progress.accept("continuing without the virtual clock: " + e.getMessage());
        }
        Duration left = time.minusNanos(System.nanoTime() - began);
        Measurement both = withVirtual.apply(measureInRealTime(activity, trials, withVirtual, left));
        if (!both.isEmpty() || both.violatesConsistency()) {
            measured.add(both);
        }
        return both;
    }

    /** Returns whether to continue in real time. A few failovers suffice only while the virtual ones count. */
    static boolean needsMore(Measurement soFar) {
        return soFar.lost().size() < (soFar.sample().equals(soFar) ? MAX_FAILOVERS : REAL_CHECKS);
    }

    /** Resumes an interrupted measurement. Measures nothing if the budget is almost spent. */
    private Measurement measureInRealTime(
            String activity, FailoverTrials trials, UnaryOperator<Measurement> withVirtual, Duration limit) {
        Timeouts timeouts = trials.timeouts();
        Duration time = limit;
        Measurement measurement = Measurement.none(timeouts, Optional.empty());
        boolean finished = false;
        int part = 1;
        Path directory = directory(timeouts, part);
        for (; Files.exists(directory); directory = directory(timeouts, ++part)) {
            TrialLog log = TrialLog.read(directory).orElse(null);
            if (log != null && !log.events().isEmpty()) {
                measurement = measurement.and(log.resumed().measurement(timeouts));
                finished = log.over();
                Duration spent = Duration.ofNanos(
                        log.events().get(log.events().size() - 1).until());
                time = time.minus(spent);
                end -= spent.toNanos();
            }
        }
        if (!measurement.isEmpty()) {
            progress.accept(activity + " " + conditions.describe(timeouts) + ": "
                    + Formats.count(measurement.lost().size(), "failover") + " already measured" + timeLeftSuffix());
        }
        if (finished || (!measurement.isEmpty() && time.compareTo(budget.dividedBy(20)) < 0)) {
            return measurement;
        }
        if (remaining().compareTo(budget.dividedBy(20)) < 0) {
            progress.accept("no time left for " + activity + " " + conditions.describe(timeouts));
            return Measurement.none(timeouts, Optional.of("no time was left"));
        }
        progress.accept(activity + " " + conditions.describe(timeouts) + timeLeftSuffix());
        Measurement before = measurement;
        try {
            measurement = measurement.and(trials.measureWhile(directory, time, latest -> {
                Measurement all = withVirtual.apply(before.and(latest));
                if (all.lost().size() % 10 == 0) {
                    progress.accept("  " + all.lost().size() + " failovers measured" + timeLeftSuffix());
                }
                return needsMore(all);
            }));
        } catch (RuntimeException e) {
            if (!Thread.currentThread().isInterrupted()) {
                throw e;
            }
        }
        requireNoInterrupt();

        return measurement;
    }

    /**
     * Returns the directory of one cluster. Each resumption of an interrupted measurement starts a new cluster,
     * numbered by {@code part}.
     */
    private Path directory(Timeouts timeouts, int part) {
        return outputDirectory.resolve(
                (measured.size() + 1) + "-" + timeouts.heartbeat().toMillis() + "-"
                        + timeouts.election().toMillis() + (part == 1 ? "" : "-" + part));
    }

    /** Finds by bisection the mean disk latency at which the simulated recovery time matches the measured one. */
    private Duration disk(Timeouts timeouts, Duration recovery) {
        Conditions localConditions = conditions.supportedLocally().withDiskDelay(Duration.ZERO);
        long low = 0;
        long high =
                MAX_DISK_LATENCY.plus(conditions.diskDelay().multipliedBy(4)).toNanos();
        while (high - low > 100_000) {
            long middle = (low + high) / 2;
            FailoverStatistics outages = FailoverStatistics.simulate(
                    localConditions.model(timeouts, Duration.ofNanos(middle)), way, CALIBRATION_TRIALS, seed);
            if (outages.recovery().median().compareTo(recovery) < 0) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return Duration.ofNanos(low);
    }

    private Duration remaining() {
        return Duration.ofNanos(Math.max(0, end - System.nanoTime()));
    }

    private String timeLeftSuffix() {
        return "; " + Timeouts.format(Duration.ofSeconds(remaining().toSeconds())) + " left";
    }
}
