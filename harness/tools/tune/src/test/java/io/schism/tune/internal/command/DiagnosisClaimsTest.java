package io.schism.tune.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.file.DirectoryTree;
import io.schism.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that each claim of the diagnosis appears with its evidence, and disappears without it. */
class DiagnosisClaimsTest {
    private static final Path INPUTS = Path.of("src/test/resources/tuning/inputs");

    @TempDir
    Path directory;

    private final List<String> arguments = new ArrayList<>(List.of("tune"));

    @ParameterizedTest
    @CsvSource({"cp1.*, wal_fsync", "cp1.prom, wal_fsync", "cp1.prom, backend_commit"})
    void takesAPercentileButNoRateFromAPastedHistogram(String files, String metric) throws IOException {
        add("histogram-from-grep", files, "wal_fsync", metric);

        assertThat(tune())
                .startsWith("UNHEALTHY")
                .contains("cp1 (above 128 ms", "UNKNOWN")
                .doesNotContain(" 0 s of", "only 0 s", " 0 WAL");
    }

    @Test
    void assumesNothingAboutBucketsThatWereLeftOut() throws IOException {
        add("histogram-from-grep", "cp1.prom", ".*le=\"0\\.[01].*\n", "");

        assertThat(tune()).startsWith("UNKNOWN").doesNotContain("Slow disk");
    }

    @ParameterizedTest
    @CsvSource({"12:00:00, 1 followed an fsync", "11:00:00, loss of its quorum"})
    void doesNotBlameTheNetworkForAStepDown(String timeOfFsync, String cause) throws IOException {
        add("leader-steps-down", ".*", "12:00:00", timeOfFsync);

        assertThat(tune()).contains(cause).doesNotContain("network fault", "the network");
    }

    @ParameterizedTest
    @CsvSource({".*", "m1.log"})
    void blamesAQuotedDiskErrorOnTheFollower(String files) throws IOException {
        add("leader-quotes-a-follower", files, "", "");

        assertThat(tune()).contains("The disk is full or fails: m3 (").doesNotContain("m1 (3", "Lost contact");
    }

    @Test
    void blamesBothFollowersThatTheLeaderQuotes() throws IOException {
        add("leader-quotes-a-follower", "m1.log", "(15:00:02.*)->m3", "$1->m2");

        assertThat(tune()).contains("m3 (2 times", "m2 (on its links").doesNotContain("m1 (3");
    }

    @Test
    void blamesTheLeaderForItsOwnDiskError() throws IOException {
        add("leader-quotes-a-follower", "m1.log", "(15:00:02.*)->m3.*", "$1: write failed");

        assertThat(tune()).contains("The disk is full or fails: m1 (");
    }

    @Test
    void namesBothEndsIfEitherMayLackMemory() throws IOException {
        add("leader-quotes-a-follower", "m1.log", "java.io.*", "java.lang.OutOfMemoryError: Java heap space");

        assertThat(tune()).contains("run out: m3 or its peer");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                    | ''                                      | UNKNOWN   | Messages of the application
            already exists        | org.apache.ratis.GroupMismatchException | UNKNOWN   | Messages of the application
            already exists        | No space left on device                 | UNHEALTHY | The disk is full
            OMBucketCreateRequest | org.apache.ratis.server.RaftServer      | UNHEALTHY | Errors that no rule explains
            """)
    void listsMessagesOfTheApplicationApart(String text, String replacement, String status, String problem)
            throws IOException {
        add("clients-send-bad-requests", ".*", text, replacement);

        assertThat(tune()).startsWith(status).contains(problem);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            .*        | 16:00:00 | Members are cut off, and the quorum is intact
            m[14].log | 16:00:00 | Members are cut off, and the quorum is intact
            m[45].log | 16:00:00 | Check whether the other members have one
            .*        | 15:58:59 | Check whether the other members have one
            """)
    void doesNotCallTheQuorumLostForAMinority(String files, String endOfOthers, String claim) throws IOException {
        add("two-of-five-are-cut-off", files, "16:00:00", endOfOthers);

        assertThat(tune()).startsWith("UNHEALTHY").contains(claim).doesNotContain("Restore the quorum");
    }

    @Test
    void callsTheQuorumLostIfAMajorityCampaigns() throws IOException {
        add("ratis-hour-of-campaigns", ".*", "", "");

        assertThat(tune()).contains("Restore the quorum").doesNotContain("intact");
    }

    @ParameterizedTest
    @CsvSource({
        "has_leader 1, the quorum is intact",
        "has_leader 0, Restore the quorum",
        "leader_changes_seen_total 1, Check whether the other"
    })
    void takesTheQuorumFromTheMetricsOfTheOthers(String sample, String claim) throws IOException {
        write("cp1.prom", "etcd_server_has_leader 0");
        write("cp2.prom", "etcd_server_" + sample);
        write("cp3.prom", "etcd_server_" + sample);

        assertThat(tune()).startsWith("UNHEALTHY").contains(claim);
    }

    /** Passes the matching files of an input to {@link #tune}, after replacing a pattern in them. */
    private void add(String input, String files, String pattern, String replacement) throws IOException {
        for (Path file : DirectoryTree.entries(INPUTS.resolve(input))) {
            String name = file.getFileName().toString();
            if (name.matches(files)) {
                write(name, Files.readString(file).replaceAll(pattern, replacement));
            }
        }
    }

    private void write(String name, String content) throws IOException {
        Path file = Files.writeString(directory.resolve(name), content);
        arguments.add((name.endsWith(".prom") ? "--from-metrics=" : "--from-logs=") + file);
    }

    private String tune() {
        arguments.add("--runs=" + directory);
        CommandRun run = CommandRun.of(arguments.toArray(String[]::new));
        return run.out() + run.err();
    }
}
