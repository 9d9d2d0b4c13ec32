package io.schism.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.LockStepService;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All times here are virtual, so they do not depend on the machine. */
@Timeout(120)
class TimedFailoversIT {
    @ParameterizedTest
    @CsvSource({"200, false", "8000, true"})
    void aFailoverTakesATimeoutAndOnlyALongPauseCausesOne(long pauseMillis, boolean election) throws IOException {
        LockStepService.Failovers found = LockStepService.require()
                .measure(
                        Plugins.installed().system("ratis"),
                        new LockStepService.FailoverPlan(
                                Optional.empty(),
                                Map.of(
                                        "heartbeat",
                                        "500ms",
                                        "election-timeout",
                                        "1500ms",
                                        "step-down-wait",
                                        "1500ms",
                                        "read",
                                        "logged"),
                                Collections.nCopies(3, Collections.nCopies(3, Duration.ofMillis(5))),
                                Duration.ofMillis(pauseMillis),
                                /* unevenLogs= */ false,
                                3,
                                Duration.ofMinutes(2),
                                1));

        assertThat(found.verdict()).as(found.reason()).isEqualTo(Verdict.VALID);
        assertThat(found.pauses()).containsExactly(election);
        assertThat(found.outages())
                .hasSize(3)
                .allSatisfy(outage -> assertThat(outage).isBetween(Duration.ofSeconds(1), Duration.ofSeconds(8)));
    }
}
