package io.schism.cli;

import static io.schism.docker.RunResources.leftovers;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.HostConfig;
import io.schism.api.Await;
import io.schism.api.environment.DoctorCheck;
import io.schism.cli.spi.console.ExitCode;
import io.schism.core.spi.doctor.Doctor;
import io.schism.core.spi.plugin.Plugins;
import io.schism.docker.RunResources;
import io.schism.docker.internal.DockerCleanup;
import io.schism.docker.internal.DockerEngine;
import io.schism.docker.internal.RequiresDocker;
import io.schism.docker.internal.owned.OwnedResources;
import io.schism.linux.Requires;
import io.schism.linux.spi.disk.FuseMounts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a Docker run keeps no privileged container, and leaves nothing behind if it is interrupted. */
@Timeout(600)
class DockerRunIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    /** The number of acknowledged operations to wait for, so that the history includes every operation type. */
    private static final int MIN_ACKNOWLEDGED = 300;

    @TempDir
    Path runs;

    @BeforeEach
    void assumeDockerIsAvailable() {
        RequiresDocker.containers();
        Requires.etcd();
    }

    @Test
    void doctorFindsTheFaultsThatNeedTheProxyAndThoseThatRuleItOut() {
        Supplier<List<DoctorCheck>> probe =
                () -> new Doctor(Plugins.installed(), Optional.empty(), List.of()).faults("docker", "etcd");
        // The shards of a campaign ask at the same time.
        CompletableFuture<List<DoctorCheck>> other = CompletableFuture.supplyAsync(probe);

        assertThat(List.of(probe.get(), other.join()))
                .allSatisfy(checks -> assertThat(checks)
                        .filteredOn(DoctorCheck::passed)
                        .extracting(DoctorCheck::name)
                        .contains("message:drop", "packet:loss"));
    }

    @Tag("smoke")
    @Test
    void writesVerdictAndCleansUpWhenStopped() throws Exception {
        Process run = startAndAwaitLine("running ");
        String name = name();
        assertThat(leftovers(name)).isNotEmpty();
        awaitAcknowledgements();

        // SIGTERM is handled like Ctrl-C. SIGINT is unreliable: children of a background build ignore it.
        run.destroy();

        assertThat(run.waitFor(180, TimeUnit.SECONDS)).isTrue();
        assertThat(run.exitValue())
                .as(Files.readString(runs.resolve("output.log")))
                .isEqualTo(ExitCode.UNKNOWN.number());
        assertThat(Files.readString(directory().resolve("run.json"))).contains("\"image-id\" : \"sha256:");
        assertThat(Files.readString(directory().resolve("verdict.json")))
                .contains("\"verdict\" : \"unknown\"")
                .contains("the run was stopped after");
        assertThat(directory().resolve("report.html")).isNotEmptyFile();
        assertThat(leftovers(name)).isEmpty();
    }

    @Test
    void endsAsUnknownAndCleansUpWhenAgentIsKilled() throws Exception {
        Process run = startAndAwaitLine("running ");
        String name = name();

        DockerEngine.connect()
                .client()
                .killContainerCmd(RunResources.agent(name))
                .exec();

        assertThat(run.waitFor(180, TimeUnit.SECONDS)).isTrue();
        assertThat(run.exitValue()).isEqualTo(ExitCode.UNKNOWN.number());
        assertThat(Files.readString(directory().resolve("verdict.json"))).contains("agent exited during the run");
        assertThat(leftovers(name)).isEmpty();
        assertThat(Path.of("/proc/mounts")).content(StandardCharsets.UTF_8).doesNotContain(name);
    }

    @ParameterizedTest
    @CsvSource({"partition, false", "disk, true"})
    void servesDisksWithoutPrivilegesAndUnmountsThemWhenKilled(String faults, boolean watched) throws Exception {
        Process run = startAndAwaitLine("running ", faults);
        String name = name();
        String id = RunResources.id(name);
        try {
            DockerClient client = DockerEngine.connect().client();
            List<String> seeingHost = new ArrayList<>();
            List<String> helpers = new ArrayList<>();
            for (Container container : client.listContainersCmd()
                    .withShowAll(true)
                    .withLabelFilter(List.of(OwnedResources.RUN_LABEL + "=" + id))
                    .exec()) {
                HostConfig config =
                        client.inspectContainerCmd(container.getId()).exec().getHostConfig();
                assertThat(config.getPrivileged()).isFalse();
                assertThat(config.getDevices()).isNullOrEmpty();
                assertThat(String.valueOf(config.getSecurityOpts())).doesNotContain("unconfined");
                assertThat(Arrays.toString(config.getCapAdd())).doesNotContain("SYS_ADMIN");
                assertThat(container.getMounts()).allMatch(mount -> mount.getName() != null, "is a volume");
                if (container.getNames()[0].endsWith("-agent")) {
                    List<String> threads = threadStatuses(client, container.getId());
                    ("host".equals(config.getPidMode()) ? seeingHost : helpers).addAll(threads);
                } else {
                    assertThat(config.getPidMode()).isNotEqualTo("host");
                }
            }

            // CHOWN, DAC_OVERRIDE and FOWNER. The bounding set limits every other set, also after an exec.
            assertThat(helpers)
                    .isNotEmpty()
                    .allSatisfy(status ->
                            assertThat(status).contains("CapBnd:\t000000000000000b", "NoNewPrivs:\t1", "Seccomp:\t2"));
            assertThat(seeingHost)
                    .allSatisfy(status -> assertThat(status)
                            .contains(
                                    "CapBnd:\t0000000000000000",
                                    "NoNewPrivs:\t1",
                                    "Seccomp:\t2",
                                    "Uid:\t65534\t65534"));
            assertThat(!seeingHost.isEmpty()).isEqualTo(watched);
            assertThat(Files.readString(runs.resolve("output.log")).contains("host PIDs"))
                    .isEqualTo(watched);
            assertThat(FuseMounts.all()).anyMatch(mount -> mount.endsWith("schism-" + id + "-mounts/_data/n1"));

            run.destroyForcibly().waitFor();

            Await.until(
                    "the engine unmounts the disks",
                    () -> FuseMounts.all().stream()
                            .noneMatch(mount -> mount.toString().contains(id + "-mounts")));
        } finally {
            run.destroyForcibly().waitFor();
            new DockerCleanup(DockerEngine.connect()).remove(Optional.of(name));
        }
        assertThat(leftovers(name)).isEmpty();
        assertThat(Path.of("/proc/mounts")).content(StandardCharsets.UTF_8).doesNotContain(name);
    }

    /** Returns {@code /proc/PID/task/TID/status} of every thread of a container. */
    private static List<String> threadStatuses(DockerClient client, String container) throws IOException {
        List<String> statuses = new ArrayList<>();
        for (String[] process :
                client.topContainerCmd(container).withPsArgs("-o pid").exec().getProcesses()) {
            try (Stream<Path> threads = Files.list(Path.of("/proc", process[0], "task"))) {
                for (Path thread : threads.toList()) {
                    try {
                        statuses.add(Files.readString(thread.resolve("status")));
                    } catch (IOException exited) {
                        assertThat(thread).doesNotExist();
                    }
                }
            }
        }
        return statuses;
    }

    @Test
    void removesRunDirectoryWhenStoppedDuringStartup() throws Exception {
        Process run = startAndAwaitLine("starting ");
        String name = name();
        Path directory = directory();

        run.destroy();

        assertThat(run.waitFor(180, TimeUnit.SECONDS)).isTrue();
        assertThat(run.exitValue()).isEqualTo(ExitCode.HARNESS.number());
        assertThat(Files.readString(runs.resolve("output.log"))).contains("stopped before the cluster was ready");
        assertThat(directory).doesNotExist();
        assertThat(leftovers(name)).isEmpty();
    }

    @Test
    void cleanRemovesLeftoversOfKilledRun() throws Exception {
        Process run = startAndAwaitLine("running ");
        String name = name();
        awaitAcknowledgements();
        run.destroyForcibly().waitFor();
        assertThat(leftovers(name)).isNotEmpty();

        CommandRun clean = CommandRun.of("clean", "--run", name);

        assertThat(clean.exit()).as(clean.err()).isZero();
        assertThat(clean.out()).containsPattern("removed container /schism-" + name + "_\\w+-n1");
        assertThat(leftovers(name)).isEmpty();
        assertThat(Path.of("/proc/mounts")).content(StandardCharsets.UTF_8).doesNotContain(name);
        assertThat(directory().resolve("nodes/n1/container.log")).isNotEmptyFile();
        CommandRun check = CommandRun.of("check", directory().toString());
        // The final replica states were never collected, so the verdict may be unknown. The history is still checked.
        assertThat(check.exit()).as(check.out() + check.err()).isIn(ExitCode.VALID.number(), ExitCode.UNKNOWN.number());
    }

    /** Starts a run in a separate JVM and waits for an output line with the given prefix. */
    private Process startAndAwaitLine(String line) throws IOException {
        return startAndAwaitLine(line, "partition,pause,clock");
    }

    private Process startAndAwaitLine(String line, String faults) throws IOException {
        Path outputFile = runs.resolve("output.log");
        Process run = ForkedJvm.start(
                outputFile,
                "test",
                "--env=docker",
                "--system=etcd",
                "--nodes=3",
                "--faults=" + faults,
                "--fault-interval=1s",
                "--keep-quorum", // so that operations keep succeeding
                "--time-limit=90s",
                "--runs=" + runs);
        return Await.until(
                "a line \"" + line + "\"",
                TIMEOUT,
                () -> hasLine(outputFile, line) ? Optional.of(run) : Optional.empty());
    }

    private static boolean hasLine(Path file, String line) {
        try {
            return Files.readString(file).lines().anyMatch(text -> text.startsWith(line));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitAcknowledgements() throws IOException {
        Path history = directory().resolve("history.jsonl");
        Await.until("acknowledged operations", TIMEOUT, () -> {
            try {
                long acknowledged = Files.readString(history)
                        .lines()
                        .filter(line -> line.contains("\"ok\""))
                        .count();
                return acknowledged >= MIN_ACKNOWLEDGED ? Optional.of(acknowledged) : Optional.empty();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private Path directory() throws IOException {
        try (Stream<Path> paths = Files.walk(runs, 2)) {
            return paths.filter(path -> Files.isDirectory(path) && !Files.isSymbolicLink(path))
                    .filter(path -> path.getParent().getParent().equals(runs))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** Returns the name by which the run's Docker resources are found. */
    private String name() throws IOException {
        return directory().getFileName().toString().toLowerCase(Locale.ROOT);
    }
}
