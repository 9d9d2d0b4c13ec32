package io.schism.results.spi.comparison;

import io.schism.checkers.Anomaly;
import io.schism.results.spi.verdict.Diagnosis;
import io.schism.results.spi.verdict.ReferenceEvidence;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The violations with one cause that a run has continued past, as its files list them. They have no target. Immutable.
 *
 * @param anomaly the most harmful of their anomalies, which the reproducer shows
 * @param episodes the number of episodes that had it; 1 in a real-time run
 * @param message describes the violation in the reproducer
 * @param reproducer the name of its schedule in the run directory; empty in a real-time run
 * @param steps the length of that schedule
 * @param otherAnomalies the remaining anomalies
 * @param bug the id of the known bug that explains it; empty if it is unexplained
 * @param caveat such as {@code known up to 3.7.5}, if the tested version is newer; otherwise empty
 * @param comparison the evidence on whether the reference has it too
 * @param diagnosis its cause, and what the reproducer needs
 */
public record ListedFailure(
        Anomaly anomaly,
        long episodes,
        String message,
        String reproducer,
        int steps,
        List<Anomaly> otherAnomalies,
        String bug,
        String caveat,
        ReferenceEvidence comparison,
        Diagnosis diagnosis) {
    public ListedFailure {
        otherAnomalies = List.copyOf(otherAnomalies);
        Objects.requireNonNull(diagnosis, "diagnosis");
    }

    /** Returns the id of the known bug with its caveat, or {@code unexplained}. */
    public String describeCause() {
        if (bug.isEmpty()) {
            return "unexplained";
        }
        return caveat.isEmpty() ? bug : bug + " (" + caveat + ")";
    }

    /** Returns a copy with other evidence. */
    public ListedFailure withComparison(ReferenceEvidence other) {
        return new ListedFailure(
                anomaly, episodes, message, reproducer, steps, otherAnomalies, bug, caveat, other, diagnosis);
    }

    /** Returns all of its anomalies, the most harmful first. */
    public List<Anomaly> anomalies() {
        return Stream.concat(Stream.of(anomaly), otherAnomalies.stream()).toList();
    }

    /** Returns the ids of all anomalies, separated by commas. */
    public String describeAnomalies() {
        return anomalies().stream().map(Anomaly::id).collect(Collectors.joining(", "));
    }
}
