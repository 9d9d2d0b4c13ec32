package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.linux.Requires;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that restoring an old snapshot on the whole cluster is detected as a violation. */
@Timeout(180)
class RestoredSnapshotIT {
    @TempDir
    Path runs;

    @Test
    void detectsRestoredSnapshotInEtcd() throws Exception {
        Requires.etcd();
        Requires.program("etcdctl", "etcd-client");

        assertDetected(run("etcd", "restore"));
    }

    /** Covers etcd 3.6 and later, which restore snapshots with {@code etcdutl} instead of {@code etcdctl}. */
    @Test
    void detectsRestoredSnapshotInNewestEtcd() throws Exception {
        NeedsEtcd.version("3.7");

        assertDetected(WholeRun.of(run("etcd", "restore", runs).program("3.7")));
    }

    @Test
    void detectsRestoredSnapshotInRatis() throws Exception {
        assertDetected(run("ratis", "restore"));
    }

    private static void assertDetected(RunOutcome outcome) throws IOException {
        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isEqualTo(Verdict.INVALID);
        assertThat(outcome.combined().parts())
                .filteredOn(part -> part.checker().equals("set-full"))
                .extracting(CheckResult::verdict)
                .containsExactly(Verdict.INVALID);
        assertThat(Files.readString(outcome.directory().resolve("faults.jsonl")))
                .containsPattern("restored all nodes from revision [\\d,]+ to a snapshot at revision [\\d,]+");
    }

    /** The control run, which takes a snapshot but does not restore it. */
    @Test
    void passesEtcdWhoseSnapshotIsOnlyTaken() throws Exception {
        Requires.etcd();

        RunOutcome outcome = run("etcd", "maintenance:snapshot");

        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isEqualTo(Verdict.VALID);
    }

    private RunOutcome run(String system, String faults) {
        return WholeRun.of(run(system, faults, runs));
    }

    private static RunOptions run(String system, String faults, Path runs) {
        return RunConfiguration.builder()
                .system(system)
                .nodes(3)
                .workload("set")
                .faults(faults)
                .faultInterval(Duration.ofSeconds(4))
                .timeLimit(Duration.ofSeconds(12))
                .seed(1)
                .runs(runs);
    }
}
