package io.schism.explore.internal.compare;

import io.schism.api.spi.application.ApplicationChecker;
import io.schism.checkers.Anomaly;
import io.schism.checkers.SystemFailure;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.results.spi.verdict.ReferenceEvidence;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Divides the violations in an application's episode between the application and its library, after playing the same
 * steps on the {@linkplain Reference#controlOf control}. Any other violation, such as a stall that the control lacks,
 * needs the trials of a {@link BuildComparison}.
 *
 * @param ofLibrary the library's violations, each with the evidence for that
 */
public record Blame(List<Occurrence> ofApplication, Map<Occurrence, ReferenceEvidence> ofLibrary) {
    /** Attributes the violations of an episode, using an open control. */
    public static Blame of(Episode episode, Reference control, Catalog catalog) throws IOException {
        Reference.ReferenceReplay replay = control.replay(episode);
        boolean sameReactions = replay.episode().lines().equals(episode.lines())
                && episode.parks().isEmpty();
        List<Occurrence> ofApplication = new ArrayList<>();
        Map<Occurrence, ReferenceEvidence> ofLibrary = new LinkedHashMap<>();
        for (Occurrence violation : episode.violations()) {
            Hit hit = Hit.of(episode, violation);
            if (replay.violations().contains(violation)) {
                ofLibrary.put(violation, new ReferenceEvidence.Reproduced());
            } else if (blamesApplication(violation.anomaly())) {
                ofApplication.add(violation);
            } else if (!sameReactions
                    && control.isRelease()
                    && catalog.symptomOf(hit).explained()) {
                // A known bug is no excuse if the control went through the same states without it.
                ofLibrary.put(violation, new ReferenceEvidence.KnownInReference());
            }
        }
        return new Blame(ofApplication, ofLibrary);
    }

    /** The control lacks the application's locks, so it cannot repeat the steps to a deadlock. */
    private static boolean blamesApplication(Anomaly anomaly) {
        return ApplicationChecker.blamesApplication(anomaly)
                || anomaly.systemFailure().equals(Optional.of(SystemFailure.DEADLOCK));
    }
}
