package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.results.spi.page.Page;
import java.util.List;
import java.util.Optional;

/** The template model for a broken rule of Raft that does not fail the run. Those that do are evidence. */
record ProtocolSection(
        String rule, boolean known, String status, String count, String message, String statement, String image) {
    static List<ProtocolSection> of(List<CheckResult> checkers, TimeFormat times) {
        return checkers.stream()
                .flatMap(result -> result.details(ProtocolReport.class).stream()
                        .flatMap(report -> report.findings().stream())
                        .filter(finding -> !finding.fails(ProtocolReport.modeOf(result))))
                .map(finding -> of(finding, times))
                .toList();
    }

    private static ProtocolSection of(ProtocolReport.Finding finding, TimeFormat times) {
        return new ProtocolSection(
                finding.rule(),
                finding.excused(),
                finding.knownBug().map(bug -> "known: " + bug).orElse("advisory"),
                Formats.count(finding.count(), "violation"),
                finding.describe(times),
                finding.statement(),
                Page.image(finding.svg(times)).orElse(""));
    }

    /** Returns what to show in place of "valid" if the result only leaves the verdict alone. */
    static Optional<String> statusOf(CheckResult result) {
        return result.details(ProtocolReport.class)
                .filter(report -> result.verdict() == Verdict.VALID)
                .filter(report ->
                        !report.findings().isEmpty() || !report.notChecked().isEmpty())
                .map(report -> report.findings().isEmpty() ? "not checked" : "advisory");
    }
}
