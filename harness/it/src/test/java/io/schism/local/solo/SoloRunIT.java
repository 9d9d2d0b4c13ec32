package io.schism.local.solo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.cli.PublishedSchemas;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.run.TestRun;
import io.schism.core.spi.verdict.RunOutcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that an external system, which the harness's own code never refers to, can be run, subjected to faults and
 * checked.
 */
@Timeout(180)
class SoloRunIT {
    @TempDir
    Path runs;

    @Test
    void passesKillsAndPartitionsWithAJournal() {
        RunOutcome outcome = run(Map.of());

        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isEqualTo(Verdict.VALID);
        assertThat(outcome.combined().parts())
                .filteredOn(part -> part.checker().equals("nemesis"))
                .singleElement()
                .satisfies(part -> assertThat(part.details().get("verified")).isNotEqualTo(0));
        assertThat(outcome.record().info().configuration()).containsEntry("system", "solo");
    }

    @Test
    void reportsInvalidWhenKilledNodeLosesData() {
        RunOutcome outcome = run(Map.of("journal", "off"));

        assertThat(outcome.combined().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(outcome.combined().parts())
                .filteredOn(part -> part.verdict() == Verdict.INVALID)
                .extracting(CheckResult::checker)
                .containsExactly("linearizable");
    }

    @Test
    void namesTheSettingThatWasMeant() {
        RunConfiguration misspelt = RunConfiguration.builder()
                .system("solo")
                .settings(Map.of("jurnal", "on"))
                .build();

        assertThatThrownBy(() -> new TestRun(misspelt, line -> {}))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("did you mean journal?");
    }

    private RunOutcome run(Map<String, String> settings) {
        RunConfiguration configuration = RunConfiguration.builder()
                .system("solo")
                .settings(settings)
                .nodes(1)
                .faults("kill,partition:client-node")
                .faultInterval(Duration.ofSeconds(2))
                .timeLimit(Duration.ofSeconds(12))
                .rate(200)
                .seed(1)
                .runs(runs)
                .build();
        RunOutcome outcome = new TestRun(configuration, line -> {}).execute();
        PublishedSchemas.assertValidVerdict(outcome.directory());
        return outcome;
    }
}
