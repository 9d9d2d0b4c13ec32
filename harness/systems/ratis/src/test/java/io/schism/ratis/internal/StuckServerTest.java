package io.schism.ratis.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.bugs.Violation;
import io.schism.checkers.Evidence;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.history.History;
import io.schism.nemesis.Verification;
import io.schism.results.Incident;
import io.schism.results.Incident.LoggedError;
import io.schism.results.RoleChange;
import io.schism.results.RunInfo;
import io.schism.results.RunRecord;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StuckServerTest {
    @ParameterizedTest
    @CsvSource({
        "AFTER_SNAPSHOT, n2, 40, snapshot-40, true",
        "AFTER_SNAPSHOT, n2, 41, snapshot-40, false",
        "AFTER_SNAPSHOT, n2, 40, none, false",
        "FIRST_LEADER, n1, 0, none, true",
        "FIRST_LEADER, n1, 40, none, false",
        "FIRST_LEADER, n2, 0, none, false"
    })
    void explainsOnlyAServerThatStoppedAtTheKnownPoint(
            StuckServer symptom, String node, long applied, String snapshot, boolean expected) {
        assertThat(symptom.resembles(stall(node, applied, snapshot, List.of()))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "n2, g/sm/snapshot.1_40, java.io.EOFException, true",
        "n2, g/sm/snapshot.1_40, java.lang.IllegalStateException, false",
        "n2, g/other/snapshot.1_40, java.io.EOFException, false",
        "n2, g/current/log_inprogress_41, java.io.EOFException, false",
        "n3, g/sm/snapshot.1_40, java.io.EOFException, false"
    })
    void matchesOnlyIfTheServerCannotReadASnapshotThatLostData(
            String node, String file, String error, boolean expected) {
        assertThat(blamesLostSnapshot(error, "ReplicatedStore.load", dataLoss(node, file)))
                .isEqualTo(expected);
    }

    @Test
    void doesNotBlameALostSnapshotForAnotherFileOrAfterTheServerWasReplaced() {
        FaultPeriod dataLoss = dataLoss("n2", "g/sm/snapshot.1_40");
        FaultPeriod shrink = new FaultPeriod(
                2,
                "membership",
                "shrink",
                "",
                List.of("n2"),
                null,
                7L,
                8L,
                true,
                "",
                "",
                null,
                List.of(),
                List.of(),
                Map.of(),
                0);

        assertThat(blamesLostSnapshot("java.io.EOFException", "LogSegment.loadSegment", dataLoss))
                .isFalse();
        assertThat(blamesLostSnapshot("java.io.EOFException", "ReplicatedStore.load", dataLoss, shrink))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "FAILED_TAKEOVER, no leader, false, IllegalStateException: Found duplicated element n4, true",
        "FAILED_TAKEOVER, member, false, IllegalStateException: Found duplicated element n4, false",
        "FAILED_TAKEOVER, no leader, true, IllegalStateException: closed, false",
        "REFUSED_VOTES, no leader, true, ServerNotReadyException: n4 is not in [RUNNING]: current state is STARTING, true",
        "REFUSED_VOTES, no leader, false, ServerNotReadyException: n4 is not in [RUNNING]: current state is STARTING, false",
        "REFUSED_VOTES, cluster, true, ServerNotReadyException: n4 is not in [RUNNING]: current state is STARTING, false"
    })
    void explainsALeaderlessGroupOnlyWithTheExceptionOfTheBug(
            StuckServer symptom, String signature, boolean duringHeal, String logged, boolean expected) {
        Evidence stall = new Incident.Failed(
                        9,
                        SystemFailure.NO_PROGRESS,
                        signature,
                        List.of("n1"),
                        "",
                        Incident.NodeFacts.NONE.withErrors(List.of(new LoggedError(logged, duringHeal))),
                        List.of())
                .evidence();

        assertThat(symptom.resembles(violation(stall, List.of()))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"n3, 1, true", "n3, 2, false", "n1, 1, false"})
    void doesNotExplainEveryMisplacedEntry(String node, int term, boolean expected) {
        String logged = "IllegalStateException: lastWrittenIndex == 21, entry == term: " + term;
        Evidence stall = new Incident.Failed(
                        9,
                        SystemFailure.NO_PROGRESS,
                        "member",
                        List.of(node),
                        "",
                        Incident.NodeFacts.NONE.withErrors(List.of(new LoggedError(logged, false))),
                        List.of())
                .evidence();

        assertThat(StuckServer.CLOSED_ON_OLD_ENTRY.resembles(violation(stall, List.of())))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"member, 11, true", "member, 7, false", "cluster, 11, false"})
    void blamesASnapshotOnlyIfTheLogOfAClosedMemberEndsWithIt(String signature, int snapshot, boolean expected) {
        Evidence stall = new Incident.Failed(
                        9,
                        SystemFailure.NO_PROGRESS,
                        signature,
                        List.of("n2"),
                        "",
                        Incident.NodeFacts.stuckInLockStep((long) snapshot)
                                .withErrors(List.of(new LoggedError(
                                        "IllegalStateException: lastWrittenIndex == 10, entry == term: 3", false))),
                        List.of())
                .evidence();

        assertThat(StuckServer.CLOSED_AFTER_SNAPSHOT.resembles(violation(stall, List.of())))
                .isEqualTo(expected);
    }

    private static boolean blamesLostSnapshot(String error, String method, FaultPeriod... faults) {
        Evidence exit = new Incident.Failed(
                        9,
                        SystemFailure.FAILED_RESTART,
                        error,
                        List.of("n2"),
                        "",
                        Incident.NodeFacts.exited(1).withErrors(List.of(new LoggedError(error, false))),
                        List.of("at " + method + "(Unknown Source)"))
                .evidence();
        return StuckServer.LOST_SNAPSHOT.resembles(violation(exit, List.of(faults)));
    }

    @ParameterizedTest
    @CsvSource({"g/sm/snapshot.1_20, true", "g/sm/snapshot.1_40, false"})
    void doesNotExplainAStallAfterASnapshotThatLostData(String file, boolean expected) {
        Violation violation = stall("n2", 30, "snapshot-40", List.of(dataLoss("n2", file)));

        assertThat(StuckServer.AFTER_SNAPSHOT.resembles(violation)).isEqualTo(expected);
        assertThat(StuckServer.LOST_SNAPSHOT.resembles(violation)).isFalse();
    }

    private static FaultPeriod dataLoss(String node, String lostFile) {
        Map<String, Object> loss = Map.of(Verification.LOST_FILES, Map.of(node, List.of(lostFile)));
        return new FaultPeriod(
                1,
                "scripted",
                "loss",
                "",
                List.of(node),
                null,
                5L,
                6L,
                true,
                "",
                "",
                null,
                List.of(),
                List.of(),
                loss,
                0);
    }

    private static Violation stall(String node, long applied, String snapshot, List<FaultPeriod> faults) {
        Incident.NodeFacts facts = Incident.NodeFacts.stuck(applied, "successfully install the entire " + snapshot);
        Evidence stall = new Incident.Failed(
                        9, SystemFailure.NO_PROGRESS, "node not ready", List.of(node), "", facts, List.of())
                .evidence();
        return violation(stall, faults);
    }

    private static Violation violation(Evidence evidence, List<FaultPeriod> faults) {
        RunInfo info = new RunInfo(
                "register",
                "ratis",
                "local",
                List.of("n1", "n2", "n3"),
                1,
                1,
                Instant.EPOCH,
                null,
                null,
                List.of(),
                Map.of(),
                Map.of());
        List<RoleChange> roles = List.of(
                new RoleChange("n1", 0, 0, RoleChange.Role.LEADER, 1),
                new RoleChange("n3", 1, 1, RoleChange.Role.CANDIDATE, 1),
                new RoleChange("n2", 1, 1, RoleChange.Role.LEADER, 2));
        RunRecord run = new RunRecord(info, History.of(List.of()), faults, null, List.of(), roles);
        return new Violation(run, evidence, Optional::empty);
    }
}
