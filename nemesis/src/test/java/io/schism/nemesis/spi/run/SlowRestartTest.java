package io.schism.nemesis.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.control.ClusterView;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.plan.Plan;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what the faults of a slow cluster wait for. */
@Timeout(120)
class SlowRestartTest {
    private final SimulatedCluster cluster = new SimulatedCluster(3);
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final AtomicBoolean ready = new AtomicBoolean();
    private final AtomicInteger probes = new AtomicInteger();

    @Test
    void holdsTheNextFaultUntilTheRestartedNodeIsReady() {
        try (Nemesis nemesis = nemesis(2)) {
            nemesis.start(new Plan(List.of(kill(1, "n1"))));
            nemesis.awaitUnlessStopped(() -> probes.get() > 0);
            nemesis.drive(() -> {
                var unused = nemesis.execute(kill(2, "n2"));
            });
            nemesis.awaitUnlessStopped(() -> events.contains("2 planned"));
            int probed = probes.get();
            nemesis.awaitUnlessStopped(() -> probes.get() > probed + 3);

            assertThat(events).doesNotContain("1 healed", "2 begun");
            assertThat(nemesis.disturbs(cluster.node(1))).isTrue();

            ready.set(true);
            assertThat(nemesis.await(Duration.ofMinutes(1))).isTrue();
            assertThat(events).contains("1 healed", "2 begun", "2 healed");
        }
    }

    @Test
    void doesNotWaitOnAnOrdinaryCluster() {
        try (Nemesis nemesis = nemesis(1)) {
            nemesis.start(new Plan(List.of(kill(1, "n1"))));

            assertThat(nemesis.await(Duration.ofMinutes(1))).isTrue();
            assertThat(events).contains("1 healed");
            assertThat(probes).hasValue(0);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 150, 2", "1, 1000, 2", "3, 1000, 6", "1, 3000, 6", "10, 60000, 20"})
    void waitsForALeaderAsLongAsAFailoverTakes(int timeScale, long electionMs, long seconds) {
        assertThat(controls(timeScale, Duration.ofMillis(electionMs)).leaderTimeout())
                .hasSeconds(seconds);
    }

    private static PlannedFault kill(int id, String node) {
        return new PlannedFault(id, Duration.ZERO, Duration.ofMillis(1), "kill", "one", 1, Map.of("nodes", node));
    }

    private Nemesis nemesis(int timeScale) {
        long start = System.nanoTime();
        return new Nemesis(
                FaultCatalog.standard(),
                controls(timeScale, Duration.ofSeconds(1)),
                () -> System.nanoTime() - start,
                event -> events.add(event.id() + " " + event.event()));
    }

    private Controls controls(int timeScale, Duration electionTimeout) {
        ClusterView view = new ClusterView() {
            @Override
            public List<Node> nodes() {
                return cluster.nodes();
            }

            @Override
            public Optional<Node> leader() {
                return cluster.leader();
            }

            @Override
            public Optional<Duration> electionTimeout() {
                return Optional.of(electionTimeout);
            }

            @Override
            public int timeScale() {
                return timeScale;
            }

            @Override
            public Optional<Boolean> healthy(Node node) {
                probes.incrementAndGet();
                return Optional.of(ready.get());
            }
        };
        return Controls.builder(view, cluster.processes(), cluster.network()).build();
    }
}
