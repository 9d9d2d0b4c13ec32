package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.RaftRule;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.docker.internal.RequiresDocker;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.linux.Requires;
import io.schism.linux.spi.disk.FuseMounts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * End-to-end runs with disk faults, power loss and file corruption. Each fault must be verified, the cluster must
 * recover, and nothing may be left behind. The seeded bug for power loss is etcd with fsync disabled.
 */
@Timeout(900)
final class DiskFaultsIT {
    private static final int MAX_RUNS = 6;

    /** No other test has it. Mounts are told apart by the run's name, which is its start in seconds and its seed. */
    private static final int SEED = 7301;

    private static final String DISK_FAULT_PLAN = String.join(
            "\n",
            // Faults that crash nodes come last: while two nodes restart, writes fail and no fault can be verified.
            planned(4, "2000ms", "disk", "slow-fsync", ",'parameters':{'target':'leader'}"),
            planned(2, "5500ms", "disk", "hung"),
            planned(1, "9000ms", "disk", "read-only"),
            planned(3, "15000ms", "disk", "full"),
            // Undone renames would expose known bugs of both systems at random; Ext4ComparisonIT covers them.
            planned(5, "20000ms", "power", "all", ",'parameters':{'undo':'none'}"));

    @TempDir
    Path directory;

    @BeforeAll
    static void needsDisks() {
        Requires.fuse();
    }

    @Tag("smoke")
    @Test
    void verifiesEveryDiskFaultOnEtcdAndRecovers() throws Exception {
        verifiesEveryDiskFaultAndRecovers("local", "etcd", "set");
    }

    @ParameterizedTest
    @CsvSource({"local, ratis, register", "docker, etcd, register"})
    void verifiesEveryDiskFaultAndRecovers(String environment, String system, String workload) throws Exception {
        requires(environment, system);

        RunOutcome outcome = WholeRun.of(withDiskFaults(system, workload).environment(environment));

        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isEqualTo(Verdict.VALID);
        List<String> faults = Files.readAllLines(outcome.directory().resolve("faults.jsonl"));
        for (int id = 1; id <= 5; id++) {
            String start = "{\"id\":" + id + ",\"event\":\"evidence\"";
            assertThat(faults).anyMatch(line -> line.startsWith(start) && line.contains("\"verified\":true"));
        }
        ProtocolReport protocol =
                part(outcome, ProtocolReport.NAME).details(ProtocolReport.class).orElseThrow();
        assertThat(protocol.cases().get(RaftRule.ACK_SYNCED.id()))
                .as("%s", protocol)
                .isPositive();
        assertNothingIsLeft(outcome);
    }

    @ParameterizedTest
    @CsvSource({"local, etcd, etcd, truncate-wal", "local, ratis, etcd, flip-snapshot"})
    void replacesNodeWithCorruptedFiles(String environment, String system, String binary, String variant)
            throws Exception {
        assertCorruptedNodeIsReplaced(environment, system, binary, variant);
    }

    @Tag("soak")
    @ParameterizedTest
    @CsvSource({
        "local, etcd, etcd, flip-snapshot",
        "local, etcd, 3.5, flip-wal",
        "local, ratis, etcd, truncate-wal",
        "docker, etcd, etcd, flip-wal",
        "docker, etcd, etcd, truncate-snapshot"
    })
    void replacesNodeWithCorruptedFilesInMoreVariants(String environment, String system, String binary, String variant)
            throws Exception {
        assertCorruptedNodeIsReplaced(environment, system, binary, variant);
    }

    private void assertCorruptedNodeIsReplaced(String environment, String system, String binary, String variant)
            throws Exception {
        requires(environment, system);
        if (!binary.equals("etcd")) {
            NeedsEtcd.version(binary);
        }

        RunOptions options = configuration(system, planned(1, "3000ms", "corrupt-file", variant))
                .environment(environment)
                .timeLimit(Duration.ofSeconds(7));
        RunOutcome outcome = WholeRun.of(system.equals("etcd") ? options.program(binary) : options);

        // The overall verdict may be valid or invalid, depending on which bytes were corrupted: etcd does not detect
        // flipped bits in a snapshot and serves the data.
        assertThat(part(outcome, "nemesis").verdict())
                .as(part(outcome, "nemesis").reason())
                .isEqualTo(Verdict.VALID);
        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isNotEqualTo(Verdict.UNKNOWN);
        assertThat(Files.readAllLines(outcome.directory().resolve("faults.jsonl")))
                .filteredOn(line -> line.contains("\"event\":\"evidence\""))
                .isNotEmpty()
                .allMatch(line -> line.contains("\"verified\":true") && line.contains("\"nodeStatus\":"));
        assertNothingIsLeft(outcome);
    }

    private static CheckResult part(RunOutcome outcome, String checker) {
        return outcome.combined().parts().stream()
                .filter(part -> part.checker().equals(checker))
                .findFirst()
                .orElseThrow();
    }

    private void assertNothingIsLeft(RunOutcome outcome) {
        assertThat(FuseMounts.all())
                .noneMatch(mount ->
                        mount.toString().contains("/" + outcome.directory().getFileName() + "/"));
        assertThat(outcome.directory().resolve("disks")).doesNotExist();
        assertThat(outcome.directory().resolve("data")).doesNotExist();
    }

    /**
     * The control run is {@link #verifiesEveryDiskFaultOnEtcdAndRecovers}, which differs only in leaving
     * {@code unsafe-no-fsync} off.
     */
    @Test
    void detectsLostWritesWhenEtcdSkipsFsync() throws Exception {
        Requires.etcd();
        for (int seed = 1; seed <= MAX_RUNS; seed++) {
            RunOutcome outcome = WholeRun.of(withDiskFaults("etcd", "set")
                    .settings(Map.of("unsafe-no-fsync", "on"))
                    .seed(seed));
            // Without fsync, a node may also fail to restart, which leaves the lost writes unread.
            if (part(outcome, "set-full").verdict() == Verdict.INVALID) {
                return;
            }
        }
        throw new AssertionError("no lost write was detected in " + MAX_RUNS + " runs of etcd without fsync");
    }

    private RunOptions withDiskFaults(String system, String workload) throws Exception {
        return configuration(system, DISK_FAULT_PLAN).workload(workload).timeLimit(Duration.ofSeconds(24));
    }

    private RunOptions configuration(String system, String plan) throws Exception {
        Path file = Files.writeString(directory.resolve("plan.jsonl"), plan + "\n");
        return RunConfiguration.builder()
                .system(system)
                .nodes(3)
                .plan(file)
                .seed(SEED)
                .runs(directory);
    }

    private static void requires(String environment, String system) {
        if (system.equals("etcd")) {
            Requires.etcd();
        }
        if (environment.equals("docker")) {
            RequiresDocker.containers();
        }
    }

    private static String planned(int id, String at, String fault, String variant) {
        return planned(id, at, fault, variant, "");
    }

    private static String planned(int id, String at, String fault, String variant, String parameters) {
        String line = "{'id':%d,'event':'planned','at':'%s','hold':'1500ms','fault':'%s','variant':'%s','seed':%d%s}";
        return line.formatted(id, at, fault, variant, id, parameters).replace('\'', '"');
    }
}
