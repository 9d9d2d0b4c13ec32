package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.verdict.RunOutcome;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the newest supported release of Kafka, which is downloaded once. */
class KraftRunIT {
    @TempDir
    Path runs;

    private RunOptions options(String property, String value) {
        return new RunOptions()
                .system("kraft")
                .settings(Map.of(property, value))
                .runs(runs);
    }

    @Test
    void controllersKeepAcknowledgedChangesWhenTheLeaderIsKilled() {
        RunOutcome outcome = WholeRun.of(options("controller.quorum.append.linger.ms", "7")
                .faults("kill@leader")
                .faultInterval(Duration.ofSeconds(5))
                .timeLimit(Duration.ofSeconds(15)));

        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isEqualTo(Verdict.VALID);
        assertThat(outcome.directory().resolve("nodes/n1/output.log"))
                .content(StandardCharsets.UTF_8)
                .contains("controller.quorum.append.linger.ms = 7");
    }

    @Test
    void rejectsWhatKafkaWouldIgnoreOrRefuse() {
        assertThatThrownBy(() -> WholeRun.of(options("controller.quorum.apend.linger.ms", "7")))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("did you mean controller.quorum.append.linger.ms?");
        assertThatThrownBy(() -> WholeRun.of(options("metadata.log.segment.bytes", "1")))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("rejects the setting metadata.log.segment.bytes");
    }
}
