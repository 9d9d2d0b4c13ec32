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
 * Spreads workloads and faults over many runs so that every pair of them meets in some run: workload with fault, and family of faults with
 * family. Of some random choices it takes the one whose pairs have not met for the longest time, which is the greedy way of pairwise testing
 * (Cohen, Dalal, Fredman and Patton, "The AETG system", IEEE Transactions on Software Engineering 23(7), 1997). Equal places, past and seed
 * give equal runs. Used by one thread.
 */
final class RunChooser {
    /** More faults in one run cover more pairs, but say less about which of them broke it. */
    private static final int FAULTS = 3;

    private static final int DRAWS = 50;

    /** One of so many runs aims its faults, where all of them are allowed and can be had. */
    private static final int AIMED = 4;

    /**
     * What each place begins with, with every general workload: the leader is lost again and again; all nodes are lost at once; one node after another
     * dies and comes back, so that clients have to go on elsewhere. Of 30 servers with a planted bug, those that survived a run with random faults fell to
     * the first two.
     */
    private static final List<List<String>> OPENING = List.of(
            List.of("partition@leader", "pause@leader"), List.of("kill@all", "power@all"), List.of("restart@one"));

    /** Sends nearly all that users of a store send. */
    private static final String GENERAL = "store";
    /** What comes nearest to it, together, where it cannot be run. */
    private static final List<String> NEARLY_GENERAL = List.of("append", "register");

    /** How much longer ago than anything else a pair met that never did. */
    private static final long NEVER = 1_000_000;

    private final List<Place> places;
    private final long seed;
    /** By pair, the number of the run in which it met last, counted from 1 over all nights. */
    private final Map<String, Long> met = new HashMap<>();

    /** How many runs each place has had over all nights. */
    private final Map<String, Long> runs = new HashMap<>();

    private final Map<String, Long> tonight = new HashMap<>();
    private long made;

    RunChooser(List<Place> places, long seed) {
        this.places = List.copyOf(places);
        this.seed = seed;
    }

    /** Counts a run as made in an earlier night. */
    void remember(String place, String workload, List<String> faults) {
        made++;
        runs.merge(place, 1L, Long::sum);
        pairs(place, workload, faults).forEach(pair -> met.put(pair, made));
    }

    /** The next run: in the place that had the fewest tonight, with what has not met there for the longest time. */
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

    /** Some faults, each of another family. */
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

    /** How many of all pairs met in these runs, as a sentence. A fault that was asked for and did not happen met nothing. */
    String coverage(List<NightRun> runs) {
        Set<String> met = new HashSet<>();
        runs.forEach(run -> met.addAll(pairs(run.place(), run.workload(), run.happened())));
        long all = 0;
        for (Place place : places) {
            long families =
                    place.faults().stream().map(RunChooser::family).distinct().count();
            all += (long) place.faults().size() * place.workloads().size() + families * (families - 1) / 2;
        }
        return "Of " + Amounts.count(all) + " pairs (a workload with a fault, or two kinds of faults, in each place) "
                + Amounts.count(met.size()) + " met tonight.";
    }
}
