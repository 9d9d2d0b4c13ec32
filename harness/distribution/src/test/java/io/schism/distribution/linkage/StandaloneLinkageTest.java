package io.schism.distribution.linkage;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.application.StandaloneReport;
import io.schism.checkers.Verdict;
import io.schism.workloads.MismatchedJars;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks a state machine with mismatched jars without a cluster. */
class StandaloneLinkageTest {
    private static MismatchedPlugin plugin;

    @BeforeAll
    static void compile(@TempDir Path directory) throws IOException {
        plugin = MismatchedPlugin.in(directory);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "factory",
                "generator",
                "state",
                "invariant",
                "start",
                "apply",
                "follower",
                "future",
                "thread",
                "query",
                "snapshot"
            })
    void isUnknownAndNamesBothJars(String point) throws ReflectiveOperationException {
        StandaloneReport report =
                plugin.application(point, "method").check().seed(1).run();

        assertThat(report.verdict()).as("%s", report).isEqualTo(Verdict.UNKNOWN);
        assertThat(report.toString()).contains(MismatchedJars.MISSING_METHOD);
    }

    @Test
    void showsTheCauseOfAFailedInitializerWithSharedAndIsolatedClasses() throws ReflectiveOperationException {
        var application = plugin.application("factory", "initializer");

        assertThat(application.check().run().toString()).contains(MismatchedJars.FAILED_INITIALIZER);
        assertThat(application.check().run().toString()).contains(MismatchedJars.FAILED_INITIALIZER);
        assertThat(application.check().isolated().run().toString()).contains(MismatchedJars.FAILED_INITIALIZER);
    }

    @ParameterizedTest
    @ValueSource(strings = {"invariant", "apply", "follower", "future", "snapshot"})
    void countsAnOrdinaryException(String point) throws ReflectiveOperationException {
        StandaloneReport report =
                plugin.application(point, "bug").check().seed(1).cases(5).run();

        assertThat(report.verdict()).as("%s", report).isEqualTo(Verdict.INVALID);
    }
}
