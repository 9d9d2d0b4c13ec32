package io.schism.nemesis.internal.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.simulated.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PartitionTest {
    private final SimulatedCluster cluster = new SimulatedCluster(5);

    @ParameterizedTest
    @EnumSource(Shape.class)
    void blocksTrafficUntilHealed(Shape shape) {
        Fault fault = fault(shape, cluster);

        ActiveFault activeFault = fault.inject();

        assertThat(fault.impact().cut()).noneMatch(cluster.network()::passes);
        assertThat(activeFault.verify().verified())
                .as(activeFault.verify().message())
                .isTrue();
        activeFault.close();
        assertThat(fault.impact().cut()).allMatch(cluster.network()::passes);
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void healingLeavesOverlappingPartitionActive() {
        ActiveFault first = fault(Shape.HALVES, cluster).inject();
        ActiveFault second = fault(Shape.LEADER, cluster).inject();
        Link both = new Link(cluster.node(1), cluster.node(3));

        first.close();

        assertThat(cluster.network().passes(both)).isFalse();
        second.close();
        assertThat(cluster.network().passes(both)).isTrue();
    }

    @Test
    void isNotVerifiedWithoutTraffic() {
        cluster.nodes().forEach(cluster.processes()::kill);

        ActiveFault activeFault = fault(Shape.HALVES, cluster).inject();

        assertThat(activeFault.verify().verified()).isFalse();
        assertThat(activeFault.verify().message()).isEqualTo("0 bytes blocked on 12 links");
    }

    @Test
    void targetsCurrentLeader() {
        cluster.lead(cluster.node(4));

        assertThat(fault(Shape.LEADER, cluster).impact().targets()).containsExactly(cluster.node(4));
        assertThat(fault(Shape.LEADER_IN_MINORITY, cluster).impact().targets())
                .hasSize(2)
                .contains(cluster.node(4));
    }

    @Test
    void bridgeAndStarAlwaysCutALeaderLink() {
        for (int leader = 1; leader <= 5; leader++) {
            Node leading = cluster.node(leader);
            cluster.lead(leading);
            for (Shape shape : List.of(Shape.BRIDGE, Shape.STAR)) {
                assertThat(fault(shape, cluster).impact().cut())
                        .anyMatch(
                                link -> link.from().equals(leading) || link.to().equals(leading));
            }
        }
    }

    @Test
    void isUnsupportedWithOneNodeOrWithoutDrop() {
        FaultVariant halves = Partition.family().variant("halves").orElseThrow();
        cluster.network().refuse(Set.of("drop"));

        assertThat(halves.unsupportedReason(new SimulatedCluster(1).controls()))
                .contains("requires at least 2 nodes, but the cluster has 1; use --nodes 3");
        assertThat(halves.unsupportedReason(cluster.controls())).contains("this network has no drop; use --env docker");
        assertThat(halves.unsupportedReason(new SimulatedCluster(2).controls())).isEmpty();
    }

    private static Fault fault(Shape shape, SimulatedCluster cluster) {
        PlannedFault planned = new PlannedFault(1, Duration.ZERO, Duration.ZERO, "partition", shape.id(), 11, Map.of());
        return Partition.family()
                .variant(shape.id())
                .orElseThrow()
                .create(planned, cluster.controls(), new Random(planned.seed()));
    }
}
