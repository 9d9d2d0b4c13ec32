package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.replica.ReplicaStates;
import io.schism.checkers.spi.replica.ReplicaStates.Reported;
import io.schism.checkers.store.StoreChecker;
import io.schism.core.spi.verdict.CheckedRun;
import io.schism.nemesis.Verification;
import io.schism.results.RoleChange;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.NodeEvent;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In these runs, n2 loses its power at second 30, and a stale read follows at second 41. */
class SkippedSnapshotTest extends RecognitionFixture {
    private static final String BUG = "etcd-skipped-snapshot";
    private static final String SNAPSHOT = "member/snap/0a.snap.db";

    @ParameterizedTest
    @CsvSource({
        "member/snap/0a.snap.db, 1, etcd-skipped-snapshot",
        "member/snap/0a.snap.db, 0, none",
        "member/snap/db.tmp.1, 1, none"
    })
    void explainsOnlyReadsFromTheMemberThatLostAnInstalledSnapshot(String renamed, int reader, String expected) {
        script(renamed, reader);

        assertThat(outcome("etcd", ETCD)).isEqualTo(expected);
    }

    @Test
    void isAtBestUnknownBecauseTheDamagedMemberWasNotChecked() {
        script(SNAPSHOT, 1);
        CheckedRun run = checkedRun("etcd", ETCD);

        Result verdict = run.decide(shippedBaseline(), problem -> {});

        assertThat(verdict.rejected()).isEmpty();
        assertThat(verdict.verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({"1, 1 wrong-response etcd-skipped-snapshot", "0, 1 wrong-response"})
    void explainsOnlyTheDamagedMembersResponsesIfTheHistoryCannotBeLoaded(int reader, String expected) {
        powerFailure(SNAPSHOT);
        checker = new StoreChecker();
        create("a", 25, 2);
        call(null, reader, 41, "get", Map.of("key", "a"), Map.of("at", 2L, "count", 0L, "entries", List.of()));
        excerpt = true;
        storage = whole -> (from, to, consumer) -> {};

        assertThat(failures("etcd", ETCD)).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"replicas-diverged, n2, true", "replicas-diverged, n3, false", "failed-restart, n2, false"})
    void explainsOnlyADivergenceOfTheDamagedMember(String anomaly, String node, boolean known) {
        script(SNAPSHOT, 1);
        Evidence evidence =
                new Evidence(Anomaly.of(anomaly), "", "", List.of(), Map.of(), null).withNodes(List.of(node, "n1"));

        assertThat(bugOf(record("etcd", ETCD), evidence)).isEqualTo(known ? BUG : "");
    }

    @ParameterizedTest
    @CsvSource({
        "a, b, a, '', true",
        "a, a, b, '', false",
        "a, b, c, '', false",
        "a, b, a, n2, false",
        "a, b, b, n3, true"
    })
    void requiresTheIntactMembersToAgree(String n1, String n2, String n3, String installs, boolean known) {
        script(SNAPSHOT, 1);
        roles.add(role(installs.equals("n3") ? "n2" : "n1", 33, RoleChange.Role.LEADER, 4));
        logged(installs, NodeEvent.Kind.SNAPSHOT_INSTALLED, 35);
        ReplicaStates states = new ReplicaStates(
                List.of(new Reported("n1", n1, true), new Reported("n2", n2, true), new Reported("n3", n3, true)));
        Evidence evidence = new Evidence(Anomaly.REPLICAS_DIVERGED, "", "", List.of(), states, null).withNodes(NODES);

        assertThat(bugOf(record("etcd", ETCD), evidence)).isEqualTo(known ? BUG : "");
    }

    @Test
    void explainsNoReadAfterTheNextSnapshot() {
        powerFailure(SNAPSHOT);
        call("k", 0, 2, "write", 1L, 1L);
        call("k", 0, 25, "write", 2L, 2L);
        call("k", 1, 50, "read", null, 1L);
        assertThat(outcome("etcd", ETCD)).isEqualTo(BUG);

        logged("n2", NodeEvent.Kind.SNAPSHOT_INSTALLED, 35);
        assertThat(outcome("etcd", ETCD)).isEqualTo("none");
    }

    private void script(String renamed, int reader) {
        powerFailure(renamed);
        call("k", 0, 2, "write", 1L, 1L);
        call("k", 0, 25, "write", 2L, 2L);
        call("k", reader, 41, "read", null, 1L);
    }

    private void powerFailure(String renamed) {
        Map<String, Object> loss =
                Map.of(Verification.UNDONE, Map.of("n2", List.of("rename of " + renamed + " to member/snap/db")));
        List<String> node = List.of("n2");
        faults.add(new FaultPeriod(
                1,
                "power",
                "one",
                StoredEffects.byName("power", "one"),
                "",
                new FaultPeriod.Reach(node, node, List.of()),
                new FaultPeriod.Timing(null, nanos(30), nanos(31), null, 0),
                new FaultPeriod.MeasuredEffect(true, "", loss),
                ""));
    }
}
