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
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which faults wait for a restarted node, and how long a fault waits for a leader. */
@Timeout(120)
class SlowRestartTest {
    private final SimulatedCluster cluster = new SimulatedCluster(3);
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final AtomicBoolean ready = new AtomicBoolean();
    private final AtomicInteger probes = new AtomicInteger();
    /** The nanoseconds by which the clock of the run has jumped. */
    private final AtomicLong skipped = new AtomicLong();

    private volatile boolean probeThrows;
    private Optional<Duration> failover = Optional.empty();

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "1, true"})
    void holdsTheNextFaultUntilTheRestartedNodeIsReady(int timeScale, boolean throwing) {
        probeThrows = throwing;
        try (Nemesis nemesis = nemesis(timeScale)) {
            restart(nemesis, "n1");
            nemesis.start(new Plan(List.of(kill(2, "n2"))), Optional::empty, fault -> Duration.ofDays(1));
            int probed = probes.get();
            nemesis.awaitUnlessStopped(() -> probes.get() > probed + 4);

            assertThat(events).doesNotContain("2 begun");
            assertThat(events.contains("1 healed")).isEqualTo(timeScale == 1);

            probeThrows = false;
            ready.set(true);
            assertThat(nemesis.await(Duration.ofMinutes(1))).isTrue();
            assertThat(events).contains("1 healed", "2 begun", "2 healed");
            assertThat(nemesis.summary().problems()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"n1, false, begun", "n2, false, begun", "n2, true, skipped"})
    void letsAPlanStrikeWhileANodeStartsUnlessItKeepsTheQuorum(String node, boolean keepQuorum, String outcome) {
        try (Nemesis nemesis = nemesis(10)) {
            restart(nemesis, "n1");
            nemesis.awaitUnlessStopped(() -> probes.get() > 0);
            nemesis.start(new Plan(List.of(kill(2, node).with(PlannedFault.KEEP_QUORUM, String.valueOf(keepQuorum)))));
            nemesis.awaitUnlessStopped(() -> events.contains("2 begun") || events.contains("2 skipped"));

            assertThat(events).contains("2 " + outcome);
            ready.set(true);
        }
    }

    @Test
    void spacesTheFaultsThatHaveBecomeDueDuringAWait() {
        try (Nemesis nemesis = nemesis(1)) {
            restart(nemesis, "n1");
            PlannedFault later = kill(3, "n3").delayedBy(Duration.ofHours(1));
            nemesis.start(new Plan(List.of(kill(2, "n2"), later)), Optional::empty, fault -> Duration.ofDays(1));
            skipped.set(Duration.ofHours(2).toNanos());
            ready.set(true);
            nemesis.awaitUnlessStopped(() -> events.contains("2 healed"));

            assertThat(events).doesNotContain("3 begun");

            skipped.set(Duration.ofHours(3).toNanos());
            assertThat(nemesis.await(Duration.ofMinutes(1))).isTrue();
            assertThat(events).contains("3 healed");
        }
    }

    @Test
    void stopsWaitingForANodeThatNeverBecomesReady() {
        try (Nemesis nemesis = nemesis(1)) {
            restart(nemesis, "n1");
            nemesis.start(new Plan(List.of(kill(2, "n2"))), Optional::empty, fault -> Duration.ofDays(1));

            assertThat(nemesis.await(Duration.ofMinutes(1))).isTrue();
            assertThat(events).contains("2 healed");
        }
    }

    private void restart(Nemesis nemesis, String node) {
        nemesis.start(new Plan(List.of(kill(1, node))));
        nemesis.awaitUnlessStopped(() -> events.contains("1 healed") || probes.get() > 0);
    }

    @Test
    void healsWithoutAProbeOnAnOrdinaryCluster() {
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

    @ParameterizedTest
    @CsvSource({"400, 2", "4200, 8", "60000, 20"})
    void waitsForALeaderTwiceAsLongAsTheFirstFailoverTook(long failoverMs, long seconds) {
        failover = Optional.of(Duration.ofMillis(failoverMs));

        assertThat(controls(1, Duration.ofSeconds(1)).leaderTimeout()).hasSeconds(seconds);
    }

    private static PlannedFault kill(int id, String node) {
        return new PlannedFault(id, Duration.ZERO, Duration.ofMillis(1), "kill", "one", 1, Map.of("nodes", node));
    }

    private Nemesis nemesis(int timeScale) {
        long start = System.nanoTime();
        return new Nemesis(
                FaultCatalog.standard(),
                controls(timeScale, Duration.ofSeconds(1)),
                () -> System.nanoTime() - start + skipped.get(),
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
            public Optional<Duration> firstFailover() {
                return failover;
            }

            @Override
            public int timeScale() {
                return timeScale;
            }

            @Override
            public Optional<Boolean> healthy(Node node) {
                probes.incrementAndGet();
                if (probeThrows) {
                    throw new IllegalStateException("the client is not connected");
                }
                return Optional.of(ready.get());
            }
        };
        return Controls.builder(view, cluster.processes(), cluster.network()).build();
    }
}
