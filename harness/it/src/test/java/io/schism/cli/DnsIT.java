package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.docker.StandInImages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restarts a {@link MirrorNode} while the name of its peer does not resolve, as a user's run does. */
@Timeout(400)
class DnsIT {
    private static final String VERIFIED = "1 injected, 1 verified, 1 healed";

    @TempDir
    Path directory;

    @BeforeEach
    void requireCompose() throws IOException {
        StandInImages.requireCompose();
    }

    @Test
    void findsNodeThatNeverTriesAFailedNameAgain() throws Exception {
        ForkedJvm.Result result = run("once", "no");

        assertThat(result.output()).containsIgnoringWhitespaces(VERIFIED, "INVALID", "did not become ready");
        assertThat(result.exit()).as(result.output()).isEqualTo(1);
    }

    /** The JDK's own file overrides the shorter time on the nodes' command line. */
    @Test
    void passesNodeThatTriesAgainOnceItsCacheHasExpired() throws Exception {
        ForkedJvm.Result result = run("always", "no");

        assertThat(result.output()).containsIgnoringWhitespaces(VERIFIED, "caches failed lookups for 10 s");
        assertThat(result.exit()).as(result.output()).isZero();
    }

    @Test
    void findsNodeThatExitsAtItsStartAndHasNoRestartPolicy() throws Exception {
        ForkedJvm.Result result = run("or-exit", "no");

        assertThat(result.output()).containsIgnoringWhitespaces(VERIFIED, "INVALID", "UnknownHostException");
        assertThat(directory.resolve("latest/verdict.json")).content().contains("restart: always");
        assertThat(result.exit()).as(result.output()).isEqualTo(1);
    }

    @Test
    void excusesThatExitIfAPolicyRestartsTheNode() throws Exception {
        ForkedJvm.Result result = run("or-exit", "on-failure");

        assertThat(result.output()).contains(VERIFIED);
        assertThat(directory.resolve("latest/verdict.json")).content().contains("unresolved-name");
        assertThat(result.exit()).as(result.output()).isZero();
    }

    private ForkedJvm.Result run(String resolve, String restart) throws Exception {
        Path test = Files.writeString(directory.resolve("test.yaml"), """
                plan:
                  - {at: 3s, fault: dns:restart-peer, hold: 3s, parameters: {nodes: n1}}
                """);
        String image = StandInImages.of(System.getProperty("java.home") + "/bin/java");
        return ForkedJvm.Result.of(ForkedJvm.processBuilder(
                Map.of("JAVA_IMAGE", image, "RESOLVE", resolve, "RESTART", restart),
                "test",
                test.toString(),
                "--compose=src/test/compose/mirrors/compose.yaml",
                "--client=src/test/compose/mirrors/client.py",
                "--workload=set",
                "--concurrency=1n",
                "--time-limit=16s",
                "--time-scale=1",
                "--ready-timeout=40s",
                "--rate=20",
                "--seed=1",
                "--runs=" + directory));
    }
}
