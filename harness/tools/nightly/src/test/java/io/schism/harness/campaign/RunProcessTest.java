package io.schism.harness.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RunProcessTest {
    private static String anomaly(String checker, String title, Map<String, Object> details) {
        Evidence evidence = new Evidence(title, title, "", List.of(), Map.of(), null);
        CheckResult part = CheckResult.invalid(checker, title, Map.copyOf(details), List.of(evidence));
        return RunProcess.anomaly(
                Optional.of(new CheckResult("all", Verdict.INVALID, "", Map.of(), List.of(), List.of(part))));
    }

    @Test
    void timeoutGrowsWithTimeLimit() {
        assertThat(RunProcess.timeout(List.of("test", "--time-limit", "3600s", "--json")))
                .isEqualTo(Duration.ofMinutes(70));
        assertThat(RunProcess.timeout(List.of("test", "--json"))).isEqualTo(Duration.ofMinutes(10));
    }

    @Test
    void keyIncludesCheckerAndAnomaly() {
        assertThat(anomaly("replay", "lost-write", Map.of())).isEqualTo("replay: lost-write");
    }

    @Test
    void groupsTransactionAnomaliesByChecker() {
        String g1cKey = anomaly("rw-register", "G1c", Map.of("not", List.of("read-committed")));

        assertThat(g1cKey).isEqualTo(anomaly("rw-register", "G-single", Map.of("not", List.of("consistent-view"))));
        assertThat(g1cKey).isNotEqualTo(anomaly("list-append", "G1c", Map.of("not", List.of("read-committed"))));
    }
}
