package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.linear.Linearizable;
import io.schism.results.spi.ApplicationEvents;
import io.schism.results.spi.page.Page;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.RunVerdict;
import io.schism.results.spi.verdict.Status;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The verdict and its reason, which open every report.
 *
 * @param verdict {@code valid}, {@code accepted}, {@code invalid} or {@code unknown}
 * @param glyph the verdict as a symbol, so that it does not depend on colour
 * @param meaning an explanation of the verdict, and the extent of any violations
 * @param reason the reason for the verdict
 * @param results safety and limits; empty if the run had no limits
 */
record Headline(String verdict, String glyph, String meaning, String reason, List<Assessment.Row> results) {
    static Headline of(@Nullable CheckResult result) {
        if (result == null) {
            return new Headline(
                    "unknown",
                    "?",
                    meaning(Verdict.UNKNOWN),
                    "the run ended before its history was checked",
                    List.of());
        }
        Assessment assessment = Assessment.of(result);
        String meaning = meaning(result.verdict());
        if (ApplicationEvents.onlyTestFailed(result)) {
            meaning = "The test's own code failed. No checker found a violation in the cluster, and none checks the"
                    + " application's requests.";
        } else if (ApplicationEvents.onlyApplicationFailed(result)) {
            meaning = "The application broke a rule. No checker found a violation in the cluster.";
        } else if (result.verdict() == Verdict.INVALID) {
            meaning = assessment.safety().verdict() == Verdict.INVALID
                    ? meaning + extent(checkers(result)) + "."
                    : "The run exceeded a limit. No checker found a violation.";
        }
        return new Headline(
                result.verdict().id(),
                Page.glyph(result.verdict()),
                meaning,
                result.reason(),
                Assessment.limits(result).isPresent() ? assessment.summaryRows() : List.of());
    }

    /** Returns the headline of a run whose failures have been decided. */
    static Headline ofVerdict(RunVerdict run) {
        Headline plain = of(run.result());
        if (run.decisions().stream().allMatch(decision -> decision.status() == Status.NEW)) {
            return plain;
        }
        String meaning =
                switch (run.verdict()) {
                    case VALID ->
                        "The system had failures, but each is in the baseline or also occurs on the reference build.";
                    case UNKNOWN -> "The system had failures. None is known to be new, but the evidence is incomplete.";
                    case INVALID -> "The system had a new failure.";
                };
        return new Headline(
                run.status(),
                Page.glyph(run.verdict()),
                meaning,
                run.reason(),
                plain.results.isEmpty() ? List.of() : run.assessment().summaryRows());
    }

    /** Returns the results of the individual checkers. */
    static List<CheckResult> checkers(@Nullable CheckResult result) {
        if (result == null) {
            return List.of();
        }
        return result.parts().isEmpty() ? List.of(result) : result.parts();
    }

    private static String meaning(Verdict verdict) {
        return switch (verdict) {
            case VALID -> "No checker found a violation.";
            case INVALID -> "The system violated a guarantee";
            case UNKNOWN -> "The checkers could not determine whether the system behaved correctly.";
        };
    }

    /**
     * Describes how many violations the first checker with an invalid verdict found: {@code  in 10 of 36 keys, first
     * at 19.700 s}. It gives no time other than that of the violation in the reason.
     */
    private static String extent(List<CheckResult> checkers) {
        CheckResult firstInvalid = checkers.stream()
                .filter(checker -> checker.verdict() == Verdict.INVALID)
                .findFirst()
                .orElseThrow();
        OptionalLong first = firstInvalid.firstViolationTime();
        boolean leadIsFirst = firstInvalid
                .allEvidence()
                .limit(1)
                .allMatch(lead -> lead.time().stream().allMatch(time -> first.equals(OptionalLong.of(time))));
        String at = first.isEmpty() || !leadIsFirst ? "" : "at " + Formats.timestamp(first.getAsLong());
        long violations = firstInvalid
                .details(CheckResult.Counts.class)
                .map(CheckResult.Counts::total)
                .orElse(1L);
        String frequency = firstInvalid
                .details(Linearizable.Details.class)
                .filter(all -> all.keys() > 1)
                .map(all -> " in " + all.invalidKeyCount().orElse(1L) + " of " + Formats.count(all.keys(), "key"))
                .orElse(violations > 1 ? " " + Formats.count(violations) + " times" : "");
        // The evidence is a sample of the violations, so it may not include the earliest.
        String connector = frequency.isEmpty()
                ? " "
                : firstInvalid.details(CheckResult.FirstViolation.class).isPresent() ? ", first " : ", for example ";
        return frequency + (at.isEmpty() ? "" : connector + at);
    }
}
