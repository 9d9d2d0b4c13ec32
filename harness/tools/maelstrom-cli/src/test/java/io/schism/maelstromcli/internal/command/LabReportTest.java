package io.schism.maelstromcli.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.maelstromcli.internal.lab.LabCase;
import java.util.List;
import org.junit.jupiter.api.Test;

class LabReportTest {
    @Test
    void chosenCaseThatDidNotRunMakesEveryOutputUnknown() {
        LabReport report = new LabReport(List.of(LabCase.FIGURE_8), List.of());

        assertThat(report.toJson()).containsEntry("verdict", Verdict.UNKNOWN.id());
        assertThat(List.of(String.join("\n", report.conclusion()), report.toJunit()))
                .allSatisfy(text ->
                        assertThat(text).contains("UNKNOWN  Raft lab", "not checked: figure-8 (not run)", "selected"));
    }
}
