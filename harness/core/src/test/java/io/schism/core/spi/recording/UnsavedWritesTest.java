package io.schism.core.spi.recording;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the detection of writes that were acknowledged without fsync. In the simulated power failure, fsync blocks from
 * time 100 and the nodes are dead at time 400.
 */
class UnsavedWritesTest {
    private static final List<Node> NODES = List.of(new Node("n1"), new Node("n2"));

    private final UnsavedWrites unsaved = new UnsavedWrites();

    @Test
    void detectsWriteAcknowledgedWithoutFsync() {
        powerFails(400, NODES, 7);

        assertThat(check("put", 150, 200, Type.OK).orElseThrow().reason())
                .contains("while fsync was blocked on all nodes");
    }

    @ParameterizedTest
    @CsvSource({
        "put, 90, 200, OK", // it may have been synced in time
        "put, 150, 450, OK", // a restarted node may have applied it
        "put, 150, 200, INFO",
        "delete, 150, 200, OK" // there may have been nothing to delete
    })
    void acceptsWriteThatMayBeDurable(String f, long invokedAt, long completedAt, Type outcome) {
        powerFails(400, NODES, 7);
        powerFails(500, NODES, 7); // the fault is verified a second time

        assertThat(check(f, invokedAt, completedAt, outcome)).isEmpty();
    }

    @Test
    void acceptsWriteWhenOneNodeKeptPower() {
        powerFails(400, NODES.subList(0, 1), 7);

        assertThat(check("put", 150, 200, Type.OK)).isEmpty();
    }

    @Test
    void acceptsWriteWhenNodeWasAdded() {
        PlannedFault grow = new PlannedFault(2, Duration.ZERO, Duration.ZERO, "membership", "grow", 0, Map.of());
        unsaved.record(
                new FaultEvent(grow, List.of(Effect.CHANGES_MEMBERS), 0, "grow", List.of(), new FaultEvent.Planned()),
                0);
        powerFails(400, NODES, 7);

        assertThat(check("put", 150, 200, Type.OK)).isEmpty();
    }

    @Test
    void acceptsWriteWhenOneNodeLostNoBytes() {
        powerFails(400, NODES, 0);

        assertThat(check("put", 150, 200, Type.OK)).isEmpty();
    }

    private void powerFails(long verifiedAt, List<Node> nodes, long lostByN2) {
        Map<String, Object> measures = Map.of("n1", 7L, "n2", lostByN2, Verification.UNSYNCED_FOR, verifiedAt - 100);
        unsaved.record(
                new FaultEvent(
                        PlannedFault.DEFAULTS, verifiedAt, "power", nodes, new FaultEvent.Evidence(true, "", measures)),
                0);
    }

    private Optional<CheckResult> check(String f, long invokedAt, long completedAt, Type outcome) {
        return unsaved.findViolation(
                History.of(List.of(
                        new Operation(0, invokedAt, 0, Type.INVOKE, f, null, 1L, null),
                        new Operation(1, completedAt, 0, outcome, f, null, 1L, null))),
                NODES);
    }
}
