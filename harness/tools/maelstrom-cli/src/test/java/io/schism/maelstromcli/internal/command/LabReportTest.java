package io.schism.maelstromcli.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.maelstromcli.internal.lab.CaseOutcome;
import io.schism.maelstromcli.internal.lab.LabCase;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.store.RunStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LabReportTest {
    @Test
    void consolePrintsTheReasonOfAFailureOnce(@TempDir Path runs) {
        RunInfo info = new RunInfo(
                "w", "s", "local", List.of("n1"), 3, 1, Instant.EPOCH, null, null, List.of(), Map.of(), Map.of());
        String reason = "n1 lost an entry";
        CaseOutcome failed = new CaseOutcome(
                LabCase.SEARCH,
                CaseOutcome.resultOf(
                        LabCase.SEARCH, List.of(CheckResult.of("script", Verdict.INVALID, reason, Map.of()))),
                Optional.empty(),
                Optional.empty(),
                false,
                List.of(),
                new CaseOutcome.Effort(0, 0, 0),
                RunStore.at(runs).create(info),
                Instant.EPOCH,
                Duration.ZERO);
        LabReport report = new LabReport(List.of(LabCase.SEARCH), List.of(failed));

        assertThat(String.join("\n", report.conclusion()))
                .containsOnlyOnce(reason)
                .containsSubsequence(reason, "INVALID  Raft lab", "case search failed");
    }

    @Test
    void chosenCaseThatDidNotRunMakesEveryOutputUnknown() {
        LabReport report = new LabReport(List.of(LabCase.FIGURE_8), List.of());

        assertThat(report.toJson()).containsEntry("verdict", Verdict.UNKNOWN.id());
        assertThat(List.of(String.join("\n", report.conclusion()), report.toJunit()))
                .allSatisfy(text ->
                        assertThat(text).contains("UNKNOWN  Raft lab", "not checked: figure-8 (not run)", "selected"));
    }
}
