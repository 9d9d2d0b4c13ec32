package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.verdict.RunOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the pipeline workload through Ratis' own client. One node never changes its leader, so no known bug applies. */
@Timeout(600)
class RatisClientIT {
    private static final String CUT_CLIENTS = """
            {"event":"planned","id":1,"at":"2s","hold":"7s","fault":"partition","variant":"client-node","seed":1}
            """;

    @TempDir
    Path directory;

    @Test
    void timesOutBehindACutClientLinkAndAppliesRetriesOnce() throws IOException {
        RunOutcome outcome = WholeRun.of(RunConfiguration.builder()
                .settings(Map.of("client", "ratis"))
                .nodes(1)
                .plan(Files.writeString(directory.resolve("plan.jsonl"), CUT_CLIENTS))
                .callTimeout(Duration.ofSeconds(4))
                .timeLimit(Duration.ofSeconds(15))
                .runs(directory.resolve("runs")));

        assertThat(outcome.record().history().operations())
                .filteredOn(operation -> operation.ofClient() && operation.f().equals("append"))
                .anyMatch(operation -> operation.errorKind() == ErrorKind.TIMEOUT)
                .noneMatch(operation -> operation.type() == Operation.Type.FAIL);
        assertThat(outcome.combined().find("pipeline-order").orElseThrow().verdict())
                .isEqualTo(Verdict.VALID);
    }
}
