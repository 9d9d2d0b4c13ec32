package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.Await;
import io.schism.base.spi.process.Subprocess;
import io.schism.linux.PtraceOnlyKernel;
import io.schism.linux.Requires;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands that need only a JDK while the kernel denies sock_diag, FUSE mounts and ptrace. Most tests also
 * change {@code os.name}, which selects the code for other systems and makes loading native libraries fail.
 */
@EnabledOnOs(OS.LINUX)
class JdkOnlyIT {
    private static final String LINUX = "Linux";
    private static final String MAC = "Mac OS X";

    @TempDir
    static Path store;

    @TempDir
    static Path bank;

    @TempDir
    Path runs;

    @BeforeAll
    static void compileExamples() {
        Requires.program("python3", "python3");
        compile(store, "three-processes/MyStore.java", "three-processes/StoreNode.java");
        compile(bank, "state-machine/src/main/java/Bank.java", "state-machine/src/test/java/BankTest.java");
    }

    @Test
    void processClusterSkipsDefaultPartitionsAndDetectsSeededBug() throws IOException {
        assertThat(run(1, myStore(LINUX, "--seed=1", "--time-limit=10s")))
                .contains("INVALID", "partition: the nodes connect");
    }

    @Test
    void processClusterPassesWhenFixed() throws IOException {
        ProcessBuilder fixed = myStore(MAC, "--faults=pause@one", "--fault-interval=2s", "--time-limit=6s");
        fixed.environment().put("FIXED", "true");

        assertThat(run(0, fixed)).contains("VALID");
    }

    @Test
    void processClusterRejectsFaultsThatTheKernelDenies() throws IOException {
        assertThat(run(64, myStore(LINUX, "--faults=partition"))).contains("sock_diag");
        assertThat(run(64, myStore(LINUX, "--faults=disk"))).contains("cannot mount a disk");
    }

    @Test
    void saysInOneLineThatClockFaultsNeedPtrace(@TempDir Path directory) throws IOException {
        ProcessBuilder clock = myStore(LINUX, "--faults=clock:bump");
        clock.environment()
                .put("LD_PRELOAD", PtraceOnlyKernel.library(directory).toString());

        assertThat(run(64, clock).lines().filter(line -> line.contains("vDSO")))
                .singleElement(InstanceOfAssertFactories.STRING)
                .contains("ptrace", "or run without clock faults")
                .hasSizeLessThan(400);
    }

    @Test
    void partitionsRatis() throws IOException {
        assertThat(run(0, schism(MAC, "test", "--faults=partition@one", "--fault-interval=2s", "--time-limit=6s")))
                .contains("VALID");
    }

    @Test
    void exploresApplicationWithSeveralJobs() throws IOException {
        // The search must go on past its time limit until every kind of request has succeeded.
        assertThat(run(0, schism(MAC, "--plugin=" + bank, "explore", "--jobs=2", "--seed=2", "--time-limit=1s")))
                .contains("no violation by the application");
    }

    @Test
    void measuresFailoversOfRatis() throws IOException {
        assertThat(run(
                        1,
                        schism(
                                MAC,
                                "tune",
                                "--system=ratis",
                                "--check=1s/2s",
                                "--max-outage=300ms",
                                "--budget=45s",
                                "--json")))
                .contains("\"simulatedOnly\":false");
    }

    @Test
    void playsRatisInLockStep() throws IOException {
        Process play = schism(MAC, "play", "--lock-step")
                .redirectErrorStream(false)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            Await.until("play has printed its address", () -> !play.isAlive() || hasOutput(play));
            assertThat(play.inputReader(StandardCharsets.UTF_8).readLine()).startsWith("Open http");
        } finally {
            play.destroy();
            play.onExit().join();
        }
    }

    private static boolean hasOutput(Process process) {
        try {
            return process.getInputStream().available() > 0;
        } catch (IOException closed) {
            return false;
        }
    }

    private ProcessBuilder myStore(String system, String... options) {
        ProcessBuilder builder = schism(system, "--plugin=" + store, "test", "--system=my-store");
        builder.command().addAll(List.of(options));
        return builder;
    }

    private ProcessBuilder schism(String system, String... arguments) {
        ProcessBuilder builder = ForkedJvm.processBuilder(Map.of(), arguments).redirectErrorStream(true);
        builder.command()
                .addAll(1, List.of("-Dos.name=" + system, "-XX:TieredStopAtLevel=1", "-XX:ReservedCodeCacheSize=512m"));
        builder.command().addAll(0, List.of("python3", "src/test/engine/restricted-kernel.py"));
        builder.command().add("--runs=" + runs);
        return builder;
    }

    private static String run(int exitCode, ProcessBuilder command) throws IOException {
        Subprocess.Result result = Subprocess.run(Duration.ofMinutes(4), command);
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }

    private static void compile(Path classes, String... examples) {
        String[] arguments = Stream.concat(
                        Stream.of("-proc:none", "-d", classes.toString(), "-cp", System.getProperty("java.class.path")),
                        Stream.of(examples).map(file -> "../../examples/" + file))
                .toArray(String[]::new);
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();
    }
}
