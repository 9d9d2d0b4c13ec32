package io.schism.results.report;

import io.schism.checkers.Amounts;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.results.figures.OperationFigures;
import io.schism.results.figures.RunFigures;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The verdict and its reason, which open every report.
 *
 * @param verdict {@code valid}, {@code invalid} or {@code unknown}
 * @param glyph the verdict as a symbol, so that it does not depend on colour
 * @param meaning an explanation of the verdict, and the extent of any violations
 * @param reason the reason for the verdict
 */
public record Headline(String verdict, String glyph, String meaning, String reason) {
    /** A valid verdict is weak if fewer than one in this many operations was served. */
    private static final int FEW = 4;

    /** A valid verdict is also weak if one outage lasted at least the run's duration divided by this. */
    private static final int LONG = 3;

    static Headline of(@Nullable CheckResult result) {
        if (result == null) {
            return new Headline(
                    "unknown", "?", meaning(Verdict.UNKNOWN), "the run ended before its history was checked");
        }
        return new Headline(
                result.verdict().word(),
                glyph(result.verdict()),
                meaning(result.verdict()) + (result.verdict() == Verdict.INVALID ? extent(checkers(result)) + "." : ""),
                result.reason());
    }

    /** Returns a copy with a warning if the run is valid but served few operations or had a long outage. */
    Headline warned(RunFigures figures, @Nullable Double longestGapMillis) {
        OperationFigures all = figures.all();
        long served = all.ok() + all.refused();
        double gap = longestGapMillis == null ? 0 : longestGapMillis * 1e6;
        if (!verdict.equals(Verdict.VALID.word()) || (served * FEW >= all.total() && gap * LONG < figures.span())) {
            return this;
        }
        String words = " The evidence is weak, however: nodes served " + Amounts.count(served) + " of "
                + Amounts.count(all.total(), "operation")
                + (gap * LONG < figures.span() ? "." : ", and none for " + Amounts.duration((long) gap) + ".");
        return new Headline(verdict, glyph, meaning + words, reason);
    }

    /** Returns the results of the individual checkers. */
    static List<CheckResult> checkers(@Nullable CheckResult result) {
        if (result == null) {
            return List.of();
        }
        return result.parts().isEmpty() ? List.of(result) : result.parts();
    }

    /** Returns the verdict as a symbol. */
    public static String glyph(Verdict verdict) {
        return switch (verdict) {
            case VALID -> "✓";
            case INVALID -> "✗";
            case UNKNOWN -> "?";
        };
    }

    private static String meaning(Verdict verdict) {
        return switch (verdict) {
            case VALID -> "No checker found a violation.";
            case INVALID -> "The system violated a guarantee";
            case UNKNOWN -> "The checkers could not determine whether the system behaved correctly.";
        };
    }

    /** Describes the extent of the first invalid checker's violations: {@code  in 10 of 36 keys, first at 19.700 s}. */
    private static String extent(List<CheckResult> checkers) {
        CheckResult convicting = checkers.stream()
                .filter(checker -> checker.verdict() == Verdict.INVALID)
                .findFirst()
                .orElseThrow();
        Map<String, @Nullable Object> details = convicting.details();
        OptionalLong first = convicting.contradictedAt();
        String at = first.isEmpty() ? "" : "at " + Amounts.moment(first.getAsLong());
        String often = "";
        if (details.get("invalidKeyCount") instanceof Long wrong
                && details.get("keys") instanceof Long keys
                && keys > 1) {
            often = " in " + wrong + " of " + Amounts.count(keys, "key");
        } else if (details.get("anomalies") instanceof Map<?, ?> anomalies) {
            long violations = anomalies.values().stream()
                    .mapToLong(count -> count instanceof Long many ? many : 1)
                    .sum();
            often = violations > 1 ? " " + Amounts.count(violations) + " times" : "";
        }
        // The evidence is a sample of the violations, so it may not include the earliest.
        String which = often.isEmpty() ? " " : details.containsKey(CheckResult.FIRST) ? ", first " : ", for example ";
        return often + (at.isEmpty() ? "" : which + at);
    }
}
