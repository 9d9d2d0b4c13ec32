package io.schism.harness.timeouts;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.harness.simulation.Outages.Way;
import io.schism.harness.timeouts.Comparison.Row;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ComparisonTest {
    private final Comparison comparison =
            new Comparison(Way.KILL, Duration.ofMillis(500), Optional.of(Duration.ofSeconds(5)), 1);
    private final Row nervous = row(300, 8, 1, Verdict.VALID);
    private final Row good = row(1000, 8, 0, Verdict.VALID);
    private final Row slow = row(6000, 8, 0, Verdict.VALID);
    private final Row hardlyMeasured = row(500, 4, 0, Verdict.VALID);

    @Test
    void takesTheFastestSettingThatMeetsEveryDemand() {
        assertThat(Comparison.best(List.of(nervous, hardlyMeasured, row(2000, 8, 0, Verdict.VALID), good, slow)))
                .contains(good);
        assertThat(Comparison.verdict(List.of(nervous, good))).isEqualTo(Verdict.VALID);
        assertThat(Comparison.verdict(List.of(nervous, slow))).isEqualTo(Verdict.INVALID);
    }

    @Test
    void whatWasNotMeasuredOrJudgedIsUnknown() {
        assertThat(Comparison.verdict(List.of(nervous, hardlyMeasured))).isEqualTo(Verdict.UNKNOWN);
        assertThat(Comparison.verdict(List.of(row(1000, 8, 0, Verdict.UNKNOWN))))
                .isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void aGoodSettingDoesNotHideWrongAnswersAtAnother() {
        assertThat(Comparison.verdict(List.of(good, row(2000, 8, 0, Verdict.INVALID))))
                .isEqualTo(Verdict.INVALID);
    }

    private Row row(int outageMillis, int lost, int elections, Verdict answers) {
        Duration outage = Duration.ofMillis(outageMillis);
        return comparison.judge(
                "ms=" + outageMillis,
                new Measurement(
                        new Timeouts(outage, outage),
                        Collections.nCopies(
                                lost, new Measurement.LostLeader(outage, Optional.empty(), Optional.empty())),
                        lost,
                        elections,
                        0,
                        Optional.empty(),
                        new Measurement.Consistency(answers, "reason", 100)));
    }
}
