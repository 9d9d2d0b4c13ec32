package io.schism.nemesis.spi.plan;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.plan.Intensity;
import org.junit.jupiter.api.Test;

class TimeScaleTest {
    @Test
    void stretchesForASlowClusterAsFarAsTheRunHasRoom() {
        assertThat(TimeScale.NONE.atLeast(1, ofSeconds(30))).isEqualTo(TimeScale.NONE);
        assertThat(TimeScale.NONE.atLeast(5, ofSeconds(150)).factor()).isEqualTo(5);
        assertThat(TimeScale.NONE.atLeast(5, ofSeconds(20)).factor()).isEqualTo(2);
        assertThat(TimeScale.of(ofSeconds(4), ofSeconds(60))
                        .atLeast(2, ofSeconds(60))
                        .factor())
                .isEqualTo(4);
    }

    @Test
    void makesEveryFaultOutlastTheElectionTimeout() {
        TimeScale scale = TimeScale.of(ofSeconds(10), ofSeconds(300));

        FaultDistribution options =
                FaultDistribution.of(Intensity.MEDIUM, ofSeconds(300), 1).scaled(scale);

        assertThat(options.shortestHold()).isEqualTo(ofSeconds(20));
        assertThat(options.interval()).isEqualTo(ofSeconds(50));
        assertThat(scale.warning()).isEmpty();
    }

    @Test
    void neverShortensFaults() {
        assertThat(TimeScale.of(ofMillis(150), ofSeconds(5))).isEqualTo(TimeScale.NONE);
    }

    @Test
    void warnsWhenTheRunHasNoRoomForLongFaults() {
        TimeScale scale = TimeScale.of(ofSeconds(5), ofSeconds(30));

        assertThat(scale.factor()).isEqualTo(3);
        assertThat(scale.warning().orElseThrow()).contains("election timeout of 5s", "--time-limit 50s");
    }
}
