package io.schism.tune.internal.command;

import io.schism.base.spi.json.Json;
import io.schism.checkers.Verdict;
import io.schism.results.spi.report.JunitXml;
import io.schism.results.spi.report.OpeningText;
import io.schism.results.spi.result.Opening;
import io.schism.tune.internal.Advice;
import io.schism.tune.internal.Advisor;
import io.schism.tune.internal.Evaluation;
import io.schism.tune.internal.Measurement;
import io.schism.tune.internal.Recommendation;
import io.schism.tune.internal.Requirement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A result after the objections to its input. The text, the page, the JSON, the JUnit XML and the exit code all take
 * their verdict from its evaluation.
 *
 * @param decided the advice, unless it is withheld or none was asked for
 * @param decisive the objection that withholds an approval, if any
 * @param violated whether the tested servers violated consistency
 */
record Conclusion(Evaluation evaluation, Optional<Advice> decided, Optional<Objection> decisive, boolean violated) {
    static Conclusion of(Recommendation result, List<Objection> objections, Advisor advisor) {
        Evaluation evaluation = result.evaluation();
        boolean violated = evaluation.unmet().contains(Requirement.ROLLOUT)
                || result.measured().stream().anyMatch(Measurement::violatesConsistency);
        if (violated) {
            return new Conclusion(evaluation, Optional.empty(), Optional.empty(), true);
        }
        Optional<Objection> decisive = objections.stream()
                .filter(objection -> result.advice()
                        .map(advice -> objection.rulesOut(advice, advisor))
                        .orElseGet(objection::rulesOutCheck))
                .findFirst();
        if (decisive.isEmpty()) {
            Optional<Advice> decided = result.advice().filter(any -> evaluation.verdict() != Verdict.UNKNOWN);
            return new Conclusion(
                    decided.isPresent() ? evaluation : advisor.withLongerTimeout(evaluation), decided, decisive, false);
        }
        Evaluation unchanged = result.advice()
                .map(advice -> advice.evaluation(advice.current()))
                .orElse(evaluation);
        boolean guessed = objections.stream().anyMatch(Objection::doubtsSetting);
        // Advice that the data cannot support is no evidence against the current setting either.
        List<Requirement> rows = unchanged.rows().stream()
                .map(row -> guessed
                                || (row.name().equals(Requirement.ELECTIONS)
                                        && (result.advice().isPresent() || row.verdict() == Verdict.VALID))
                        ? doubted(row)
                        : row)
                .toList();
        Requirement data = new Requirement(
                "logs and metrics",
                "conclusive",
                "",
                "",
                "observed",
                Verdict.UNKNOWN,
                "No setting can be approved: " + decisive.get().text());
        return new Conclusion(
                new Evaluation(
                        unchanged.setting(),
                        Stream.concat(Stream.of(data), rows.stream()).toList()),
                Optional.empty(),
                decisive,
                false);
    }

    private static Requirement doubted(Requirement row) {
        return row.onlyReports()
                ? row
                : new Requirement(
                        row.name(), row.limit(), row.value(), row.interval(), row.source(), Verdict.UNKNOWN, "");
    }

    Verdict verdict() {
        return evaluation.verdict();
    }

    boolean decides(Advice.Decision decision) {
        return decided.filter(advice -> advice.decision() == decision).isPresent();
    }

    /** Returns one row per requirement. */
    Table table(String setting) {
        return Table.of(
                "Requirements with " + setting,
                List.of("requirement", "result", "limit", "value", "interval", "source"),
                evaluation.rows().stream()
                        .map(row -> Stream.of(
                                        row.name(),
                                        row.result(),
                                        row.limit(),
                                        row.value(),
                                        row.interval(),
                                        row.source())
                                .map(cell -> cell.isEmpty() ? "-" : cell)
                                .toList()));
    }

    /**
     * Returns one test case per requirement, the first of which starts with the opening. An unknown result is an error,
     * so that it fails a build.
     */
    String junitXml(Opening opening, String system, Instant started) {
        return JunitXml.of(
                "schism tune",
                evaluation.rows().stream()
                        .map(row -> new JunitXml.Case(
                                "schism.tune." + system,
                                row.name(),
                                started,
                                Duration.ZERO,
                                outcome(row),
                                row.onlyReports() && row.finding().isEmpty() ? "no limit is set" : row.finding(),
                                (row.equals(evaluation.rows().get(0)) ? OpeningText.junit(opening, "") + "\n" : "")
                                        + Json.indented(TuneJson.of(row)),
                                List.of(TuneReport.PAGE)))
                        .toList());
    }

    private static JunitXml.CaseStatus outcome(Requirement row) {
        return switch (row.verdict()) {
            case VALID -> row.onlyReports() ? JunitXml.CaseStatus.SKIPPED : JunitXml.CaseStatus.PASSED;
            case INVALID -> JunitXml.CaseStatus.FAILURE;
            case UNKNOWN -> JunitXml.CaseStatus.ERROR;
        };
    }
}
