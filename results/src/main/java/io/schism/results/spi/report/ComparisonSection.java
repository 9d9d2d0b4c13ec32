package io.schism.results.spi.report;

import io.schism.checkers.spi.Formats;
import io.schism.results.ReferenceComparison;
import io.schism.results.RunInfo;
import io.schism.results.Status;
import io.schism.results.spi.store.Json;
import io.schism.results.spi.store.RunDirectory;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The two builds of a lock-step search, with the failures that are not new. */
record ComparisonSection(String build, String reference, List<Row> rows) {
    record Row(
            String status,
            String cause,
            String anomalies,
            String episodes,
            String message,
            String evidence,
            String schedule,
            String length) {}

    /** Reads the comparison of a run; empty if it had no reference. */
    static Optional<ComparisonSection> read(RunInfo info, RunDirectory directory) {
        return Json.readFile(directory.path().resolve(ReferenceComparison.FILE), ReferenceComparison.class)
                .map(comparison -> new ComparisonSection(
                        info.build(),
                        comparison.reference().describe(),
                        Stream.concat(
                                        rows(Status.UNDECIDED, comparison.undecided()),
                                        rows(Status.OLD, comparison.old()))
                                .toList()));
    }

    private static Stream<Row> rows(Status status, List<ReferenceComparison.Finding> findings) {
        return findings.stream()
                .map(finding -> new Row(
                        status.id(),
                        finding.describeCause(),
                        finding.describeAnomalies(),
                        Formats.count(finding.episodes()),
                        finding.message(),
                        finding.comparison().describe(),
                        finding.reproducer(),
                        Formats.count(finding.steps(), "step")));
    }

    boolean hasRows() {
        return !rows.isEmpty();
    }
}
