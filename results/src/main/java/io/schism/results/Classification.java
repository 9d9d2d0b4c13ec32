package io.schism.results;

import java.util.List;
import java.util.Optional;

/**
 * How the violations of a run relate to the known bugs of its system. Immutable.
 *
 * @param failures every violation and exceeded limit, grouped by anomaly and known bug
 * @param label the known bug that the run as a whole shows or resembles
 * @param cause the likely cause of the violation that reports draw
 */
public record Classification(List<Failure> failures, Optional<BugLabel> label, Optional<Cause> cause) {
    public static final Classification NONE = of(List.of());

    public Classification {
        failures = List.copyOf(failures);
    }

    /** Returns the classification of failures about which nothing else is known. */
    public static Classification of(List<Failure> failures) {
        return new Classification(failures, Optional.empty(), Optional.empty());
    }
}
