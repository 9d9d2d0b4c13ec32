package io.schism.explore.internal.compare;

import io.schism.checkers.Verdict;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.schedule.ScheduleFile;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** The failures that the reference is known to have. Each of its episodes counts for all of them. Not thread-safe. */
final class ReferenceFailures {
    private final Reference reference;
    private final Catalog catalog;
    private final Set<Symptom> shown = new HashSet<>();
    private final Set<String> listed;
    private final Map<String, ScheduleFile> unplayed;

    ReferenceFailures(Reference reference, Catalog catalog) {
        this.reference = reference;
        this.catalog = catalog;
        listed = new HashSet<>(catalog.listedForReference());
        unplayed = new LinkedHashMap<>(catalog.schedules());
    }

    /** Notes the symptoms in an episode of the reference. */
    void add(Episode episode) {
        shown.addAll(catalog.symptomsIn(episode).keySet());
    }

    /** Notes a symptom whose schedule the reference has failed in a shrunk or varied form. */
    void add(Symptom symptom) {
        shown.add(symptom);
    }

    /** Returns whether the reference has shown a symptom, or a known bug explains it in two releases. */
    boolean contains(Symptom symptom) {
        return hasShown(symptom) || listed.contains(symptom.bug());
    }

    private boolean hasShown(Symptom symptom) {
        return shown.contains(symptom)
                || (symptom.explained()
                        && shown.stream().anyMatch(other -> other.bug().equals(symptom.bug())));
    }

    /**
     * Plays the known schedules that could show a symptom, each at most once. A release keeps the bugs that are
     * listed for its version, except those whose schedule it passes: it may be the first with the fix.
     */
    void playKnownSchedules(Symptom symptom, BooleanSupplier proceed) throws IOException {
        for (String bug : symptom.explained() ? List.of(symptom.bug()) : List.copyOf(unplayed.keySet())) {
            ScheduleFile schedule = hasShown(symptom) ? null : unplayed.remove(bug);
            if (schedule != null && reference.pool().supports(schedule) && passes(schedule, proceed)) {
                listed.remove(bug);
            }
        }
    }

    private boolean passes(ScheduleFile schedule, BooleanSupplier proceed) throws IOException {
        return reference
                .run(schedule.shape(), ReplayScript.lenient(schedule.steps(), 0), proceed)
                .filter(episode -> episode.result().verdict() == Verdict.VALID)
                .isPresent();
    }
}
