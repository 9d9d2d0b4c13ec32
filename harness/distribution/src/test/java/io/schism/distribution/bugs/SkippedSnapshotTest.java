package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.bugs.KnownBugs;
import io.schism.api.bugs.Violation;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.spi.replica.ReplicaStates;
import io.schism.checkers.spi.replica.ReplicaStates.Reported;
import io.schism.checkers.store.StoreChecker;
import io.schism.core.spi.verdict.CheckedRun;
import io.schism.core.spi.verdict.RunVerdict;
import io.schism.nemesis.Verification;
import io.schism.results.NodeEvent;
import io.schism.results.RoleChange.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In these runs, n2 loses its power at second 30, and a stale read follows at second 41. */
class SkippedSnapshotTest extends RecognitionFixture {
    private static final String BUG = "etcd-skipped-snapshot";
    private static final String SNAPSHOT = "member/snap/0a.snap.db";

    @ParameterizedTest
    @CsvSource({
        "member/snap/0a.snap.db, 29, 1, etcd-skipped-snapshot",
        "member/snap/0a.snap.db, 29, 0, none",
        "member/snap/0a.snap.db, 10, 1, none",
        "member/snap/db.tmp.1, 29, 1, none"
    })
    void explainsOnlyReadsFromTheMemberThatLostAnInstalledSnapshot(
            String renamed, int installed, int reader, String expected) {
        script(renamed, installed, reader);

        assertThat(outcome("etcd", ETCD)).isEqualTo(expected);
    }

    @Test
    void endsWithTheNextSnapshot() {
        script(SNAPSHOT, 29, 1);
        logged("n2", NodeEvent.Kind.SNAPSHOT_INSTALLED, 35);

        assertThat(outcome("etcd", ETCD)).isEqualTo("none");
    }

    @ParameterizedTest
    @CsvSource({"n2, etcd-skipped-snapshot", "n3, none"})
    void spreadsOnlyWithASnapshotFromTheDamagedMember(String leader, String expected) {
        script(SNAPSHOT, 29, 0);
        roles.add(role(leader, 33, Role.LEADER, 9));
        logged("n1", NodeEvent.Kind.SNAPSHOT_INSTALLED, 35);

        assertThat(outcome("etcd", ETCD)).isEqualTo(expected);
    }

    @Test
    void isAtBestUnknownBecauseTheDamagedMemberWasNotChecked() {
        script(SNAPSHOT, 29, 1);
        CheckedRun run = checkedRun("etcd", ETCD);

        RunVerdict verdict = run.verdict(shippedBaseline(), problem -> {});

        assertThat(verdict.rejected()).isEmpty();
        assertThat(verdict.verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({"1, 1 wrong-response etcd-skipped-snapshot", "0, 1 wrong-response"})
    void explainsOnlyTheDamagedMembersResponsesIfTheHistoryCannotBeLoaded(int reader, String expected) {
        powerFailure(SNAPSHOT, 29);
        checker = new StoreChecker();
        create("a", 25, 2);
        call(null, reader, 41, "get", Map.of("key", "a"), Map.of("at", 2L, "count", 0L, "entries", List.of()));
        excerpt = true;
        storage = whole -> (from, to, consumer) -> {};

        assertThat(failures("etcd", ETCD)).containsExactly(expected);
    }

    @Test
    void leavesAStaleReadOfAnIntactMemberUnexplained() {
        script(SNAPSHOT, 29, 1);
        call("k", 2, 42, "read", null, 1L);

        assertThat(failures("etcd", ETCD)).isNotEmpty().noneMatch(failure -> failure.endsWith(BUG));
    }

    @Test
    void explainsWhatTheDamagedMemberMakesAnIntactOneSeemToGetWrong() {
        script(SNAPSHOT, 29, 1);
        operations.subList(operations.size() - 2, operations.size()).clear();
        call("k", 1, 41, "cas", List.of(1L, 3L), List.of(1L, 3L));
        call("k", 0, 42, "read", null, 2L);

        assertThat(outcome("etcd", ETCD)).isEqualTo(BUG);
    }

    @ParameterizedTest
    @CsvSource({
        "a, b, a, false, true",
        "a, a, b, false, false",
        "a, b, c, false, false",
        "a, b, a, true, true",
        "a after the run, b after the run, a after the run, false, true",
        "a after the run, b after the run, a after the run, true, false"
    })
    void explainsADivergenceOnlyOfTheDamagedMember(
            String n1, String n2, String n3, boolean repaired, boolean expected) {
        script(SNAPSHOT, 29, 1);
        if (repaired) {
            logged("n2", NodeEvent.Kind.SNAPSHOT_INSTALLED, 35);
        }
        ReplicaStates states = new ReplicaStates(List.of(hash("n1", n1), hash("n2", n2), hash("n3", n3)));

        assertThat(explains(new Evidence(Anomaly.REPLICAS_DIVERGED, "", "", List.of(), states, null)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"20, false", "33, true", "60, false"})
    void explainsDivergedViewsOnlyWhileTheMemberHasItsOldData(int second, boolean expected) {
        record Views(long time, String subject, Map<String, String> states) {}
        script(SNAPSHOT, 29, 1);
        logged("n2", NodeEvent.Kind.SNAPSHOT_INSTALLED, 35);
        Views views = new Views(nanos(second), "user root", Map.of("n1", "a", "n2", "b", "n3", "a"));

        assertThat(explains(new Evidence(Anomaly.of("views-diverged"), "", "", List.of(), views, null)))
                .isEqualTo(expected);
    }

    private boolean explains(Evidence evidence) {
        return KnownBugs.of(PLUGINS.system("etcd")).recognizableBugs().stream()
                .filter(bug -> bug.id().equals(BUG))
                .findFirst()
                .orElseThrow()
                .signature()
                .symptom()
                .resembles(new Violation(record("etcd", ETCD), evidence, Optional::empty));
    }

    private void script(String renamed, int installed, int reader) {
        powerFailure(renamed, installed);
        call("k", 0, 2, "write", 1L, 1L);
        call("k", 0, 25, "write", 2L, 2L);
        call("k", reader, 41, "read", null, 1L);
    }

    private void powerFailure(String renamed, int installed) {
        logged("n2", NodeEvent.Kind.SNAPSHOT_INSTALLED, installed);
        Map<String, Object> loss =
                Map.of(Verification.UNDONE, Map.of("n2", List.of("rename of " + renamed + " to member/snap/db")));
        List<String> node = List.of("n2");
        faults.add(new FaultPeriod(
                1, "power", "one", "", node, null, nanos(30), nanos(31), true, "", "", null, node, List.of(), loss, 0));
    }

    private static Reported hash(String node, String text) {
        return new Reported(node, text.substring(0, 1), text.endsWith(" after the run"));
    }
}
