package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.linux.Requires;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.ScopeItem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * End-to-end seeded-bug tests: a real setting that breaks linearizability is detected, and the control run without that
 * setting passes. Detection is probabilistic and may take several runs, but the control run must pass every time.
 */
@Timeout(900)
class SeededBugDetectionIT {
    private static final int MAX_RUNS = 6;
    private static final int MAX_CONTROL_RUNS = 3;

    @TempDir
    Path runs;

    /**
     * The control run for Ratis. It sends reads through the Raft log, because even Ratis's linearizable read mode can
     * return stale values (see {@code ./schism replay builtin:ratis-linearizable-reads}).
     */
    @Tag("smoke")
    @Test
    void passesRatisWithReadsThroughTheLog() throws Exception {
        RunOutcome outcome = WholeRun.of(ratis("logged").seed(1));
        for (int seed = 2; seed <= MAX_CONTROL_RUNS && onlySkippedAFault(outcome.result()); seed++) {
            outcome = WholeRun.of(ratis("logged").seed(seed));
        }

        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isEqualTo(Verdict.VALID);
        assertThat(outcome.directory().resolve("report.html")).isNotEmptyFile();
        assertThat(outcome.directory().resolve("data")).doesNotExist();
    }

    @Test
    void detectsStaleDefaultReadsInRatis() throws Exception {
        assertDetected(seed -> ratis("default").seed(seed));
    }

    @Tag("smoke")
    @Test
    void passesEtcdWithLinearizableReads() throws Exception {
        Requires.etcd();
        RunOutcome outcome = WholeRun.of(etcd("linearizable").seed(1));

        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isEqualTo(Verdict.VALID);
    }

    @Tag("smoke")
    @Test
    void detectsStaleSerializableReadsInEtcd() throws Exception {
        Requires.etcd();
        assertDetected(seed -> etcd("serializable").seed(seed));
    }

    /**
     * On a busy machine, an election can outlast the pause between two rounds of the plan, whose faults need a leader.
     */
    private static boolean onlySkippedAFault(Result result) {
        return result.verdict() == Verdict.UNKNOWN
                && result.observed().obstacles().size() == 1
                && result.scope()
                        .obstacle()
                        .filter(item -> item.kind() == ScopeItem.Kind.FAULT)
                        .isPresent();
    }

    private static void assertDetected(IntFunction<RunOptions> configuration) throws Exception {
        for (int seed = 1; seed <= MAX_RUNS; seed++) {
            RunOutcome outcome = WholeRun.of(configuration.apply(seed));
            if (outcome.combined().verdict() == Verdict.INVALID) {
                CheckResult violation = outcome.combined().parts().stream()
                        .filter(part -> part.verdict() == Verdict.INVALID)
                        .findFirst()
                        .orElseThrow();
                assertThat(violation.checker()).isEqualTo("linearizable");
                assertThat(violation.evidence()).isNotEmpty();
                // If an indeterminate write explains the stale read, a later compare-and-set exposes it.
                assertThat(violation.reason()).containsAnyOf("read", "cas");
                assertThat(Files.readString(outcome.directory().resolve("verdict.json"))
                                .contains("invalid"))
                        .isTrue();
                return;
            }
        }
        throw new AssertionError("the seeded bug was not detected in " + MAX_RUNS + " runs");
    }

    /**
     * Returns the options of a Ratis run that drops the leader's inbound traffic and then isolates the leader. The
     * fault plan is fixed, because random faults cause too few stale reads on a slow machine.
     */
    private RunOptions ratis(String read) {
        return RunConfiguration.builder()
                .system("ratis")
                .nodes(3)
                .settings(Map.of("read", read))
                .plan(Path.of("builtin:drop-inbound-then-partition-leader"))
                .rate(300)
                .concurrency("60")
                .timeLimit(Duration.ofSeconds(23))
                .runs(runs);
    }

    private RunOptions etcd(String read) {
        return RunConfiguration.builder()
                .system("etcd")
                .settings(Map.of("read", read))
                .faults("partition@leader,pause@leader")
                .faultInterval(Duration.ofSeconds(3))
                .timeLimit(Duration.ofSeconds(20))
                .runs(runs);
    }
}
