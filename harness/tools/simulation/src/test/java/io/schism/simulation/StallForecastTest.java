package io.schism.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.schism.simulation.StallTimeline.Undated;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StallForecastTest {
    private static final ClusterModel ETCD = ClusterModel.etcd(3, Duration.ofMillis(100), Duration.ofSeconds(1));
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration DAY = Duration.ofDays(1);

    @Test
    void everyStallAboveTheLongestTimeoutTriggersAnElection() {
        StallForecast.Estimate elections = exact(ETCD, ofLeader(3000, 2)).elections();

        assertThat(elections.mean()).isCloseTo(48, within(2.0));
        // The 5th and 95th percentiles of a Poisson distribution with mean 48 are 37 and 60.
        assertThat(elections.low()).isCloseTo(37, within(3.0));
        assertThat(elections.high()).isCloseTo(60, within(3.0));
    }

    @Test
    void shortStallsBlockWritesWithoutAnElection() {
        StallForecast forecast = exact(ETCD, ofLeader(500, 10));

        assertThat(forecast.elections()).isEqualTo(new StallForecast.Estimate(0, 0, 0));
        assertThat(forecast.unavailableSeconds().mean()).isCloseTo(0.5 * 10 * 24, within(0.1));
    }

    @Test
    void leadershipLeavesTheOnlySlowNodeForGood() {
        Undated slowDisk = new Undated(List.of(1), Duration.ofSeconds(3), Duration.ofSeconds(3), 0.01);

        assertThat(exact(ETCD, slowDisk).elections().mean()).isCloseTo(1 / 3.0, within(0.1));
    }

    /** Compares the shortcut with the full simulation, in which one cluster suffers all stalls in turn. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void agreesWithSimulatingEveryStall(boolean etcd) {
        ClusterModel model =
                (etcd ? ETCD : ClusterModel.ratis(3, Duration.ofMillis(500), Duration.ofSeconds(2))).withClients(false);
        List<Integer> lengths = List.of(1250, 1250, 1250, 1550);
        int stalls = 20;
        int clusters = 150;
        int[] elections = new int[1];
        for (int seed = 0; seed < clusters; seed++) {
            Simulation simulation = new Simulation(
                    model, seed, step -> elections[0] += step.kind() == SimulationEvent.Kind.LEADS ? 1 : 0);
            simulation.lead(0);
            SplittableRandom random = new SplittableRandom(seed);
            for (int i = 0; i < stalls; i++) {
                simulation.run(Duration.ofMillis(4000 + random.nextInt(1000)));
                int leader = simulation.leader().orElseThrow();
                simulation.pause(leader);
                simulation.run(Duration.ofMillis(lengths.get(random.nextInt(lengths.size()))));
                simulation.resume(leader);
            }
        }

        double forecast = StallForecast.of(
                        model, undated(ofLeader(1250, 15), ofLeader(1550, 5)), Duration.ZERO, HOUR, 1)
                .elections()
                .mean();

        assertThat(forecast / ((double) elections[0] / clusters)).isBetween(0.7, 1.4);
    }

    /** Each of the given nodes stalls for 3 s at the same time, while node 0 leads. */
    @ParameterizedTest
    @CsvSource({"1, 0, 0, 0", "0, 1, 1, 2", "0 1, 0, 3, 3", "0 1 2, 0, 3, 3", "1 2, 1, 4, 5"})
    void replaysStallsThatCoincide(String nodes, int elections, double atLeast, double atMost) {
        List<StallTimeline.Stall> stalls = Stream.of(nodes.split(" "))
                .map(node -> new StallTimeline.Stall(Integer.parseInt(node), 10, 3, 0, true))
                .toList();

        StallForecast forecast =
                StallForecast.of(ETCD, new StallTimeline(stalls, HOUR, List.of(), false), Duration.ZERO, HOUR, 1);

        assertThat(forecast.elections().mean()).isEqualTo(elections);
        assertThat(forecast.unavailableSeconds().mean()).isBetween(atLeast - 0.001, atMost + 0.001);
    }

    @Test
    void undatedStallsThatCoincideBlockWritesForTheirWholeLength() {
        StallForecast forecast =
                StallForecast.of(ETCD, undated(ofLeader(3000, 2)).coinciding(), Duration.ZERO, DAY, 1);

        assertThat(forecast.elections().mean()).isZero();
        assertThat(forecast.unavailableSeconds().mean()).isCloseTo(3 * 48, within(5.0));
    }

    private static StallForecast exact(ClusterModel model, Undated stalls) {
        return StallForecast.of(model, undated(stalls), Duration.ZERO, DAY, 1);
    }

    private static StallTimeline undated(Undated... stalls) {
        return new StallTimeline(List.of(), Duration.ZERO, List.of(stalls), false);
    }

    private static Undated ofLeader(int millis, int perHour) {
        return new Undated(List.of(0, 1, 2), Duration.ofMillis(millis), Duration.ofMillis(millis), perHour / 3600.0);
    }
}
