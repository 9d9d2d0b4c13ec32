package io.schism.nightly.internal.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.Records;
import io.schism.checkers.txn.IsolationDetails;
import io.schism.results.Classification;
import io.schism.results.Failure;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SoughtFailureTest {
    private static final Failure LOST = failure("replay", "lost-write");
    private static final Failure LEASE =
            failure("replay", "lease-expired-early").causedBy("lease-bug");

    @TempDir
    Path directory;

    @Test
    void keyIncludesCheckerAndAnomaly() throws IOException {
        assertThat(SoughtFailure.of(run(LOST)).key()).isEqualTo("replay: lost-write");
    }

    @Test
    void groupsTransactionAnomaliesByChecker() throws IOException {
        SoughtFailure sought = SoughtFailure.of(run(failure("rw-register", "G1c")));

        assertThat(sought.occursIn(outcome(failure("rw-register", "G-single")))).isTrue();
        assertThat(sought.occursIn(outcome(failure("list-append", "G1c")))).isFalse();
    }

    @Test
    void seeksTheUnexplainedFailureOfARunWithAKnownBug() throws IOException {
        SoughtFailure sought = SoughtFailure.of(run(LEASE, LOST));

        assertThat(sought.amongKnownBugs()).isTrue();
        assertThat(sought.occursIn(outcome(LEASE, LOST))).isTrue();
        assertThat(sought.occursIn(outcome(LEASE))).isFalse();
        assertThat(sought.occursIn(outcome(LOST.causedBy("another-bug")))).isFalse();
    }

    private static Failure failure(String checker, String anomaly) {
        return new Failure(checker, anomaly, "", 1, anomaly);
    }

    private RunProcess.Outcome outcome(Failure... failures) throws IOException {
        return new RunProcess.Outcome(Verdict.INVALID, "", run(failures).path(), Duration.ZERO);
    }

    private RunDirectory run(Failure... failures) throws IOException {
        Path path = Files.createTempDirectory(directory, "run");
        Files.writeString(path.resolve("run.json"), "{}");
        String checker = failures[0].checker();
        Map<String, Object> details = checker.equals("replay")
                ? Map.of()
                : Records.toJson(new IsolationDetails(List.of(), List.of("read-committed"), List.of()));
        RunDirectory run = RunStore.open(path);
        run.writeVerdict(
                CheckResult.invalid(checker, "", Map.copyOf(details), List.of()),
                List.of(),
                new Classification(List.of(failures), Optional.empty(), Optional.empty()),
                false);
        return run;
    }
}
