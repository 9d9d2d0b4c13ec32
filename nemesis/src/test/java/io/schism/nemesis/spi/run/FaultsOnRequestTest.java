package io.schism.nemesis.spi.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Evidence;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Planned;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class FaultsOnRequestTest {
    private final SimulatedCluster cluster = new SimulatedCluster(3);
    private final List<FaultEvent> events = new CopyOnWriteArrayList<>();
    private final long start = System.nanoTime();
    private final Nemesis nemesis = new Nemesis(
            FaultCatalog.standard(),
            cluster.controls(),
            NemesisOptions.ofDefaults(),
            () -> System.nanoTime() - start,
            events::add);

    @Test
    void holdsEachFaultUntilItIsHealedAndThenRecordsItsPlan() {
        cluster.lead(cluster.node(3));
        try (nemesis) {
            // The leader in the parameters is outdated, but only a replay may rename nodes.
            int cut = nemesis.inject("partition", "one-link", Map.of("nodes", "n1,n2", "leader", "n1"));
            await(cut, Evidence.class);
            int pause = nemesis.inject("pause", "one", Map.of("nodes", "n3"));
            await(pause, Evidence.class);
            assertThat(cluster.network().passes(new Link("n1", "n2"))).isFalse();

            nemesis.heal(cut);
            FaultEvent plan = await(cut, Planned.class);

            assertThat(cluster.network().clean()).isTrue();
            assertThat(cluster.healthy()).as("n3 is still paused").isFalse();
            assertThat(plan.planned().parameters()).containsEntry("leader", "n1");
            assertThat(plan.planned().hold()).isPositive();
            assertThat(plan.planned().end()).isLessThanOrEqualTo(Duration.ofNanos(plan.time()));
        }
        assertThat(cluster.healthy()).isTrue();
        assertThat(nemesis.summary().describe()).startsWith("2 faults: 2 injected, 2 verified, 2 healed, 0 skipped");
    }

    @Test
    void rejectsInvalidFaultsAndFaultsAfterStop() {
        assertThatThrownBy(() -> nemesis.inject("kill", "one", Map.of("signal", "9")))
                .isInstanceOf(IllegalArgumentException.class);
        nemesis.stop();

        assertThatThrownBy(() -> nemesis.inject("kill", "one", Map.of())).isInstanceOf(IllegalStateException.class);
        assertThat(events).isEmpty();
    }

    @Test
    void replayFollowsRolesWhenOtherNodesWinTheElections() {
        Controls controls = cluster.controls();

        // Recorded: isolate the leader n1, and once n3 leads, kill n1 and cut the link between n3 and n2.
        cluster.lead(cluster.node(2));
        assertThat(controls.namedNodes(planned(1, "n1", "n1"))).containsExactly(new Node("n2"));
        cluster.lead(cluster.node(1));
        assertThat(controls.namedNodes(planned(2, "n1", "n3"))).containsExactly(new Node("n2"));
        assertThat(controls.namedNodes(planned(3, "n3,n2", "n3"))).containsExactly(new Node("n1"), new Node("n3"));
    }

    private static PlannedFault planned(int id, String nodes, String leader) {
        return new PlannedFault(
                id, Duration.ZERO, Duration.ZERO, "kill", "one", 1, Map.of("nodes", nodes, "leader", leader));
    }

    private FaultEvent await(int id, Class<?> type) {
        return Polling.<Optional<FaultEvent>>until(
                        Optional::isPresent,
                        () -> events.stream()
                                .filter(event -> event.id() == id && type.isInstance(event.what()))
                                .findFirst(),
                        Duration.ofMillis(5),
                        Duration.ofMinutes(1))
                .orElseThrow();
    }
}
