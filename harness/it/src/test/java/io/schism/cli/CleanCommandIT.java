package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.Await;
import io.schism.base.spi.process.Subprocess;
import io.schism.cli.spi.console.ExitCode;
import io.schism.docker.RunResources;
import io.schism.docker.internal.RequiresDocker;
import io.schism.linux.Requires;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.util.Files;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class CleanCommandIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final List<String> UNSHARE = List.of("unshare", "--pid", "--fork", "--kill-child", "--mount-proc");

    @TempDir
    Path directory;

    @Test
    void skipsContainersWhenDockerIsUnavailable() throws Exception {
        ForkedJvm.Result clean = ForkedJvm.run(
                Map.of("DOCKER_HOST", "tcp://127.0.0.1:1"),
                "clean",
                "--run",
                "no-such-run",
                "--runs",
                directory.resolve("runs").toString());

        assertThat(clean.output()).contains("containers were not checked: ", "127.0.0.1:1");
        assertThat(clean.exit()).isEqualTo(ExitCode.VALID.number());
    }

    @ParameterizedTest
    @ValueSource(strings = {"local", "docker"})
    void keepsRunInAnotherPidNamespaceUntilItIsKilled(String environment) throws Exception {
        Requires.etcd();
        boolean contained = environment.equals("docker");
        if (contained) {
            RequiresDocker.containers();
        }
        Assumptions.assumeTrue(
                Subprocess.run(TIMEOUT, "sh", "-c", String.join(" ", UNSHARE) + " true")
                                .exitCode()
                        == 0,
                "needs root, to create a PID namespace");
        Path runs = directory.resolve("runs");
        Path output = directory.resolve("output.log");
        ProcessBuilder command = ForkedJvm.processBuilder(
                Map.of(),
                "test",
                "--system=etcd",
                "--env=" + environment,
                "--nodes=1",
                "--faults=none",
                "--rate=10",
                "--time-limit=100s",
                "--runs=" + runs);
        command.command(
                Stream.concat(UNSHARE.stream(), command.command().stream()).toList());
        Process test = command.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        Path run;
        String name;
        try {
            Await.until("the workload runs", TIMEOUT, () -> {
                String text = Files.contentOf(output.toFile(), StandardCharsets.UTF_8);
                assertThat(test.isAlive()).as(text).isTrue();
                return text.lines().filter(line -> line.startsWith("running ")).findFirst();
            });
            run = runs.resolve("latest").toRealPath();
            name = run.getFileName().toString().toLowerCase(Locale.ROOT);

            assertThat(clean(name, runs)).contains("the run is in progress");
            if (contained) {
                assertThat(clean(name, directory.resolve("elsewhere")))
                        .contains("which is in progress")
                        .doesNotContain("removed");
                assertThat(RunResources.leftovers(name)).isNotEmpty();
            } else {
                assertThat(run.resolve("data/n1")).isNotEmptyDirectory();
            }
        } finally {
            // Killing the first process of a namespace ends all others, and then unshare.
            test.children().forEach(ProcessHandle::destroyForcibly);
            test.waitFor();
        }

        assertThat(clean(name, runs)).contains("removed").doesNotContain("in progress");
        if (contained) {
            assertThat(RunResources.leftovers(name)).isEmpty();
        }
    }

    private static String clean(String run, Path runs) {
        CommandRun clean = CommandRun.of("clean", "--run", run, "--runs", runs.toString());
        assertThat(clean.exit()).as(clean.err()).isZero();
        return clean.out();
    }
}
