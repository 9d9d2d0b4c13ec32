package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.docker.StandInImages;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a Compose file is started for a trial, and what that start and a run take for a node. */
@Timeout(400)
class TrialStartIT {
    private static final String TRIAL = "trial start: starting ";
    private static final String PASSWORD = "correct-horse-7";

    private static final String FILE = """
            services:
              a:
                %s
                command: [/bin/sh, /scripts/start.sh]
                volumes: ["./scripts:/scripts:ro"]
                environment:
                  ETCD_DATA_DIR: /opt/store/data
                  ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
                  ETCD_ADVERTISE_CLIENT_URLS: http://a:2379
                  ROOT_PASSWORD: ${ROOT_PASSWORD:-}
            """;

    /** The temporary server has no users for a while, and is long enough on the real port to be taken for the node. */
    private static final String TEMPORARY_SERVER = """
            etcd &
            until etcdctl endpoint health; do sleep 1; done
            sleep 8
            etcdctl user add "root:$ROOT_PASSWORD"
            etcdctl user grant-role root root
            etcdctl auth enable
            kill $!
            wait
            echo the real server starts
            """;

    @TempDir
    Path directory;

    private final Map<String, String> variables = new HashMap<>();

    @BeforeEach
    void writeDeployment() throws IOException {
        StandInImages.requireCompose();
        Files.createDirectory(directory.resolve("scripts"));
        write("scripts/start.sh", "exec etcd");
        write("compose.yaml", FILE.formatted("image: " + StandInImages.of("etcdctl")));
        variables.put("XDG_CACHE_HOME", directory.resolve("cache").toString());
    }

    @Test
    void isRepeatedOnlyAfterAChange() throws Exception {
        write("compose.yaml", FILE.formatted("build: image"));
        Files.createDirectory(directory.resolve("image"));
        Path recipe = write("image/Dockerfile", "FROM " + StandInImages.of("etcdctl") + "\nENV SIZE=1\n");

        assertThat(select()).contains(TRIAL);
        assertThat(select()).doesNotContain(TRIAL);

        write("scripts/start.sh", "exec etcd --snapshot-count 50");
        assertThat(select()).contains(TRIAL);

        Files.writeString(recipe, Files.readString(recipe).replace("SIZE=1", "SIZE=2"));
        assertThat(select()).contains(TRIAL);
    }

    @Test
    void resultThatRestsOnAFailureServesOnlyTheTrialsOfOneReplay() throws Exception {
        write(
                "compose.yaml",
                FILE.formatted("image: " + StandInImages.of("etcdctl"))
                        + "  broken: {image: %s, command: [/missing]}\nx-schism: {nodes: [a]}\n"
                                .formatted(StandInImages.of("etcdctl")));
        assertThat(select()).contains(TRIAL);
        Path plan = write("plan.jsonl", fault(1, 1, "pause", "one"));

        ForkedJvm.Result replay = run("replay", plan.toString(), "--system=etcd", "--repeat=2");

        assertThat(replay.output()).containsOnlyOnce(TRIAL);
        assertThat(replay.exit()).as(replay.output()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"exec etcd", "etcd; echo it has ended"})
    void waitsForTheRealServerOfAStartScript(String end) throws Exception {
        write("scripts/start.sh", TEMPORARY_SERVER + end);
        variables.putAll(Map.of("ROOT_PASSWORD", PASSWORD, "ETCDCTL_USER", "root:" + PASSWORD));

        // The workload would outlast the temporary server.
        ForkedJvm.Result result = test("--faults=clock:bump", "--fault-interval=3s", "--time-limit=12s");

        assertThat(result.output())
                .contains("waiting for the start script of a to reach its real server")
                .containsPattern("(\\d+) injected, \\1 verified")
                .contains(" 0 indeterminate")
                .doesNotContain("unavailable)");
        assertThat(result.exit()).as(result.output()).isZero();
        assertThat(directory.resolve("runs/latest/nodes/n1/container.log"))
                .content(StandardCharsets.UTF_8)
                .contains("the real server starts");
        try (Stream<Path> entries = Files.list(directory.resolve("cache/schism/containers"))) {
            assertThat(entries)
                    .isNotEmpty()
                    .allSatisfy(entry ->
                            assertThat(entry).content(StandardCharsets.UTF_8).doesNotContain(PASSWORD));
        }

        // The temporary server would admit anyone, and the kept result is that of another user.
        variables.remove("ETCDCTL_USER");
        ForkedJvm.Result anonymous = test();

        assertThat(anonymous.output()).contains("service a requires a user");
        assertThat(anonymous.exit()).isEqualTo(64);
    }

    @Test
    void healsClockOfNodeThatRestartsWithATemporaryServer() throws Exception {
        write("scripts/start.sh", "etcd & sleep 4; kill $!; wait; exec etcd");
        Path plan = write("plan.jsonl", fault(1, 14, "clock", "bump") + fault(3, 1, "kill", "one"));

        ForkedJvm.Result result = test("--plan=" + plan, "--time-limit=17s", "--protocol=off");

        assertThat(result.output()).contains("2 injected, 2 verified, 2 healed");
        assertThat(result.exit()).as(result.output()).isZero();
    }

    private static String fault(int atSeconds, int holdSeconds, String fault, String variant) {
        return """
                {"event":"planned","id":%d,"at":"%ds","hold":"%ds","fault":"%s","variant":"%s","seed":1,"parameters":{"nodes":"n1"}}
                """.formatted(atSeconds, atSeconds, holdSeconds, fault, variant);
    }

    /** Returns the output of a command that is refused once the nodes are known. */
    private String select() throws Exception {
        ForkedJvm.Result result = test("--nodes=2");
        assertThat(result.output()).contains("--nodes (2) differs from the 1 in");
        return result.output();
    }

    private ForkedJvm.Result test(String... options) throws Exception {
        return run(Stream.concat(Stream.of("test", "--system=etcd", "--rate=20", "--seed=1"), Stream.of(options))
                .toArray(String[]::new));
    }

    private ForkedJvm.Result run(String... arguments) throws Exception {
        ProcessBuilder schism = ForkedJvm.processBuilder(variables, arguments);
        schism.command()
                .addAll(List.of(
                        "--compose=" + directory.resolve("compose.yaml"), "--runs=" + directory.resolve("runs")));
        return ForkedJvm.Result.of(schism);
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }
}
