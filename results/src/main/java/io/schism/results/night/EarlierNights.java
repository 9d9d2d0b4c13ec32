package io.schism.results.night;

import io.schism.checkers.Verdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The runs of all campaigns before a given one, read once. Immutable.
 *
 * @param nights the campaigns, oldest first
 */
public record EarlierNights(List<Night> nights) {
    /**
     * One earlier campaign.
     *
     * @param day the day on which it began
     * @param runs its runs, oldest first
     */
    public record Night(String day, List<NightRun> runs) {
        public Night {
            runs = List.copyOf(runs);
        }
    }

    public EarlierNights {
        nights = List.copyOf(nights);
    }

    /** Reads all earlier campaigns in the same runs directory. */
    public static EarlierNights before(NightFolder night) {
        List<Night> nights = new ArrayList<>();
        night.earlier().forEach(earlier -> nights.add(new Night(earlier.day(), earlier.runs())));
        Collections.reverse(nights);
        return new EarlierNights(nights);
    }

    /** Returns all runs, oldest first. */
    public List<NightRun> runs() {
        return nights.stream().flatMap(night -> night.runs().stream()).toList();
    }

    /** Returns one failing run per failure kind, newest first. Omits kinds for which a rerun has since passed. */
    public List<NightRun> stillOpen() {
        Map<String, NightRun> open = new LinkedHashMap<>();
        Map<List<String>, String> kinds = new HashMap<>();
        for (NightRun run : runs()) {
            if (run.broke()) {
                kinds.put(run.arguments(), run.kind());
                open.remove(run.kind());
                open.put(run.kind(), run);
            } else if (run.verdict() == Verdict.VALID) {
                open.remove(kinds.getOrDefault(run.arguments(), ""));
            }
        }
        List<NightRun> newest = new ArrayList<>(open.values());
        Collections.reverse(newest);
        return newest;
    }

    /** Maps each failure kind to the day of the first campaign that found it. */
    Map<String, String> firstSeen() {
        Map<String, String> first = new LinkedHashMap<>();
        nights.forEach(night -> night.runs().stream()
                .filter(NightRun::broke)
                .forEach(run -> first.putIfAbsent(run.kind(), night.day())));
        return first;
    }
}
