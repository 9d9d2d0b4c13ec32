package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import io.schism.api.Await;
import io.schism.cli.spi.console.ExitCode;
import io.schism.docker.internal.DockerEngine;
import io.schism.docker.internal.RequiresDocker;
import io.schism.linux.Requires;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that interrupting a Docker run leaves nothing behind. */
@Timeout(600)
class DockerRunIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    /** The number of acknowledged operations to wait for, so that the history includes every operation type. */
    private static final int MIN_ACKNOWLEDGED = 300;

    private static final String LABEL = "io.schism.run";

    @TempDir
    Path runs;

    @BeforeEach
    void assumeDockerIsAvailable() {
        RequiresDocker.containers();
        Requires.etcd();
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
                .killContainerCmd("schism-" + name + "-1-agent")
                .exec();

        assertThat(run.waitFor(180, TimeUnit.SECONDS)).isTrue();
        assertThat(run.exitValue()).isEqualTo(ExitCode.UNKNOWN.number());
        assertThat(Files.readString(directory().resolve("verdict.json"))).contains("agent exited during the run");
        assertThat(leftovers(name)).isEmpty();
        assertThat(Path.of("/proc/mounts")).content(StandardCharsets.UTF_8).doesNotContain(name);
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
        assertThat(clean.out()).contains("removed container /schism-" + name + "-n1");
        assertThat(leftovers(name)).isEmpty();
        assertThat(Path.of("/proc/mounts")).content(StandardCharsets.UTF_8).doesNotContain(name);
        assertThat(directory().resolve("nodes/n1/container.log")).isNotEmptyFile();
        CommandRun check = CommandRun.of("check", directory().toString());
        // The final replica states were never collected, so the verdict may be unknown. The history is still checked.
        assertThat(check.exit()).as(check.out() + check.err()).isIn(ExitCode.VALID.number(), ExitCode.UNKNOWN.number());
    }

    /** Starts a run in a separate JVM and waits for an output line with the given prefix. */
    private Process startAndAwaitLine(String line) throws IOException {
        Path outputFile = runs.resolve("output.log");
        Process run = ForkedJvm.start(
                outputFile,
                "test",
                "--env=docker",
                "--system=etcd",
                "--nodes=3",
                "--faults=partition,pause,clock",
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

    /** Returns the name with which the run labels its Docker resources. */
    private String name() throws IOException {
        return directory().getFileName().toString().toLowerCase(Locale.ROOT);
    }

    private static List<String> leftovers(String run) {
        DockerClient client = DockerEngine.connect().client();
        List<String> labels = List.of(LABEL + "=" + run);
        List<String> leftovers = new ArrayList<>();
        client.listContainersCmd()
                .withShowAll(true)
                .withLabelFilter(labels)
                .exec()
                .forEach(container -> leftovers.add(container.getNames()[0]));
        client.listNetworksCmd()
                .withFilter("label", labels)
                .exec()
                .forEach(network -> leftovers.add(network.getName()));
        client.listVolumesCmd()
                .withFilter("label", labels)
                .exec()
                .getVolumes()
                .forEach(volume -> leftovers.add(volume.getName()));
        return leftovers;
    }
}
