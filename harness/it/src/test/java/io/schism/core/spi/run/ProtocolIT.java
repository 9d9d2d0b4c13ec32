package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.file.Sha256;
import io.schism.base.spi.process.SearchPath;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.linux.Requires;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The check of the Raft protocol on real clusters. */
@Timeout(600)
final class ProtocolIT {
    @TempDir
    Path directory;

    @Test
    void detectsMissingSyncsWithoutAnyDiskFault() throws IOException {
        Requires.etcd();
        Requires.fuse();
        RunOptions strict = configuration().faults("none").protocol(ProtocolMode.STRICT);

        RunOutcome control = WholeRun.of(strict);
        assertThat(control.combined().verdict()).as(control.combined().reason()).isEqualTo(Verdict.VALID);
        assertThat(protocol(control).cases().get("ack-synced")).isPositive();

        assertThat(control.record().info().versions())
                .containsEntry("sha256", Sha256.of(SearchPath.find("etcd").orElseThrow()));

        RunOutcome unsynced = WholeRun.of(strict.protocol(ProtocolMode.AUTO).settings(Map.of("unsafe-no-fsync", "on")));
        assertThat(unsynced.combined().verdict())
                .as(unsynced.combined().reason())
                .isEqualTo(Verdict.INVALID);
        assertThat(protocol(unsynced).findings())
                .isNotEmpty()
                .allMatch(finding -> finding.rule().endsWith("-synced"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"mutual", "auto"})
    void detectsMissingSyncsUnderPeerTls(String kind) throws IOException {
        Requires.etcd();
        Requires.fuse();
        RunOptions strict = configuration().faults("none").protocol(ProtocolMode.STRICT);

        RunOutcome control = WholeRun.of(strict.settings(Map.of("peer-tls", kind)));
        assertThat(control.combined().verdict()).as(control.combined().reason()).isEqualTo(Verdict.VALID);
        assertThat(protocol(control).cases().get("ack-synced")).isPositive();

        RunOutcome unsynced = WholeRun.of(strict.settings(Map.of("peer-tls", kind, "unsafe-no-fsync", "on")));
        assertThat(unsynced.combined().verdict())
                .as(unsynced.combined().reason())
                .isEqualTo(Verdict.INVALID);
        assertThat(protocol(unsynced).findings())
                .isNotEmpty()
                .allMatch(finding -> finding.rule().endsWith("-synced"));
    }

    @Test
    void observesSyncsByDefaultAlsoOnANodeThatIsAdded() throws IOException {
        Requires.etcd();
        Requires.fuse();
        Path plan = Files.writeString(directory.resolve("grow.jsonl"), """
                {"event":"planned","id":1,"at":"1s","hold":"1s","fault":"membership","variant":"grow","seed":1}
                """);

        RunOutcome outcome = WholeRun.of(
                configuration().plan(plan).timeLimit(Duration.ofSeconds(10)).rate(30));

        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isEqualTo(Verdict.VALID);
        assertThat(protocol(outcome).cases().get("ack-synced")).isPositive();
        assertThat(protocol(outcome).syncsNotSeen()).isEmpty();
    }

    private static ProtocolReport protocol(RunOutcome outcome) {
        CheckResult result = outcome.combined().parts().stream()
                .filter(part -> part.checker().equals(ProtocolReport.NAME))
                .findFirst()
                .orElseThrow();
        return result.details(ProtocolReport.class).orElseThrow();
    }

    private RunOptions configuration() {
        return RunConfiguration.builder()
                .system("etcd")
                .nodes(3)
                .workload("register")
                .timeLimit(Duration.ofSeconds(4))
                .seed(1)
                .runs(directory);
    }
}
