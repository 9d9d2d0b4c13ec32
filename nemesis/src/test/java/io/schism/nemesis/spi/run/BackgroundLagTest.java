package io.schism.nemesis.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.Polling;
import io.schism.nemesis.control.ClusterView;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.spi.Coverage;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.plan.Plan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class BackgroundLagTest {
    private final SimulatedCluster cluster = new SimulatedCluster(3);
    private final List<FaultEvent> events = new CopyOnWriteArrayList<>();
    private final List<Duration> steps = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @CsvSource({"120, 30, 90", "5000, 250, 750"})
    void recordsLagOfFollowersWithinTheElectionTimeout(long timeout, long longestStep, long longestLag) {
        Controls controls = Controls.builder(
                        view(Duration.ofMillis(timeout)), cluster.processes(), recordingSteps(true))
                .build();
        FaultCatalog catalog = FaultCatalog.standard();
        long start = System.nanoTime();
        try (Nemesis nemesis = new Nemesis(
                catalog, controls, NemesisOptions.ofDefaults(), () -> System.nanoTime() - start, events::add)) {
            BackgroundLag lag = new BackgroundLag(catalog);
            lag.prepare(new FaultSource.Context(
                    controls, Duration.ofHours(1), Duration.ZERO, 1, Path.of("unused"), line -> {}, line -> {}));
            nemesis.start(new Plan(List.of(new PlannedFault(
                    7, Duration.ZERO, Duration.ofHours(1), "pause", "one", 1, Map.of("nodes", "n2")))));
            Polling.until(
                    count -> count == 1,
                    () -> nemesis.summary().injected(),
                    Duration.ofMillis(10),
                    Duration.ofMinutes(1));
            lag.start(nemesis, new NoFeedback());
            Polling.until(
                    count -> count >= 3,
                    () -> nemesis.summary().verified(),
                    Duration.ofMillis(10),
                    Duration.ofMinutes(1));
        }

        assertThat(events)
                .filteredOn(event ->
                        event.event().equals("begun") && event.planned().fault().equals("lag"))
                .allMatch(event -> event.id() > 7 && event.targets().equals(List.of(cluster.node(3))))
                .extracting(FaultEvent::name)
                .contains("lag n3 by " + longestLag + "ms");
        assertThat(Collections.max(steps)).hasMillis(longestStep);
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void givesUpIfTheNodesDoNotTalkToEachOther() {
        Controls controls = Controls.builder(cluster, cluster.processes(), recordingSteps(false))
                .build();
        FaultCatalog catalog = FaultCatalog.standard();
        long start = System.nanoTime();
        try (Nemesis nemesis = new Nemesis(
                catalog, controls, NemesisOptions.ofDefaults(), () -> System.nanoTime() - start, events::add)) {
            BackgroundLag lag = new BackgroundLag(catalog);
            lag.prepare(new FaultSource.Context(
                    controls, Duration.ofHours(1), Duration.ZERO, 1, Path.of("unused"), line -> {}, line -> {}));
            lag.start(nemesis, new NoFeedback());

            assertThat(nemesis.await(Duration.ofMinutes(1))).isTrue();
            assertThat(nemesis.summary().unverified()).isEqualTo(3);
        }
    }

    private ClusterView view(Duration electionTimeout) {
        return new ClusterView() {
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
        };
    }

    private NetworkControl recordingSteps(boolean traffic) {
        return new NetworkControl() {
            @Override
            public Optional<String> unsupportedReason(LinkImpairment impairment) {
                return Optional.empty();
            }

            @Override
            public ActiveLinkImpairment impair(LinkImpairment impairment, Collection<Link> links) {
                steps.add(((LinkImpairment.Delay) impairment).delay());
                return cluster.network().impair(impairment, traffic ? links : List.of());
            }
        };
    }

    private static final class NoFeedback implements FaultSource.Feedback {
        @Override
        public Set<Coverage> missing() {
            return Set.of();
        }

        @Override
        public boolean nearMissSince(Duration time) {
            return false;
        }

        @Override
        public boolean wroteSince(Duration time) {
            return false;
        }

        @Override
        public long successes() {
            return 0;
        }
    }
}
