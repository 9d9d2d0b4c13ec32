package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.docker.StandInImages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Replaces containers, as a user's run does. */
@Timeout(300)
class ReplaceIT {
    @TempDir
    Path directory;

    @BeforeEach
    void requireCompose() throws IOException {
        StandInImages.requireCompose();
    }

    @Test
    void findsNodeThatResolvesItsPeersOnlyOnce() throws Exception {
        ForkedJvm.Result result = heartbeats("once", "--time-limit=40s");

        assertThat(result.output()).contains("1 injected, 1 verified, 1 healed", "INVALID", "n2 did not become ready");
        assertThat(result.exit()).as(result.output()).isEqualTo(1);
        // The proxy would have accepted the connection.
        assertThat(read("nodes/n1/container.log").lines().toList().getLast())
                .containsAnyOf("Connect timed out", "No route to host");
    }

    @Test
    void passesNodeThatResolvesItsPeersAgain() throws Exception {
        ForkedJvm.Result result = heartbeats("always", "--time-limit=10s");

        assertThat(result.output()).contains("1 injected, 1 verified, 1 healed");
        assertThat(result.exit()).as(result.output()).isZero();
        assertThat(read("faults.jsonl")).contains("n1 resolves b to");
    }

    @Test
    void followsTheFileAndKeepsOtherFaultsInForce() throws Exception {
        ForkedJvm.Result result = run(
                Map.of("IMAGE", StandInImages.of("etcdctl")),
                "--system=etcd",
                "--compose=src/test/compose/redeployed.yaml",
                "--time-limit=34s",
                "--protocol=enforce",
                plan(
                        fault(1, 1, 30, "partition", "one", "n3"),
                        fault(2, 1, 30, "clock", "bump", "n1"),
                        fault(3, 4, 1, "replace", "all", "n1,n2,n3")));

        assertThat(result.output()).contains("3 injected, 3 verified, 3 healed");
        assertThat(result.exit()).as(result.output()).isZero();
        assertThat(read("faults.jsonl"))
                .contains("n2 resolves a to", "n1 resolves b to")
                .containsPattern("n3 was container \\w+ and is now \\w+, at its fixed address");
        // The engine would give the second node the address that the first has freed.
        assertThat(Pattern.compile("(?:moved from|resolves \\w+ to) (\\d+(?:\\.\\d+){3})")
                        .matcher(read("faults.jsonl"))
                        .results()
                        .map(match -> match.group(1))
                        .distinct())
                .hasSize(4);
        assertThat(read("nodes/n1/container.log"))
                .containsSubsequence("kept: .", "interrupt", "kept: /declared/file /declared/pre-stop .")
                .containsSubsequence("post-start hook", "interrupt", "post-start hook");
        assertThat(read("nodes/n2/container.log"))
                .containsSubsequence("kept: .", "terminated", "kept: /declared/file .");
        assertThat(read("nodes/n3/container.log"))
                .containsSubsequence("kept: /inline .", "kept: /inline /declared/file .");
    }

    @Test
    void keepsDataAndAddressOfContainersThatSchismDefines() throws Exception {
        ForkedJvm.Result result = run(
                Map.of(),
                "--system=etcd",
                "--env=docker",
                "--nodes=3",
                "--time-limit=8s",
                plan(fault(1, 1, 1, "replace", "all", "n1,n2,n3")));

        assertThat(result.output()).contains("1 injected, 1 verified, 1 healed");
        assertThat(result.exit()).as(result.output()).isZero();
        assertThat(read("faults.jsonl")).contains("at its fixed address");
    }

    private ForkedJvm.Result heartbeats(String resolve, String timeLimit) throws Exception {
        String java = StandInImages.of(System.getProperty("java.home") + "/bin/java");
        return run(
                Map.of("JAVA_IMAGE", java, "RESOLVE", resolve),
                "--compose=src/test/compose/heartbeats/compose.yaml",
                "--client=src/test/compose/heartbeats/client.py",
                "--workload=set",
                "--concurrency=1n",
                "--time-scale=1",
                "--ready-timeout=31s",
                timeLimit,
                plan(fault(1, 1, 1, "replace", "one", "n2")));
    }

    private ForkedJvm.Result run(Map<String, String> variables, String... options) throws Exception {
        ProcessBuilder schism =
                ForkedJvm.processBuilder(variables, "test", "--rate=20", "--seed=1", "--runs=" + directory);
        schism.command().addAll(List.of(options));
        return ForkedJvm.Result.of(schism);
    }

    private String read(String file) throws IOException {
        return Files.readString(directory.resolve("latest").resolve(file));
    }

    private String plan(String... faults) throws IOException {
        return "--plan=" + Files.writeString(directory.resolve("plan.jsonl"), String.join("", faults));
    }

    private static String fault(int id, int atSeconds, int holdSeconds, String fault, String variant, String nodes) {
        return """
                {"event":"planned","id":%d,"at":"%ds","hold":"%ds","fault":"%s","variant":"%s","seed":1,"parameters":{"nodes":"%s"}}
                """.formatted(id, atSeconds, holdSeconds, fault, variant, nodes);
    }
}
