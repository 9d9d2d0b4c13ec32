package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.Await;
import io.schism.cli.spi.console.ExitCode;
import io.schism.docker.RunResources;
import io.schism.docker.internal.DockerEngine;
import io.schism.docker.internal.RequiresDocker;
import io.schism.linux.Requires;
import io.schism.linux.spi.disk.FuseMounts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Interrupts a run while one node's disk hangs, another's is read-only and a third has lost power. No mount, process,
 * container or file may remain, and nothing may block on the hung disk.
 */
@Timeout(600)
final class DiskFaultCleanupIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration CLEANUP_TIMEOUT = Duration.ofMinutes(2);
    private static final String PLAN = String.join(
            "\n",
            planLine(1, "1000ms", "120s", "disk", "hung"),
            planLine(2, "1000ms", "120s", "disk", "read-only"),
            planLine(3, "3000ms", "120s", "power", "one"));

    @TempDir
    Path runs;

    @BeforeAll
    static void assumeFuseAndEtcdAreAvailable() {
        Requires.fuse();
        Requires.etcd();
    }

    @Test
    void cleansUpWhenStopped() throws Exception {
        assertCleansUpWhenStopped("local", "etcd");
    }

    @Tag("soak")
    @ParameterizedTest
    @CsvSource({"local, ratis", "docker, etcd"})
    void cleansUpOtherTargetsWhenStopped(String environment, String system) throws Exception {
        assertCleansUpWhenStopped(environment, system);
    }

    private void assertCleansUpWhenStopped(String environment, String system) throws Exception {
        Process run = startAndAwaitFaults(environment, system);

        // SIGTERM is handled like Ctrl-C. SIGINT is unreliable: children of a background build ignore it.
        run.destroy();

        assertThat(run.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(run.exitValue()).isIn(ExitCode.VALID.number(), ExitCode.UNKNOWN.number());
        assertThat(Files.readString(directory().resolve("verdict.json")))
                .contains("the run was stopped after")
                .contains("\"reason\"");
        assertThat(leftovers()).isEmpty();
    }

    @Tag("soak")
    @ParameterizedTest
    @ValueSource(strings = {"local", "docker"})
    void cleanRemovesLeftoversOfKilledRun(String environment) throws Exception {
        Process run = startAndAwaitFaults(environment, "etcd");

        run.destroyForcibly().waitFor();

        Await.until(
                "only containers still mount a disk, and no process of the run is left",
                CLEANUP_TIMEOUT,
                () -> mounts().stream().allMatch(mount -> mount.endsWith("-disk/_data"))
                                && processes().isEmpty()
                        ? Optional.of(true)
                        : Optional.empty());
        assertCleanRemovesLeftovers(environment);
    }

    /** I/O on a mount whose FUSE process has died must fail rather than hang. */
    @Test
    void cleansUpWhenFuseProcessDiesFirst() throws Exception {
        assertCleansUpWhenFuseProcessDies("local");
    }

    @Tag("soak")
    @Test
    void cleansUpContainersWhenFuseProcessDiesFirst() throws Exception {
        assertCleansUpWhenFuseProcessDies("docker");
    }

    private void assertCleansUpWhenFuseProcessDies(String environment) throws Exception {
        Process run = startAndAwaitFaults(environment, "etcd");
        List<ProcessHandle> servers = (environment.equals("docker") ? agentProcesses() : run.children())
                .filter(child -> child.info()
                        .commandLine()
                        .filter(line -> line.contains("DiskServer"))
                        .isPresent())
                .toList();
        assertThat(servers).hasSize(1);

        servers.forEach(ProcessHandle::destroyForcibly);
        run.destroyForcibly().waitFor();

        Await.until(
                "no process of the run is left",
                CLEANUP_TIMEOUT,
                () -> processes().isEmpty() ? Optional.of(true) : Optional.empty());
        if (environment.equals("local")) {
            assertThat(mounts()).isNotEmpty(); // in containers, the engine unmounts
        }
        assertCleanRemovesLeftovers(environment);
    }

    private void assertCleanRemovesLeftovers(String environment) throws IOException {
        Path run = directory();
        String name = run.getFileName().toString().toLowerCase(Locale.ROOT);

        CommandRun clean = CommandRun.of("clean", "--run", name, "--runs", runs.toString());

        assertThat(clean.exit()).as(clean.err()).isZero();
        assertThat(clean.out())
                .contains(environment.equals("docker") ? "removed volume" : "removed " + run.resolve("data"));
        assertThat(leftovers()).isEmpty();
        assertThat(run.resolve("history.jsonl")).isNotEmptyFile();
        CommandRun check = CommandRun.of("check", run.toString());
        assertThat(check.exit()).as(check.out() + check.err()).isIn(ExitCode.VALID.number(), ExitCode.UNKNOWN.number());
    }

    /** Starts a run in a separate JVM and waits until every fault of the plan is active. */
    private Process startAndAwaitFaults(String environment, String system) throws IOException {
        if (environment.equals("docker")) {
            RequiresDocker.containers();
        }
        Path plan = Files.writeString(runs.resolve("plan.jsonl"), PLAN + "\n");
        Path outputFile = runs.resolve("output.log");
        Process run = ForkedJvm.start(
                outputFile,
                "test",
                "--env=" + environment,
                "--system=" + system,
                "--nodes=3",
                "--plan=" + plan,
                "--time-limit=120s",
                "--runs=" + runs);
        return Await.until("every fault is verified", TIMEOUT, () -> {
            assertThat(run.isAlive()).as(() -> read(outputFile)).isTrue();
            return allFaultsVerified() ? Optional.of(run) : Optional.empty();
        });
    }

    private boolean allFaultsVerified() {
        Optional<Path> run = findRunDirectory();
        if (run.isEmpty() || !Files.exists(run.get().resolve("faults.jsonl"))) {
            return false;
        }
        List<String> verifications = read(run.get().resolve("faults.jsonl"))
                .lines()
                .filter(line -> line.contains("\"event\":\"evidence\"") && line.contains("\"verified\":true"))
                .toList();
        return Stream.of(1, 2, 3)
                .allMatch(id -> verifications.stream().anyMatch(line -> line.startsWith("{\"id\":" + id + ",")));
    }

    private List<String> leftovers() throws IOException {
        List<String> leftovers = new ArrayList<>(mounts());
        leftovers.addAll(processes());
        for (String name : List.of("disks", "data")) {
            if (Files.exists(directory().resolve(name))) {
                leftovers.add(name);
            }
        }
        if (DockerEngine.unsupportedReason().isEmpty()) {
            leftovers.addAll(RunResources.leftovers(name()));
        }
        return leftovers;
    }

    private String name() {
        return directory().getFileName().toString().toLowerCase(Locale.ROOT);
    }

    private Stream<ProcessHandle> agentProcesses() {
        String[][] rows = DockerEngine.connect()
                .client()
                .topContainerCmd(RunResources.agent(name()))
                .withPsArgs("-o pid")
                .exec()
                .getProcesses();
        return Stream.of(rows).flatMap(row -> ProcessHandle.of(Long.parseLong(row[0])).stream());
    }

    private List<String> mounts() {
        return FuseMounts.all().stream()
                .filter(mount -> mount.toString().toLowerCase(Locale.ROOT).contains(name()))
                .map(Path::toString)
                .toList();
    }

    /**
     * Returns the live processes that have a path of the run on their command line: Schism, its cleanup process, the
     * FUSE server and the nodes.
     */
    private List<String> processes() {
        return ProcessHandle.allProcesses()
                .map(process -> process.info().commandLine().orElse(""))
                .filter(line -> line.contains(runs.toString()))
                .toList();
    }

    private Path directory() {
        return findRunDirectory().orElseThrow();
    }

    private Optional<Path> findRunDirectory() {
        try (Stream<Path> paths = Files.walk(runs, 2)) {
            return paths.filter(path -> Files.isDirectory(path) && !Files.isSymbolicLink(path))
                    .filter(path -> path.getParent().getParent().equals(runs))
                    .findFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String planLine(int id, String at, String hold, String fault, String variant) {
        String line = "{'id':%d,'event':'planned','at':'%s','hold':'%s','fault':'%s','variant':'%s','seed':%d}";
        return line.formatted(id, at, hold, fault, variant, id).replace('\'', '"');
    }
}
