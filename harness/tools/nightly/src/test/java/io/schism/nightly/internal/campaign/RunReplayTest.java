package io.schism.nightly.internal.campaign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.run.Replayer.Finding;
import io.schism.core.spi.run.Replayer.Trial;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.results.spi.store.Json;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replays the run of {@link ScriptedRuns}, and files that are derived from it. */
@Timeout(300)
@DisabledOnOs(OS.WINDOWS)
class RunReplayTest {
    @TempDir
    Path directory;

    private ScriptedRuns scripted;

    @BeforeEach
    void storeRun() throws IOException {
        scripted = new ScriptedRuns(directory);
    }

    @Test
    void aimsAtTheSameRolesAfterTheSameElection() {
        PlannedFault last = whole().faults().get(5).fault();

        assertThat(last.parameters()).containsEntry("nodes", "n3").containsEntry("leader", "n1");
        assertThat(last.at()).as("when the leader is isolated").hasSeconds(15);
        assertThat(last.on().orElseThrow().fields())
                .containsEntry("role", "leader")
                .containsEntry("after", "500ms");
        assertThat(whole().faults().get(3).fault().on()).isEmpty();
    }

    @Test
    void passesOnlyIfTheFaultsHitTheSameRoles() throws IOException {
        assertThat(play(scripted.run, "anomaly=stale-read").finding()).isEqualTo(Finding.FAILED);
        assertThat(play(scripted.run, ":").finding()).isEqualTo(Finding.PASSED);

        Trial diverged = play(scripted.run, "isolated=n2");
        assertThat(diverged.finding()).isEqualTo(Finding.INCONCLUSIVE);
        assertThat(diverged.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(diverged.divergence())
                .contains("fault 5 (partition@one) hit a follower, but the recording has it hit a leader");
    }

    @Test
    void saysWhyAFaultWasNotInjected() throws IOException {
        assertThat(play(scripted.run, "skipped=5").divergence())
                .contains("fault 5 (partition@one) was not injected: no quorum");
    }

    @Test
    void playsToTheEndOnlyIfAnotherViolationStoppedTheRun() throws IOException {
        assertThat(play(scripted.run, "stopped=true anomaly=stale-read").finding())
                .isEqualTo(Finding.FAILED);
        assertThat(scripted.calls()).singleElement().asString().contains("--fail-fast");

        String behavior =
                "case \"$*\" in *--fail-fast*) stopped=true anomaly=lost-write ;; *) anomaly=stale-read ;; esac";
        assertThat(play(scripted.run, behavior).finding()).isEqualTo(Finding.FAILED);
        assertThat(scripted.calls()).hasSize(3);
    }

    @Test
    void isInconclusiveWithoutTheRecordedCondition() throws IOException {
        Path file = edited("\"conditions\":[]", "\"conditions\":[\"snapshot-installed\"]");

        assertThat(play(file, ":").describe())
                .isEqualTo("inconclusive: the replay diverged: the condition snapshot-installed was not met");
    }

    @Test
    void takesTheBinaryOnlyFromTheUser() throws IOException {
        Replayer.Recording recording = Replayer.open(scripted.run, options(":", Map.of()));

        assertThatThrownBy(() -> recording.play(Optional.empty())).hasMessageEndingWith("add --binary VALUE");
        assertThat(scripted.calls()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "seed":"7"            | "binary":"reboot"      | option binary is not allowed
            "seed":"7"            | "binary":"3.7"         | option binary is not allowed
            "seed":"7"            | "compose":"x"          | option compose is not allowed
            "workload":"store"    | "workload":"@file"     | option workload is not allowed
            "read":"serializable" | "upgrade-to":"reboot"  | repeat it with --set upgrade-to
            "read":"serializable" | "@file":"1"            | setting @file is malformed
            "system":"etcd"       | "system":"other"       | for the system other
            "fault":"kill"        | "fault":"explode"      | explode
            "event":"planned"     | "event":7              | must be text
            "formatVersion":1     | "formatVersion":2      | upgrade Schism
            "faults":[            | "faults":[null,        | damaged
            "expected"            | "other"                | damaged
            """)
    void rejectsAFileThatIsNotPlainDataInOneLine(String intact, String changed, String message) throws IOException {
        Path file = edited(intact, changed);

        assertThatThrownBy(() -> play(file, ":"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(file + ": ")
                .hasMessageContaining(message)
                .hasMessageNotContaining("\n");
        assertThat(scripted.calls()).isEmpty();
    }

    @Test
    void rejectsANumberThatIsAlsoAFileInTheWorkingDirectory() throws IOException {
        Path file = edited("\"read\":\"serializable\"", "\"upgrade-to\":\"3.987\"");
        assertThat(play(file, ":").finding()).isEqualTo(Finding.PASSED);

        Path program = Files.createFile(Path.of("3.987"));
        try {
            assertThatThrownBy(() -> play(file, ":")).hasMessageContaining("repeat it with --set upgrade-to");
        } finally {
            Files.delete(program);
        }
    }

    @Test
    void usesTheUsersValueForASettingThatNamesAProgram() throws IOException {
        Path file = edited("\"read\":\"serializable\"", "\"upgrade-to\":\"reboot\"");

        var unused =
                Replayer.open(file, options(":", Map.of("upgrade-to", "3.7"))).play(Optional.of("3.6"));

        assertThat(scripted.calls().get(0)).contains("--set upgrade-to=3.7").doesNotContain("reboot");
    }

    private RunReproducer whole() {
        return new RecordedIncident(Plugins.installed(), RunStore.open(scripted.run), Optional.empty()).whole();
    }

    private Path edited(String intact, String changed) throws IOException {
        assertThat(Json.line(whole())).contains(intact);
        return Files.writeString(
                directory.resolve("reproducer.json"), Json.line(whole()).replace(intact, changed));
    }

    private Trial play(Path path, String behavior) throws IOException {
        return Replayer.open(path, options(behavior, Map.of())).play(Optional.of("3.7"));
    }

    private Replayer.Options options(String behavior, Map<String, String> settings) throws IOException {
        return new Replayer.Options(
                Plugins.installed(), scripted.schism(behavior), settings, List.of(), directory.resolve("runs"));
    }
}
