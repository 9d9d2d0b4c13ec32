package io.schism.core.internal.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.control.Node;
import io.schism.workloads.spi.client.Replica.NodeStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CatchUpTest {
    private static final Node N1 = new Node("n1");
    private static final Node N2 = new Node("n2");

    private static Map<Node, NodeStatus> round(long first, long second) {
        return Map.of(N1, NodeStatus.ofRevision("n1", first), N2, NodeStatus.ofRevision("n2", second));
    }

    @Test
    void countsOnlyTheTimeWithoutAnAdvanceOrAFault() {
        CatchUp catchUp = new CatchUp(0, Map.of());
        assertThat(catchUp.behind(1, round(9, 4))).containsExactly(N2);
        assertThat(catchUp.behind(10, round(12, 4))).containsExactly(N2);
        assertThat(catchUp.idle(N2, 10)).hasNanos(10);

        assertThat(catchUp.behind(20, round(12, 5))).containsExactly(N2);
        assertThat(catchUp.idle(N2, 25)).hasNanos(5);
        catchUp.disturbed(24);
        assertThat(catchUp.idle(N2, 25)).hasNanos(1);
        assertThat(catchUp.behind(30, round(15, 9))).isEmpty();
    }

    @Test
    void requiresTheRevisionFromBeforeARestartEvenIfAllNodesHaveLostIt() {
        assertThat(new CatchUp(0, round(9, 9)).behind(1, round(8, 8))).containsExactly(N1, N2);
        assertThat(new CatchUp(0, round(9, 9)).behind(1, round(9, 9))).isEmpty();
    }

    /** Returns a round in which both nodes have the same revision, and n1 has applied entry 50. */
    private static Map<Node, NodeStatus> sameRevision(long commit, long applied) {
        return Map.of(N1, status(N1, 50, 50), N2, status(N2, commit, applied));
    }

    private static NodeStatus status(Node node, long commit, long applied) {
        return new NodeStatus(node.name(), false, false, 1, Optional.empty(), Optional.empty(), commit, applied, 9);
    }

    @Test
    void waitsForEntriesThatLeaveTheRevisionUnchanged() {
        CatchUp catchUp = new CatchUp(0, Map.of());

        assertThat(catchUp.behind(1, sameRevision(40, 40))).containsExactly(N2);
        assertThat(catchUp.behind(2, sameRevision(50, 50))).isEmpty();
        assertThat(catchUp.withStaleIndex()).isEmpty();
    }

    @Test
    void namesANodeWhoseAppliedIndexAloneIsBehind() {
        for (Map<Node, NodeStatus> round : List.of(sameRevision(50, 8), sameRevision(0, 0))) {
            CatchUp catchUp = new CatchUp(0, Map.of());

            assertThat(catchUp.behind(1, round)).isEmpty();
            assertThat(catchUp.withStaleIndex()).containsExactly(N2);
        }
    }

    @Test
    void waitsForALeaderWhoseAppliedIndexAloneIsBehind() {
        NodeStatus leader = new NodeStatus("n2", true, true, 1, Optional.empty(), Optional.of("n2"), 50, 8, 9);
        CatchUp catchUp = new CatchUp(0, Map.of());

        assertThat(catchUp.behind(1, Map.of(N1, status(N1, 50, 50), N2, leader)))
                .containsExactly(N2);
        assertThat(catchUp.withStaleIndex()).isEmpty();
    }
}
