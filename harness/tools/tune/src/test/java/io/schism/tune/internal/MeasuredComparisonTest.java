package io.schism.tune.internal;

import static io.schism.tune.internal.SampleDeployments.ETCD;
import static io.schism.tune.internal.SampleDeployments.evaluator;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.tune.internal.MeasuredComparison.Row;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MeasuredComparisonTest {
    private final MeasuredComparison comparison = new MeasuredComparison(evaluator(ETCD, 500, 5000));
    private final Row unstable = row(300, 60, 1, Verdict.VALID);
    private final Row good = row(1000, 60, 0, Verdict.VALID);
    private final Row slow = row(6000, 60, 0, Verdict.VALID);
    private final Row tooFewFailovers = row(500, 4, 0, Verdict.VALID);

    @Test
    void choosesFastestSettingThatMeetsRequirements() {
        assertThat(MeasuredComparison.best(
                        List.of(unstable, tooFewFailovers, row(2000, 60, 0, Verdict.VALID), good, slow)))
                .contains(good);
        assertThat(MeasuredComparison.verdict(List.of(unstable, good))).isEqualTo(Verdict.VALID);
        assertThat(MeasuredComparison.verdict(List.of(unstable, slow))).isEqualTo(Verdict.INVALID);
    }

    @Test
    void reportsUnknownWhenMeasurementOrCheckIsInconclusive() {
        assertThat(MeasuredComparison.verdict(List.of(unstable, tooFewFailovers)))
                .isEqualTo(Verdict.UNKNOWN);
        assertThat(MeasuredComparison.verdict(List.of(row(1000, 60, 0, Verdict.UNKNOWN))))
                .isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void reportsInvalidWhenAnySettingViolatesConsistency() {
        assertThat(MeasuredComparison.verdict(List.of(good, row(2000, 60, 0, Verdict.INVALID))))
                .isEqualTo(Verdict.INVALID);
    }

    private Row row(int outageMillis, int failovers, int elections, Verdict consistency) {
        Duration outage = Duration.ofMillis(outageMillis);
        return comparison.evaluate(
                "ms=" + outageMillis,
                new Measurement(
                        ETCD.defaultTimeouts(),
                        Collections.nCopies(
                                failovers, new Measurement.Failover(outage, Optional.empty(), Optional.empty())),
                        SampleDeployments.pauses(failovers, elections),
                        0,
                        Optional.empty(),
                        new Measurement.Consistency(consistency, "reason", 100)));
    }
}
