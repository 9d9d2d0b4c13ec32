package io.schism.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.nemesis.Proof;
import io.schism.nemesis.run.FaultEvent;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.nemesis.target.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In these tests, fsync blocks from time 100 and the nodes are dead at time 400. */
class UnsavedWritesTest {
    private static final List<Node> NODES = List.of(new Node("n1"), new Node("n2"));

    private final UnsavedWrites unsaved = new UnsavedWrites();

    @Test
    void convictsAWriteThatWasAcknowledgedWithoutAnySync() {
        powerFails(400, NODES, 7);

        assertThat(judged("put", 150, 200, Type.OK).orElseThrow().reason())
                .contains("while fsync was blocked on all nodes");
    }

    @ParameterizedTest
    @CsvSource({
        "put, 90, 200, OK", // it may have been synced in time
        "put, 150, 450, OK", // a restarted node may have applied it
        "put, 150, 200, INFO",
        "delete, 150, 200, OK" // there may have been nothing to delete
    })
    void convictsNoWriteThatMayBeSafe(String f, long sent, long ended, Type outcome) {
        powerFails(400, NODES, 7);
        powerFails(500, NODES, 7); // the fault is verified a second time

        assertThat(judged(f, sent, ended, outcome)).isEmpty();
    }

    @Test
    void aNodeThatKeptItsPowerMayHaveTheWrite() {
        powerFails(400, NODES.subList(0, 1), 7);

        assertThat(judged("put", 150, 200, Type.OK)).isEmpty();
    }

    @Test
    void aNodeThatWasAddedMayHaveTheWrite() {
        PlannedFault grow = new PlannedFault(2, Duration.ZERO, Duration.ZERO, "membership", "grow", 0, Map.of());
        unsaved.note(new FaultEvent(grow, 0, "grow", List.of(), new FaultEvent.Planned(grow)));
        powerFails(400, NODES, 7);

        assertThat(judged("put", 150, 200, Type.OK)).isEmpty();
    }

    @Test
    void aNodeThatLostNothingMayKeepItsDataElsewhere() {
        powerFails(400, NODES, 0);

        assertThat(judged("put", 150, 200, Type.OK)).isEmpty();
    }

    private void powerFails(long proved, List<Node> nodes, long lostByN2) {
        Map<String, Object> measures = Map.of("n1", 7L, "n2", lostByN2, Proof.UNSYNCED_FOR, proved - 100);
        unsaved.note(new FaultEvent(
                PlannedFault.USUAL, proved, "power", nodes, new FaultEvent.Evidence(true, "", measures)));
    }

    private Optional<CheckResult> judged(String f, long sent, long ended, Type outcome) {
        return unsaved.in(
                History.of(List.of(
                        new Operation(0, sent, 0, Type.INVOKE, f, null, 1L, null),
                        new Operation(1, ended, 0, outcome, f, null, 1L, null))),
                NODES);
    }
}
