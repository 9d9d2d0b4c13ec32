package io.schism.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the simulation with published results. The seed is fixed, so results are the same on every machine. */
@Tag("slow")
class PublishedElectionsTest {
    @Test
    void matchesTheMeasuredElectionsOnALan() {
        assertThat(PublishedElections.lan()).allSatisfy(curve -> {
            assertThat(curve.error(50)).as("median of %s", curve.name()).isBetween(-0.1, 0.1);
            assertThat(curve.error(80))
                    .as("80th percentile of %s", curve.name())
                    .isBetween(-0.15, 0.15);
            assertThat(curve.error(95))
                    .as("95th percentile of %s", curve.name())
                    .isBetween(-0.2, 0.25);
        });
    }

    @Test
    void matchesTheSimulatedElectionsOnAWan() {
        assertThat(PublishedElections.wan()).allSatisfy(curve -> {
            for (int percentile : PublishedElections.PERCENTILES) {
                assertThat(curve.error(percentile))
                        .as("%d %% of elections, %s", percentile, curve.name())
                        .isBetween(-0.06, 0.06);
            }
        });
    }

    /** In the Raft paper, elections without randomized timeouts consistently took more than ten seconds. */
    @Test
    void electsNoLeaderWithoutRandomizedTimeouts() {
        FailoverStatistics outages = FailoverStatistics.simulate(PublishedElections.lanModel(150, 150), 100, 1);

        assertThat(outages.followed().percentile(1)).hasSeconds(15);
        assertThat(outages.givenUp()).isEqualTo(1);
    }

    /** Shows that the comparison can fail: with instant disk writes, the simulation misses the published curves. */
    @Test
    void deviatesWithoutDiskLatency() {
        ClusterModel model = PublishedElections.lanModel(150, 155).withDisk(Delay.of(Duration.ZERO));

        assertThat(FailoverStatistics.simulate(model, 1000, 1)
                        .followed()
                        .median()
                        .toMillis())
                .isLessThan(287 * 2 / 3);
    }
}
