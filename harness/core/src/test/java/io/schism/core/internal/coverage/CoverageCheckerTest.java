package io.schism.core.internal.coverage;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.spi.Coverage;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.CoverageSummary;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.run.RunInfo;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests each coverage rule on a run that meets it and on one that narrowly misses it. Processes 0, 1 and 2 use n1, n2
 * and n3.
 */
class CoverageCheckerTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final RunInfo INFO =
            new RunInfo("w", "s", "local", NODES, 3, 1, Instant.EPOCH, null, null, List.of(), Map.of(), Map.of());
    private static final List<Link> TO_N3 = List.of(new Link("n1", "n3"), new Link("n2", "n3"));

    private static final Map<String, Object> RANGE = Map.of("key", "a", "to", "b");

    private final List<Operation> operations = new ArrayList<>();
    private final List<FaultPeriod> faults = new ArrayList<>();
    private final List<RoleChange> roles = new ArrayList<>();
    private @Nullable Long snapshots;

    /** Makes n3 the leader until 12 s, and n1 the leader from 10 s. */
    private void createStaleLeader() {
        roles.add(new RoleChange("n3", 0, 0, Role.LEADER, 2));
        roles.add(new RoleChange("n1", nanos(10), nanos(10), Role.LEADER, 3));
        roles.add(new RoleChange("n3", nanos(12), nanos(12), Role.FOLLOWER, 3));
    }

    @Test
    void countsReadsAtStaleLeader() {
        createStaleLeader();
        call(2, 11, 11.1, "read", Type.OK);
        call(2, 8, 9, "read", Type.OK); // before the new election
        call(0, 11, 11.1, "read", Type.OK); // at the new leader
        call(2, 13, 13.1, "read", Type.OK); // after it stepped down

        assertThat(times(Coverage.STALE_LEADER_READ)).isEqualTo(1);
        assertThat(times(Coverage.STALE_LEADER)).isEqualTo(1);
        assertThat(times(Coverage.LEADER_CHANGE)).isEqualTo(1);
    }

    @Test
    void countsReadsOfAPausedLeaderOnlyWhenItWokeUpInTime() {
        createStaleLeader();
        faults.add(fault("pause", 5, 12, List.of("n3"), List.of()));
        call(2, 10.5, 11, "read", Type.FAIL); // timed out before the leader resumed
        assertThat(times(Coverage.STALE_LEADER_READ)).isZero();

        call(2, 11.5, 12.1, "read", Type.OK);
        assertThat(times(Coverage.STALE_LEADER_READ)).isEqualTo(1);
    }

    /**
     * Injecting the kill of n3 took from 9 s to 13 s and was not verified, so this old leader may already have been
     * dead when n1 was elected.
     */
    @Test
    void countsNoReadOfALeaderThatMayHaveBeenDead() {
        createStaleLeader();
        call(2, 11, 11.1, "read", Type.FAIL);
        faults.add(new FaultPeriod(
                1,
                "kill",
                "",
                StoredEffects.byName("kill", ""),
                "",
                new FaultPeriod.Reach(NODES, List.of("n3"), List.of()),
                new FaultPeriod.Timing(null, nanos(13), null, 4000.0, 0),
                new FaultPeriod.MeasuredEffect(false, "", Map.of()),
                ""));

        assertThat(times(Coverage.STALE_LEADER_READ)).isZero();
        assertThat(times(Coverage.STALE_LEADER)).isZero();
    }

    @Test
    void ignoresReadsThatCannotReachStaleLeader() {
        createStaleLeader();
        faults.add(fault("partition", 5, 14, List.of(), List.of(new Link("clients", "n3"))));
        call(2, 11, 11.1, "read", Type.FAIL);

        assertThat(times(Coverage.STALE_LEADER_READ)).isZero();
    }

    @Test
    void countsWritesInFlightAtAChangeOfLeader() {
        createStaleLeader();
        call(0, 9.9, 10.1, "write", Type.INFO);
        call(0, 9.9, 10.1, "read", Type.OK);
        call(1, 10.1, 10.2, "put", Type.OK);

        assertThat(times(Coverage.WRITE_IN_FLIGHT)).isEqualTo(1);
        assertThat(times(Coverage.INDETERMINATE_WRITE)).isEqualTo(1);
    }

    @Test
    void rejectedWriteIsNotInFlight() {
        createStaleLeader();
        call(0, 9.9, 10.1, "write", Type.FAIL);
        error("not-leader: ask n3");
        call(0, 9.9, 10.1, "write", Type.FAIL);
        error("not applied: no leader");

        assertThat(times(Coverage.WRITE_IN_FLIGHT)).isZero();
    }

    @Test
    void omitsLeasesAndWatchesIfTheWorkloadHasNone() {
        call(0, 1, 2, "write", Type.OK);

        assertThat(check().details())
                .doesNotContainKeys(Coverage.LEASE_ACROSS_LEADERS.id(), Coverage.WATCH_RESUMED.id());
    }

    @Test
    void countsReadsAtANodeThatCannotKnowTheNewestWrite() {
        faults.add(fault("partition", 5, 9, List.of(), TO_N3));
        call(2, 5.1, 5.2, "read", Type.OK); // nothing was written yet
        call(0, 6, 6.1, "write", Type.OK);
        call(1, 7, 7.1, "read", Type.OK); // this node is not partitioned
        assertThat(times(Coverage.ISOLATED_NODE_READ)).isZero();

        call(2, 7, 7.1, "read", Type.FAIL);
        assertThat(times(Coverage.ISOLATED_NODE_READ)).isEqualTo(1);

        faults.set(0, fault("partition", 5, 9, List.of(), TO_N3.subList(0, 1)));
        assertThat(times(Coverage.ISOLATED_NODE_READ)).isZero();
    }

    /** Calls are counted in batches as they age, and a partition that outlasts a batch must still be remembered. */
    @Test
    void countsAcrossBatchesOfALongRun() {
        faults.add(fault("partition", 5, 600, List.of(), TO_N3));
        call(0, 6, 6.1, "write", Type.OK);
        for (int second = 7; second < 1_000; second++) {
            call(2, second, second + 0.1, "read", Type.OK);
        }

        CheckResult result = new CoverageChecker(INFO, faults, roles, snapshots).check(history(), Budget.ofDefaults());

        assertThat(result.details()).containsEntry(Coverage.ISOLATED_NODE_READ.id(), 593L);
    }

    @Test
    void reportsNearMissWhenPartitionedNodeServesRead() {
        faults.add(fault("partition", 5, 9, List.of(), TO_N3));
        call(2, 4.9, 5.1, "read", Type.OK); // may have reached a quorum before the partition
        call(2, 6, 8.9, "read", Type.OK); // the partition may have ended
        call(2, 6, 7, "read", Type.FAIL);
        call(2, 6, 6.1, "get", Type.OK, Map.of("serializable", true));
        call(1, 6, 6.1, "read", Type.OK); // this node has a majority
        assertThat(nearMissSince(0)).isFalse();

        call(2, 6, 6.1, "read", Type.OK);
        assertThat(nearMissSince(0)).isTrue();
        assertThat(nearMissSince(nanos(10))).isFalse();

        faults.set(0, fault("partition", 5, 9, List.of(), TO_N3.subList(0, 1)));
        assertThat(nearMissSince(0)).isFalse();
    }

    @Test
    void countsWritesJustBeforePowerFailure() {
        call(0, 3, 3.1, "write", Type.OK); // long before
        call(0, 4.8, 4.9, "write", Type.OK);
        call(0, 4.9, 5.4, "write", Type.INFO); // not acknowledged
        faults.add(fault("kill", 5, 6, NODES, List.of()));
        assertThat(times(Coverage.WRITE_BEFORE_POWER_FAILURE)).isZero();

        faults.add(fault("power", 5, 6, NODES, List.of()));
        assertThat(times(Coverage.WRITE_BEFORE_POWER_FAILURE)).isEqualTo(1);
    }

    @Test
    void countsLeasesThatALaterLeaderRenewed() {
        createStaleLeader();
        lease("grant", 1, 1);
        lease("renew", 9, 1);
        lease("grant", 11, 2);
        lease("renew", 12, 2);
        assertThat(times(Coverage.LEASE_ACROSS_LEADERS)).isZero();

        lease("renew", 11, 1);
        lease("renew", 12, 1);
        assertThat(times(Coverage.LEASE_ACROSS_LEADERS)).isEqualTo(1);
    }

    @Test
    void countsResumedWatches() {
        changes(1, Type.OK);
        changes(2, Type.OK);
        assertThat(times(Coverage.WATCH_RESUMED)).isZero();

        changes(3, Type.FAIL);
        changes(4, Type.FAIL);
        changes(5, Type.OK);
        changes(6, Type.OK);
        assertThat(times(Coverage.WATCH_RESUMED)).isEqualTo(1);
    }

    @Test
    void countsResponsesJustAfterRestart() {
        faults.add(fault("kill", 5, 9, List.of("n2"), List.of()));
        call(1, 9.1, 9.5, "read", Type.OK);
        call(1, 11, 11.1, "read", Type.OK);
        call(0, 9.1, 9.5, "read", Type.OK);
        assertThat(times(Coverage.RESPONSE_AFTER_RESTART)).isEqualTo(1);

        faults.set(0, fault("pause", 5, 9, List.of("n2"), List.of()));
        assertThat(times(Coverage.RESPONSE_AFTER_RESTART)).isZero();
        assertThat(times(Coverage.RESPONSE_AFTER_PAUSE)).isEqualTo(1);
    }

    @Test
    void countsAPluginsFaultByItsEffect() {
        call(1, 9.1, 9.5, "read", Type.OK);
        faults.add(fault("suspend", List.of(), 5, 9, List.of("n2"), List.of()));
        assertThat(times(Coverage.RESPONSE_AFTER_PAUSE)).isZero();

        faults.set(0, fault("suspend", List.of(Effect.SUSPENDS), 5, 9, List.of("n2"), List.of()));
        assertThat(times(Coverage.RESPONSE_AFTER_PAUSE)).isEqualTo(1);
    }

    @Test
    void countsQuorumLossAndFullClusterStop() {
        faults.add(fault("kill", 5, 9, List.of("n1"), List.of()));
        call(0, 7, 7.1, "write", Type.FAIL);
        assertThat(times(Coverage.WRITE_WITHOUT_QUORUM)).isZero();

        faults.add(fault("kill", 6, 8, List.of("n2"), List.of()));
        assertThat(times(Coverage.WRITE_WITHOUT_QUORUM)).isEqualTo(1);
        assertThat(times(Coverage.FULL_CLUSTER_STOP)).isZero();

        faults.add(fault("power", 7.5, 8, List.of("n3"), List.of()));
        assertThat(times(Coverage.FULL_CLUSTER_STOP)).isEqualTo(1);
    }

    @Test
    void countsOnlyVerifiedFaults() {
        for (String family : List.of("membership", "clock", "disk", "packet", "wipe", "upgrade", "restore")) {
            faults.add(fault(family, 5, 9, List.of(), List.of()));
        }
        Map<String, @Nullable Object> counted = check().details();
        assertThat(counted)
                .containsEntry(Coverage.MEMBERSHIP_CHANGE.id(), 1L)
                .containsEntry(Coverage.CLOCK_FAULT.id(), 1L)
                .containsEntry(Coverage.DISK_FAULT.id(), 1L)
                .containsEntry(Coverage.PACKET_FAULT.id(), 1L)
                .containsEntry(Coverage.NODE_WIPED.id(), 1L)
                .containsEntry(Coverage.VERSION_CHANGE.id(), 1L)
                .containsEntry(Coverage.SNAPSHOT_RESTORE.id(), 1L);

        faults.replaceAll(fault -> new FaultPeriod(
                1,
                fault.family(),
                "",
                StoredEffects.byName(fault.family(), ""),
                "",
                new FaultPeriod.Reach(List.of(), List.of(), List.of()),
                new FaultPeriod.Timing(null, 5L, 9L, null, 0),
                new FaultPeriod.MeasuredEffect(false, "", Map.of()),
                ""));
        assertThat(check().details())
                .containsEntry(Coverage.MEMBERSHIP_CHANGE.id(), 0L)
                .containsEntry(Coverage.CLOCK_FAULT.id(), 0L);
    }

    @Test
    void aSingleNodeMissesNoConditionThatTakesSeveral() {
        RunInfo alone = new RunInfo(
                "w", "s", "local", List.of("n1"), 3, 1, Instant.EPOCH, null, null, List.of(), Map.of(), Map.of());
        roles.add(new RoleChange("n1", 0, 0, Role.LEADER, 2));

        CheckResult result = new CoverageChecker(alone, faults, roles, snapshots).check(history(), Budget.ofDefaults());

        assertThat(Observed.of(CheckResult.compose("run", List.of(result)))
                        .scope()
                        .gaps())
                .map(gap -> Coverage.fromKey(gap.id()).orElseThrow())
                .contains(Coverage.FULL_CLUSTER_STOP)
                .doesNotContain(Coverage.STALE_LEADER, Coverage.LEADER_CHANGE, Coverage.ISOLATED_NODE_READ);
    }

    @Test
    void distinguishesUnobservableFromUncovered() {
        assertThat(check().reason())
                .contains("not observable: reads at a stale leader")
                .contains("snapshots");

        snapshots = 0L;
        createStaleLeader();
        assertThat(check().reason())
                .startsWith("1 leader change, 1 stale leader; not covered: reads at a stale leader")
                .doesNotContain("not observable");
    }

    @Test
    void countsOnlyWritesThatWereOpenWhenTheLeaderDied() {
        roles.add(new RoleChange("n3", 0, 0, Role.LEADER, 2));
        faults.add(fault("kill", 8, 12, List.of("n3"), List.of()));
        roles.add(new RoleChange("n1", nanos(10), nanos(10), Role.LEADER, 3));
        call(0, 7.9, 9, "write", Type.INFO);
        call(0, 8.5, 8.6, "write", Type.INFO); // invoked during the election
        call(2, 7.9, 8.1, "write", Type.FAIL);
        error("not-sent: connection refused");

        assertThat(times(Coverage.WRITE_IN_FLIGHT)).isEqualTo(1);
    }

    @Test
    void reelectionOfTheSameNodeIsNoLeaderChange() {
        roles.add(new RoleChange("n3", 0, 0, Role.LEADER, 2));
        roles.add(new RoleChange("n3", nanos(5), nanos(5), Role.FOLLOWER, 2));
        roles.add(new RoleChange("n3", nanos(6), nanos(6), Role.LEADER, 3));

        assertThat(times(Coverage.LEADER_CHANGE)).isZero();
    }

    @Test
    void hungDiskIsNeitherARestartNorAStop() {
        createStaleLeader();
        faults.add(new FaultPeriod(
                1,
                "disk",
                "hung",
                StoredEffects.byName("disk", "hung"),
                "",
                new FaultPeriod.Reach(NODES, NODES, List.of()),
                new FaultPeriod.Timing(null, nanos(3), nanos(13), null, 0),
                new FaultPeriod.MeasuredEffect(true, "", Map.of()),
                ""));
        call(0, 2.9, 3.1, "write", Type.INFO);
        call(0, 7, 7.1, "write", Type.INFO);
        call(2, 13.1, 13.2, "read", Type.OK);

        assertThat(times(Coverage.DISK_FAULT)).isEqualTo(1);
        assertThat(times(Coverage.RESPONSE_AFTER_RESTART)).isZero();
        assertThat(times(Coverage.FULL_CLUSTER_STOP)).isZero();
        assertThat(times(Coverage.WRITE_WITHOUT_QUORUM)).isZero();
        assertThat(times(Coverage.WRITE_IN_FLIGHT)).isZero();
    }

    @Test
    void restartFaultStartsItsNodesWhenItBegins() {
        faults.add(fault("restart", 5, 9, NODES, List.of()));
        call(0, 5.1, 5.2, "write", Type.OK);
        call(0, 5.3, 5.4, "changes", Type.OK); // a watch poll is neither a read nor a write
        call(0, 9.1, 9.2, "read", Type.OK);
        call(0, 9.3, 9.4, "read", Type.OK);

        assertThat(times(Coverage.RESPONSE_AFTER_RESTART)).isEqualTo(1);
        assertThat(times(Coverage.WRITE_WITHOUT_QUORUM)).isZero();
        assertThat(times(Coverage.FULL_CLUSTER_STOP)).isEqualTo(1);
    }

    @Test
    void overlappingFaultsCountEachEventOnce() {
        faults.add(fault("partition", 5, 9, List.of(), TO_N3));
        faults.add(fault("partition", 5.5, 9, List.of(), TO_N3));
        call(0, 6, 6.1, "write", Type.OK);
        call(2, 7, 7.1, "read", Type.FAIL);
        call(0, 19.8, 19.9, "write", Type.OK);
        faults.add(fault("power", 20, 22, NODES, List.of()));
        faults.add(fault("power", 20.5, 22, NODES, List.of()));

        assertThat(times(Coverage.ISOLATED_NODE_READ)).isEqualTo(1);
        assertThat(times(Coverage.WRITE_BEFORE_POWER_FAILURE)).isEqualTo(1);
        assertThat(times(Coverage.FULL_CLUSTER_STOP)).isEqualTo(1);
    }

    @Test
    void ignoresReadsThatWereSerializableOrNeverSent() {
        createStaleLeader();
        call(2, 11, 11.1, "get", Type.OK, Map.of("serializable", true));
        call(2, 11, 11.1, "get", Type.FAIL);
        error("not-sent: connection refused");

        assertThat(times(Coverage.STALE_LEADER_READ)).isZero();
    }

    @Test
    void watchThatStartsAnewAfterACompactionWasNotResumed() {
        changes(1, Type.OK);
        changes(2, Type.FAIL);
        error("compacted: revisions before 9 are unavailable");
        changes(3, Type.OK);

        assertThat(times(Coverage.WATCH_RESUMED)).isZero();
    }

    @Test
    void countsEachLaggingWatchOnceAndProgressOnlyWhenItArrives() {
        answered(0, 1, 2, "changes", Map.of("from", 1L, "until", 2_500L), Map.of("at", 1_000L));
        answered(0, 3, 4, "changes", Map.of("from", 1_001L, "until", 2_500L), Map.of("at", 2_500L));
        answered(1, 1, 2, "changes", Map.of("from", 1_600L, "until", 2_500L), Map.of("at", 2_500L));
        answered(2, 1, 2, "changes", Map.of("key", "q", "from", 5L, "until", 9L), Map.of("at", 8L));
        answered(2, 3, 4, "changes", Map.of("key", "q", "from", 9L, "until", 9L), Map.of("at", 9L));

        assertThat(times(Coverage.LAGGING_WATCH)).isEqualTo(1);
        assertThat(times(Coverage.QUIET_PROGRESS)).isEqualTo(1);
    }

    @Test
    void storesIdsAndReadsThemBack() {
        answered(1, 1, 2, "changes", Map.of("from", 1L, "until", 2L), Map.of("at", 2L));
        answered(2, 1, 2, "changes", Map.of("key", "q", "from", 1L, "until", 2L), Map.of("at", 2L));
        call(0, 1, 2, "grant", Type.FAIL);
        call(0, 1, 2, "changes", Type.FAIL);
        call(0, 1, 2, "lock", Type.FAIL, Map.of("name", "l"));
        answered(0, 1, 2, "get", RANGE, Map.of("at", 1L));
        assertThat(check().details()).containsKey("stale-leader-read").hasSize(Coverage.values().length);

        CheckResult stored = CheckResult.of("coverage", Verdict.VALID, "", Map.of("leader-change", 4L));
        assertThat(CoverageSummary.in(CheckResult.compose("run", List.of(stored))))
                .contains("4 leader changes");
    }

    @Test
    void countsElectionsThatFollowEachOtherClosely() {
        double[] times = {0, 1, 10, 12.5, 16};
        for (int i = 0; i < times.length; i++) {
            roles.add(new RoleChange(NODES.get(i % 3), nanos(times[i]), nanos(times[i]), Role.LEADER, i + 1));
        }

        assertThat(times(Coverage.CLOSE_ELECTION)).isEqualTo(1);
    }

    @Test
    void countsOverlappingWritesOnlyIfTheyShareAKeyAndWereServed() {
        Map<String, Object> a = Map.of("key", "a");
        call(0, 1, 9, "put", Type.OK, a);
        call(1, 2, 2.5, "get", Type.OK, a);
        call(1, 3, 3.5, "put", Type.OK, Map.of("key", "b"));
        call(1, 4, 4.5, "put", Type.INFO, a);
        call(1, 5, 5.5, "put", Type.FAIL, a);
        error("not-leader: ask n1");
        call(1, 6, 6.5, "txn", Type.OK, List.of(List.of("r", "a", 1L), List.of("w", "b", 1L)));
        call(0, 10, 12, "update", Type.FAIL, a); // neither of these two changes anything
        call(1, 11, 13, "update", Type.FAIL, a);
        assertThat(times(Coverage.RACING_WRITE)).isZero();

        call(0, 14, 16, "update", Type.OK, a);
        call(1, 15, 17, "update", Type.FAIL, a);
        call(0, 18, 20, "txn", Type.OK, Map.of("then", List.of(List.of("put", a))));
        call(1, 19, 21, "txn", Type.OK, List.of(List.of("w", "a", 1L)));
        call(0, 22, 24, "transfer", Type.OK, Map.of("from", 1L, "to", 2L));
        call(1, 23, 25, "transfer", Type.OK, Map.of("from", 3L, "to", 2L));
        assertThat(times(Coverage.RACING_WRITE)).isEqualTo(3);
    }

    @Test
    void countsLocksAcquiredBehindTwoWaiters() {
        Map<String, Object> lock = Map.of("name", "l");
        answered(0, 1, 5, "lock", lock, Map.of("at", 1L));
        answered(1, 2, 6, "lock", lock, Map.of("at", 2L));
        answered(2, 3, 7, "lock", lock, Map.of("at", 3L));
        answered(2, 3.5, 7, "lock", Map.of("name", "other"), Map.of("at", 3L));
        call(0, 4, 4.5, "lock", Type.FAIL, lock);
        answered(0, 6.5, 8, "lock", lock, Map.of("at", 4L)); // only one still waits

        assertThat(times(Coverage.CONTENDED_LOCK)).isEqualTo(1);
    }

    @Test
    void countsRangeReadsOfTheRevisionBeforeAMultiKeyWriteInFlight() {
        answered(0, 2, 4, "delete", RANGE, Map.of("at", 6L, "deleted", 2L));
        answered(1, 1, 3, "get", RANGE, Map.of("at", 5L));
        answered(1, 3, 5, "get", RANGE, Map.of("at", 5L));
        answered(1, 1, 1.5, "get", RANGE, Map.of("at", 5L)); // before the write was sent
        answered(1, 3, 5, "get", RANGE, Map.of("at", 6L)); // the next write changes one key
        answered(0, 2, 4, "delete", RANGE, Map.of("at", 7L, "deleted", 1L));

        assertThat(times(Coverage.RANGE_DURING_WRITE)).isEqualTo(2);
    }

    @Test
    void countsReadsRightAfterAnOutdatedReadAtTheSameNode() {
        Map<String, Object> key = Map.of("key", "a");
        answered(0, 1, 2, "get", key, Map.of("at", 5L));
        answered(0, 2.001, 3, "get", key, Map.of("at", 5L)); // nothing newer is known yet
        answered(1, 2, 2.5, "put", key, Map.of("at", 6L));
        answered(0, 3.001, 4, "get", key, Map.of("at", 6L));
        answered(2, 3.001, 4, "get", key, Map.of("at", 6L)); // another node
        answered(0, 3.1, 4, "get", key, Map.of("at", 6L)); // too late

        assertThat(times(Coverage.SUCCESSIVE_READ)).isEqualTo(1);
    }

    @Test
    void asksForMoreLoadWheneverARaceFallsBehindItsGoal() {
        Map<String, Object> lock = Map.of("name", "l");
        for (int i = 0; i < 22; i++) {
            answered(0, 0.01 * i, 1 + 0.001 * i, "lock", lock, Map.of("at", 1L));
        }
        call(0, 2, 2.5, "read", Type.OK);
        call(0, 9, 10, "read", Type.OK);
        CoverageCheck check = new CoverageChecker(INFO, faults, roles, snapshots)
                .start(Budget.ofDefaults(), HistoryArchive.of(history()));
        Map<Long, Set<String>> lacking = new HashMap<>();

        for (Operation operation : history().operations()) {
            check.accept(operation);
            lacking.put(operation.time(), check.lackingLoad());
        }
        assertThat(lacking.get(nanos(1))).containsExactly("contended-lock");
        assertThat(lacking.get(nanos(10))).containsExactly("contended-lock");
        assertThat(lacking.get(nanos(2.5))).isEmpty();
    }

    private void answered(int process, double from, double to, String f, Object request, Object response) {
        call(process, from, to, f, Type.OK, request);
        Operation last = operations.remove(operations.size() - 1);
        operations.add(new Operation(0, last.time(), last.process(), Type.OK, f, null, response, null));
    }

    private long times(Coverage item) {
        Object times = check().details().get(item.id());
        assertThat(times).as(item.id()).isInstanceOf(Long.class);
        return (Long) times;
    }

    private History history() {
        List<Operation> ordered = new ArrayList<>(operations);
        ordered.sort((a, b) -> Long.compare(a.time(), b.time()));
        ordered.add(new Operation(0, nanos(30), Operation.NEMESIS, Type.INFO, "end", null, null, null));
        return History.of(ordered);
    }

    private CheckResult check() {
        CheckResult result = new CoverageChecker(INFO, faults, roles, snapshots).check(history(), Budget.ofDefaults());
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
        if (end == Type.FAIL) {
            error("unavailable");
        }
    }

    /** Sets the error of the last completion. */
    private void error(String error) {
        Operation last = operations.remove(operations.size() - 1);
        operations.add(new Operation(0, last.time(), last.process(), last.type(), last.f(), null, last.value(), error));
    }

    private void call(int process, double from, double to, String f, Type end, Object value) {
        // Use a new process on the same node for each call, so that calls may overlap.
        int own = process + 3 * operations.size();
        operations.add(new Operation(0, nanos(from), own, Type.INVOKE, f, null, value, null));
        operations.add(new Operation(0, nanos(to), own, end, f, null, value, null));
    }

    private static FaultPeriod fault(String family, double from, double to, List<String> down, List<Link> cut) {
        return fault(family, StoredEffects.byName(family, ""), from, to, down, cut);
    }

    private static FaultPeriod fault(
            String family, List<Effect> effects, double from, double to, List<String> down, List<Link> cut) {
        return new FaultPeriod(
                1,
                family,
                "",
                effects,
                family,
                new FaultPeriod.Reach(down, down, cut.stream().map(Link::ends).toList()),
                new FaultPeriod.Timing(null, nanos(from), nanos(to), null, 0),
                new FaultPeriod.MeasuredEffect(true, "", Map.of()),
                "");
    }

    private static long nanos(double seconds) {
        return Math.round(seconds * 1e9);
    }

    private boolean nearMissSince(long time) {
        History history = history();
        CoverageCheck check = new CoverageChecker(INFO, faults, roles, snapshots)
                .start(Budget.ofDefaults(), HistoryArchive.of(history));
        history.operations().forEach(check::accept);
        return check.nearMissSince(time);
    }
}
