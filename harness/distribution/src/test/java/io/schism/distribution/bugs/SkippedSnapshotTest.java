package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.store.StoreChecker;
import io.schism.core.spi.verdict.CheckedRun;
import io.schism.core.spi.verdict.RunVerdict;
import io.schism.nemesis.Verification;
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

        RunVerdict verdict = run.verdict(shippedBaseline(), problem -> {});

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
                1, "power", "one", "", node, null, nanos(30), nanos(31), true, "", "", null, node, List.of(), loss, 0));
    }
}
