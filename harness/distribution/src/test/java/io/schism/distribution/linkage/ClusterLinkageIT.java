package io.schism.distribution.linkage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.environment.EnvironmentException;
import io.schism.checkers.Verdict;
import io.schism.core.ClusterTest;
import io.schism.explore.Explorer;
import io.schism.workloads.MismatchedJars;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a state machine with mismatched jars on clusters of Ratis. */
@Timeout(300)
class ClusterLinkageIT {
    private static MismatchedPlugin plugin;

    @TempDir
    Path runs;

    @BeforeAll
    static void compile(@TempDir Path directory) throws IOException {
        plugin = MismatchedPlugin.in(directory);
    }

    @ParameterizedTest
    @ValueSource(strings = {"factory", "future"})
    void lockStepNamesBothJars(String point) {
        assertThatThrownBy(() -> explore(point, "method"))
                .hasMessageContaining(MismatchedJars.MISSING_METHOD)
                .hasMessageNotContaining("INVALID");
    }

    @Test
    void lockStepCountsAnOrdinaryException() {
        assertThatThrownBy(() -> explore("follower", "bug")).hasMessageContainingAll("INVALID", "a real bug");
    }

    /** The harness applies the log as a leader, so it does not meet the error of a follower itself. */
    @Test
    void realTimeIsUnknownIfOnlyTheNodesMeetTheError() throws ReflectiveOperationException {
        ClusterTest.TestResult outcome = run("follower", "type");

        assertThat(outcome.verdict()).as(ClusterTest.explanation(outcome)).isEqualTo(Verdict.UNKNOWN);
        assertThat(outcome.result().reason()).contains(MismatchedJars.MISSING_CLASS);
    }

    @Test
    void realTimeCountsAnOrdinaryException() throws ReflectiveOperationException {
        ClusterTest.TestResult outcome = run("follower", "bug");

        assertThat(outcome.verdict()).as(ClusterTest.explanation(outcome)).isEqualTo(Verdict.INVALID);
    }

    @Test
    void realTimeShowsWhyANodeDoesNotStart() {
        assertThatThrownBy(() -> run("factory", "initializer"))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContainingAll("cannot start: on n", MismatchedJars.FAILED_INITIALIZER);
    }

    private void explore(String point, String call) throws ReflectiveOperationException {
        var unused = Explorer.of(plugin.application(point, call))
                .timeLimit(Duration.ofSeconds(2))
                .shrinkLimit(Duration.ofSeconds(1))
                .jobs(1)
                .seed(1)
                .runs(runs)
                .explore();
    }

    private ClusterTest.TestResult run(String point, String call) throws ReflectiveOperationException {
        return ClusterTest.of(plugin.application(point, call))
                .faults()
                .timeLimit(Duration.ofSeconds(5))
                .runs(runs)
                .run();
    }
}
