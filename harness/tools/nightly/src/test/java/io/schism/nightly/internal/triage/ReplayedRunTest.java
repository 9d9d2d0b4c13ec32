package io.schism.nightly.internal.triage;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.Failure;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReplayedRunTest {
    @Test
    void aLimitWithoutAMeasurementHidesOnlyAnExceededLimit() {
        ReplayedRun replay = new ReplayedRun(
                Optional.empty(), List.of(), List.of(), Optional.of("unmeasured"), List.of("scope/max-errors"), true);

        assertThat(replay.couldShow(new Failure("set", Anomaly.STALE_READ, "", 1, "")))
                .isTrue();
        assertThat(replay.couldShow(new Failure(Assessment.LIMITS, Anomaly.of("errors"), "", 1, "")))
                .isFalse();
    }
}
