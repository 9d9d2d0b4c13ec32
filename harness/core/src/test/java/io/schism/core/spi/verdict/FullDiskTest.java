package io.schism.core.spi.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.results.spi.report.ConsoleSummary;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
class FullDiskTest {
    @TempDir
    Path runs;

    @ParameterizedTest
    @ValueSource(strings = {"verdict.json", "cards.json", "report.html"})
    void aViolationKeepsItsVerdictAndItsSummary(String file) throws IOException {
        RunOutcome outcome = conclude(CheckResult.invalid("set", "3 was lost", Map.of(), List.of()), file);

        String summary = ConsoleSummary.of(outcome.record(), outcome.result(), "r", false);

        assertThat(outcome.result().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(summary.replaceAll("\\s+", " "))
                .startsWith("INVALID")
                .contains("3 was lost", "cannot write " + outcome.directory().resolve(file))
                .doesNotContain("r/report.html");
        assertThat(outcome.directory()).isDirectoryNotContaining("glob:**.part");
    }

    @ParameterizedTest
    @ValueSource(strings = {"verdict.json", "report.html"})
    void aValidRunBecomesUnknown(String file) throws IOException {
        RunOutcome outcome = conclude(CheckResult.valid("set", "fine"), file);

        assertThat(outcome.result().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(outcome.result().reason())
                .contains("cannot write " + outcome.directory().resolve(file));
        assertThat(RunStore.open(outcome.directory()).readStatus()).contains("unknown");
    }

    /** Concludes a run whose first attempt to write a file finds no space. */
    private RunOutcome conclude(CheckResult part, String file) throws IOException {
        RunInfo info = new RunInfo(
                "set",
                "store",
                "local",
                List.of("n1"),
                1,
                1,
                Instant.EPOCH,
                null,
                Instant.EPOCH,
                List.of(),
                Map.of(),
                Map.of());
        RunDirectory directory = RunStore.at(runs).create(info);
        Files.createSymbolicLink(directory.path().resolve("." + file + ".part"), Path.of("/dev/full"));
        History history = History.of(List.of());
        CheckResult result = CheckResult.compose("run", List.of(part));
        return new CheckedRun(
                        new RunRecord(info, history, List.of(), result, List.of(), List.of()),
                        HistoryArchive.of(history),
                        Optional.empty(),
                        List.of(),
                        Budget.ofDefaults())
                .conclude(directory, Baseline.EMPTY, line -> {});
    }
}
