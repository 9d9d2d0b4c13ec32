package io.schism.nemesis.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.thread.Deadline;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.plan.FaultDistribution;
import io.schism.nemesis.spi.plan.Plan;
import io.schism.nemesis.spi.plan.PlanGenerator;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Injects all faults at 100 times the usual rate, and checks that every overlapping fault is verified and healed. */
@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
class NemesisStressTest {
    private final SimulatedCluster cluster = new SimulatedCluster(5);
    private final List<FaultEvent> events = new CopyOnWriteArrayList<>();

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Boolean.getBoolean("schism.quick") ? 2 : 6);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void endsHealthyWithEveryFaultVerified(long seed) {
        Nemesis nemesis = startStressRun(seed, false);

        assertThat(nemesis.await(Duration.ofSeconds(100))).isTrue();

        assertThat(nemesis.summary().problems()).as("seed " + seed).isEmpty();
        assertThat(nemesis.summary().verified())
                .isGreaterThan(10)
                .isEqualTo(nemesis.summary().injected());
        assertThat(nemesis.summary().healed()).isEqualTo(nemesis.summary().injected());
        assertThat(cluster.healthy()).as("seed " + seed).isTrue();
        assertThat(cluster.disks().maxDamaged()).isLessThanOrEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(longs = {11, 12})
    void endsHealthyWhenStoppedMidRun(long seed) {
        Nemesis nemesis = startStressRun(seed, true);
        assertThat(Deadline.after(Duration.ofSeconds(100))
                        .await(() -> nemesis.summary().injected() >= 10, Duration.ofMillis(1)))
                .isTrue();

        nemesis.stop();

        assertThat(nemesis.summary().healed()).isEqualTo(nemesis.summary().injected());
        assertThat(cluster.healthy()).as("seed " + seed).isTrue();
    }

    private Nemesis startStressRun(long seed, boolean keepQuorum) {
        FaultCatalog catalog = FaultCatalog.standard();
        Controls controls = cluster.allControls();
        cluster.messages().simulateTraffic(cluster.nodes());
        FaultDistribution options = new FaultDistribution(
                Duration.ofSeconds(3),
                Duration.ofMillis(40),
                Duration.ofMillis(10),
                Duration.ofMillis(150),
                Duration.ZERO,
                Duration.ZERO,
                true,
                keepQuorum);
        Plan plan = PlanGenerator.plan(
                catalog.availableFaults(catalog.parse("all"), controls, Intensity.HIGH, keepQuorum),
                options,
                seed,
                Duration.ZERO);
        long start = System.nanoTime();
        Nemesis nemesis = new Nemesis(
                catalog, controls, NemesisOptions.ofDefaults(), () -> System.nanoTime() - start, events::add);
        nemesis.start(plan);
        return nemesis;
    }
}
