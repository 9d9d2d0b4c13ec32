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
 * Finds the setting with the shortest outage that rides out a pause: measures a little, simulates all settings, and lets real lost leaders confirm
 * the best. Used by one thread; interrupting it ends the cluster, and the next search in the same folder goes on from there.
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
     * Prepares it; the budget begins to run.
     *
     * @param pause the longest pause of a leader that must cost no election
     * @param folder keeps the nodes' logs; what an interrupted search with the same parameters has left there counts
     * @param narrator told in a line what goes on, with the time left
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
     * Does it all.
     *
     * @throws EnvironmentException when no cluster comes up
     */
    public Recommendation run() {
        Timeouts first = first();
        Measurement calibration = measure("calibrating with", first, pause, 0.3);
        if (calibration.isEmpty()) {
            throw new EnvironmentException("no lost leader could be measured at " + first + ": "
                    + calibration.problem().orElse("the time was too short; give a longer --budget"));
        }
        if (calibration.lost().size() < Check.FEWEST) {
            narrator.accept("only " + calibration.lost().size()
                    + " leaders were lost in time, so the simulation is hardly calibrated; give a longer --budget");
        }
        Duration disk =
                calibration.recovery().map(recovery -> disk(first, recovery)).orElse(conditions.sync());
        List<Timeouts> candidates = Grid.candidates(conditions, pause);
        narrator.accept("simulating " + candidates.size() + " settings" + left());
        Grid grid = new Grid(candidates.parallelStream()
                .filter(each -> !(calibration.broke() && each.equals(first))) // it broke a promise
                .flatMap(each -> taken(each, disk).stream())
                .toList());
        Optional<Forecast> chosen = grid.recommended(pause).map(best -> confirmed(best, grid));
        List<RuleOfThumb> rules = chosen.map(
                        best -> RuleOfThumb.test(conditions, best, pause, timeouts -> simulate(timeouts, disk), seed))
                .orElse(List.of());
        return new Recommendation(conditions, pause, disk, grid, chosen, measured, rules);
    }

    /** The best setting that real pauses and lost leaders confirm. The simulation knows nothing of pauses that this machine adds. */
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
                            : "a pause of " + Timeouts.words(pause) + " cost an election")
                    + "; going on with " + chosen.timeouts());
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

    /** The default, so that everybody sees what is gained; on a slow network a setting that suits it. */
    private Timeouts first() {
        Duration election = conditions.roundTrip().plus(conditions.jitter()).multipliedBy(10);
        if (election.compareTo(conditions.usual().election()) <= 0) {
            return conditions.usual();
        }
        return new Timeouts(Duration.ofMillis(election.toMillis() / 10), election);
    }

    /**
     * Loses leaders for this share of the time that is left, or goes on with what an interrupted search has measured. With hardly any time left,
     * nothing is measured.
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
                    + Amounts.count(found.lost().size(), "leader") + " lost before" + left());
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
                    narrator.accept("  " + (before + lost) + " leaders lost" + left());
                }
            }));
        } catch (RuntimeException e) {
            if (!Thread.currentThread().isInterrupted()) {
                throw e;
            }
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new EnvironmentException("stopped; the same command goes on from here (" + folder + ")");
        }
        measured.add(found);
        return found;
    }

    /** Of one cluster; a search that was interrupted has several for one measurement. */
    private Path directory(Timeouts timeouts, int part) {
        return folder.resolve((measured.size() + 1) + "-" + timeouts.heartbeat().toMillis() + "-"
                + timeouts.election().toMillis() + (part == 1 ? "" : "-" + part));
    }

    /** With the disk that was fitted; a delay that the real cluster had is in it already. */
    private Forecast simulate(Timeouts timeouts, Duration disk) {
        Conditions rest = conditions.diskIsSimulated() ? conditions : conditions.withDiskDelay(Duration.ZERO);
        return Forecast.of(rest, timeouts, way, disk, seed);
    }

    /** The same; empty when the system does not take the setting, so that nobody can choose it. */
    private Optional<Forecast> taken(Timeouts timeouts, Duration disk) {
        try {
            return Optional.of(simulate(timeouts, disk));
        } catch (IllegalArgumentException refused) {
            return Optional.empty();
        }
    }

    /** The mean write to the disk at which simulated clusters recover as fast as the measured one did; by bisection. */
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
