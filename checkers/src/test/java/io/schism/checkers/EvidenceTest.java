package io.schism.checkers;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.Operation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EvidenceTest {
    @Test
    void takesItsNodesAndTimeFromTheOperationsStartingWithTheFailingOne() {
        List<Operation> reads = List.of(read(0, "n1"), read(1, "n2"), read(2, null), read(3, "n3"), read(4, "n3"));
        Evidence evidence =
                new Evidence(Anomaly.STALE_READ, "The key n4 is stale.", "", reads, Map.of("failing", 1L), null);

        assertThat(evidence.nodes()).containsExactly("n2", "n3", "n1");
        assertThat(evidence.time()).hasValue(10);
    }

    @Test
    void hasOnlyTheGivenNodesAndTimeWithoutOperations() {
        Evidence bare = new Evidence(SystemFailure.CRASH.anomaly(), "n1 exited at 5 s", "", List.of(), Map.of(), null);
        Evidence located = bare.withNodes(List.of("n2")).withTime(7);

        assertThat(bare.nodes()).isEmpty();
        assertThat(bare.time()).isEmpty();
        assertThat(located.nodes()).containsExactly("n2");
        assertThat(located.time()).hasValue(7);
    }

    private static Operation read(long index, String node) {
        return new Operation(index, 10 * index, 0, Operation.Type.OK, "read", null, 1L, null, node);
    }
}
