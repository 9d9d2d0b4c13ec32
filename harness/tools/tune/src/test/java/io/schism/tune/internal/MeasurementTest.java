package io.schism.tune.internal;

import static io.schism.tune.internal.SampleDeployments.ETCD;
import static io.schism.tune.internal.SampleDeployments.evaluate;
import static io.schism.tune.internal.SampleDeployments.evaluator;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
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

        assertThat(passes(trials(3, realMillis, 0, Verdict.VALID).withVirtual(virtual, Duration.ZERO)))
                .isEqualTo(confirms);
        assertThat(passes(trials(2, realMillis, 0, Verdict.VALID).withVirtual(virtual, Duration.ZERO)))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"5, 1100, true", "6, 1100, false", "6, 3000, true", "100, 3000, false"})
    void continuesInRealTimeIfTheVirtualTrialsDoNotCount(int count, long millis, boolean continues) {
        Measurement both =
                trials(count, millis, 0, Verdict.VALID).withVirtual(trials(100, 1000, 0, Verdict.VALID), Duration.ZERO);

        assertThat(Tuning.needsMore(both)).isEqualTo(continues);
    }

    @ParameterizedTest
    @CsvSource({"0, 1200", "40, 1120", "150, 1000"})
    void addsOnlyTheProcessingTimeOfARealLeader(long roundTrip, long expected) {
        Measurement virtual = trials(100, 1000, 0, Verdict.VALID);
        var failover =
                new Measurement.Failover(Duration.ofMillis(5200), Optional.empty(), Optional.of(Duration.ofSeconds(5)));
        Measurement real = new Measurement(
                virtual.timeouts(), List.of(failover), List.of(), 0, Optional.empty(), virtual.consistency());

        assertThat(real.withVirtual(virtual, Duration.ofMillis(roundTrip))
                        .virtual()
                        .orElseThrow()
                        .outages()
                        .median())
                .hasMillis(expected);
    }

    private static Measurement trials(int count, long millis, int elections, Verdict verdict) {
        return new Measurement(
                new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(1)),
                Collections.nCopies(
                        count, new Measurement.Failover(Duration.ofMillis(millis), Optional.empty(), Optional.empty())),
                SampleDeployments.pauses(count, elections),
                0,
                Optional.empty(),
                new Measurement.Consistency(verdict, "a reason", 1));
    }

    private static boolean passes(Measurement trials) {
        return evaluate(evaluator(ETCD, 500, 0), trials).verdict() == Verdict.VALID;
    }
}
