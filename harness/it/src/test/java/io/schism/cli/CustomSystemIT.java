package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.docker.internal.RequiresDocker;
import io.schism.ssh.internal.TestMachines;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the example of docs/how-to/test-your-own-system.md as a reader would: three processes and a client, loaded from
 * a class directory.
 */
@Timeout(300)
class CustomSystemIT {
    private static final Path EXAMPLE =
            Path.of("../../examples/three-processes").toAbsolutePath().normalize();

    private static final Path FAULT = EXAMPLE.resolveSibling("own-fault");

    @TempDir
    static Path classes;

    @TempDir
    Path runs;

    @BeforeAll
    static void compile() throws IOException {
        try (Stream<Path> sources = Stream.concat(Files.list(EXAMPLE), Files.list(FAULT))) {
            List<String> arguments = Stream.concat(
                            Stream.of(
                                    "--release",
                                    "17",
                                    "-d",
                                    classes.toString(),
                                    "-cp",
                                    System.getProperty("java.class.path")),
                            sources.map(Path::toString).filter(name -> name.endsWith(".java")))
                    .toList();
            assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                    .isZero();
        }
    }

    @Test
    void detectsStaleReads() throws Exception {
        assertThat(verdict(Map.of(), "--faults", "none", "--time-limit", "6s"))
                .startsWith("{\n  \"verdict\" : \"invalid\"");
    }

    /**
     * A valid verdict also shows that the harness verified the partition, for which it must attribute each connection
     * to the node that opened it.
     */
    @Test
    void passesFixedStoreUnderPartitions() throws Exception {
        String verdict = verdict(
                Map.of("FIXED", "true"), "--faults", "partition@one", "--fault-interval", "4s", "--time-limit", "12s");

        assertThat(verdict).startsWith("{\n  \"verdict\" : \"valid\"");
    }

    /** The cluster becomes ready only if the harness finds the leader in the log of a container. */
    @Test
    void detectsStaleReadsInContainers() throws Exception {
        RequiresDocker.containers();

        assertThat(verdict(Map.of(), "--env", "docker", "--faults", "none", "--time-limit", "5s"))
                .startsWith("{\n  \"verdict\" : \"invalid\"");
    }

    @Test
    @Tag("soak")
    void passesFixedStoreInContainers() throws Exception {
        RequiresDocker.containers();

        assertThat(verdict(
                        Map.of("FIXED", "true"),
                        "--env",
                        "docker",
                        "--faults",
                        "partition@one",
                        "--fault-interval",
                        "4s",
                        "--time-limit",
                        "12s"))
                .startsWith("{\n  \"verdict\" : \"valid\"");
    }

    @Test
    void passesFixedStoreOnSshHosts(@TempDir Path hosts) throws Exception {
        try (TestMachines machines = new TestMachines(hosts, 3)) {
            Map<String, String> variables = new HashMap<>(machines.variables());
            variables.put("FIXED", "true");

            assertThat(verdict(
                            variables,
                            "--env",
                            "ssh",
                            "--hosts",
                            "m1,m2,m3",
                            "--faults",
                            "partition@one",
                            "--fault-interval",
                            "4s",
                            "--time-limit",
                            "12s"))
                    .startsWith("{\n  \"verdict\" : \"valid\"");
        }
    }

    /** Users copy this adapter, so it must pass the check that the guide tells them to run. */
    @Test
    void fixedStoreMeetsTheContract() throws IOException {
        assertThat(ForkedJvm.output(
                        Map.of("FIXED", "true"), "--plugin", classes.toString(), "doctor", "--system", "my-store"))
                .containsPattern("ok +restart")
                .contains(" 0 failed");
    }

    /** The followers forward requests to the leader's client port, and the leader replicates to their peer ports. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            advertisedClientAddress | ok +peer-traffic
            clientAddress           | n[23] connects directly to the client port of n1; give peers its advertisedClientAddress
            """)
    void doctorChecksPeerTrafficOnClientPort(String address, String expected) throws IOException {
        Path source = Files.writeString(runs.resolve("Forwarding.java"), """
                import io.schism.api.process.ProcessNode;
                import java.util.List;

                public class Forwarding extends MyStore {
                    @Override
                    protected List<String> command(ProcessNode node, List<ProcessNode> all) {
                        return super.command(node, all).stream()
                                .map(word -> word.replace(all.get(0).advertisedAddress(), all.get(0).%s()))
                                .toList();
                    }
                }
                """.formatted(address));
        String classPath = classes + File.pathSeparator + System.getProperty("java.class.path");
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-cp", classPath, source.toString()))
                .isZero();

        String output = ForkedJvm.output(
                Map.of("FIXED", "true"),
                "--plugin=" + classes + File.pathSeparator + runs,
                "doctor",
                "--system=forwarding");

        assertThat(output.replaceAll("\\s+", " ")).containsPattern(expected);
    }

    @Test
    void injectsAndVerifiesCustomFault() throws IOException {
        String output = ForkedJvm.output(
                Map.of("FIXED", "true"),
                "--plugin",
                classes + File.pathSeparator + FAULT,
                "test",
                "--system",
                "my-store",
                "--faults",
                "stutter@one",
                "--time-limit",
                "5s",
                "--runs",
                runs.toString());

        assertThat(runs.resolve("latest/faults.jsonl"))
                .as(output)
                .content(StandardCharsets.UTF_8)
                .contains("was paused 5 of 5 times", "\"effects\":[\"suspends\"]");
    }

    @Test
    void campaignTestsOnlyThePluginSystem() throws IOException {
        assertThat(ForkedJvm.output(
                        Map.of(), "--plugin", classes.toString(), "nightly", "--list", "--runs", runs.toString()))
                .contains("my-store, local", "register")
                .doesNotContain("etcd 3", "unique-ids");
    }

    @Test
    void rejectsUnknownSetting() throws IOException {
        assertThat(ForkedJvm.output(
                        Map.of(),
                        "--plugin",
                        classes.toString(),
                        "test",
                        "--system",
                        "my-store",
                        "--set",
                        "read=lease",
                        "--runs",
                        runs.toString()))
                .contains("read is not a setting");
    }

    /** Covers only the usage error; {@link TuneProductIT} tunes a system that has elections. */
    @Test
    void tuneExplainsHowToNameTheTimeout() throws IOException {
        assertThat(ForkedJvm.output(
                        Map.of(),
                        "--plugin",
                        classes.toString(),
                        "tune",
                        "--system",
                        "my-store",
                        "--runs",
                        runs.toString()))
                .contains("my-store names no timeout to tune");
    }

    private String verdict(Map<String, String> environment, String... options) throws Exception {
        Path outputFile = runs.resolve("output.log");
        Process run = ForkedJvm.start(
                outputFile,
                environment,
                Stream.concat(
                                Stream.of(
                                        "--plugin",
                                        classes.toString(),
                                        "test",
                                        "--system",
                                        "my-store",
                                        "--seed",
                                        "3",
                                        "--runs",
                                        runs.toString()),
                                Stream.of(options))
                        .toArray(String[]::new));
        assertThat(run.waitFor(200, TimeUnit.SECONDS))
                .as("the run exits before the timeout")
                .isTrue();
        return Files.readString(runs.resolve("latest").resolve("verdict.json"));
    }
}
