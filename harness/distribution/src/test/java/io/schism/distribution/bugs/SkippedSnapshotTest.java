package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.bugs.KnownBugs;
import io.schism.api.bugs.Violation;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.FaultPeriod;
import io.schism.nemesis.Verification;
import io.schism.results.NodeEvent;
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
        Map<String, Object> states = Map.of("n1", n1, "n2", n2, "n3", n3);
        Violation violation = new Violation(
                record("etcd", ETCD),
                new Evidence("replicas-diverged", "", "", List.of(), states, null),
                Optional::empty);

        assertThat(KnownBugs.of(PLUGINS.system("etcd")).recognizableBugs())
                .filteredOn(bug -> bug.id().equals(BUG))
                .extracting(bug -> bug.signature().symptom().resembles(violation))
                .containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"20, false", "33, true", "60, false"})
    void explainsDivergedViewsOnlyWhileTheMemberHasItsOldData(int second, boolean expected) {
        record Views(long time, String subject, Map<String, String> states) {}
        script(SNAPSHOT, 29, 1);
        logged("n2", NodeEvent.Kind.SNAPSHOT_INSTALLED, 35);
        Views views = new Views(nanos(second), "user root", Map.of("n1", "a", "n2", "b", "n3", "a"));
        Violation violation = new Violation(
                record("etcd", ETCD), new Evidence("views-diverged", "", "", List.of(), views, null), Optional::empty);

        assertThat(KnownBugs.of(PLUGINS.system("etcd")).recognizableBugs())
                .filteredOn(bug -> bug.id().equals(BUG))
                .extracting(bug -> bug.signature().symptom().resembles(violation))
                .containsExactly(expected);
    }

    private void script(String renamed, int installed, int reader) {
        logged("n2", NodeEvent.Kind.SNAPSHOT_INSTALLED, installed);
        Map<String, Object> loss =
                Map.of(Verification.UNDONE, Map.of("n2", List.of("rename of " + renamed + " to member/snap/db")));
        List<String> node = List.of("n2");
        faults.add(new FaultPeriod(
                1, "power", "one", "", node, null, nanos(30), nanos(31), true, "", "", null, node, List.of(), loss, 0));
        call("k", 0, 2, "write", 1L, 1L);
        call("k", 0, 25, "write", 2L, 2L);
        call("k", reader, 41, "read", null, 1L);
    }
}
