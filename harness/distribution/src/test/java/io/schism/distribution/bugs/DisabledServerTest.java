package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.SystemFailure;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.Verification;
import io.schism.results.RoleChange;
import io.schism.results.spi.run.Incident;
import io.schism.results.spi.run.NodeEvent;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server of Ratis that exits or stalls is a known bug only with all of that bug's evidence. */
final class DisabledServerTest extends RecognitionFixture {
    @ParameterizedTest
    @CsvSource({
        "n2, g/sm/snapshot.1_9, java.io.EOFException, true",
        "n1, g/sm/snapshot.1_9, java.io.EOFException, false",
        "n2, g/current/log_1-9, java.io.EOFException, false",
        "n2, g/sm/snapshot.1_9, java.lang.IllegalStateException, false"
    })
    void anUnreadableSnapshotMustHaveLostDataOnThatNode(String node, String file, String error, boolean known) {
        Map<String, Object> lost = Map.of(Verification.LOST_FILES, Map.of(node, List.of(file)));
        faults.add(new FaultPeriod(
                1,
                "scripted",
                "",
                "",
                new FaultPeriod.Reach(NODES, NODES, List.of()),
                new FaultPeriod.Timing(null, nanos(30), nanos(31), null, 0),
                new FaultPeriod.MeasuredEffect(true, "", lost),
                ""));
        fail(
                SystemFailure.FAILED_RESTART,
                Incident.NodeFacts.exited(1).withErrors(List.of(new Incident.LoggedError(error, false))));

        assertThat(outcome("ratis", RATIS)).isEqualTo(known ? "ratis-unsynced-snapshot" : "none");
    }

    @ParameterizedTest
    @CsvSource({
        "per-node, n2, 0, ratis-stuck-first-leader",
        "per-node, n1, 0, none",
        "per-node, n2, 7, none",
        "common, n2, 0, none"
    })
    void aStallIsNewWhileTheNodesWorkAroundTheKnownOnes(String bootstrap, String first, long applied, String expected) {
        roles.add(0, role(first, 0.5, RoleChange.Role.LEADER, 1));
        fail(SystemFailure.NO_PROGRESS, Incident.NodeFacts.stuck(applied, null));

        assertThat(outcome("ratis", Map.of("version", "3.3.0", "bootstrap", bootstrap)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"n2, 2, ratis-stuck-after-snapshot", "n1, 2, none", "n2, -200, none"})
    void aStallMustFollowASnapshotOfThatNode(String node, int second, String expected) {
        logged(node, NodeEvent.Kind.SNAPSHOT_INSTALLED, second);
        fail(SystemFailure.NO_PROGRESS, Incident.NodeFacts.stuck(9L, "snapshot-9"));
        assertThat(outcome("ratis", Map.of("version", "3.3.0", "snapshot-install", "plain", "build", "release")))
                .isEqualTo(expected);
    }

    private void fail(SystemFailure kind, Incident.NodeFacts facts) {
        others = List.of(resultWith(new Incident.Failed(
                        nanos(33), kind, "scripted", List.of("n2"), "", facts, List.of("at ReplicatedStore.load(File)"))
                .evidence()));
    }
}
