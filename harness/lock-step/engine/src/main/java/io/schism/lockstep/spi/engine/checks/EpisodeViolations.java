package io.schism.lockstep.spi.engine.checks;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.spi.DetailMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds the results of checks from their violations. */
final class EpisodeViolations {
    private EpisodeViolations() {}

    /** Returns a result that counts its violations. */
    static CheckResult invalid(String checker, List<Evidence> violations) {
        Map<String, Long> counts = new LinkedHashMap<>();
        violations.forEach(violation -> counts.merge(violation.anomaly().id(), 1L, Long::sum));
        return CheckResult.invalid(checker, violations.get(0).message(), Map.of(), violations)
                .withDetails(new CheckResult.Counts(counts));
    }

    static Evidence withFact(Evidence violation, Record fact) {
        return new Evidence(
                violation.anomaly(),
                violation.message(),
                violation.explanation(),
                violation.operations(),
                DetailMap.from(violation.details()).with(fact),
                violation.drawing(),
                violation.nodes(),
                violation.timeNanos());
    }
}
