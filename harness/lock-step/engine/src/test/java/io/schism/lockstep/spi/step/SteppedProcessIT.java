package io.schism.lockstep.spi.step;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.schism.api.environment.LaunchSpec;
import io.schism.linux.spi.EchoServer;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;

/** Steps a real child JVM. Each test has a thread of its own, because stepping restricts the thread for good. */
@Tag("smoke")
@Timeout(value = 120, threadMode = ThreadMode.SEPARATE_THREAD)
class SteppedProcessIT {
    private static final int REQUESTS = 5_000;

    /** Later than the kernel's monotonic clock, so that no timed wait of the JVM ends. */
    private static final long CLOCK_NANOS = Duration.ofDays(20_000).toNanos();

    /** The idle check after each request races with the wake-up of the process on another core. */
    @Test
    void isIdleOnlyOnceItHasResponded(@TempDir Path directory) throws IOException {
        SteppedProcess.unsupportedReason().ifPresent(Assumptions::abort);
        Path socket = directory.resolve("echo");
        try (ServerSocketChannel listener =
                        ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
                SteppedProcess process = SteppedProcess.start(
                        java(EchoServer.class, socket), directory, directory.resolve("log"), CLOCK_NANOS)) {
            process.awaitIdle(() -> 0);
            assertThat(process.exitStatus()).isEmpty();
            try (SocketChannel channel = listener.accept()) {
                channel.configureBlocking(false);
                for (int request = 1; request <= REQUESTS; request++) {
                    channel.write(ByteBuffer.allocate(1));
                    process.awaitIdle(() -> 0);

                    assertThat(channel.read(ByteBuffer.allocate(1)))
                            .as("bytes in response to request %d", request)
                            .isOne();
                }
            }
        }
    }

    @Test
    void reportsAnExitThatPrecedesAChangeOfItsClock(@TempDir Path directory) throws IOException {
        SteppedProcess.unsupportedReason().ifPresent(Assumptions::abort);
        LaunchSpec sleeper = new LaunchSpec(List.of("sleep", "600"), Map.of());
        try (SteppedProcess process = SteppedProcess.start(sleeper, directory, directory.resolve("log"), CLOCK_NANOS)) {
            process.awaitIdle(() -> 0);
            ProcessHandle child = ProcessHandle.current()
                    .descendants()
                    .filter(each -> each.info().commandLine().orElse("").endsWith("/sleep 600"))
                    .findFirst()
                    .orElseThrow();
            process.signalKill();
            while (!Files.readString(Path.of("/proc/" + child.pid() + "/stat")).contains(") Z")) {
                Thread.onSpinWait();
            }

            process.advanceTo(CLOCK_NANOS + 1);
            process.awaitIdle(() -> 0);

            assertThat(process.exitStatus()).hasValue(128 + 9);
        }
    }

    @Test
    void isIdleWhileItWaitsForAFileLock(@TempDir Path directory) throws IOException {
        SteppedProcess.unsupportedReason().ifPresent(Assumptions::abort);
        Path file = Files.createFile(directory.resolve("lock"));
        try (FileChannel holder = FileChannel.open(file, StandardOpenOption.WRITE)) {
            assertThat(holder.lock().isValid()).isTrue();
            try (SteppedProcess process =
                    SteppedProcess.start(java(Locker.class, file), directory, directory.resolve("log"), CLOCK_NANOS)) {
                process.awaitIdle(() -> 0);

                assertThat(process.threadStates())
                        .anyMatch(thread -> thread.contains("system call " + SystemCall.FCNTL.number() + ","));
            }
        }
    }

    @Test
    void letsTimePassForAProcessThatSpins(@TempDir Path directory) throws IOException {
        SteppedProcess.unsupportedReason().ifPresent(Assumptions::abort);
        Path done = directory.resolve("done");
        try (SteppedProcess process =
                SteppedProcess.start(java(Spinner.class, done), directory, directory.resolve("log"), CLOCK_NANOS)) {
            process.awaitIdle(() -> 0);

            assertThat(done).as("%s", process.threadStates()).exists();
        }
    }

    @Test
    void reportsALoopThatTimeDoesNotEnd(@TempDir Path directory) throws IOException {
        try (SteppedProcess process = pollingTheClock(Duration.ofDays(1), directory)) {
            assertThatIOException().isThrownBy(() -> process.awaitIdle(() -> 0)).isInstanceOf(BusyLoopException.class);
        }
    }

    @Test
    void pollingTheClockIsNoBusyLoop(@TempDir Path directory) throws IOException {
        try (SteppedProcess process = pollingTheClock(Duration.ofMinutes(1), directory)) {
            assertThatIOException()
                    .isThrownBy(() -> process.awaitIdle(() -> 0))
                    .isNotInstanceOf(BusyLoopException.class)
                    .withMessageContaining("stopped once its clock was advanced");
        }
    }

    @Test
    void aLoopBesideAHeldSyncMayBeWaitingForIt(@TempDir Path directory) throws IOException {
        try (SteppedProcess process = pollingTheClock(Duration.ofDays(1), directory)) {
            assertThatIOException()
                    .isThrownBy(() -> process.awaitIdle(() -> 1))
                    .isNotInstanceOf(BusyLoopException.class)
                    .withMessageContaining("while a sync was held");
        }
    }

    /** Starts a process with a CPU limit, which computes until its clock has advanced by the given time. */
    private static SteppedProcess pollingTheClock(Duration time, Path directory) throws IOException {
        SteppedProcess.unsupportedReason().ifPresent(Assumptions::abort);
        SteppedProcess process = SteppedProcess.start(
                java(Spinner.class, directory.resolve("done")),
                directory,
                directory.resolve("log"),
                CLOCK_NANOS - time.toNanos());
        process.limitCpuTime(Duration.ofSeconds(1));
        return process;
    }

    @Test
    void onlyItsMonotonicClockGainsWithEachReading(@TempDir Path directory) throws IOException {
        SteppedProcess.unsupportedReason().ifPresent(Assumptions::abort);
        Path report = directory.resolve("report");
        // The gain carries over into the next second.
        long start = CLOCK_NANOS - ClockReader.READINGS / 2;
        try (SteppedProcess process =
                SteppedProcess.start(java(ClockReader.class, report), directory, directory.resolve("log"), start)) {
            process.awaitIdle(() -> 0);

            List<Long> readings =
                    Files.readAllLines(report).stream().map(Long::valueOf).toList();
            assertThat(readings.get(0)).as("the wall clock").isEqualTo(start);
            assertThat(readings.subList(1, readings.size())).isSorted().doesNotHaveDuplicates();
            assertThat(readings.get(ClockReader.READINGS))
                    .isBetween(CLOCK_NANOS, start + Duration.ofMillis(1).toNanos());
        }
    }

    /** Reads its monotonic clock many times, and then writes its wall clock and those readings to a file. */
    static final class ClockReader {
        static final int READINGS = 5_000;

        public static void main(String[] arguments) throws IOException {
            List<String> lines = new ArrayList<>();
            for (int i = 0; i < READINGS; i++) {
                lines.add(Long.toString(System.nanoTime()));
            }
            lines.add(0, Long.toString(ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now())));
            Files.write(Path.of(arguments[0]), lines);
        }
    }

    /**
     * Computes until its clock has passed {@link #CLOCK_NANOS}, creates a file, and blocks. If it returned, the JVM
     * would either exit or wait for its frozen clock, depending on what its other threads were doing.
     */
    static final class Spinner {
        public static void main(String[] arguments) throws IOException, InterruptedException {
            while (System.currentTimeMillis() <= Duration.ofNanos(CLOCK_NANOS).toMillis()) {
                Thread.onSpinWait();
            }
            Files.createFile(Path.of(arguments[0]));
            Thread.currentThread().join();
        }
    }

    /** Waits for the lock of a file. */
    static final class Locker {
        public static void main(String[] arguments) throws IOException {
            try (FileChannel file = FileChannel.open(Path.of(arguments[0]), StandardOpenOption.WRITE)) {
                file.lock().release();
            }
        }
    }

    static LaunchSpec java(Class<?> main, Path argument) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        return new LaunchSpec(
                List.of(java, "-Xint", "-XX:+UseSerialGC", "-XX:-UsePerfData", main.getName(), argument.toString()),
                Map.of("CLASSPATH", classPath));
    }
}
