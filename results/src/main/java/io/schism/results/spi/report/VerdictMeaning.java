package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.linear.Linearizable;
import io.schism.results.spi.ApplicationEvents;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import java.util.List;
import java.util.OptionalLong;

/** Explains the verdict of a run to a reader who does not know Schism, with the extent of any violations. */
final class VerdictMeaning {
    private VerdictMeaning() {}

    static String of(Result run, TimeFormat times) {
        List<Failure> failures = run.observed().failures();
        if (run.decided().stream().anyMatch(finding -> finding.status() != Status.NEW)) {
            return switch (run.verdict()) {
                case VALID ->
                    "The system had failures, but each is in the baseline or also occurs on the reference build.";
                case UNKNOWN -> "The system had failures. None is known to be new, but the evidence is incomplete.";
                case INVALID -> "The system had a new failure.";
            };
        }
        if (ApplicationEvents.onlyTestFailed(failures)) {
            return "The test's own code failed. No checker found a violation in the cluster, and none checks the"
                    + " application's requests.";
        }
        if (ApplicationEvents.onlyApplicationFailed(failures)) {
            return "The application broke a rule. No checker found a violation in the cluster.";
        }
        return switch (run.withoutBaseline()) {
            case VALID -> "No checker found a violation.";
            case UNKNOWN -> "The checkers could not determine whether the system behaved correctly.";
            case INVALID ->
                run.checks().verdict() == Verdict.INVALID
                        ? "The system violated a guarantee"
                                + extent(run.observed().checkers(), times) + "."
                        : "The run exceeded a limit. No checker found a violation.";
        };
    }

    /**
     * Describes how many violations the first checker with an invalid verdict found: {@code  in 10 of 36 keys, first
     * at 19.700 s}. It gives no time other than that of the violation in the reason.
     */
    private static String extent(List<CheckResult> checkers, TimeFormat times) {
        CheckResult firstInvalid = checkers.stream()
                .filter(checker -> checker.verdict() == Verdict.INVALID)
                .findFirst()
                .orElseThrow();
        OptionalLong first = firstInvalid.firstViolationTime();
        boolean leadIsFirst = firstInvalid
                .allEvidence()
                .limit(1)
                .allMatch(lead -> lead.time().stream().allMatch(time -> first.equals(OptionalLong.of(time))));
        String at = first.isEmpty() || !leadIsFirst ? "" : times.when(first.getAsLong());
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
