package io.schism.local.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.Await;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.Launcher;
import io.schism.api.environment.NodeConfig;
import io.schism.api.system.NodeRequirements;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.CpuControl;
import io.schism.nemesis.control.CpuControl.CpuLimit;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.nemesis.control.ProcessControl.State;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(600)
final class LocalEnvironmentIT {
    private static final Node N1 = new Node("n1");
    private static final Node N2 = new Node("n2");
    private static final ScriptedSystem SLEEPER = ScriptedSystem.shell("echo I am $NODE; exec sleep 600");

    @TempDir
    Path run;

    private LocalEnvironment environment;

    @AfterEach
    void close() {
        if (environment != null) {
            environment.close();
        }
    }

    private ProcessControl startCluster(Launcher system) {
        environment = LocalEnvironment.create(LocalNodes.layout(2, run), Optional.empty(), Optional.empty());
        environment.start(system);
        return environment.processes();
    }

    @Test
    void readsStatesBackThroughPauseResumeKillAndStart() {
        ProcessControl processes = startCluster(SLEEPER);
        long first = processes.pid(N1).orElseThrow();
        assertThat(processes.state(N1)).isEqualTo(State.RUNNING);

        processes.pause(N1);
        assertThat(processes.state(N1)).isEqualTo(State.PAUSED);
        assertThat(processes.state(N2)).isEqualTo(State.RUNNING);
        processes.resume(N1);
        assertThat(processes.state(N1)).isEqualTo(State.RUNNING);
        processes.kill(N1);
        assertThat(processes.state(N1)).isEqualTo(State.DEAD);
        assertThat(processes.pid(N1)).isEmpty();
        processes.start(N1);
        assertThat(processes.state(N1)).isEqualTo(State.RUNNING);
        assertThat(processes.pid(N1).orElseThrow()).isNotEqualTo(first);
    }

    @Test
    void restartsANodeTwiceInItsSparesAndLeavesNoneBehind() {
        class WithSpares implements Launcher, NodeRequirements {
            @Override
            public List<String> spareCommand() {
                return List.of("sh", "-c", """
                        case $1 in /*) mkdir -p "$1"; echo "spare $$ waits"; read -r name ;; *) name=$1 ;; esac
                        echo "$name runs in $$"; exec sleep 600""".replace("\n", "; "), "node");
            }

            @Override
            public LaunchSpec launch(NodeConfig node, List<NodeConfig> cluster) {
                return new LaunchSpec(
                        Stream.concat(
                                        spareCommand().stream(),
                                        Stream.of(node.node().name()))
                                .toList(),
                        Map.of());
            }
        }
        environment = LocalEnvironment.create(LocalNodes.layout(2, run), Optional.empty(), Optional.empty());
        environment.start(new WithSpares());
        ProcessControl processes = environment.processes();
        List<Long> spares = awaitSpares(N1);
        List<Long> unused = awaitSpares(N2);

        for (long spare : spares) {
            processes.kill(N1);
            processes.start(N1);

            assertThat(processes.pid(N1)).contains(spare);
            Await.until("n1 runs", () -> environment.logTail(N1, 9).contains("n1 runs in " + spare));
        }
        Path logs = environment.liveLog(N2).orElseThrow().getParent();
        environment.close();
        assertThat(unused)
                .noneMatch(pid ->
                        ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isPresent());
        assertThat(logs).isDirectoryNotContaining("glob:**spares");
    }

    private List<Long> awaitSpares(Node node) {
        Await.until(node + " has two spares", () -> spares(node).size() == 2);
        return spares(node);
    }

    private List<Long> spares(Node node) {
        return Pattern.compile("spare (\\d+) waits")
                .matcher(environment.logTail(node, 9))
                .results()
                .map(match -> Long.valueOf(match.group(1)))
                .toList();
    }

    @Test
    void killsAPausedProcessAndTerminatesAnother() {
        ProcessControl processes = startCluster(SLEEPER);
        processes.pause(N1);
        processes.pause(N2);

        processes.kill(N1);
        processes.terminate(N2);

        assertThat(processes.state(N1)).isEqualTo(State.DEAD);
        assertThat(processes.state(N2)).isEqualTo(State.DEAD);
    }

    @Test
    void throttledNodeIsReportedRunningAndCanBePaused() {
        ProcessControl processes = startCluster(ScriptedSystem.shell("echo $$; while :; do :; done"));
        CpuControl cpu = environment.cpu().orElseThrow();
        try (CpuLimit wide = cpu.limit(N1, 0.5);
                CpuLimit tight = cpu.limit(N1, 0.1)) {
            Await.until("n1 is throttled", () -> tight.throttled() > 5);
            Duration before = cpuTime(processes);
            long start = System.nanoTime();
            long throttledBefore = tight.throttled();
            Await.until("ten more throttled periods", () -> tight.throttled() > throttledBefore + 10);
            // The two limits multiply, so the node runs for 5% of the time. The bound allows for scheduling delays on a
            // busy machine.
            assertThat(cpuTime(processes).minus(before).toNanos()).isLessThan((System.nanoTime() - start) / 2);
            assertThat(processes.state(N1)).isEqualTo(State.RUNNING);
            processes.pause(N1);
            assertThat(processes.state(N1)).isEqualTo(State.PAUSED);
            long paused = tight.throttled();
            tight.close();
            assertThat(processes.state(N1)).isEqualTo(State.PAUSED);
            processes.resume(N1);
            assertThat(processes.state(N1)).isEqualTo(State.RUNNING);
            assertThat(wide.throttled()).isGreaterThanOrEqualTo(paused);
            processes.kill(N1);
            processes.start(N1);
            Await.until("the restarted node is throttled", () -> wide.throttled() > paused + 5);
        }
        assertThat(processes.state(N1)).isEqualTo(State.RUNNING);
        Duration cpuTimeBefore = cpuTime(processes);
        Await.until(
                "n1 uses CPU again",
                () -> cpuTime(processes).minus(cpuTimeBefore).toMillis() > 200);
    }

    private static Duration cpuTime(ProcessControl processes) {
        return ProcessHandle.of(processes.pid(N1).orElseThrow())
                .flatMap(process -> process.info().totalCpuDuration())
                .orElseThrow();
    }

    @Test
    void stopTimeGrowsWithProcessorCount() {
        assertThat(DutyCycles.stopTime(0.05, 2)).isEqualTo(Duration.ofMillis(195));
        assertThat(DutyCycles.stopTime(0.05, 1)).isEqualTo(Duration.ofMillis(95));
        assertThat(DutyCycles.stopTime(4, 2)).isZero();
    }

    @Test
    void operationsAreIdempotent() {
        ProcessControl processes = startCluster(SLEEPER);
        long pid = processes.pid(N1).orElseThrow();

        processes.start(N1);
        processes.resume(N1);
        assertThat(processes.pid(N1)).contains(pid);
        processes.kill(N1);
        processes.kill(N1);
        processes.terminate(N1);
        processes.resume(N1);
        assertThat(processes.state(N1)).isEqualTo(State.DEAD);
        assertThatThrownBy(() -> processes.pause(N1))
                .isInstanceOf(FaultException.class)
                .hasMessageContaining("dead");
    }

    @Test
    void killsNodeThatIgnoresSigterm() {
        ProcessControl processes =
                startCluster(ScriptedSystem.shell("trap '' TERM; echo ready; while :; do sleep 1; done"));
        Await.until("the trap is set", () -> environment.logTail(N1, 1).equals("ready"));

        processes.terminate(N1);

        assertThat(processes.state(N1)).isEqualTo(State.DEAD);
    }

    @Test
    void terminateWaitsForChildOfWrapperScript() {
        ProcessControl processes = startCluster(
                ScriptedSystem.shell("(trap 'sleep 1; exit' TERM; echo ready; while :; do sleep 0.1; done) & wait"));
        Await.until("the trap is set", () -> environment.logTail(N1, 1).equals("ready"));
        ProcessHandle program = ProcessHandle.of(processes.pid(N1).orElseThrow())
                .flatMap(script -> script.children().findFirst())
                .orElseThrow();

        processes.terminate(N1);

        assertThat(program.isAlive()).isFalse();
    }

    @Test
    void keepsOneLogOverAllRestarts() {
        ProcessControl processes = startCluster(SLEEPER);
        Await.until("first line", () -> environment.logTail(N2, 5).equals("I am n2"));

        processes.kill(N2);
        processes.start(N2);

        Await.until("second line", () -> environment.logTail(N2, 5).equals("I am n2\nI am n2"));
        assertThat(environment.logTail(N2, 1)).isEqualTo("I am n2");
    }

    @Test
    void closeRemovesDataAndProcessesInAnyState() throws IOException {
        ProcessControl processes = startCluster(SLEEPER);
        long paused = processes.pid(N1).orElseThrow();
        processes.pause(N1);
        processes.kill(N2);
        Files.writeString(
                Path.of(environment.nodeConfigs().get(0).dataDirectory()).resolve("file"), "x");

        environment.close();
        environment.close();

        assertThat(ProcessHandle.of(paused)).isEmpty();
        assertThat(run.resolve("data")).doesNotExist();
        assertThat(run.resolve("nodes/n1/output.log")).exists();
        assertThatThrownBy(() -> processes.start(N2)).isInstanceOf(FaultException.class);
    }

    @Test
    void leaksNoResourcesOverTwentyRuns() throws IOException {
        Assumptions.assumeTrue(Files.isDirectory(Path.of("/proc/self/fd")), "requires /proc to count file descriptors");
        startCluster(SLEEPER);
        environment.close();
        long descriptors = entries(Path.of("/proc/self/fd"));
        Set<Thread> threads = Thread.getAllStackTraces().keySet();
        for (int i = 0; i < 20; i++) {
            startCluster(SLEEPER);
            environment.close();
        }
        assertThat(ProcessHandle.current().children()).isEmpty();
        // A leak in each of the 20 clusters would add at least 20 threads or file descriptors. The JDK's process
        // reapers are pooled, so their number says nothing about a leak.
        assertThat(entries(Path.of("/proc/self/fd"))).isLessThan(descriptors + 20);
        assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(
                        thread -> !threads.contains(thread) && !thread.getName().startsWith("process reaper"))
                .hasSizeLessThan(10);
    }

    private static long entries(Path directory) throws IOException {
        try (var stream = Files.list(directory)) {
            return stream.count();
        }
    }

    @Test
    void keepsDataOnRequest() {
        environment =
                LocalEnvironment.create(LocalNodes.layout(1, run).keepingData(), Optional.empty(), Optional.empty());
        environment.close();
        assertThat(run.resolve("data/n1")).exists();
    }

    @Test
    void refusesConnectionsToADeadNode() throws IOException {
        ProcessControl processes = startCluster(SLEEPER);
        processes.kill(N1);

        // On Linux the kernel refuses the connection. Elsewhere the proxy resets it after the connect.
        if (Ports.ofThisMachine().reservesPorts()) {
            assertThatThrownBy(() -> new Socket(
                                    "127.0.0.1", environment.clientAddress(N1).getPort())
                            .close())
                    .isInstanceOf(ConnectException.class);
        }
        try (Socket socket =
                new Socket("127.0.0.1", environment.clientAddress(N2).getPort())) {
            assertThatThrownBy(() -> {
                        if (socket.getInputStream().read() < 0) {
                            throw new IOException("closed");
                        }
                    })
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void reportsPortInUseInOneLine() throws IOException {
        ProcessControl processes = startCluster(SLEEPER);
        processes.kill(N1);
        NodeConfig site = environment.nodeConfigs().get(0);
        try (ServerSocket otherListener = new ServerSocket()) {
            otherListener.setReuseAddress(true);
            otherListener.bind(Ports.loopback(site.clientPort()));

            assertThatThrownBy(() -> processes.start(N1))
                    .isInstanceOf(FaultException.class)
                    .hasMessageContaining("port " + site.clientPort() + " of n1 is in use")
                    .hasMessageNotContaining("\n");
        }
        processes.start(N1);
        assertThat(processes.state(N1)).isEqualTo(State.RUNNING);
    }

    @Test
    void startsJavaNodesWithItsOwnJdkWhateverIsOnThePath(@TempDir Path bin) throws IOException {
        assertThat(Files.writeString(bin.resolve("java"), "#!/bin/sh\nexit 1\n")
                        .toFile()
                        .setExecutable(true))
                .isTrue();
        Path source = Files.writeString(bin.resolve("Home.java"), """
                void main() throws InterruptedException {
                    IO.println(System.getProperty("java.home"));
                    Thread.currentThread().join();
                }
                """);

        startCluster((_, _) -> new LaunchSpec(
                List.of("java", "-XX:TieredStopAtLevel=1", source.toString()),
                Map.of("PATH", bin + ":" + System.getenv("PATH"))));

        Await.until("n1 prints its JDK", () -> environment.logTail(N1, 1).equals(System.getProperty("java.home")));
    }

    @Test
    void reportsMissingProgramInOneLine() {
        assertThatThrownBy(() -> startCluster(new ScriptedSystem(site -> List.of("no-such-program", "--x"))))
                .isInstanceOf(EnvironmentException.class)
                .hasMessage("program no-such-program of n1 is not on PATH; install it or give its full path");
        environment.close();
        assertThatThrownBy(() -> startCluster(new ScriptedSystem(site -> List.of("/nowhere/etcd"))))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContaining("/nowhere/etcd of n1 is not an executable file");
    }

    @Test
    void reportsUnwritableDirectoryInOneLine() throws IOException {
        Path file = Files.writeString(run.resolve("file"), "x");
        assertThatThrownBy(
                        () -> LocalEnvironment.create(LocalNodes.layout(1, file), Optional.empty(), Optional.empty()))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContaining(file.toString())
                .hasMessageNotContaining("\n");
    }

    @Test
    void rejectsNonEmptyDataDirectory() throws IOException {
        Files.createDirectories(run.resolve("data/n1"));
        Files.writeString(run.resolve("data/n1/file"), "x");
        assertThatThrownBy(() -> LocalEnvironment.create(LocalNodes.layout(1, run), Optional.empty(), Optional.empty()))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContaining("is not empty");
    }
}
