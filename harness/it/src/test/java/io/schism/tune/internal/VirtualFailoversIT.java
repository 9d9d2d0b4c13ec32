package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.simulation.FailoverStatistics.Way;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All times in this test are virtual, and so do not depend on the machine. */
class VirtualFailoversIT {
    @ParameterizedTest
    @CsvSource({"etcd, 500, 1000, 0", "etcd, 500, 11000, 8", "ratis, 1500, 1000, 0", "ratis, 1500, 30000, 8"})
    void agreesWithTheSimulationAndTellsHarmlessPausesFromLongOnes(
            String system, int heartbeat, int pause, int elections) throws IOException {
        assumeTrue(
                !system.equals("etcd")
                        || Stream.of(System.getenv("PATH").split(":"))
                                .anyMatch(each -> Files.isExecutable(Path.of(each, "etcd"))),
                "needs etcd on the PATH");
        Conditions conditions = conditions(system, 10);
        Timeouts timeouts = new Timeouts(Duration.ofMillis(heartbeat), Duration.ofSeconds(5));

        Measurement measured = new FailoverTrials(
                        conditions, timeouts, Way.PAUSE, Duration.ofMillis(pause), Duration.ZERO, 1)
                .measureVirtually(40, Duration.ofMinutes(5));

        Duration simulated = Forecast.of(conditions, timeouts, Way.PAUSE, conditions.sync(), 1)
                .median();

        assertThat(measured.consistency().verdict())
                .as(measured.consistency().reason())
                .isEqualTo(Verdict.VALID);
        assertThat(measured.lost().size()).isEqualTo(40);
        assertThat(measured.outages().max())
                .as("timeouts are random")
                .isGreaterThan(measured.outages().percentile(0).plusSeconds(1));
        assertThat(measured.pausesWithElection()).isBetween(elections * 3 / 4, elections);
        assertThat(measured.outages().median()).isCloseTo(simulated, simulated.dividedBy(3));
    }

    /** A narrow range of timeouts would show extra split votes, and a wide one followers whose logs never differ. */
    @ParameterizedTest
    @CsvSource({"80, 800", "2, 500"})
    void agreesWithTheSimulatedTailOfRatis(int roundTrip, int heartbeat) throws IOException {
        Conditions conditions = conditions("ratis", roundTrip);
        Timeouts timeouts = new Timeouts(Duration.ofMillis(heartbeat), Duration.ofSeconds(2));

        Measurement measured = new FailoverTrials(conditions, timeouts, Way.PAUSE, Duration.ZERO, Duration.ZERO, 1)
                .measureVirtually(150, Duration.ofMinutes(5));

        Duration simulated = Forecast.of(conditions, timeouts, Way.PAUSE, conditions.sync(), 1)
                .p90();
        assertThat(measured.outages().percentile(90)).isCloseTo(simulated, simulated.dividedBy(4));
    }

    private static Conditions conditions(String system, int roundTripMillis) {
        return new Conditions(
                system,
                Topology.uniform(3, Duration.ofMillis(roundTripMillis)),
                Duration.ZERO,
                0,
                Duration.ZERO,
                false,
                Map.of(),
                system.equals("etcd") ? TestSpec.EMPTY.with(TestKey.BINARY, "3.7") : TestSpec.EMPTY,
                Optional.empty(),
                Plugins.installed());
    }
}
