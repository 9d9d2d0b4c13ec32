package io.schism.results.spi.comparison;

import io.schism.results.spi.verdict.Trials;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a lock-step search has learned about the change between the reference and the tested build. Stored as
 * {@value #FILE}. Its new failure is in the {@link Result}, and its old ones in the {@link ReferenceComparison}.
 * Immutable.
 *
 * @param change which of the changed lines ran
 * @param comparedEpisodes how many episodes the reference replayed
 * @param cutShort how many of them were compared only up to a step that got stuck, or after which timing could explain
 *     a difference
 * @param unconfirmedDifferences in how many of them the builds differed, but replays did not confirm that
 * @param differences the confirmed differences: those in responses, and then the others, the most frequent first
 * @param fixed the failures of the reference that the tested build no longer has
 * @param unplayedSchedules how many schedules of known bugs were not played, so that their fixes cannot be listed
 * @param failure both builds in the steps of the run's failure; null if it has none
 */
public record ChangeReport(
        ChangeCoverage change,
        long comparedEpisodes,
        long cutShort,
        long unconfirmedDifferences,
        List<Difference> differences,
        List<Fix> fixed,
        int unplayedSchedules,
        @Nullable SideBySide failure) {
    /** The name of the file in a run directory. */
    public static final String FILE = "change.json";

    public ChangeReport {
        differences = List.copyOf(differences);
        fixed = List.copyOf(fixed);
    }

    /**
     * One way in which the builds react differently to the same steps. It is not a violation.
     *
     * @param kind one line without node names or values, which is equal for the same difference in another search
     * @param episodes the number of episodes that had it
     * @param reproducer the name of its schedule in the run directory
     * @param steps the length of that schedule, whose last step differs
     * @param continuations how many episodes went on from it in search of harm
     * @param response null unless it is in what a client receives
     */
    public record Difference(
            String kind,
            long episodes,
            String reproducer,
            int steps,
            long continuations,
            SideBySide builds,

            @Nullable Response response) {}

    /**
     * A confirmed difference in what a client receives.
     *
     * @param id the id with which a baseline accepts it
     * @param accepted whether the baseline does
     * @param request the step that sent the request
     * @param trials how often each build responded as the tested one, in words
     */
    public record Response(
            String id, boolean accepted, String request, String reference, String build, String trials) {}

    /**
     * A failure that the reference has in a schedule, and that the tested build has neither there nor elsewhere in the
     * search.
     *
     * @param anomaly the id of its anomaly
     * @param bug the id of the known bug that explains it; empty if it is unexplained
     * @param message describes the violation on the reference
     * @param reproducer the name of its schedule in the run directory
     * @param reference the replays of that schedule on the reference, with varied random numbers
     * @param build the same replays on the tested build
     */
    public record Fix(String anomaly, String bug, String message, String reproducer, Trials reference, Trials build) {}
}
