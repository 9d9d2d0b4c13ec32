package io.schism.explore.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.lockstep.toy.ToyStore;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduleReplayerTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"'', FAILED", "old 2 G-single-item-realtime, PASSED"})
    void aBaselineHidesOnlyTheAnomaliesThatTheScheduleListsAsOld(String old, Replayer.Finding finding)
            throws IOException {
        Path schedule = Files.writeString(
                directory.resolve("lost.schedule"),
                "system toy-store\ncluster voters=1\nset flaw=amnesia\n" + old + "\nwrite n1\ncrash n1\nread n1\n");
        Path rejected = play(schedule, Baseline.EMPTY).directory().orElseThrow();
        Baseline baseline = new Baseline(RunStore.open(rejected).readFailures().stream()
                .map(failure -> KnownBug.of(Fingerprint.of("toy", failure), "reported"))
                .toList());

        Replayer.Trial accepted = play(schedule, baseline);

        assertThat(accepted.verdict()).isEqualTo(Verdict.VALID);
        assertThat(accepted.finding()).isEqualTo(finding);
    }

    @ParameterizedTest
    @CsvSource({
        "none, read n1, VALID, PASSED",
        "amnesia, read n1, INVALID, FAILED",
        "none, start n1, UNKNOWN, INCONCLUSIVE"
    })
    void aReplayWithOtherReactionsPassesOnlyIfEveryStepAppliesWithoutAViolation(
            String flaw, String lastStep, Verdict verdict, Replayer.Finding finding) throws IOException {
        Path schedule = Files.writeString(directory.resolve("regression.schedule"), """
                system toy-store
                cluster voters=1
                set flaw=%s
                write n1 -> another reaction
                crash n1
                %s
                """.formatted(flaw, lastStep));

        Replayer.Trial trial = play(schedule, Baseline.EMPTY);

        assertThat(trial.verdict()).as(trial.reason()).isEqualTo(verdict);
        assertThat(trial.finding()).isEqualTo(finding);
        assertThat(trial.summary()).anyMatch(line -> line.matches("differs +step 1 .*"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            amnesia        | read n1                       | Stale read: n1 returned the writes [] in step 3, but n1 had
            amnesia        | write n1; read n1             | Lost write: n1 returned the writes [2] in step 4
            assert_amnesia | write n1; read n1; check-logs | Lost write: n1 returned the writes [2] in step 4
            """)
    void everyOutputLeadsWithTheSameViolation(String flaw, String steps, String start) throws IOException {
        Path schedule = Files.writeString(
                directory.resolve("several.schedule"),
                "system toy-store\ncluster voters=1\nset flaw=%s\nwrite n1\ncrash n1\n%s\n"
                        .formatted(flaw, steps.replace("; ", "\n")));

        Replayer.Trial trial = play(schedule, Baseline.EMPTY);

        Path run = trial.directory().orElseThrow();
        String lead = trial.reason();
        String report = Files.readString(run.resolve("report.html"));
        assertThat(lead).startsWith(start);
        assertThat(String.join(" ", trial.summary().subList(2, trial.summary().size()))
                        .strip()
                        .replaceAll(" +", " "))
                .startsWith(lead);
        assertThat(RunStore.open(run).readFailures())
                .anyMatch(failure -> failure.message().equals(lead));
        assertThat(report).contains("<p class=\"reason\">" + lead);
        assertThat(Files.readString(run.resolve("summary.md")).replace("\\", ""))
                .contains("**Result:** " + start);
    }

    @Test
    void theReportKeepsAPathThatLooksLikeATime() throws IOException {
        Path schedule = Files.writeString(
                directory.resolve("lost.schedule"),
                "system toy-store\ncluster voters=1\nset flaw=amnesia\nwrite n1\ncrash n1\nread n1\n");

        Path run = play(schedule, Baseline.EMPTY, directory.resolve("pause at 1.5 s"))
                .directory()
                .orElseThrow();

        assertThat(Files.readString(run.resolve("report.html")))
                .contains("pause at 1.5 s/")
                .doesNotContain("pause in step");
    }

    private Replayer.Trial play(Path schedule, Baseline baseline) {
        return play(schedule, baseline, directory);
    }

    private Replayer.Trial play(Path schedule, Baseline baseline, Path runs) {
        Plugins plugins = Plugins.load(getClass().getClassLoader(), List.of(new ToyStore()));
        TestSpec overrides = TestSpec.EMPTY.with(TestKey.TARGET_NAME, "toy");
        return Replayer.open(
                        schedule,
                        new Replayer.Options(plugins, List.of(), overrides, baseline, List.of(), runs, List.of()))
                .play(Optional.empty());
    }
}
