package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MeasurementTest {
    @ParameterizedTest
    @CsvSource({
        "1100, 0, VALID, true",
        "3000, 0, VALID, false",
        "1100, 1, VALID, false",
        "1100, 0, UNKNOWN, false",
        "1100, 0, INVALID, false"
    })
    void virtualTrialsConfirmOnlyIfTheyPassAndRealTimeAgrees(
            long realMillis, int elections, Verdict verdict, boolean confirms) {
        Measurement virtual = trials(100, 1000, elections, verdict);

        assertThat(Recommendation.confirms(
                        trials(3, realMillis, 0, Verdict.VALID).withVirtual(virtual)))
                .isEqualTo(confirms);
        assertThat(Recommendation.confirms(
                        trials(2, realMillis, 0, Verdict.VALID).withVirtual(virtual)))
                .isFalse();
    }

    private static Measurement trials(int count, long millis, int elections, Verdict verdict) {
        return new Measurement(
                new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(1)),
                Collections.nCopies(
                        count, new Measurement.Failover(Duration.ofMillis(millis), Optional.empty(), Optional.empty())),
                count,
                elections,
                0,
                Optional.empty(),
                new Measurement.Consistency(verdict, "a reason", 1));
    }
}
