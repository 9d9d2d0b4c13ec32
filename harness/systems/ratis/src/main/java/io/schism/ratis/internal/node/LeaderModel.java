package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.succeeded;

import io.schism.ratis.internal.node.ScriptedFollower.Outcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.ReplicationLevel;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Elects a leader whose followers have short, long and diverged logs, and whose first calls fail at random. All
 * followers must get its log and its commit index, and it must never overestimate their progress. Single-use.
 */
final class LeaderModel {
    /** Each term has a log segment of its own. The terms are even, which leaves the odd ones to diverged logs. */
    private static final int ENTRIES_PER_TERM = 4;

    private static final List<LogEntryProto> HISTORY = LongStream.range(0, 3 * ENTRIES_PER_TERM)
            .mapToObj(index -> ScriptedPeer.entry(2 + 2 * (index / ENTRIES_PER_TERM), index, 1))
            .toList();

    /** How many entries the leader's snapshot covers: none, exactly the purged segment, or more than that. */
    private static final List<Integer> SNAPSHOT_LENGTHS = List.of(0, ENTRIES_PER_TERM, ENTRIES_PER_TERM + 2);

    /** How many entries a follower shares with the leader. They surround the start of its log and its snapshot. */
    private static final List<Integer> SHARED_LENGTHS = List.of(0, 3, 4, 5, 6, HISTORY.size());

    private static final int MAX_FAULTY_CALLS = 6;

    private final Testbed testbed;
    private final boolean sendsChunks;
    private final SplittableRandom random;

    private LeaderModel(Testbed testbed, boolean sendsChunks, int variant) {
        this.testbed = testbed;
        this.sendsChunks = sendsChunks;
        random = new SplittableRandom(testbed.seed(variant));
    }

    static void catchUpWithChunks(Testbed testbed) throws IOException {
        new LeaderModel(testbed, true, 1).run();
    }

    static void catchUpWithNotifications(Testbed testbed) throws IOException {
        new LeaderModel(testbed, false, 2).run();
    }

    static void catchUpWithBlockingAppender(Testbed testbed) throws IOException {
        new LeaderModel(testbed, true, 3).run();
    }

    private void run() throws IOException {
        for (int snapshotLength : SNAPSHOT_LENGTHS) {
            if (snapshotLength == 0 && !sendsChunks) {
                continue;
            }
            List<ScriptedFollower> followers = new ArrayList<>();
            for (int shared : SHARED_LENGTHS) {
                followers.add(createFollower(shared, 0, snapshotLength));
                followers.add(createFollower(shared, random.nextInt(1, HISTORY.size() + 4 - shared), snapshotLength));
            }
            ScriptedFollower current = createCurrentFollower();
            followers.add(current);
            followers.add(createLongerFollower());
            List<RaftPeer> voters = new ArrayList<>(List.of(StandaloneServer.SELF));
            followers.forEach(follower -> voters.add(follower.peer()));
            try (StandaloneServer node = StandaloneServer.follower(testbed, voters.toArray(RaftPeer[]::new))) {
                elect(node, followers.get(0).caller, snapshotLength);
                requireCatchUp(node, followers);
                require(
                        current.takeRequests(InstallSnapshotRequestProto.class).isEmpty(),
                        "a follower with the whole log was sent a snapshot after a connection error");
                require(
                        sendsChunks || node.stateMachine().events.contains(InstallSnapshotResult.SUCCESS),
                        "notifySnapshotInstalled is missing at the leader");
                ScriptedFollower returning = testbed.createFollower("returning", 1);
                returning.log.install(TermIndex.valueOf(HISTORY.get(HISTORY.size() - 1)));
                voters.add(returning.peer());
                var change = node.client().setMembers(voters, List.of());
                await(() -> succeeded(change), "a peer with a later snapshot than the leader's was not added");
            }
        }
    }

    private ScriptedFollower createFollower(int shared, int diverged, int snapshotLength) {
        ScriptedFollower follower = testbed.createFollower(shared + "-shared-" + diverged + "-diverged", 1);
        List<TermIndex> entries = new ArrayList<>(
                HISTORY.stream().limit(shared).map(TermIndex::valueOf).toList());
        long lostTerm = shared == 0 ? 1 : entries.get(shared - 1).getTerm() + 1;
        while (entries.size() < shared + diverged) {
            entries.add(TermIndex.valueOf(lostTerm, entries.size()));
        }
        follower.log.reset(entries);
        if (shared > snapshotLength && random.nextBoolean()) {
            follower.log.install(entries.get(shared - 1));
        }
        if (snapshotLength > 0) {
            follower.installation = InstallSnapshotResult.SNAPSHOT_INSTALLED;
            follower.download = TermIndex.valueOf(HISTORY.get(snapshotLength - 1));
        }
        List<Outcome> outcomes = List.of(Outcome.values());
        for (int calls = random.nextInt(MAX_FAULTY_CALLS + 1); calls > 0; calls--) {
            follower.outcomes.add(outcomes.get(random.nextInt(outcomes.size())));
        }
        return follower;
    }

    /** A lost request says nothing about a follower's log, so it is no reason to transfer the whole state. */
    private ScriptedFollower createCurrentFollower() {
        ScriptedFollower follower = testbed.createFollower("current", 1);
        follower.log.reset(HISTORY.stream().map(TermIndex::valueOf).toList());
        follower.outcomes.addAll(Collections.nCopies(2, Outcome.LOST_REQUEST));
        return follower;
    }

    /** It has more entries of the previous term than the leader, so it accepts a heartbeat while their logs differ. */
    private ScriptedFollower createLongerFollower() {
        ScriptedFollower follower = testbed.createFollower("longer", 1);
        long term = HISTORY.get(HISTORY.size() - 1).getTerm() + 1;
        follower.log.reset(IntStream.range(0, HISTORY.size() + 2)
                .mapToObj(i -> i < HISTORY.size() ? TermIndex.valueOf(HISTORY.get(i)) : TermIndex.valueOf(term, i))
                .toList());
        return follower;
    }

    private void elect(StandaloneServer node, ScriptedPeer predecessor, int snapshotLength) throws IOException {
        node.set("log.appender.install.snapshot.enabled", sendsChunks)
                .set("log.appender.snapshot.chunk.size.max", "4B")
                .set("log.appender.buffer.element-limit", ENTRIES_PER_TERM + 1)
                .set("log.appender.retry.policy", "5ms,1000")
                .set("log.segment.cache.num.max", 1)
                .set("log.purge.gap", 1)
                .set("log.purge.upto.snapshot.index", true)
                .set("rpc.timeout.min", "400ms")
                .start();
        long term = HISTORY.get(HISTORY.size() - 1).getTerm();
        predecessor
                .append(node.server(), term, null, HISTORY, snapshotLength - 1L)
                .join();
        if (snapshotLength > 0) {
            await(() -> node.stateMachine().applied.size() == snapshotLength, "a committed entry was not applied");
            expectSuccess(node.client().snapshot(1));
            await(() -> node.division().getRaftLog().getStartIndex() > 0, "a snapshot did not purge the log");
        }
        predecessor.nominate(node);
    }

    private static void requireCatchUp(StandaloneServer node, List<ScriptedFollower> followers) throws IOException {
        await(node.division().getInfo()::isLeaderReady, "a majority of the followers did not catch up");
        var write = node.write("replicated");
        await(write::isDone, "a write got no response");
        long last = expectSuccess(write).getLogIndex();
        RaftLog log = node.division().getRaftLog();
        List<TermIndex> expected = LongStream.rangeClosed(0, last)
                .mapToObj(i -> i < HISTORY.size() ? TermIndex.valueOf(HISTORY.get((int) i)) : log.getTermIndex(i))
                .toList();
        for (ScriptedFollower follower : followers) {
            await(
                    () -> follower.log.hasCommitted(expected),
                    follower.peer().getId() + " did not catch up with a log that starts at " + log.getStartIndex());
            require(
                    !follower.overestimated,
                    "a leader overestimated the progress of " + follower.peer().getId());
        }
        var watch = node.client().submit(RaftClientRequest.watchRequestType(last, ReplicationLevel.ALL_COMMITTED));
        await(() -> succeeded(watch), "a leader did not learn that all followers have committed a write");
    }
}
