package io.schism.results.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.results.SampleRuns;
import io.schism.results.spi.metrics.Aggregates;
import org.junit.jupiter.api.Test;

class HistoryTotalsTest {
    @Test
    void agreesWithTheAggregatesOfARecordedRun() {
        RunRecord run = SampleRuns.invalid(900);
        Activity recorded = Aggregates.of(run.history(), run.info());

        assertThat(recorded.ok()).isPositive();
        assertThat(HistoryTotals.of(run.history()))
                .isEqualTo(new HistoryTotals(
                        recorded.size(), recorded.invocations(), recorded.ok(), recorded.end(), recorded.nemesis()));
    }
}
