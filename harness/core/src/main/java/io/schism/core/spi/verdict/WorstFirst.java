package io.schism.core.spi.verdict;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.check.Harm;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.verdict.Decision;
import io.schism.results.spi.verdict.Failure;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses the violation that leads every output of a run. The cards follow the order of the decisions, and all other
 * outputs the order of the result, so both must start with the same violation. Stateless.
 */
final class WorstFirst {
    private WorstFirst() {}

    /**
     * Orders decisions by {@link Finding#WORST_FIRST}. Among equals, the checker that found one earliest comes first, and
     * its own order decides the rest.
     *
     * @param decisions the decisions in chronological order
     */
    static List<Decision> order(List<Decision> decisions, TestTarget target, CheckResult result) {
        record Ranked(Decision decision, Finding finding, int position) {
            List<Object> source() {
                return List.of(finding.harm(), finding.lead().checker());
            }
        }
        List<Evidence> listed = result.allEvidence().toList();
        List<Ranked> all = decisions.stream()
                .map(decision -> new Ranked(
                        decision,
                        Finding.of(decision, target, Finding.harmOf(decision.failure(), result)),
                        decision.failure()
                                .evidenceIn(result)
                                .map(listed::indexOf)
                                .orElse(listed.size())))
                .toList();
        List<List<Object>> sources = all.stream().map(Ranked::source).toList();
        return all.stream()
                .sorted(Comparator.comparing(Ranked::finding, Finding.WORST_FIRST)
                        .thenComparingInt(each -> sources.indexOf(each.source()))
                        .thenComparingInt(Ranked::position))
                .map(Ranked::decision)
                .toList();
    }

    /** Returns the result of a run with a failure as its first evidence, its first invalid part and its reason. */
    static CheckResult leadWith(Failure lead, CheckResult run) {
        return lead.evidenceIn(run)
                .map(evidence -> leadWith(evidence, run))
                .orElseGet(() -> leadWithPart(lead.checker(), run));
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

    private static CheckResult leadWithPart(String checker, CheckResult run) {
        return withParts(
                run,
                Harm.sortInvalid(
                        run.parts(),
                        Comparator.comparing(part -> !part.checker().equals(checker))));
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
