package io.schism.nemesis.spi.family;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.simulated.SimulatedCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RecoveryTest {
    @Test
    void restartsReplacedNodeWhenItExits() {
        SimulatedCluster cluster = new SimulatedCluster(3);
        Node node = cluster.node(2);
        cluster.processes().kill(node);

        Recovery.require(cluster.controls(), node, "it was replaced");

        assertThat(cluster.processes().state(node)).isEqualTo(State.RUNNING);
    }
}
