package io.schism.results.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.nemesis.target.Link;
import io.schism.results.FaultWindow;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import io.schism.results.RunInfo;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Each rule on a small run that has the situation, and on one that lacks a part of it. Process 0 talks to n1, 1 to n2, 2 to n3. */
class ExposuresTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final RunInfo INFO =
            new RunInfo("w", "s", "local", NODES, 3, 1, Instant.EPOCH, null, List.of(), Map.of(), Map.of());
    private static final List<Link> TO_N3 = List.of(new Link("n1", "n3"), new Link("n2", "n3"));

    private final List<Operation> operations = new ArrayList<>();
    private final List<FaultWindow> faults = new ArrayList<>();
    private final List<RoleChange> roles = new ArrayList<>();
    private @Nullable Long snapshots;

    /** n3 leads until 12 s, n1 from 10 s on. */
    private void leaderIsDeposed() {
        roles.add(new RoleChange("n3", 0, 0, Role.LEADER, 2));
        roles.add(new RoleChange("n1", nanos(10), nanos(10), Role.LEADER, 3));
        roles.add(new RoleChange("n3", nanos(12), nanos(12), Role.FOLLOWER, 3));
    }

    @Test
    void countsReadsThatADeposedLeaderGot() {
        leaderIsDeposed();
        call(2, 11, 11.1, "read", Type.OK);
        call(2, 8, 9, "read", Type.OK); // it was still the only one
        call(0, 11, 11.1, "read", Type.OK); // at the new leader
        call(2, 13, 13.1, "read", Type.OK); // it knew of the new one

        assertThat(times("reads at a deposed leader")).isEqualTo(1);
        assertThat(times("leaders deposed without knowing it")).isEqualTo(1);
        assertThat(times("changes of leader")).isEqualTo(1);
    }

    @Test
    void countsReadsOfAPausedLeaderOnlyWhenItWokeUpInTime() {
        leaderIsDeposed();
        faults.add(fault("pause", 5, 12, List.of("n3"), List.of()));
        call(2, 10.5, 11, "read", Type.FAIL); // given up before it woke up
        assertThat(times("reads at a deposed leader")).isZero();

        call(2, 11.5, 12.1, "read", Type.OK);
        assertThat(times("reads at a deposed leader")).isEqualTo(1);
    }

    /** The kill took from 9 s to 13 s and was not proven, so the old leader may have been dead when the new one came. */
    @Test
    void countsNoReadOfALeaderThatMayHaveBeenDead() {
        leaderIsDeposed();
        call(2, 11, 11.1, "read", Type.FAIL);
        faults.add(new FaultWindow(
                1, "kill", "", "", NODES, null, nanos(13), null, false, "", "", 4000.0, List.of("n3"), List.of()));

        assertThat(times("reads at a deposed leader")).isZero();
        assertThat(times("leaders deposed without knowing it")).isZero();
    }

    @Test
    void countsNoReadThatWasHeldOnItsWayToTheDeposedLeader() {
        leaderIsDeposed();
        faults.add(fault("partition", 5, 14, List.of(), List.of(new Link("clients", "n3"))));
        call(2, 11, 11.1, "read", Type.FAIL);

        assertThat(times("reads at a deposed leader")).isZero();
    }

    @Test
    void countsWritesInFlightAtAChangeOfLeader() {
        leaderIsDeposed();
        call(0, 9.9, 10.1, "write", Type.INFO);
        call(0, 9.9, 10.1, "read", Type.OK);
        call(1, 10.1, 10.2, "put", Type.OK);

        assertThat(times("writes in flight at a change of leader")).isEqualTo(1);
        assertThat(times("writes without a known outcome")).isEqualTo(1);
    }

    @Test
    void countsReadsAtANodeThatCannotKnowTheNewestWrite() {
        faults.add(fault("partition", 5, 9, List.of(), TO_N3));
        call(2, 5.1, 5.2, "read", Type.OK); // nothing was written yet
        call(0, 6, 6.1, "write", Type.OK);
        call(1, 7, 7.1, "read", Type.OK); // this node is not cut off
        assertThat(times("reads at a node that lacked newer writes")).isZero();

        call(2, 7, 7.1, "read", Type.FAIL);
        assertThat(times("reads at a node that lacked newer writes")).isEqualTo(1);

        faults.set(0, fault("partition", 5, 9, List.of(), TO_N3.subList(0, 1)));
        assertThat(times("reads at a node that lacked newer writes")).isZero();
    }

    @Test
    void anAnswerOfANodeThatIsCutOffIsANearMiss() {
        faults.add(fault("partition", 5, 9, List.of(), TO_N3));
        call(2, 4.9, 5.1, "read", Type.OK); // it may have asked the others in time
        call(2, 6, 8.9, "read", Type.OK); // the cut may be over
        call(2, 6, 7, "read", Type.FAIL);
        call(2, 6, 6.1, "get", Type.OK, Map.of("serializable", true));
        call(1, 6, 6.1, "read", Type.OK); // this node has a majority
        assertThat(NearMisses.since(0, INFO, faults, history())).isFalse();

        call(2, 6, 6.1, "read", Type.OK);
        assertThat(NearMisses.since(0, INFO, faults, history())).isTrue();
        assertThat(NearMisses.since(nanos(10), INFO, faults, history())).isFalse();

        faults.set(0, fault("partition", 5, 9, List.of(), TO_N3.subList(0, 1)));
        assertThat(NearMisses.since(0, INFO, faults, history())).isFalse();
    }

    @Test
    void countsWritesThatAPowerFailureCouldHaveTaken() {
        call(0, 3, 3.1, "write", Type.OK); // long before
        call(0, 4.8, 4.9, "write", Type.OK);
        call(0, 4.9, 5.4, "write", Type.INFO); // nobody was promised anything
        faults.add(fault("kill", 5, 6, NODES, List.of()));
        assertThat(times("writes acknowledged just before a power failure")).isZero();

        faults.add(fault("power", 5, 6, NODES, List.of()));
        assertThat(times("writes acknowledged just before a power failure")).isEqualTo(1);
    }

    @Test
    void countsLeasesThatALaterLeaderRenewed() {
        leaderIsDeposed();
        lease("grant", 1, 1);
        lease("renew", 9, 1);
        lease("grant", 11, 2);
        lease("renew", 12, 2);
        assertThat(times("leases older than the leader")).isZero();

        lease("renew", 11, 1);
        lease("renew", 12, 1);
        assertThat(times("leases older than the leader")).isEqualTo(1);
    }

    @Test
    void countsWatchesThatWentOnAfterAGap() {
        changes(1, Type.OK);
        changes(2, Type.OK);
        assertThat(times("resumptions of a watch after a gap")).isZero();

        changes(3, Type.FAIL);
        changes(4, Type.FAIL);
        changes(5, Type.OK);
        changes(6, Type.OK);
        assertThat(times("resumptions of a watch after a gap")).isEqualTo(1);
    }

    @Test
    void countsWhatNodesAnsweredRightAfterARestart() {
        faults.add(fault("kill", 5, 9, List.of("n2"), List.of()));
        call(1, 9.1, 9.5, "read", Type.OK);
        call(1, 11, 11.1, "read", Type.OK);
        call(0, 9.1, 9.5, "read", Type.OK);
        assertThat(times("answers in the second after a restart")).isEqualTo(1);

        faults.set(0, fault("pause", 5, 9, List.of("n2"), List.of()));
        assertThat(times("answers in the second after a restart")).isZero();
        assertThat(times("answers in the second after a pause")).isEqualTo(1);
    }

    @Test
    void tellsWhenAllOrMostNodesWereDown() {
        faults.add(fault("kill", 5, 9, List.of("n1"), List.of()));
        call(0, 7, 7.1, "write", Type.FAIL);
        assertThat(times("writes sent while most nodes were down")).isZero();

        faults.add(fault("kill", 6, 8, List.of("n2"), List.of()));
        assertThat(times("writes sent while most nodes were down")).isEqualTo(1);
        assertThat(times("stops of all nodes at once")).isZero();

        faults.add(fault("power", 7.5, 8, List.of("n3"), List.of()));
        assertThat(times("stops of all nodes at once")).isEqualTo(1);
    }

    @Test
    void countsFaultsThatWereProven() {
        for (String family : List.of("membership", "clock", "disk", "packet", "wipe", "upgrade", "restore")) {
            faults.add(fault(family, 5, 9, List.of(), List.of()));
        }
        Map<String, @Nullable Object> counted = check().details();
        assertThat(counted)
                .containsEntry("changes of members", 1L)
                .containsEntry("clocks set wrong", 1L)
                .containsEntry("disks that failed or were slow", 1L)
                .containsEntry("disturbances of single packets", 1L)
                .containsEntry("nodes that lost all data", 1L)
                .containsEntry("changes of version", 1L)
                .containsEntry("restorations from a snapshot", 1L);

        faults.replaceAll(fault -> new FaultWindow(
                1, fault.fault(), "", "", List.of(), null, 5L, 9L, false, "", "", null, List.of(), List.of()));
        assertThat(check().details()).containsEntry("changes of members", 0L).containsEntry("clocks set wrong", 0L);
    }

    @Test
    void neverSaysNeverOfWhatItCannotSee() {
        assertThat(check().reason())
                .contains("cannot be seen: reads at a deposed leader")
                .contains("snapshots");

        snapshots = 0L;
        leaderIsDeposed();
        assertThat(check().reason())
                .startsWith("1 change of leader, 1 leader deposed without knowing it; never: reads at a deposed leader")
                .doesNotContain("cannot be seen");
    }

    private long times(String situation) {
        Object times = check().details().get(situation);
        assertThat(times).as(situation).isInstanceOf(Long.class);
        return (Long) times;
    }

    private History history() {
        List<Operation> ordered = new ArrayList<>(operations);
        ordered.sort((a, b) -> Long.compare(a.time(), b.time()));
        ordered.add(new Operation(0, nanos(30), 0, Type.INVOKE, "end", null, null, null));
        return History.of(ordered);
    }

    private CheckResult check() {
        CheckResult result = new Exposures(INFO, faults, roles, snapshots).check(history(), Budget.ofDefaults());
        assertThat(result.verdict()).isEqualTo(Verdict.VALID);
        return result;
    }

    private void call(int process, double from, double to, String f, Type end) {
        call(process, from, to, f, end, 1L);
    }

    private void lease(String f, double at, long lease) {
        call(0, at, at + 0.1, f, Type.OK, Map.of("lease", lease));
    }

    private void changes(double at, Type end) {
        call(1, at, at + 0.1, "changes", end, Map.of("changes", List.of(List.of("k", 1L))));
    }

    private void call(int process, double from, double to, String f, Type end, Object value) {
        // A process of its own for each call, on the same node, so that calls may overlap.
        int own = process + 3 * operations.size();
        operations.add(new Operation(0, nanos(from), own, Type.INVOKE, f, null, value, null));
        operations.add(new Operation(0, nanos(to), own, end, f, null, value, null));
    }

    private static FaultWindow fault(String family, double from, double to, List<String> down, List<Link> cut) {
        return new FaultWindow(
                1, family, "", family, down, null, nanos(from), nanos(to), true, "", "", null, down, cut);
    }

    private static long nanos(double seconds) {
        return Math.round(seconds * 1e9);
    }
}
