package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunFile;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What a lock-step search says about a change, with the failures that are not new. */
record ComparisonSection(ChangeSummary change, List<Row> rows) {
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
    static Optional<ComparisonSection> read(RunInfo info, Result result, RunDirectory directory) {
        return RunFile.COMPARISON
                .read(directory.path())
                .map(comparison -> new ComparisonSection(
                        ChangeSummary.of(info, result, directory.path(), comparison),
                        Stream.concat(comparison.undecided().stream(), comparison.old().stream())
                                .map(ComparisonSection::row)
                                .toList()));
    }

    private static Row row(Finding finding) {
        return new Row(
                finding.status().id(),
                finding.describeCause(),
                finding.describeAnomalies(),
                Formats.count(finding.episodes()),
                finding.lead().message(),
                finding.lead().comparison().describe(),
                finding.reproducerName(),
                Formats.count(finding.steps(), "step"));
    }

    /** Without a change, the old failures are the result of the search. */
    boolean isSurvey() {
        return change.answers().size() == 1;
    }

    boolean hasRows() {
        return !rows.isEmpty();
    }
}
