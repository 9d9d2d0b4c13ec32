package io.schism.ratis.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.application.StandaloneCheck;
import io.schism.api.application.StandaloneReport;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.Verdict;
import io.schism.ratis.bank.Bank.Bug;
import java.io.File;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The check without a cluster, for a state machine whose cases cannot share a JVM. */
@Tag("ci")
@Execution(ExecutionMode.SAME_THREAD)
class StandaloneWorkersTest {
    private static final int CASES = 150;
    private static final String PROPERTY = "java.vendor.url";

    private enum Trouble {
        NONE,
        /** Once a worker has run some cases, every instance has a bug. */
        LATE_BUG,
        WORKER_EXITS,
        WORKER_HANGS,
        NEEDS_WORKING_DIRECTORY
    }

    /** Creates banks whose cases interfere once in the test's JVM, which is slow until a worker has done its part. */
    private record Banks(Trouble trouble, long test, String notes) implements Serializable {
        private static final AtomicInteger CREATED = new AtomicInteger();
        private static volatile CountDownLatch meeting = new CountDownLatch(0);

        Bank create() throws IOException, InterruptedException {
            long pid = ProcessHandle.current().pid();
            if (pid == test) {
                var unused = Deadline.after(Duration.ofMillis(150))
                        .poll(this::workerDone, done -> done, Duration.ofMillis(5));
            } else if (CREATED.incrementAndGet() == (trouble == Trouble.NEEDS_WORKING_DIRECTORY ? 1 : 8)) {
                Files.writeString(Path.of("log"), "");
                Files.write(
                        Path.of(notes, Long.toString(pid)),
                        List.of(System.getProperty("user.dir"), System.getProperty("java.io.tmpdir")));
                if (trouble == Trouble.WORKER_EXITS) {
                    Runtime.getRuntime().halt(7);
                } else if (trouble == Trouble.WORKER_HANGS) {
                    new CountDownLatch(1).await();
                }
            }
            return new Shared(
                    trouble == Trouble.LATE_BUG && noted() ? Bug.INSTALL_MERGES : Bug.NONE,
                    trouble == Trouble.NEEDS_WORKING_DIRECTORY && Files.exists(Path.of("pom.xml")));
        }

        private boolean workerDone() {
            return noted()
                    && (trouble != Trouble.NEEDS_WORKING_DIRECTORY
                            || workers().noneMatch(pid -> ProcessHandle.of(pid).isPresent()));
        }

        private boolean noted() {
            return workers().findAny().isPresent();
        }

        private Stream<Long> workers() {
            return Stream.ofNullable(new File(notes).list()).flatMap(Stream::of).map(Long::valueOf);
        }
    }

    private static final class Shared extends Bank {
        @SuppressWarnings("unused") // it is compared
        private final boolean configured;

        @SuppressWarnings("unused") // it is compared
        private final String property = System.getProperty(PROPERTY);

        Shared(Bug bug, boolean configured) {
            super(bug);
            this.configured = configured;
        }

        @Override
        public synchronized long takeSnapshot() throws IOException {
            StandaloneSearchTest.failIfJoined(Banks.meeting);
            return super.takeSnapshot();
        }
    }

    @TempDir
    Path notes;

    private StandaloneCheck check(Trouble trouble) {
        Banks banks = new Banks(trouble, ProcessHandle.current().pid(), notes.toString());
        return StandaloneCheckTest.check(
                        Bank.application(directory -> banks.create()).ignore("bug"))
                .setUp("open", "open treasury")
                .clockOffset(Duration.ZERO)
                .cases(CASES);
    }

    private static StandaloneReport onTwoCores(StandaloneCheck check) {
        Banks.meeting = new CountDownLatch(2);
        return check.threads(2).run();
    }

    private static List<String> counts(StandaloneReport report) {
        return report.toString()
                .lines()
                .filter(line -> line.matches(" +(depth|compared|succeeded) .*"))
                .toList();
    }

    @AfterEach
    void workersAreGoneWithTheirFiles() throws IOException {
        assertThat(notes.toFile().list()).isNotEmpty();
        for (String pid : notes.toFile().list()) {
            assertThat(ProcessHandle.of(Long.parseLong(pid))).isEmpty();
            assertThat(Files.readAllLines(notes.resolve(pid))).noneMatch(directory -> Files.exists(Path.of(directory)));
        }
    }

    @Test
    void runsTheCasesOfOneThreadInProcessesWithThePropertiesOfTheTest() {
        // Every JVM defines this property, like user.home, but no other test reads it.
        String url = System.setProperty(PROPERTY, "set by the test");
        StandaloneReport report;
        try {
            report = onTwoCores(check(Trouble.NONE));
        } finally {
            System.setProperty(PROPERTY, url);
        }

        assertThat(report.verdict()).isEqualTo(Verdict.VALID);
        assertThat(report.toString()).containsPattern("\n  processes .* the buffer was overwritten");
        assertThat(counts(report))
                .hasSize(3)
                .isEqualTo(counts(check(Trouble.NONE).threads(1).run()));
    }

    @Test
    void reportsAndShrinksABugThatAWorkerFinds() {
        StandaloneReport report = onTwoCores(check(Trouble.LATE_BUG));

        assertThat(report.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(report.failures()).noneMatch(failure -> failure.thrown().isPresent());
        assertThat(report.failures().get(0).steps()).hasSizeLessThan(10).contains("the follower installs it");
    }

    @Test
    @Tag("slow")
    void reportsUnknownWhenAWorkerExits() {
        assertThat(onTwoCores(check(Trouble.WORKER_EXITS)).toString())
                .startsWith("UNKNOWN")
                .contains("passed in the test's JVM", "a worker JVM exited with status 7");
    }

    @Test
    @Tag("slow")
    void reportsUnknownWhenAWorkerHangs() {
        assertThat(onTwoCores(check(Trouble.WORKER_HANGS).callTimeout(Duration.ofSeconds(10)))
                        .toString())
                .startsWith("UNKNOWN")
                .contains("passed in the test's JVM", "within 10000 ms");
    }

    @Test
    @Tag("slow")
    void continuesOnOneThreadWhenAWorkersStateMachineDiffers() {
        assertThat(onTwoCores(check(Trouble.NEEDS_WORKING_DIRECTORY)).toString())
                .startsWith("VALID")
                .contains(CASES + " cases", "one thread", "working directory, configured is false instead of true");
    }
}
