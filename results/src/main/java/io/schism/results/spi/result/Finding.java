package io.schism.results.spi.result;

import io.schism.checkers.spi.check.Harm;
import io.schism.results.spi.verdict.Decision;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The failures that have one cause. Immutable.
 *
 * @param id the name of a known bug, or a fingerprint
 * @param harm that of the first failure
 * @param failures the most harmful first; not empty
 */
public record Finding(
        String id, TestTarget target, Status status, Harm harm, List<Failure> failures, Optional<Path> reproducer) {
    /** The one ranking: new first, violations before limits, unexplained before known, and then the most harmful. */
    public static final Comparator<Finding> WORST_FIRST = Comparator.comparing(Finding::status)
            .reversed()
            .thenComparing(finding -> finding.lead().exceedsLimit())
            .thenComparing(finding -> !finding.lead().bug().isEmpty())
            .thenComparing(Finding::harm);

    public Finding {
        failures = List.copyOf(failures);
    }

    /** Returns the finding of the failures of one run that share an id. */
    public static Finding of(Decision decision, TestTarget target, Harm harm) {
        return new Finding(decision.id(), target, decision.status(), harm, decision.failures(), Optional.empty());
    }

    /** Returns the failure that stands for all. */
    public Failure lead() {
        return failures.get(0);
    }
}
