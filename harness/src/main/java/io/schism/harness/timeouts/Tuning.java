package io.schism.harness.timeouts;

import io.schism.checkers.Amounts;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.simulation.Outages;
import io.schism.harness.simulation.Outages.Way;
import io.schism.harness.timeouts.Measurement.Event;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds the setting with the lowest failover time that tolerates a pause: calibrates the simulator, simulates all
 * candidates, and confirms the best on a real cluster. Not thread-safe. An interrupt stops the cluster, and the next
 * search in the same directory resumes.
 */
public final class Tuning {
    private static final int MOST = 40;
    private static final int FITTED = 300;
    private static final Duration SLOWEST_DISK = Duration.ofMillis(100);

    private final Conditions conditions;
    private final Duration pause;
    private final Way way;
    private final Path folder;
    private final long seed;
    private final Consumer<String> narrator;
    private long end;
    private final Duration budget;
    private final List<Measurement> measured = new ArrayList<>();

    /**
     * Creates a search and starts its time budget.
     *
     * @param pause the longest leader pause that must not cause an election
     * @param folder the directory for node logs; results of an interrupted search in it are reused
     * @param narrator receives progress messages
     */
    public Tuning(
            Conditions conditions,
            Duration pause,
            Way way,
            Duration budget,
            Path folder,
            long seed,
            Consumer<String> narrator) {
        this.conditions = conditions;
        this.pause = pause;
        this.way = way;
        this.folder = folder;
        this.seed = seed;
        this.narrator = narrator;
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
        if (calibration.lost().size() < Check.FEWEST) {
            narrator.accept("only " + calibration.lost().size() + " of " + Check.FEWEST
                    + " failovers were measured, so the simulation is poorly calibrated; increase --budget");
        }
        Duration disk =
                calibration.recovery().map(recovery -> disk(first, recovery)).orElse(conditions.sync());
        List<Timeouts> candidates = Grid.candidates(conditions, pause);
        narrator.accept("simulating " + Amounts.count(candidates.size(), "setting") + left());
        Grid grid = new Grid(candidates.parallelStream()
                .filter(each -> !(calibration.broke() && each.equals(first))) // it violated linearizability
                .flatMap(each -> taken(each, disk).stream())
                .toList());
        Optional<Forecast> chosen = grid.recommended(pause).map(best -> confirmed(best, grid));
        List<RuleOfThumb> rules = chosen.map(
                        best -> RuleOfThumb.test(conditions, best, pause, timeouts -> simulate(timeouts, disk), seed))
                .orElse(List.of());
        return new Recommendation(conditions, pause, disk, grid, chosen, measured, rules);
    }

    /** Confirms a setting on a real cluster, falling back to safer ones if this machine adds pauses of its own. */
    private Forecast confirmed(Forecast best, Grid grid) {
        Forecast chosen = best;
        Measurement found = measure("confirming", chosen.timeouts(), pause, 0.55);
        boolean good = good(found);
        while (!good && remaining().compareTo(budget.dividedBy(10)) > 0) {
            Optional<Forecast> safer = grid.safer(chosen);
            if (safer.isEmpty()) {
                return chosen;
            }
            chosen = safer.get();
            narrator.accept((found.broke()
                            ? "the cluster violated linearizability"
                            : "a pause of " + Timeouts.words(pause) + " caused an election")
                    + "; continuing with " + chosen.timeouts());
            found = measure("confirming", chosen.timeouts(), pause, 0.6);
            good = good(found);
        }
        if (chosen.equals(best) && good) {
            Timeouts usual = conditions.usual();
            if (grid.at(usual).filter(Forecast::works).isPresent()
                    && measured.stream().noneMatch(each -> each.timeouts().equals(usual))) {
                measure("comparing with the default,", usual, pause, 0.5);
            }
            grid.faster(chosen).ifPresent(each -> measure("comparing with", each.timeouts(), pause, 0.9));
        }
        return chosen;
    }

    private static boolean good(Measurement found) {
        return found.pausesWithElection() == 0 && !found.broke();
    }

    /** Returns the calibration setting: the default, or a longer timeout on a slow network. */
    private Timeouts first() {
        Duration election = conditions.roundTrip().plus(conditions.jitter()).multipliedBy(10);
        if (election.compareTo(conditions.usual().election()) <= 0) {
            return conditions.usual();
        }
        return new Timeouts(Duration.ofMillis(election.toMillis() / 10), election);
    }

    /**
     * Measures failovers for this fraction of the remaining budget, resuming an interrupted measurement. Measures
     * nothing if the budget is almost spent.
     */
    private Measurement measure(String what, Timeouts timeouts, Duration pauses, double share) {
        Duration time = Duration.ofNanos((long) (remaining().toNanos() * share));
        Measurement found = Measurement.none(timeouts, Optional.empty());
        boolean over = false;
        int part = 1;
        Path directory = directory(timeouts, part);
        for (; Files.exists(directory); directory = directory(timeouts, ++part)) {
            TrialLog log = TrialLog.read(directory);
            if (log.events().stream().anyMatch(Event::lost)) {
                found = found.and(Measurement.read(timeouts, directory));
                over = log.over();
                Duration spent = Duration.ofNanos(
                        log.events().get(log.events().size() - 1).until());
                time = time.minus(spent);
                end -= spent.toNanos();
            }
        }
        if (!found.isEmpty()) {
            narrator.accept(what + " " + timeouts + ": "
                    + Amounts.count(found.lost().size(), "failover") + " already measured" + left());
        }
        if (over || (!found.isEmpty() && time.compareTo(budget.dividedBy(20)) < 0)) {
            measured.add(found);
            return found;
        }
        if (remaining().compareTo(budget.dividedBy(20)) < 0) {
            narrator.accept("no time left for " + what + " " + timeouts);
            return Measurement.none(timeouts, Optional.of("no time was left"));
        }
        narrator.accept(what + " " + timeouts + left());
        int before = found.lost().size();
        try (LostLeaders cluster = new LostLeaders(conditions, timeouts, directory, seed + measured.size())) {
            found = found.and(cluster.measure(way, pauses, MOST - before, time, lost -> {
                if ((before + lost) % 10 == 0) {
                    narrator.accept("  " + (before + lost) + " failovers measured" + left());
                }
            }));
        } catch (RuntimeException e) {
            if (!Thread.currentThread().isInterrupted()) {
                throw e;
            }
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new EnvironmentException("interrupted; run the same command to resume (" + folder + ")");
        }
        measured.add(found);
        return found;
    }

    /** Returns the directory of one cluster. A resumed measurement has several parts. */
    private Path directory(Timeouts timeouts, int part) {
        return folder.resolve((measured.size() + 1) + "-" + timeouts.heartbeat().toMillis() + "-"
                + timeouts.election().toMillis() + (part == 1 ? "" : "-" + part));
    }

    /** Simulates with the fitted disk latency, which already includes any delay imposed on the real cluster. */
    private Forecast simulate(Timeouts timeouts, Duration disk) {
        Conditions rest = conditions.diskIsSimulated() ? conditions : conditions.withDiskDelay(Duration.ZERO);
        return Forecast.of(rest, timeouts, way, disk, seed);
    }

    /** Simulates a setting; empty if the system rejects it. */
    private Optional<Forecast> taken(Timeouts timeouts, Duration disk) {
        try {
            return Optional.of(simulate(timeouts, disk));
        } catch (IllegalArgumentException refused) {
            return Optional.empty();
        }
    }

    /** Finds by bisection the mean disk latency at which the simulated recovery time matches the measured one. */
    private Duration disk(Timeouts timeouts, Duration recovery) {
        Conditions here = conditions.here().withDiskDelay(Duration.ZERO);
        long low = 0;
        long high = SLOWEST_DISK.plus(conditions.diskDelay().multipliedBy(4)).toNanos();
        while (high - low > 100_000) {
            long middle = (low + high) / 2;
            Outages outages = Outages.simulate(here.model(timeouts, Duration.ofNanos(middle)), way, FITTED, seed);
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

    private String left() {
        return "; " + Timeouts.words(Duration.ofSeconds(remaining().toSeconds())) + " left";
    }
}
