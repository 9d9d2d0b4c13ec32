package io.schism.core.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.control.Node;
import io.schism.workloads.spi.client.Replica.NodeStatus;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaWatchTest {
    @ParameterizedTest
    @CsvSource({"5, 5, true", "5, 6, false", "9, 9, false"})
    void aReplicaIsStuckOnlyIfItIsBehindAndDoesNotAdvance(long before, long after, boolean stuck) {
        Node node = new Node("n1");

        assertThat(ReplicaWatch.stuck(
                        9,
                        Map.of(node, NodeStatus.ofRevision("n1", before)),
                        Map.of(node, NodeStatus.ofRevision("n1", after))))
                .hasSize(stuck ? 1 : 0);
    }
}
