package io.schism.nightly.internal.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.nightly.internal.format.StoredSamples;
import io.schism.nightly.internal.process.RunProcess.ProcessOutcome;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.verdict.RunVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
        run.writeVerdict(RunVerdict.of(CheckResult.of("set", verdict, "because", Map.of())), List.of());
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
