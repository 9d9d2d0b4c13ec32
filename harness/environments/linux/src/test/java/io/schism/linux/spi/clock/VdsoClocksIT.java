package io.schism.linux.spi.clock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.linux.Requires;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.ClockControl.Skew;
import io.schism.nemesis.control.Node;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Skews and resets the clocks of a real child JVM, and checks that the test's own clock is unaffected. */
@Timeout(60)
class VdsoClocksIT {
    private static final Node NODE = new Node("n1");
    private static final Duration TOLERANCE = Duration.ofSeconds(20);

    private ChildClock child;
    private VdsoClocks clocks;

    @BeforeEach
    void startChild() throws IOException {
        Optional<String> refusal = VdsoProbe.unsupportedReason();
        assumeTrue(refusal.isEmpty(), () -> "needs a vDSO that can be patched: " + refusal.orElseThrow());
        child = new ChildClock();
        clocks = new VdsoClocks(
                node -> child.isAlive() ? Optional.of(new LocalProcess(child.pid())) : Optional.empty(),
                (node, work) -> work.run(),
                Optional::empty,
                Optional.empty());
    }

    @AfterEach
    void stopChild() {
        if (child != null) {
            child.close();
        }
    }

    @Test
    void skewsAndResetsWallClockOfTargetProcessOnly() throws IOException {
        long before = System.currentTimeMillis();
        clocks.skew(NODE, new Skew(Duration.ofHours(1), 0), Skew.NONE);

        assertThat(child.wallOffset()).isCloseTo(Duration.ofHours(1), TOLERANCE);
        assertThat(clocks.offset(NODE)).isCloseTo(Duration.ofHours(1), TOLERANCE);
        assertThat(Duration.ofMillis(System.currentTimeMillis() - before)).isLessThan(TOLERANCE);

        clocks.skew(NODE, new Skew(Duration.ofHours(-2), 0), Skew.NONE);
        assertThat(child.wallOffset()).isCloseTo(Duration.ofHours(-2), TOLERANCE);

        clocks.reset(NODE);
        assertThat(child.wallOffset()).isCloseTo(Duration.ZERO, TOLERANCE);
        assertThat(clocks.offset(NODE)).isZero();
    }

    @Test
    void driftsBothClocks() throws IOException {
        long wallBefore = child.wallMillis();
        long monotonicBefore = child.monotonicNanos();
        long trueBefore = System.nanoTime();
        // At 1000x speed, the test's own run time is enough to distinguish the skewed clock from the true one.
        clocks.skew(NODE, new Skew(Duration.ZERO, 999), new Skew(Duration.ZERO, 999));
        while (System.nanoTime() - trueBefore < Duration.ofMillis(200).toNanos()) {
            child.wallMillis();
        }
        long wall = child.wallMillis() - wallBefore;
        long monotonic = (child.monotonicNanos() - monotonicBefore) / 1_000_000;
        long elapsedMillis = (System.nanoTime() - trueBefore) / 1_000_000;

        assertThat(wall).isGreaterThan(10 * elapsedMillis);
        assertThat(monotonic).isGreaterThan(10 * elapsedMillis);
        assertThat(clocks.offset(NODE)).isGreaterThan(Duration.ofMillis(10 * elapsedMillis));
    }

    @Test
    void reappliesSkewAfterRestart() throws IOException {
        clocks.skew(NODE, new Skew(Duration.ofMinutes(-30), 0), Skew.NONE);
        child.close();
        child = new ChildClock();
        assertThat(child.wallOffset()).isCloseTo(Duration.ZERO, TOLERANCE);

        clocks.started(NODE);

        assertThat(child.wallOffset()).isCloseTo(Duration.ofMinutes(-30), TOLERANCE);
    }

    /**
     * The Go runtime signals its threads constantly. etcd once crashed because a thread returned from a signal handler
     * into the injected clock code after healing had removed that code.
     */
    @Test
    void threadInterruptedInsideStubSurvivesHeal() throws Exception {
        Requires.program("perl", "perl");
        Process perl = LocalSeize.traceable(new ProcessBuilder("perl", "-MPOSIX", "-e", """
        $| = 1;
        sigaction(SIGUSR1, POSIX::SigAction->new(sub { print "interrupted\\n"; <STDIN>; $back = 1 }));
        while (1) { $back = 0; print "running\\n"; $now = time until $back }
        """))
                .start();
        try (BufferedReader output = perl.inputReader(StandardCharsets.US_ASCII)) {
            assertThat(output.readLine()).isEqualTo("running");
            SkewedProcess skewed = SkewedProcess.of(new LocalProcess(perl.pid()));
            for (int round = 0; round < 20; round++) {
                skewed.skew(new Skew(Duration.ofHours(1), 0), Skew.NONE);
                new ProcessBuilder("kill", "-USR1", Long.toString(perl.pid()))
                        .start()
                        .waitFor();
                assertThat(output.readLine()).isEqualTo("interrupted");
                skewed.restore();
                perl.getOutputStream().write('\n');
                perl.getOutputStream().flush();
                assertThat(output.readLine()).isEqualTo("running");
            }
        } finally {
            perl.destroyForcibly();
        }
    }

    @Test
    void leavesAPausedProcessPaused() throws Exception {
        new ProcessBuilder("kill", "-STOP", Long.toString(child.pid())).start().waitFor();
        while (!child.isStopped()) {
            Thread.onSpinWait();
        }
        clocks.skew(NODE, new Skew(Duration.ofHours(5), 0), Skew.NONE);
        assertThat(child.isStopped()).isTrue();
        new ProcessBuilder("kill", "-CONT", Long.toString(child.pid())).start().waitFor();
        assertThat(child.wallOffset()).isCloseTo(Duration.ofHours(5), TOLERANCE);
    }

    @Test
    void resetCanBeRetriedAfterFailure() throws IOException {
        AtomicBoolean stuck = new AtomicBoolean();
        VdsoClocks flakyClocks = new VdsoClocks(
                node -> Optional.of(new StuckProcess(new LocalProcess(child.pid()), stuck)),
                (node, work) -> work.run(),
                Optional::empty,
                Optional.empty());
        flakyClocks.skew(NODE, new Skew(Duration.ofHours(1), 0), Skew.NONE);
        stuck.set(true);
        assertThatThrownBy(() -> flakyClocks.reset(NODE))
                .isInstanceOf(FaultException.class)
                .hasMessageContaining("could not reset the clock of n1");
        stuck.set(false);

        flakyClocks.reset(NODE);

        assertThat(child.wallOffset()).isCloseTo(Duration.ZERO, TOLERANCE);
    }

    @Test
    void skewsNextProcessWhenProcessDiesDuringSkew() throws IOException {
        AtomicBoolean dead = new AtomicBoolean(true);
        Iterator<Optional<TargetProcess>> responses = List.<Optional<TargetProcess>>of(
                        Optional.of(new StuckProcess(new LocalProcess(child.pid()), dead)),
                        Optional.empty(),
                        Optional.of(new LocalProcess(child.pid())))
                .iterator();
        VdsoClocks dyingClocks =
                new VdsoClocks(node -> responses.next(), (node, work) -> work.run(), Optional::empty, Optional.empty());

        dyingClocks.skew(NODE, new Skew(Duration.ofHours(1), 0), Skew.NONE);
        assertThat(dyingClocks.offset(NODE)).isZero();
        dyingClocks.started(NODE);

        assertThat(child.wallOffset()).isCloseTo(Duration.ofHours(1), TOLERANCE);
    }

    /** A process that temporarily cannot be stopped, like one that is blocked on disk I/O. */
    private record StuckProcess(TargetProcess process, AtomicBoolean stuck) implements TargetProcess {
        @Override
        public AddressRange vdso() throws IOException {
            return process.vdso();
        }

        @Override
        public byte[] read(long address, int length) throws IOException {
            return process.read(address, length);
        }

        @Override
        public void write(long address, byte[] bytes) throws IOException {
            process.write(address, bytes);
        }

        @Override
        public Stopped stop() throws IOException {
            if (stuck.get()) {
                throw new IOException("blocked on disk I/O");
            }
            return process.stop();
        }
    }

    /** Starts and queries a {@link ClockReporter}. */
    private static final class ChildClock implements AutoCloseable {
        private final Process process;
        private final BufferedReader responses;

        ChildClock() throws IOException {
            process = LocalSeize.traceable(new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-Xmx32m",
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            ClockReporter.class.getName()))
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            responses = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.US_ASCII));
            wallMillis();
        }

        long pid() {
            return process.pid();
        }

        boolean isStopped() throws IOException {
            try (Stream<Path> tasks = Files.list(Path.of("/proc", Long.toString(pid()), "task"))) {
                for (Path task : (Iterable<Path>) tasks::iterator) {
                    if (!Files.readString(task.resolve("stat")).contains(") T ")) {
                        return false; // a signal stops the threads one at a time
                    }
                }
                return true;
            }
        }

        boolean isAlive() {
            return process.isAlive();
        }

        Duration wallOffset() throws IOException {
            return Duration.ofMillis(wallMillis() - System.currentTimeMillis());
        }

        long wallMillis() throws IOException {
            return Long.parseLong(query()[0]);
        }

        long monotonicNanos() throws IOException {
            return Long.parseLong(query()[1]);
        }

        private String[] query() throws IOException {
            OutputStream out = process.getOutputStream();
            out.write('\n');
            out.flush();
            return responses.readLine().split(" ");
        }

        @Override
        public void close() {
            process.destroyForcibly();
        }
    }
}
