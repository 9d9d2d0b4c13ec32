package io.schism.explore.internal.compare;

import io.schism.checkers.Verdict;
import io.schism.explore.internal.engine.Episode;
import io.schism.explore.internal.schedule.ScheduleFile;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** The failures that the reference is known to have. Each of its episodes counts for all of them. Not thread-safe. */
final class ReferenceFailures {
    private final Reference reference;
    private final Catalog catalog;
    private final Set<Symptom> shown = new HashSet<>();
    private final Set<String> listed = new HashSet<>();
    private boolean playedKnownSchedules;

    ReferenceFailures(Reference reference, Catalog catalog) {
        this.reference = reference;
        this.catalog = catalog;
    }

    /** Notes the symptoms in an episode of the reference. */
    void add(Episode episode) {
        shown.addAll(catalog.symptomsIn(episode).keySet());
    }

    /** Notes a symptom whose schedule the reference has failed in a shrunk or varied form. */
    void add(Symptom symptom) {
        shown.add(symptom);
    }

    /** Returns whether the reference has shown a symptom, or has the known bug that explains it. */
    boolean contains(Symptom symptom) {
        return shown.contains(symptom)
                || listed.contains(symptom.bug())
                || (symptom.explained()
                        && shown.stream().anyMatch(other -> other.bug().equals(symptom.bug())));
    }

    /**
     * Plays the schedules of the known bugs, on the first call only. The reference keeps the bugs that are listed for its
     * version, except those whose schedule it passes: it may be a development build with the fix.
     */
    void playKnownSchedules(BooleanSupplier proceed) throws IOException {
        if (playedKnownSchedules) {
            return;
        }
        playedKnownSchedules = true;
        listed.addAll(catalog.listedForReference());
        for (Map.Entry<String, ScheduleFile> known : catalog.schedules().entrySet()) {
            ScheduleFile schedule = known.getValue();
            if (reference.supports(schedule)
                    && reference
                            .run(schedule.shape(), ReplayScript.lenient(schedule.steps(), 0), proceed)
                            .filter(episode -> episode.result().verdict() == Verdict.VALID)
                            .isPresent()) {
                listed.remove(known.getKey());
            }
        }
    }
}
