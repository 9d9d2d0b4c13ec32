package io.schism.nightly.internal.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.run.Replayer.Finding;
import io.schism.core.spi.run.Replayer.Trial;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nightly.internal.process.ScriptedRuns;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
import org.junit.jupiter.params.provider.ValueSource;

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
    void passesOnNoArgumentOfAClientThatWasStoredInClear() {
        String former = "custom program=./c -pWq4-stored, external";
        TestSpec recorded = TestSpec.EMPTY
                .withSettings(Map.of("program", "./c -pWq4-stored"))
                .with(TestKey.TARGET_NAME, former);

        TestSpec replayed = RunReproducer.untrusted(recorded).test();

        assertThat(replayed.toMap().toString()).doesNotContain("Wq4");
        assertThat(Secrets.originals(replayed.get(TestKey.TARGET_NAME)))
                .as("the name that baselines have")
                .contains(former);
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
    void storesTheRequiredFaultsAndTheExpectationWithItsRun() throws IOException {
        Path run = play(scripted.run, ":").directory().orElseThrow();

        RunReproducer stored = new RunReproducer(TestFile.read(run.resolve(TestFile.NAME)));

        assertThat(stored.faults()).isEqualTo(whole().faults()).anyMatch(step -> !step.optional());
        assertThat(stored.expected()).isEqualTo(whole().expected());
    }

    @Test
    void noTrialPassesOnABuildWhereOneHasLostItsResult() throws IOException {
        var replay = Replayer.open(scripted.run, options("[ $call != 1 ] || kill -9 $$", Map.of()));

        assertThat(replay.play(Optional.of("3.7")).details()).containsEntry("lost", true);
        assertThat(replay.play(Optional.of("3.7")).finding()).isEqualTo(Finding.INCONCLUSIVE);
        assertThat(replay.play(Optional.of("3.6")).finding()).isEqualTo(Finding.PASSED);
    }

    @Test
    void doesNotCalibrateAgain() throws IOException {
        play(scripted.run, ":");

        assertThat(scripted.calls()).singleElement().asString().contains("time-scale: 1 ");
    }

    @Test
    void usesTheTimingsOfACalibratedRun() throws IOException {
        Path info = scripted.run.resolve("run.json");
        String timings = "\"time-scale\": 5, \"call-timeout\": \"20s\", \"ready-timeout\": \"60s\", ";
        Files.writeString(info, Files.readString(info).replace("\"env\":", timings + "\"env\":"));

        Path run = play(scripted.run, ":").directory().orElseThrow();

        TestSpec played = TestFile.read(run.resolve(TestFile.NAME));
        assertThat(played.find(TestKey.TIME_SCALE)).hasValue(5);
        assertThat(played.find(TestKey.CALL_TIMEOUT)).hasValue(Duration.ofSeconds(20));
        assertThat(played.has(TestKey.READY_TIMEOUT)).isTrue();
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
        assertThat(scripted.calls()).singleElement().asString().contains("fail-fast: true");

        String behavior =
                "case \"$test\" in *fail-fast*) stopped=true anomaly=lost-write ;; *) anomaly=stale-read ;; esac";
        assertThat(play(scripted.run, behavior).finding()).isEqualTo(Finding.FAILED);
        assertThat(scripted.calls()).hasSize(3);
    }

    @Test
    void isInconclusiveWithoutTheRecordedCondition() throws IOException {
        Path file = edited("  runs: 1", "  conditions: [snapshot-installed]");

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
            read: serializable | upgrade-to: whoami | repeat it with --set upgrade-to
            read: serializable | "@file": 1         | setting @file is malformed
            system: etcd       | system: other      | system (other)
            fault: kill        | fault: explode     | explode
            hold: 4s           | hold: 4            | is not a duration
            expect:            | expected:          | did you mean expect?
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

    @ParameterizedTest
    @ValueSource(
            strings = {
                "binary",
                "endpoints",
                "hosts",
                "compose",
                "compose-nodes",
                "client",
                "image",
                "helper-image",
                "from",
                "data",
                "arg",
                "plan",
                "scenarios"
            })
    void takesNoProgramFileOrHostFromAFile(String key) throws IOException {
        Path file = Files.writeString(directory.resolve("test.yaml"), key + ": theirs");

        assertThatThrownBy(() -> Replayer.open(file, options(":", Map.of())).play(Optional.empty()))
                .hasMessageEndingWith("add --" + key + " VALUE");
        assertThat(scripted.calls()).isEmpty();

        Replayer.Options given = new Replayer.Options(
                Plugins.installed(), scripted.schism(":"), TestSpec.parse("--" + key + " mine"), directory);
        var unused = Replayer.open(file, given).play(Optional.empty());

        assertThat(scripted.calls()).singleElement().asString().contains("mine").doesNotContain("theirs");
    }

    @Test
    void playsAKnownBugWithRisingSeedsAndItsControlOnTheFixedVersion() throws IOException {
        Replayer.Recording bug = Replayer.open(
                Path.of("builtin:etcd-future-watch"), options("[ $call != 2 ] || anomaly=stale-read", Map.of()));
        Optional<String> binary = Optional.of("/builds/mine");

        assertThat(List.of(
                        bug.play(binary),
                        bug.play(binary),
                        bug.playControl(binary).orElseThrow()))
                .map(Trial::finding)
                .containsExactly(Finding.PASSED, Finding.FAILED, Finding.PASSED);
        assertThat(scripted.calls().get(1)).contains("seed: 2", "binary: /builds/mine");
        assertThat(scripted.calls().get(2)).contains("binary: 3.5.22+");
    }

    @ParameterizedTest
    @CsvSource({"this-bug, true", "'', true", "other-bug, false"})
    void doesNotTakeAnotherKnownBugForTheExpectedOne(String attributed, boolean reproduced) {
        Failure failure = new Failure("replay", Anomaly.of("stale-read"), attributed, 1, "");

        assertThat(new RunReproducer(TestFile.parse("expect: {bug: this-bug}")).isReproducedBy(failure))
                .isEqualTo(reproduced);
    }

    @ParameterizedTest
    @CsvSource({
        "linearizability, stale-read, true",
        "torn-write, torn-write, true",
        "'{guarantee: linearizability, violation: recorded}', stale-read, false"
    })
    void aKnownBugMeetsAnExpectationUnlessTheFailureWasRecordedAsNew(String expect, String anomaly, boolean met) {
        Failure failure = new Failure("replay", Anomaly.of(anomaly), "known", 1, "");

        assertThat(new RunReproducer(TestFile.parse("expect: " + expect)).isReproducedBy(failure))
                .isEqualTo(met);
    }

    @ParameterizedTest
    @CsvSource({"linearizability, FAILED", "stale-read, FAILED", "lost-write, PASSED"})
    void expectsAGuaranteeOrThatOfAnAnomaly(String expected, Finding finding) throws IOException {
        Trial trial = play(
                Files.writeString(directory.resolve("test.yaml"), "expect: " + expected), "anomaly=nonlinearizable");

        assertThat(trial.finding()).isEqualTo(finding);
        assertThat(trial.verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void writesNowhereThatAFileNames() throws IOException {
        var unused =
                play(Files.writeString(directory.resolve("test.yaml"), "{runs: theirs, crash-points: theirs}"), ":");

        assertThat(scripted.calls()).singleElement().asString().doesNotContain("theirs");
    }

    @Test
    void playsAPlanUntilItsLastFaultHasEnded() throws IOException {
        assertThat(play(Path.of("builtin:isolate-n3"), "anomaly=stale-read").finding())
                .isEqualTo(Finding.FAILED);
        assertThat(scripted.calls().get(0))
                .contains("time-limit: 32s", "fault: partition@one")
                .doesNotContain("optional");
    }

    @Test
    void rejectsANumberThatIsAlsoAFileInTheWorkingDirectory() throws IOException {
        Path file = edited("read: serializable", "upgrade-to: 3.987");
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
        Path file = edited("read: serializable", "upgrade-to: whoami");

        var unused =
                Replayer.open(file, options(":", Map.of("upgrade-to", "3.7"))).play(Optional.of("3.6"));

        assertThat(scripted.calls().get(0)).contains("upgrade-to: '3.7'").doesNotContain("whoami");
    }

    private RunReproducer whole() {
        return new RecordedIncident(Plugins.installed(), RunStore.open(scripted.run), Optional.empty()).whole();
    }

    private Path edited(String intact, String changed) throws IOException {
        assertThat(TestFile.format(whole().test())).contains(intact);
        return Files.writeString(
                directory.resolve("reproducer.yaml"),
                TestFile.format(whole().test()).replace(intact, changed));
    }

    private Trial play(Path path, String behavior) throws IOException {
        return Replayer.open(path, options(behavior, Map.of())).play(Optional.of("3.7"));
    }

    private Replayer.Options options(String behavior, Map<String, String> settings) throws IOException {
        return new Replayer.Options(
                Plugins.installed(),
                scripted.schism(behavior),
                TestSpec.EMPTY.withSettings(settings),
                directory.resolve("runs"));
    }
}
