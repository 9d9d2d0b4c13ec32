package io.schism.harness.tuning;

import io.schism.checkers.Formats;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.simulation.Outages;
import io.schism.harness.simulation.Outages.Way;
import io.schism.harness.tuning.Measurement.Event;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds the heartbeat interval and election timeout with the lowest failover time that tolerate a leader pause:
 * calibrates the simulator on a real cluster, simulates all candidates, and confirms the best on a real cluster. Not
 * thread-safe. An interrupt stops the cluster, and the next search in the same directory resumes.
 */
public final class Tuning {
    private static final int MAX_FAILOVERS = 40;
    private static final int CALIBRATION_TRIALS = 300;
    private static final Duration MAX_DISK_LATENCY = Duration.ofMillis(100);

    private final Conditions conditions;
    private final Duration pause;
    private final Way way;
    private final Path outputDirectory;
    private final long seed;
    private final Consumer<String> progress;
    private long end;
    private final Duration budget;
    private final List<Measurement> measured = new ArrayList<>();

    /**
     * Creates a search and starts its time budget.
     *
     * @param pause the longest leader pause that must not cause an election
     * @param outputDirectory the directory for node logs; results of an interrupted search in it are reused
     * @param progress receives progress messages
     */
    public Tuning(
            Conditions conditions,
            Duration pause,
            Way way,
            Duration budget,
            Path outputDirectory,
            long seed,
            Consumer<String> progress) {
        this.conditions = conditions;
        this.pause = pause;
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
        Measurement calibration = measure("calibrating with", first, pause, 0.3);
        if (calibration.isEmpty()) {
            throw new EnvironmentException("no failover could be measured at " + first + ": "
                    + calibration.problem().orElse("the time ran out; increase --budget"));
        }
        if (calibration.lost().size() < Check.MIN_FAILOVERS) {
            progress.accept("measured only " + calibration.lost().size() + " of the required " + Check.MIN_FAILOVERS
                    + " failovers, so the simulation is poorly calibrated; increase --budget");
        }
        Duration disk =
                calibration.recovery().map(recovery -> disk(first, recovery)).orElse(conditions.sync());
        List<Timeouts> candidates = Grid.candidates(conditions, pause);
        progress.accept("simulating " + Formats.count(candidates.size(), "setting") + timeLeftSuffix());
        Grid grid = new Grid(candidates.parallelStream()
                .filter(each ->
                        !(calibration.violatesConsistency() && each.equals(first))) // it violated linearizability
                .flatMap(each -> simulateIfAccepted(each, disk).stream())
                .toList());
        Optional<Forecast> chosen = grid.recommended(pause).map(best -> confirm(best, grid));
        List<RuleOfThumb> rules = chosen.map(best ->
                        RuleOfThumb.evaluate(conditions, best, pause, timeouts -> simulate(timeouts, disk), seed))
                .orElse(List.of());
        return new Recommendation(conditions, pause, disk, grid, chosen, measured, rules);
    }

    /**
     * Tests a setting on a real cluster and returns the setting to recommend. If a leader pause causes an election, for
     * example because this machine is overloaded, or consistency is violated, falls back to settings that tolerate
     * longer pauses.
     */
    private Forecast confirm(Forecast best, Grid grid) {
        Forecast chosen = best;
        Measurement measurement = measure("confirming", chosen.timeouts(), pause, 0.55);
        boolean passed = passed(measurement);
        while (!passed && remaining().compareTo(budget.dividedBy(10)) > 0) {
            Optional<Forecast> safer = grid.safer(chosen);
            if (safer.isEmpty()) {
                return chosen;
            }
            chosen = safer.get();
            progress.accept((measurement.violatesConsistency()
                            ? "the cluster violated linearizability"
                            : "a pause of " + Timeouts.format(pause) + " caused an election")
                    + "; continuing with " + chosen.timeouts());
            measurement = measure("confirming", chosen.timeouts(), pause, 0.6);
            passed = passed(measurement);
        }
        if (chosen.equals(best) && passed) {
            Timeouts defaults = conditions.defaultTimeouts();
            if (grid.at(defaults).filter(Forecast::works).isPresent()
                    && measured.stream().noneMatch(each -> each.timeouts().equals(defaults))) {
                measure("comparing with the default,", defaults, pause, 0.5);
            }
            grid.faster(chosen).ifPresent(each -> measure("comparing with", each.timeouts(), pause, 0.9));
        }
        return chosen;
    }

    private static boolean passed(Measurement measurement) {
        return measurement.pausesWithElection() == 0 && !measurement.violatesConsistency();
    }

    /** Returns the timeouts with which the simulation is calibrated: the defaults, or longer ones on a slow network. */
    private Timeouts first() {
        Duration election = conditions.roundTrip().plus(conditions.jitter()).multipliedBy(10);
        if (election.compareTo(conditions.defaultTimeouts().election()) <= 0) {
            return conditions.defaultTimeouts();
        }
        return new Timeouts(Duration.ofMillis(election.toMillis() / 10), election);
    }

    /**
     * Measures failovers for this fraction of the remaining budget, resuming an interrupted measurement. Measures
     * nothing if the budget is almost spent.
     */
    private Measurement measure(String activity, Timeouts timeouts, Duration pauses, double fraction) {
        Duration time = Duration.ofNanos((long) (remaining().toNanos() * fraction));
        Measurement measurement = Measurement.none(timeouts, Optional.empty());
        boolean finished = false;
        int part = 1;
        Path directory = directory(timeouts, part);
        for (; Files.exists(directory); directory = directory(timeouts, ++part)) {
            TrialLog log = TrialLog.read(directory);
            if (log.events().stream().anyMatch(Event::lost)) {
                measurement = measurement.and(Measurement.read(timeouts, directory));
                finished = log.over();
                Duration spent = Duration.ofNanos(
                        log.events().get(log.events().size() - 1).until());
                time = time.minus(spent);
                end -= spent.toNanos();
            }
        }
        if (!measurement.isEmpty()) {
            progress.accept(activity + " " + timeouts + ": "
                    + Formats.count(measurement.lost().size(), "failover") + " already measured" + timeLeftSuffix());
        }
        if (finished || (!measurement.isEmpty() && time.compareTo(budget.dividedBy(20)) < 0)) {
            measured.add(measurement);
            return measurement;
        }
        if (remaining().compareTo(budget.dividedBy(20)) < 0) {
            progress.accept("no time left for " + activity + " " + timeouts);
            return Measurement.none(timeouts, Optional.of("no time was left"));
        }
        progress.accept(activity + " " + timeouts + timeLeftSuffix());
        int before = measurement.lost().size();
        try (FailoverTrials cluster = new FailoverTrials(conditions, timeouts, directory, seed + measured.size())) {
            measurement = measurement.and(cluster.measure(way, pauses, MAX_FAILOVERS - before, time, lost -> {
                if ((before + lost) % 10 == 0) {
                    progress.accept("  " + (before + lost) + " failovers measured" + timeLeftSuffix());
                }
            }));
        } catch (RuntimeException e) {
            if (!Thread.currentThread().isInterrupted()) {
                throw e;
            }
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new EnvironmentException("interrupted; run the same command to resume (" + outputDirectory + ")");
        }
        measured.add(measurement);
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

    /**
     * Simulates a setting with the disk latency fitted to the real cluster. That latency already includes any injected
     * disk delay, so the delay is not added again.
     */
    private Forecast simulate(Timeouts timeouts, Duration disk) {
        Conditions rest = conditions.diskIsSimulated() ? conditions : conditions.withDiskDelay(Duration.ZERO);
        return Forecast.of(rest, timeouts, way, disk, seed);
    }

    /** Simulates a setting; empty if the system rejects it. */
    private Optional<Forecast> simulateIfAccepted(Timeouts timeouts, Duration disk) {
        try {
            return Optional.of(simulate(timeouts, disk));
        } catch (IllegalArgumentException rejection) {
            return Optional.empty();
        }
    }

    /** Finds by bisection the mean disk latency at which the simulated recovery time matches the measured one. */
    private Duration disk(Timeouts timeouts, Duration recovery) {
        Conditions localConditions = conditions.supportedLocally().withDiskDelay(Duration.ZERO);
        long low = 0;
        long high =
                MAX_DISK_LATENCY.plus(conditions.diskDelay().multipliedBy(4)).toNanos();
        while (high - low > 100_000) {
            long middle = (low + high) / 2;
            Outages outages = Outages.simulate(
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
