package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.Await;
import io.schism.base.spi.process.JvmOptions;
import io.schism.cli.spi.console.ExitCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a run the harness cannot finish ends as unknown, writes its verdict and removes the node data. */
@Timeout(180)
class EarlyStopIT {
    @TempDir
    Path directory;

    private Process process;

    /** Runs {@link Main} and triggers the failure named by the first argument when a byte arrives on standard input. */
    static final class FailureInjector {
        private static final List<byte[]> BALLAST = new ArrayList<>();

        public static void main(String[] arguments) {
            Thread thread = new Thread(() -> injectFailure(arguments[0]), "saboteur");
            thread.setDaemon(true);
            thread.start();
            Main.main(List.of(arguments).subList(1, arguments.length).toArray(String[]::new));
        }

        private static void injectFailure(String failure) {
            try {
                System.in.read();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            if (failure.equals("error")) {
                BALLAST.add(new byte[1 << 30]);
            }
            // Fill half the heap, just above the watchdog's limit: two thirds of the old generation, which itself is
            // two thirds of the heap.
            for (long remainingBytes = Runtime.getRuntime().maxMemory() / 2;
                    remainingBytes > 0;
                    remainingBytes -= 1 << 16) {
                BALLAST.add(new byte[1 << 16]);
            }
            System.gc();
        }
    }

    @AfterEach
    void kill() {
        process.destroyForcibly();
    }

    @Test
    void endsAsUnknownOnHangupEvenIfItArrivesTwice() throws Exception {
        start("none");

        new ProcessBuilder("sh", "-c", "kill -HUP $0; kill -HUP $0", Long.toString(process.pid()))
                .start()
                .waitFor();

        assertEndsAsUnknown("the run was stopped after");
    }

    @Test
    void endsAsUnknownBeforeTheHeapIsFull() throws Exception {
        start("ballast");

        process.getOutputStream().close();

        assertEndsAsUnknown("is nearly full; raise the limit");
    }

    @Test
    void endsAsUnknownWhenAnyThreadRunsOutOfMemory() throws Exception {
        start("error");

        process.getOutputStream().close();

        assertEndsAsUnknown("harness thread saboteur died: the Java heap");
    }

    private void start(String failure) throws IOException {
        // A build under nohup ignores SIGHUP, and its children would inherit that.
        List<String> command = new ArrayList<>(List.of("env", "--default-signal=HUP"));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xms192m", "-Xmx192m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), FailureInjector.class.getName(), failure));
        command.addAll(List.of("test --system solo --nodes 1 --faults none --rate 20 --time-limit 10m".split(" ")));
        command.addAll(List.of("--runs", directory.resolve("runs").toString()));
        process = JvmOptions.withoutInherited(new ProcessBuilder(command))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output.log").toFile())
                .start();
        Await.until(
                "the workload is running",
                Duration.ofSeconds(120),
                () -> Optional.of(output()).filter(text -> text.contains("running register") || !process.isAlive()));
    }

    private void assertEndsAsUnknown(String reason) throws Exception {
        assertThat(process.waitFor()).as(output()).isEqualTo(ExitCode.UNKNOWN.number());
        Path run = directory.resolve("runs/latest");
        assertThat(run.resolve("verdict.json")).content(StandardCharsets.UTF_8).contains(reason);
        assertThat(run.resolve("report.html")).isNotEmptyFile();
        assertThat(run.resolve("data")).doesNotExist();
    }

    private String output() {
        try {
            return Files.readString(directory.resolve("output.log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
