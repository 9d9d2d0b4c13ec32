package io.schism.results;

import io.schism.checkers.Anomaly;
import java.util.List;

/**
 * How the failures of a lock-step search compare with a reference build. A new failure ends the search and is the
 * failure of the run, so it is not listed here. Stored as {@value #FILE}. Immutable.
 *
 * @param episodes the number of episodes of the search
 * @param oldEpisodes the number of failing episodes that were classified as old
 * @param slipped how many of those the reference reproduced only in a shrunk or varied form
 * @param undecidedEpisodes the number of failing episodes that could not be classified
 * @param old the anomalies that the reference has too, the most frequent first
 * @param undecided the anomalies that could be either old or new
 */
public record ReferenceComparison(
        Build reference,
        long episodes,
        long oldEpisodes,
        long slipped,
        long undecidedEpisodes,
        List<Finding> old,
        List<Finding> undecided) {
    /** The name of the file in a run directory. */
    public static final String FILE = "comparison.json";

    public ReferenceComparison {
        old = List.copyOf(old);
        undecided = List.copyOf(undecided);
    }

    /**
     * The reference build.
     *
     * @param software its name and version
     * @param sha256 its digest in hexadecimal; empty if the system reports none
     * @param unchanged whether it is the tested build with the same settings, so that the search is a survey
     */
    public record Build(String software, String sha256, boolean unchanged) {}

    /**
     * The violations of one anomaly.
     *
     * @param episodes the number of episodes that had it
     * @param message describes the violation in the reproducer
     * @param reproducer the name of its schedule in the run directory
     * @param steps the length of that schedule
     * @param harm what clients or operators saw in the episodes whose first violation this was
     * @param bug the id of the known bug that explains it; empty if it is unexplained
     * @param comparison the evidence on whether the reference has it too
     */
    public record Finding(
            Anomaly anomaly,
            long episodes,
            String message,
            String reproducer,
            int steps,
            List<Anomaly> harm,
            String bug,
            Comparison comparison) {
        public Finding {
            harm = List.copyOf(harm);
        }
    }
}
