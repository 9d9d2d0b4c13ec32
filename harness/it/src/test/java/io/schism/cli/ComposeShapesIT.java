package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.docker.StandInImages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the files in {@code src/test/compose}, which have the shapes of published Compose files, without any hint. */
@Timeout(300)
class ComposeShapesIT {
    private static final String NODES = "n1 is a:2379, n2 is b:2379, n3 is c:2379";

    @TempDir
    Path directory;

    @BeforeEach
    void requireCompose() throws IOException {
        StandInImages.requireCompose();
    }

    @Test
    void testsTheLargerOfTwoClustersAndSaysSo() throws Exception {
        ForkedJvm.Result result = test("two-clusters.yaml");

        assertThat(result.output())
                .contains(NODES, "2 clusters, [a, b, c] and [alone]")
                .doesNotContain("n4");
        assertThat(result.exit()).as(result.output()).isZero();
    }

    @Test
    void refusesNamedNodesOfTwoClusters() throws Exception {
        ForkedJvm.Result result = test("two-clusters.yaml", "--compose-nodes=a,b,alone");

        assertThat(withoutProgress(result))
                .contains("separate clusters, [a, b] and [alone]")
                .hasLineCount(1);
        assertThat(result.exit()).isEqualTo(64);
    }

    @Test
    void isNotBlockedByOtherServicesWithTheSameImage() throws Exception {
        ForkedJvm.Result result = test("one-image.yaml");

        assertThat(result.output())
                .contains(
                        NODES + ", frontend is another service",
                        "service crawler waits for frontend",
                        "service misspelled cannot start",
                        "service monitor has privileged",
                        "service unpublished cannot pull",
                        "service writer is a client");
        assertThat(result.exit()).as(result.output()).isZero();
    }

    @Test
    void leavesMountedFilesUnchanged() throws Exception {
        List<Path> mounts = List.of(directory.resolve("first"), directory.resolve("second"));
        for (Path mount : mounts) {
            Files.writeString(Files.createDirectory(mount).resolve("file"), "original\n");
        }

        ForkedJvm.Result result = test("writable-mounts.yaml");

        assertThat(result.output()).contains(NODES + ", dashboard is another service");
        assertThat(result.exit()).as(result.output()).isZero();
        for (Path mount : mounts) {
            assertThat(mount.toFile().list()).containsExactly("file");
            assertThat(Files.readString(mount.resolve("file"))).isEqualTo("original\n");
        }
    }

    @Test
    void runsSetUpServicesAndKeepsTheDisks() throws Exception {
        ForkedJvm.Result result = test("set-up.yaml");

        assertThat(result.output())
                .contains(NODES, "before the workload starts: prepare, seed, stays")
                .doesNotContain("not available", "another service");
        assertThat(result.exit()).as(result.output()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "failing-set-up.yaml, set-up service users exits with status 1 (Error: etcdserver: user name not found)",
        "crash-loop.yaml, service c exits with status 2 (flag provided but not defined: -misspelled)"
    })
    void refusesClusterThatCannotWorkInOneLine(String file, String cause) throws Exception {
        ForkedJvm.Result result = test(file);

        assertThat(withoutProgress(result)).contains(cause).hasLineCount(1);
        assertThat(result.exit()).isEqualTo(70);
    }

    /** The other tests are its control: their members sync. */
    @Test
    void findsMissingSyncsBehindStartScript() throws Exception {
        ForkedJvm.Result result = test("start-script.yaml");

        assertThat(result.output()).contains(NODES, "INVALID").containsPattern("Raft rule \\S+-synced");
        assertThat(result.exit()).as(result.output()).isEqualTo(1);
    }

    private static String withoutProgress(ForkedJvm.Result result) {
        return result.output().replaceAll("(?m)^(trial start:|building image) .*\n", "");
    }

    private ForkedJvm.Result test(String file, String... options) throws Exception {
        ProcessBuilder schism = ForkedJvm.processBuilder(
                Map.of("IMAGE", StandInImages.of("etcdctl"), "MOUNTS", directory.toString()),
                "test",
                "--system=etcd",
                "--compose=src/test/compose/" + file,
                "--time-limit=2s",
                "--rate=50",
                "--faults=none",
                "--protocol=enforce",
                "--fail-fast",
                "--runs=" + directory.resolve("runs"));
        schism.command().addAll(List.of(options));
        return ForkedJvm.Result.of(schism);
    }
}
