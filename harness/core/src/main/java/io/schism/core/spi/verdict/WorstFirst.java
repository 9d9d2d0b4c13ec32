package io.schism.core.spi.verdict;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.check.Harm;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.verdict.Failure;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses the violation that leads every output of a run. The cards follow the order of the findings, and all other
 * outputs the order of the result, so both must start with the same violation. Stateless.
 */
final class WorstFirst {
    private WorstFirst() {}

    /**
     * Orders findings by {@link Finding#WORST_FIRST}. Among equals, the checker that found one earliest comes first, and
     * its own order decides the rest.
     *
     * @param findings in chronological order
     */
    static List<Finding> order(List<Finding> findings, CheckResult result) {
        List<Evidence> listed = result.allEvidence().toList();
        List<List<Object>> sources = findings.stream().map(WorstFirst::source).toList();
        return findings.stream()
                .sorted(Finding.WORST_FIRST
                        .thenComparingInt(finding -> sources.indexOf(source(finding)))
                        .thenComparingInt(
                                finding -> Optional.ofNullable(finding.lead().evidence())
                                        .map(listed::indexOf)
                                        .orElse(listed.size())))
                .toList();
    }

    private static List<Object> source(Finding finding) {
        return List.of(finding.harm(), finding.lead().checker());
    }

    /** Returns the result of a run with a failure as its first evidence, its first invalid part and its reason. */
    static CheckResult leadWith(Failure lead, CheckResult run) {
        Evidence evidence = lead.evidence();
        return evidence != null
                ? leadWith(evidence, run)
                : withParts(
                        run,
                        Harm.sortInvalid(
                                run.parts(),
                                Comparator.comparing(part -> !part.checker().equals(lead.checker()))));
    }

    private static CheckResult leadWith(Evidence lead, CheckResult result) {
        if (result.allEvidence().findFirst().equals(Optional.of(lead))) {
            return result;
        }
        if (result.evidence().contains(lead)) {
            return result.withEvidence(Stream.concat(
                                    Stream.of(lead), result.evidence().stream().filter(other -> !other.equals(lead)))
                            .toList())
                    .withReason(lead.message());
        }
        List<CheckResult> parts = result.parts().stream()
                .map(part -> shows(part, lead) ? leadWith(lead, part) : part)
                .toList();
        return withParts(result, Harm.sortInvalid(parts, Comparator.comparing(part -> !shows(part, lead))));
    }

    private static boolean shows(CheckResult result, Evidence violation) {
        return result.allEvidence().anyMatch(violation::equals);
    }

    /** Replaces the parts, and the reason if it came from one of them. A search has a reason of its own. */
    private static CheckResult withParts(CheckResult result, List<CheckResult> parts) {
        boolean inherited =
                result.parts().stream().anyMatch(part -> part.reason().equals(result.reason()));
        return parts.stream()
                .filter(part -> inherited && part.verdict() == Verdict.INVALID)
                .findFirst()
                .map(first -> result.withReason(first.reason()))
                .orElse(result)
                .withParts(parts);
    }
}
