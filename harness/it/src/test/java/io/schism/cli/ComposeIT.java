package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.process.SearchPath;
import io.schism.core.spi.options.OwnSettings;
import io.schism.core.spi.options.OwnSettings.Setting;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.plugin.Plugins;
import io.schism.docker.StandInImages;
import io.schism.docker.internal.DockerEngine;
import io.schism.docker.internal.image.LocalImages;
import io.schism.linux.Requires;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the Compose files in {@code examples/compose} as a user would. */
@Timeout(400)
class ComposeIT {
    private static final Path ETCD = Path.of("../../examples/compose/etcd.yaml");

    enum Engine {
        /** This machine's engine, used by an ordinary member of its group. */
        LOCAL,
        /** An engine that shares only its socket. */
        ISOLATED
    }

    @TempDir
    Path directory;

    @BeforeEach
    void requireCompose() throws IOException {
        StandInImages.requireCompose();
    }

    /** This is also the control of {@link #etcdIsInvalidWithoutFsync}. */
    @ParameterizedTest
    @EnumSource
    void etcdIsValidUnderPartitionClockSkewAndPowerFailure(Engine engine) throws Exception {
        ForkedJvm.Result result = etcd(
                engine,
                ETCD,
                "--time-limit=12s",
                "--protocol=enforce",
                "--baseline="
                        + Files.writeString(
                                directory.resolve("baseline.yaml"),
                                "- {id: etcd-unsynced-recovery, reason: a restart may expose it}"),
                plan(
                        on("message", fault(1, 3, "partition", "one")),
                        fault(2, 2, "clock", "bump"),
                        on("file", fault(6, 1, "power", "one"))));

        assertThat(result.output()).contains("n1 is etcd1:2379", "3 injected, 3 verified, 3 healed");
        assertThat(result.output()).doesNotContain("not available");
        assertThat(run().resolve("raft.jsonl.gz")).isNotEmptyFile();
        assertThat(run().resolve("roles.jsonl")).content(StandardCharsets.UTF_8).contains("leader");
        assertThat(result.exit()).as(result.output()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void etcdIsInvalidWithSerializableReads(Engine engine) throws Exception {
        ForkedJvm.Result result = etcd(
                engine,
                ETCD,
                "--time-limit=40s",
                "--set=read=serializable",
                "--fail-fast",
                "--no-keep-data",
                plan(fault(1, 35, "partition", "one")));

        assertThat(result.output()).contains("INVALID", "linearizable found a violation");
        assertThat(result.exit()).as(result.output()).isEqualTo(1);
    }

    /** As in many public files, etcd's data is in the container's own layer, and its volume stays empty. */
    @ParameterizedTest
    @EnumSource
    void etcdIsInvalidWithoutFsync(Engine engine) throws Exception {
        String example = Files.readString(ETCD);
        Path file = Files.writeString(
                directory.resolve("compose.yaml"),
                example.replace("ETCD_DATA_DIR: /data", "ETCD_ELECTION_TIMEOUT: 1500")
                        .replace("command: etcd", "command: etcd --unsafe-no-fsync"));

        ForkedJvm.Result result = etcd(engine, file, "--workload=store", "--time-limit=3s");

        // Only membership changes, which would change the flags of a node, are missing.
        assertThat(result.output().lines().filter(line -> line.startsWith("skipping ")))
                .allMatch(line -> line.matches(".*(access to node data|membership:grow).*"));
        assertThat(result.output()).contains("INVALID").containsPattern("Raft rule \\S+-synced");
        assertThat(result.exit()).as(result.output()).isEqualTo(1);
        assertThat(run().resolve("run.json"))
                .content(StandardCharsets.UTF_8)
                .containsPattern("\"election-timeout\" *: \"1500ms\"");
    }

    @Test
    void etcdIsValidUnderPowerFailureWithoutTheVariableThatTurnsFsyncOff() throws Exception {
        String variables = "ETCD_UNSAFE_NO_FSYNC=true\n";
        Path included = Files.writeString(directory.resolve("etcd.env"), variables);
        Path file = Files.writeString(
                directory.resolve("compose.yaml"),
                Files.readString(ETCD)
                        .replaceAll("(?m)^( *)command: etcd", "$1env_file: etcd.env\n$0")
                        .replaceAll("\\$\\{ETCD_IMAGE[^}]*}", StandInImages.of("etcd")));
        TestSpec target = TestSpec.EMPTY.with(TestKey.SYSTEM, "etcd").with(TestKey.COMPOSE, file.toString());
        OwnSettings own = OwnSettings.of(target, new RunOptions().with(target).composeOrigins(), Plugins.installed());
        assertThat(own.all())
                .contains(new Setting("variable:ETCD_UNSAFE_NO_FSYNC", "ETCD_UNSAFE_NO_FSYNC=true", "etcd.env"));
        List<String> options = new ArrayList<>(List.of("--faults=power@all", "--time-limit=10s", "--protocol=enforce"));
        options.addAll(own.without(TestSpec.EMPTY, Set.copyOf(own.all())).arguments());

        ForkedJvm.Result result = etcd(Engine.LOCAL, file, options.toArray(String[]::new));

        assertThat(result.exit()).as(result.output()).isZero();
        assertThat(included).hasContent(variables);
    }

    /** With disks, the same nodes are invalid; see {@link #etcdIsInvalidWithoutFsync}. */
    @Test
    void confinedRunIsUnknownIfItMustCheckSyncs() throws Exception {
        Path file = Files.writeString(
                directory.resolve("compose.yaml"),
                Files.readString(ETCD).replace("command: etcd", "command: etcd --unsafe-no-fsync"));

        ForkedJvm.Result result =
                etcd(Engine.ISOLATED, file, "--confine", "--protocol=enforce", "--faults=none", "--time-limit=2s");

        assertThat(result.output()).contains("none is root-equivalent");
        assertThat(run().resolve("verdict.json"))
                .content(StandardCharsets.UTF_8)
                .contains("observed syncs", "--confine", "were not seen");
        assertThat(result.exit()).as(result.output()).isEqualTo(2);
    }

    @Test
    void namesMissingDisksInVerdictAndReportAndStillChecksMessages() throws Exception {
        ProcessBuilder schism = command(Engine.ISOLATED, ETCD, "--faults=none", "--time-limit=2s");
        schism.environment().put("WITHOUT_FUSE", "1");

        ForkedJvm.Result result = ForkedJvm.Result.of(schism);

        assertThat(result.exit()).as(result.output()).isZero();
        for (String file : List.of("verdict.json", "report.html")) {
            assertThat(run().resolve(file))
                    .content(StandardCharsets.UTF_8)
                    .containsIgnoringCase("not available: disk faults")
                    .contains("modprobe fuse", "syncs not seen");
        }
        assertThat(Json.plainMapper()
                        .readTree(run().resolve("verdict.json").toFile())
                        .findValuesAsString("leftOut"))
                .contains("machine");
    }

    @ParameterizedTest
    @CsvSource({"\"2m\", 1", "always, 0"})
    void natsLosesWritesInPowerFailureUnlessItAlwaysSyncs(String syncInterval, int exit) throws Exception {
        assumeTrue(SearchPath.find("nats-server").isPresent(), "needs a NATS server on the PATH");

        ForkedJvm.Result result = ForkedJvm.run(
                Map.of("NATS_IMAGE", StandInImages.of("nats-server"), "SYNC_INTERVAL", syncInterval),
                "test",
                "--compose=../../examples/nats/compose.yaml",
                "--client=../../examples/nats/client.py",
                "--workload=set",
                "--rate=30",
                "--concurrency=1n",
                "--time-limit=9s",
                "--seed=1",
                plan(fault(7, 1, "power", "all").replace(",\"parameters\":{\"nodes\":\"n1\"}", "")),
                "--runs=" + directory);

        assertThat(result.output())
                .contains("ready, leader is", "1 injected, 1 verified", exit == 1 ? "Lost element" : "VALID");
        assertThat(result.exit()).as(result.output()).isEqualTo(exit);
    }

    private Path run() {
        return directory.resolve("latest");
    }

    /**
     * Delays every fourth commit, as a busy database sometimes does. An earlier revision is then nearly always
     * uncommitted, so most of the run's hundreds of lists miss a write.
     */
    @Test
    void kineOnPostgresqlReturnsListThatMissesWrite() throws Exception {
        assumeTrue(SearchPath.find("postgres").isPresent(), "needs PostgreSQL on the PATH");
        Path file = Files.writeString(directory.resolve("compose.yaml"), """
                include: [%s]
                services:
                  slow-commits:
                    image: ${POSTGRES_IMAGE}
                    depends_on: [kine]
                    command: [sh, -c, 'until psql -h postgres -c "$$SQL"; do sleep 0.5; done; exec sleep 600']
                    environment:
                      SQL: >
                        create function slow() returns trigger language plpgsql as 'begin perform pg_sleep(0.1); return null; end';
                        create trigger slow after insert on kine for each row when (mod(new.id, 4) = 0) execute function slow()
                """.formatted(
                Path.of("../../examples/compose/kine-on-postgresql.yaml").toRealPath()));

        ForkedJvm.Result result = ForkedJvm.run(
                Map.of("KINE_IMAGE", StandInImages.of(kine()), "POSTGRES_IMAGE", StandInImages.of("postgres")),
                "test",
                "--system=kine",
                "--compose=" + file,
                "--workload=kubernetes",
                "--faults=none",
                "--time-limit=12s",
                "--seed=1",
                "--runs=" + directory);

        assertThat(result.output()).contains("postgres is another service");
        assertThat(result.output().replaceAll("\\s+", " "))
                .containsPattern("wrong-list|Wrong response at revision \\d+: get \\[/registry/");
        assertThat(result.exit()).as(result.output()).isEqualTo(1);
    }

    private static String kine() {
        try {
            return Plugins.installed().system("kine").create().description().get("binary");
        } catch (EnvironmentException e) {
            return abort("needs a kine: " + e.getMessage());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            services: [                                                | 64 | is not a valid Compose file
            services: {a: {image: x, network_mode: host}}              | 64 | network_mode: host
            services: {a: {image: "127.0.0.1:1/absent:1"}}             | 70 | 127.0.0.1:1/absent:1
            """)
    void explainsUnusableFileInOneLine(String text, int exit, String message) throws IOException {
        Path file = Files.writeString(directory.resolve("compose.yaml"), text);

        CommandRun run = CommandRun.of("test", "--system=etcd", "--compose=" + file, "--runs=" + directory);

        assertThat(run.err()).contains(message).hasLineCount(1);
        assertThat(run.exit()).isEqualTo(exit);
    }

    private ForkedJvm.Result etcd(Engine engine, Path file, String... options) throws Exception {
        return ForkedJvm.Result.of(command(engine, file, options));
    }

    private ProcessBuilder command(Engine engine, Path file, String... options) throws IOException {
        String image = StandInImages.of("etcd");
        ProcessBuilder schism = ForkedJvm.processBuilder(
                Map.of("ETCD_IMAGE", image),
                "test",
                "--system=etcd",
                "--compose=" + file,
                "--rate=100",
                "--seed=1",
                "--runs=" + directory);
        schism.command().addAll(List.of(options));
        if (engine == Engine.ISOLATED) {
            Requires.program("dockerd", "docker.io");
            assumeTrue(System.getProperty("user.name").equals("root"), "needs root, to start a container engine");
            String helper = new LocalImages(DockerEngine.connect().client(), line -> {}).sidecar();
            schism.command().addAll(0, List.of("src/test/engine/isolated-engine.sh", image + " " + helper));
            schism.command().add("--helper-image=" + helper);
        } else if (System.getProperty("user.name").equals("root")) {
            schism.command().addAll(0, List.of("src/test/engine/ordinary-user.sh", directory.toString()));
        }
        return schism;
    }

    private String plan(String... faults) throws IOException {
        return "--plan=" + Files.writeString(directory.resolve("plan.jsonl"), String.join("", faults));
    }

    /** Makes a fault wait for a message or a file operation of n1, which the agent holds until the fault has landed. */
    private static String on(String event, String fault) {
        return fault.replace(
                "\"seed\"", "\"on\":{\"event\":\"" + event + "\",\"node\":\"n1\",\"within\":\"5s\"},\"seed\"");
    }

    private static String fault(int atSeconds, int holdSeconds, String fault, String variant) {
        return """
                {"event":"planned","id":%d,"at":"%ds","hold":"%ds","fault":"%s","variant":"%s","seed":1,"parameters":{"nodes":"n%d"}}
                """.formatted(atSeconds, atSeconds, holdSeconds, fault, variant, fault.equals("clock") ? 2 : 1);
    }
}
