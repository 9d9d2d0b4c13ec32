package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.environment.EnvironmentException;
import io.schism.checkers.Verdict;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.verdict.RunOutcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests runs in which the harness itself fails. The failure is injected through the progress listener. */
@Timeout(120)
class TestRunIT {
    private static final IllegalArgumentException FAILURE = new IllegalArgumentException("simulated harness bug");

    @TempDir
    Path runs;

    @Test
    void checksRecordedHistoryWhenHarnessFails() {
        RunOutcome outcome = run(failingAt("running"));

        assertThat(outcome.combined().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(outcome.combined().parts())
                .filteredOn(part -> part.checker().equals("harness"))
                .singleElement()
                .satisfies(part -> assertThat(part.reason()).contains("the run was aborted", "simulated harness bug"));
        assertThat(outcome.directory()).isDirectoryContaining("glob:**/verdict.json");
        assertThat(outcome.directory()).isDirectoryContaining("glob:**/history.jsonl");
    }

    @Test
    void keepsDirectoryWhenHarnessFailsDuringStartUp() {
        assertThatThrownBy(() -> run(failingAt("starting"))).isSameAs(FAILURE);

        assertThat(runs.resolve("register")).isDirectoryRecursivelyContaining("glob:**/run.json");
    }

    /** A stop request interrupts the run, and an interrupted call may throw any exception. */
    @Test
    void reportsStopInsteadOfResultingException() {
        AtomicReference<TestRun> run = new AtomicReference<>();
        run.set(new TestRun(configuration(), line -> {
            if (line.startsWith("starting")) {
                run.get().stop();
                throw FAILURE;
            }
        }));

        assertThatThrownBy(() -> run.get().execute())
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContaining("stopped before the cluster was ready");
    }

    @Test
    void reportsUnknownWhenStoppedEarly() {
        AtomicReference<TestRun> run = new AtomicReference<>();
        run.set(new TestRun(configuration(), line -> {
            if (line.startsWith("running")) {
                run.get().stop();
            }
        }));

        RunOutcome outcome = run.get().execute();

        assertThat(outcome.combined().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(outcome.combined().reason())
                .startsWith("stopped: the run was stopped after ")
                .endsWith(" of 2.00 s");
    }

    private static Consumer<String> failingAt(String prefix) {
        return line -> {
            if (line.startsWith(prefix)) {
                throw FAILURE;
            }
        };
    }

    private RunOutcome run(Consumer<String> progress) {
        return new TestRun(configuration(), progress).execute();
    }

    private RunConfiguration configuration() {
        return RunConfiguration.builder()
                .system("ratis")
                .nodes(1)
                .workload("register")
                .faults("none")
                .timeLimit(Duration.ofSeconds(2))
                .runs(runs)
                .build();
    }
}
