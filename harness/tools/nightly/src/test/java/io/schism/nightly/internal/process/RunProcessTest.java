package io.schism.nightly.internal.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.verdict.Judge;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.nightly.internal.format.StoredSamples;
import io.schism.nightly.internal.process.RunProcess.ProcessOutcome;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunProcessTest {
    @TempDir
    Path directory;

    @Test
    void keepsViolationOfRunThatDiesAfterItsVerdict() throws IOException {
        RunDirectory run = storedRun(Verdict.INVALID, Instant.now().plus(Duration.ofDays(1)));

        ProcessOutcome outcome = dyingRun();

        assertThat(outcome.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(outcome.directory()).isEqualTo(run.path());
    }

    @Test
    void ignoresViolationOfEarlierRun() throws IOException {
        storedRun(Verdict.INVALID, Instant.now().minusSeconds(1));

        assertThat(dyingRun().verdict()).isNull();
    }

    @Test
    void neverCountsRunThatDiesAsValid() throws IOException {
        storedRun(Verdict.VALID, Instant.now().plus(Duration.ofDays(1)));

        assertThat(dyingRun().verdict()).isNull();
    }

    @Test
    void keepsViolationThatWasAnnouncedBeforeTheRunDied() throws IOException {
        RunDirectory run = storedRun(Verdict.VALID, Instant.now());
        Files.delete(run.verdictFile());
        AtomicFile.write(run.interimFile(), """
                {"violations": [{"checker": "set", "time": 1, "index": 2}]}""");
        Files.setLastModifiedTime(run.interimFile(), FileTime.from(Instant.now().plus(Duration.ofDays(1))));

        assertThat(dyingRun().verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void keepsOnlyItsOwnViolationAmongThoseOfOtherJobs() throws IOException {
        RunDirectory run = storedRun(Verdict.INVALID, Instant.now().plus(Duration.ofDays(1)));
        Files.writeString(run.infoFile(), """
                {"workload": "set", "system": "etcd", "nodes": [], "concurrency": 0, "seed": 7, "resolved": {},
                 "environment": "local", "started": "2020-01-01T00:00:00Z", "ended": null, "versions": {}}
                """);
        RunProcess dying = new RunProcess(List.of("/bin/sh", "-c", "kill -9 $$"), directory);

        assertThat(dying.sibling(directory.resolve("2"))
                        .run(List.of("test"), TestSpec.parse("--seed 8"))
                        .verdict())
                .isNull();
        assertThat(dying.run(List.of("test"), TestSpec.parse("--seed 7")).directory())
                .isEqualTo(run.path());
    }

    private RunDirectory storedRun(Verdict verdict, Instant written) throws IOException {
        Path path = Files.createDirectories(directory.resolve("runs/set/a"));
        Files.createFile(path.resolve("history.jsonl"));
        Files.createSymbolicLink(directory.resolve("runs/latest"), Path.of("set/a"));
        RunDirectory run = RunStore.open(path);
        run.writeVerdict(
                Judge.run(
                        Observed.of(CheckResult.of("set", verdict, "because", Map.of())),
                        TestTarget.ofHistory("history.jsonl")),
                List.of());
        Files.setLastModifiedTime(run.verdictFile(), FileTime.from(written));
        return run;
    }

    private ProcessOutcome dyingRun() {
        return new RunProcess(List.of("/bin/sh", "-c", "kill -9 $$"), directory).run(List.of("test"), TestSpec.EMPTY);
    }

    @Test
    void readsWhetherTheRunFailedFast() {
        String print = "echo '{\"verdict\": \"invalid\", \"failedFast\": %s}'";

        for (boolean failedFast : List.of(true, false)) {
            RunProcess process = new RunProcess(List.of("/bin/sh", "-c", print.formatted(failedFast)), directory);
            assertThat(process.run(List.of("test"), TestSpec.EMPTY).failedFast())
                    .isEqualTo(failedFast);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            exit 0                                                | true
            exit 1                                                | true
            kill -9 $$                                            | true
            exit 70                                               | true
            echo schism: No space left on device >&2; exit 70     | true
            printf {; echo schism: out of memory >&2; exit 70     | true
            echo schism: Docker is not running >&2; exit 70       | false
            exit 64                                               | false
            kill $$                                               | false
            """)
    void losesItsResultUnlessItTestedNothing(String script, boolean lost) {
        ProcessOutcome outcome =
                new RunProcess(List.of("/bin/sh", "-c", script), directory).run(List.of("test"), TestSpec.EMPTY);

        assertThat(outcome.verdict()).isNull();
        assertThat(outcome.lost()).isEqualTo(lost);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            echo schism: No space left on device >&2; exit 70 | true
            echo schism: Docker is not running >&2; exit 70   | false
            kill -9 $$                                        | false
            """)
    void successorRepeatsOnlyARunThatTestedNothingOrWasKilledToo(String script, boolean lost) {
        List<String> schism = List.of("/bin/sh", "-c", script);
        var unused = new RunProcess(schism, directory).run(List.of("test"), TestSpec.EMPTY);

        assertThat(new RunProcess(schism, directory).adopt(Instant.EPOCH).map(ProcessOutcome::lost))
                .isEqualTo(lost ? Optional.of(true) : Optional.empty());
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void learnsTheVerdictOnAFullDiskWhereItsSuccessorLearnsOfTheLoss() throws IOException {
        Files.createSymbolicLink(directory.resolve("last-run.json"), Path.of("/dev/full"));
        List<String> schism =
                List.of("/bin/sh", "-c", "echo '[warning] of the JVM'; echo '{\"verdict\": \"invalid\"}'");

        assertThat(new RunProcess(schism, directory)
                        .run(List.of("test"), TestSpec.EMPTY)
                        .verdict())
                .isEqualTo(Verdict.INVALID);
        assertThat(new RunProcess(schism, directory)
                        .adopt(Instant.EPOCH)
                        .orElseThrow()
                        .lost())
                .isTrue();
    }

    @Test
    void runThatWasKilledWithItsParentLastedUntilItsViolation() throws IOException {
        var unused = dyingRun();
        storedRun(Verdict.INVALID, Instant.now().plus(Duration.ofDays(1)));
        Files.setLastModifiedTime(directory.resolve("last-run.json"), FileTime.fromMillis(0));

        assertThat(new RunProcess(List.of("/bin/false"), directory)
                        .adopt(Instant.EPOCH)
                        .orElseThrow()
                        .took())
                .isPositive();
    }

    @Test
    void stopsARunAtTheDeadline() {
        RunProcess process = new RunProcess(List.of("/bin/sh", "-c", "exec sleep 300"), directory);
        process.stopAfter(Duration.ZERO);

        assertThat(process.run(List.of("test"), TestSpec.EMPTY).verdict()).isNull();
        assertThat(process.cutShort()).isTrue();
    }

    @Test
    void timeoutGrowsWithTimeLimit() {
        assertThat(RunProcess.timeout(TestSpec.parse("--time-limit 1h"))).isEqualTo(Duration.ofMinutes(70));
        assertThat(RunProcess.timeout(TestSpec.EMPTY)).isEqualTo(Duration.ofMinutes(10));
    }

    @Test
    void markerKeepsItsKeys() throws IOException {
        StoredSamples.assertKeepsKeys(StoredSamples.ofKilledCampaign("running.json"), RunProcess.StartedRun.FORMAT);
    }
}
