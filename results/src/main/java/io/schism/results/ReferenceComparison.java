package io.schism.results;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import java.util.Collection;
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

    /** The {@link Failure#bug} of a failure that the reference has too. Every baseline accepts it. */
    public static final String OLD = "old";

    private static final String CHECK = "reference";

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
     */
    public record Finding(
            Anomaly anomaly, long episodes, String message, String reproducer, int steps, List<Anomaly> harm) {
        public Finding {
            harm = List.copyOf(harm);
        }
    }

    private record Shared(List<String> old) {}

    /** Returns the part of a run's result that declares these anomalies of its stored episode old. */
    public static CheckResult declareOld(Collection<Anomaly> anomalies) {
        List<String> ids = anomalies.stream().map(Anomaly::id).distinct().toList();
        return CheckResult.of(
                CHECK, Verdict.VALID, "the reference build also has " + String.join(", ", ids), new Shared(ids));
    }

    /** Attributes the failures that a result has {@linkplain #declareOld declared old} to {@value #OLD}. */
    public static Classification classify(CheckResult run, Classification plain) {
        List<String> old = run.find(CHECK)
                .flatMap(part -> part.details(Shared.class))
                .map(Shared::old)
                .orElse(List.of());
        List<Failure> failures = plain.failures().stream()
                .map(failure -> old.contains(failure.anomaly().id()) ? failure.causedBy(OLD) : failure)
                .toList();
        return new Classification(failures, plain.label(), plain.cause());
    }
}
