package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.linux.Requires;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the application workload with the newest jetcd, and with Schism's own client as the control. */
@Timeout(600)
class ApplicationRunIT {
    private static final List<String> CHECKERS = List.of("ownership", "deliveries", "keep-alives");

    @TempDir
    Path runs;

    @BeforeEach
    void requireEtcd() {
        Requires.etcd();
    }

    @ParameterizedTest
    @ValueSource(strings = {"jetcd", "pinned"})
    void passesWithoutFaults(String client) {
        RunOutcome outcome = WholeRun.of(
                etcd(client).workload("application").nodes(1).faults("none").timeLimit(Duration.ofSeconds(5)));

        assertThat(checks(outcome))
                .hasSameSizeAs(CHECKERS)
                .allSatisfy(
                        check -> assertThat(check.verdict()).as(check.reason()).isEqualTo(Verdict.VALID));
    }

    @Test
    void namesTheClientThatCannotRunAWorkload() {
        assertThatThrownBy(() -> new TestRun(etcd("jetcd").workload("lease").build(), line -> {}).execute())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("which --set client=jetcd does not support");
    }

    @Test
    @Tag("soak")
    void detectsBugsOfJetcdByDefault() {
        RunOutcome outcome = WholeRun.until(
                etcd("jetcd").timeLimit(Duration.ofSeconds(60)),
                3,
                run -> checks(run).stream().anyMatch(check -> check.verdict() == Verdict.INVALID));

        assertThat(checks(outcome)).extracting(CheckResult::verdict).contains(Verdict.INVALID);
    }

    @Test
    @Tag("soak")
    void passesTheControlUnderTheSameFaults() {
        RunOutcome outcome = WholeRun.of(etcd("pinned").workload("application").timeLimit(Duration.ofSeconds(60)));

        assertThat(checks(outcome)).extracting(CheckResult::verdict).containsOnly(Verdict.VALID);
    }

    private RunOptions etcd(String client) {
        return RunConfiguration.builder()
                .system("etcd")
                .settings(Map.of("client", client))
                .runs(runs);
    }

    private static List<CheckResult> checks(RunOutcome outcome) {
        return outcome.result().parts().stream()
                .filter(part -> CHECKERS.contains(part.checker()))
                .toList();
    }
}
