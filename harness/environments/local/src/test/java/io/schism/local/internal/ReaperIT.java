package io.schism.local.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.Await;
import io.schism.base.spi.process.ProcessTable;
import io.schism.base.spi.process.Shell;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
final class ReaperIT {
    @TempDir
    Path run;

    @Test
    void killsNodesWhenHarnessIsKilled() throws IOException, InterruptedException {
        RunningHarness doomed = doomed();

        doomed.harness.destroyForcibly().waitFor();

        Await.until("the nodes are dead", () -> doomed.nodes.stream().noneMatch(ReaperIT::alive));
        Await.until("the reaper has exited", () -> !doomed.reaper.isAlive());
    }

    /** A harness with its reaper and three nodes of two processes each. */
    private record RunningHarness(Process harness, ProcessHandle reaper, List<Long> nodes) {}

    private RunningHarness doomed() throws IOException {
        Process harness = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        KillableHarnessMain.class.getName(),
                        run.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        List<Long> doomed = new ArrayList<>();
        BufferedReader output =
                new BufferedReader(new InputStreamReader(harness.getInputStream(), StandardCharsets.UTF_8));
        Arrays.stream(output.readLine().split(" ")).map(Long::valueOf).forEach(doomed::add);
        for (String node : List.of("n1", "n2", "n3")) {
            Path log = run.resolve("nodes").resolve(node).resolve("output.log");
            Files.readAllLines(log).stream().map(Long::valueOf).forEach(doomed::add);
        }
        List<ProcessHandle> reapers = harness.children()
                .filter(child -> !doomed.contains(child.pid()))
                .toList();
        assertThat(doomed).hasSizeGreaterThanOrEqualTo(6);
        assertThat(reapers).hasSize(1);
        return new RunningHarness(harness, reapers.get(0), List.copyOf(doomed));
    }

    @Test
    void killsOnlyRegisteredProcesses() throws IOException, InterruptedException {
        Shell shell = Shell.ofThisMachine();
        Process sleeper = new ProcessBuilder("sleep", "600").start();
        try (Reaper reaper = new Reaper(shell, Path.of("/nonexistent/inventory"))) {
            reaper.watch(sleeper.pid());
            reaper.forget(sleeper.pid());
        }
        assertThat(sleeper.isAlive()).isTrue();

        try (Reaper reaper = new Reaper(shell, Path.of("/nonexistent/inventory"))) {
            reaper.watch(sleeper.pid());
        }
        assertThat(sleeper.waitFor(60, TimeUnit.SECONDS)).isTrue();
    }

    /** Treats zombies as dead: they have exited, but their parent has not reaped them yet. */
    private static boolean alive(long pid) {
        char state = ProcessTable.ofThisMachine().state(pid);
        return state != 'X' && state != 'Z';
    }
}
