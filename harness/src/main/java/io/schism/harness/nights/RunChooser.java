package io.schism.harness.nights;

import io.schism.checkers.Amounts;
import io.schism.nemesis.run.Aim;
import io.schism.nemesis.run.Aiming;
import io.schism.nemesis.schedule.FaultLabel;
import io.schism.results.night.NightRun;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * Chooses runs that cover all pairs of a workload and a fault, and all pairs of fault families. Draws random candidates
 * and takes the one whose pairs were covered least recently, as in greedy pairwise testing (Cohen, Dalal, Fredman and
 * Patton, "The AETG system", IEEE Transactions on Software Engineering 23(7), 1997). Deterministic for the same
 * targets, earlier runs and seed. Not thread-safe.
 */
final class RunChooser {
    /** Faults per run. More faults cover more pairs, but make a failure harder to attribute. */
    private static final int FAULTS = 3;

    private static final int DRAWS = 50;

    /** One run in this many uses targeted faults, if the target has all the faults that they need. */
    private static final int AIMED = 4;

    /**
     * The first fault sets for each target, run with every general workload: repeated leader loss, loss of all nodes,
     * and restarts that force clients to fail over. Of 30 servers with a seeded bug, those that passed a run with
     * random faults failed under the first two sets.
     */
    private static final List<List<String>> OPENING = List.of(
            List.of("partition@leader", "pause@leader"), List.of("kill@all", "power@all"), List.of("restart@one"));

    /** The workload that covers most of a key-value API. */
    private static final String GENERAL = "store";
    /** The substitutes for targets that do not support {@link #GENERAL}. */
    private static final List<String> NEARLY_GENERAL = List.of("append", "register");

    /** The age assigned to a pair that was never covered. */
    private static final long NEVER = 1_000_000;

    private final List<Place> places;
    private final long seed;
    /** The number of the last run that covered each pair, counted from 1 across all campaigns. */
    private final Map<String, Long> met = new HashMap<>();

    /** The number of runs per target across all campaigns. */
    private final Map<String, Long> runs = new HashMap<>();

    private final Map<String, Long> tonight = new HashMap<>();
    private long made;

    RunChooser(List<Place> places, long seed) {
        this.places = List.copyOf(places);
        this.seed = seed;
    }

    /** Records a run, such as one from an earlier campaign, as covered. */
    void remember(String place, String workload, List<String> faults) {
        made++;
        runs.merge(place, 1L, Long::sum);
        pairs(place, workload, faults).forEach(pair -> met.put(pair, made));
    }

    /** Returns a run of the least recently covered pairs, on the target with the fewest runs for its weight. */
    PlannedRun next() {
        Random random = new Random(seed + made * 0x9E3779B97F4A7C15L);
        Place place =
                places.stream().min(Comparator.comparingDouble(this::filled)).orElseThrow();
        int before = runs.getOrDefault(place.name(), 0L).intValue();
        List<String> general = general(place);
        if (before < OPENING.size() * general.size()) {
            List<String> drawn = new ArrayList<>(OPENING.get(before / general.size()));
            drawn.retainAll(place.faults());
            if (!drawn.isEmpty()) {
                return chosen(place, general.get(before % general.size()), drawn, random);
            }
        }
        if (before % AIMED == AIMED - 1 && !general.isEmpty() && place.faults().containsAll(Aim.faults())) {
            return chosen(place, general.get(before / AIMED % general.size()), List.of(Aiming.WORD), random);
        }
        String workload = "";
        List<String> faults = List.of();
        long best = -1;
        for (int i = 0; i < DRAWS; i++) {
            String candidate =
                    place.workloads().get(random.nextInt(place.workloads().size()));
            List<String> drawn = draw(place.faults(), random);
            long score = pairs(place.name(), candidate, drawn).stream()
                    .mapToLong(pair -> met.containsKey(pair) ? made - met.getOrDefault(pair, 0L) : NEVER)
                    .sum();
            if (score > best) {
                best = score;
                workload = candidate;
                faults = drawn;
            }
        }
        return chosen(place, workload, faults, random);
    }

    private static List<String> general(Place place) {
        return place.workloads().contains(GENERAL)
                ? List.of(GENERAL)
                : NEARLY_GENERAL.stream().filter(place.workloads()::contains).toList();
    }

    private PlannedRun chosen(Place place, String workload, List<String> faults, Random random) {
        remember(place.name(), workload, faults);
        tonight.merge(place.name(), 1L, Long::sum);
        return PlannedRun.of(place, workload, faults, random.nextInt(1_000_000));
    }

    private double filled(Place place) {
        return (double) tonight.getOrDefault(place.name(), 0L) / place.weight();
    }

    /** Draws random faults from distinct families. */
    private static List<String> draw(List<String> faults, Random random) {
        List<String> drawn = new ArrayList<>();
        for (int tries = 0; drawn.size() < FAULTS && tries < 10 * FAULTS; tries++) {
            String fault = faults.get(random.nextInt(faults.size()));
            if (drawn.stream().noneMatch(other -> family(other).equals(family(fault)))) {
                drawn.add(fault);
            }
        }
        drawn.sort(null);
        return drawn;
    }

    private static String family(String fault) {
        return FaultLabel.parse(fault).fault();
    }

    private static List<String> pairs(String place, String workload, List<String> faults) {
        List<String> pairs = new ArrayList<>();
        for (int i = 0; i < faults.size(); i++) {
            pairs.add(place + "/" + workload + "/" + faults.get(i));
            for (int j = i + 1; j < faults.size(); j++) {
                pairs.add(place + "/" + family(faults.get(i)) + "/" + family(faults.get(j)));
            }
        }
        return pairs;
    }

    /** Describes how many pairs these runs covered. Only verified faults count. */
    String coverage(List<NightRun> runs) {
        Set<String> met = new HashSet<>();
        runs.forEach(run -> met.addAll(pairs(run.place(), run.workload(), run.happened())));
        long all = 0;
        for (Place place : places) {
            long families =
                    place.faults().stream().map(RunChooser::family).distinct().count();
            all += (long) place.faults().size() * place.workloads().size() + families * (families - 1) / 2;
        }
        return "Of " + Amounts.count(all) + " pairs (a workload with a fault, or two fault families, per target), "
                + Amounts.count(met.size()) + " were covered.";
    }
}
