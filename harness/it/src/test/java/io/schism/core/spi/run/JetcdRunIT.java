package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.linux.Requires;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs transactions through the newest jetcd. */
@Timeout(120)
class JetcdRunIT {
    @TempDir
    Path runs;

    @BeforeEach
    void requireEtcd() {
        Requires.etcd();
    }

    @Test
    void passesAppendByDefaultWithoutFaults() {
        RunOptions options = jetcd().nodes(1).faults("none").timeLimit(Duration.ofSeconds(5));

        assertThat(options.build().workload()).isEqualTo("append");
        CheckResult result = WholeRun.of(options).combined();
        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.VALID);
    }

    @Test
    void namesTheClientThatCannotRunAWorkload() {
        assertThatThrownBy(() -> new TestRun(jetcd().workload("lease").build(), line -> {}).execute())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("which --set client=jetcd does not support");
    }

    private RunOptions jetcd() {
        return RunConfiguration.builder()
                .system("etcd")
                .settings(Map.of("client", "jetcd"))
                .runs(runs);
    }
}
