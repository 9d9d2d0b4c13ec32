package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.expectError;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.settle;
import static io.schism.ratis.internal.node.Expectations.sleep;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.ReplicationLevel;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.exceptions.NotReplicatedException;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Lets the followers of a leader advance at random, while each entry is watched at each replication level. A watch must
 * succeed exactly when the responses have reached its level. Single-use.
 */
final class WatchModel {
    private static final int STEPS = 40;
    private static final Duration MOST_OF_A_TIMEOUT = Duration.ofMillis(300);

    private final StandaloneServer node;
    private final RaftLog log;
    private final List<ScriptedFollower> followers;
    private final List<Watch> watches = new ArrayList<>();

    private record Watch(ReplicationLevel level, long index, CompletableFuture<RaftClientReply> reply) {}

    private WatchModel(StandaloneServer node, List<ScriptedFollower> followers) {
        this.node = node;
        this.followers = followers;
        log = node.division().getRaftLog();
    }

    static void updateWatchIndexes(Testbed testbed) throws IOException {
        SplittableRandom random = new SplittableRandom(testbed.seed(1));
        for (int count : List.of(3, 4)) {
            List<ScriptedFollower> followers = testbed.createFollowers(count);
            try (ScriptedGroup group = ScriptedGroup.withVoters(testbed, followers)) {
                group.node().set("watch.timeout", "1min").set("rpc.request.timeout", "1min");
                group.elect();
                new WatchModel(group.node(), followers).run(random);
            }
        }
    }

    /** Each watch gets its own timeout, which Ratis may round up, even if an earlier one has the same index. */
    static void handleWatchTimeout(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set("watch.timeout", "400ms")
                    .set("watch.timeout.denomination", "50ms")
                    .start();
            long index = node.division().getRaftLog().getNextIndex();
            RaftClientRequest.Type type = RaftClientRequest.watchRequestType(index, ReplicationLevel.ALL);
            var earlier = node.client().submit(type);
            sleep(MOST_OF_A_TIMEOUT);
            var later = node.client().submit(type);
            sleep(MOST_OF_A_TIMEOUT);
            require(earlier.isDone(), "a watch outlasted its timeout");
            NotReplicatedException error = expectError(NotReplicatedException.class, () -> earlier);
            requireEqual(error.getLogIndex(), index, "the index of an expired watch");
            requireEqual(error.getRequiredReplication(), ReplicationLevel.ALL, "the level of an expired watch");
            expectSuccess(node.write("watched"));
            expectSuccess(later);
        }
    }

    private void run(SplittableRandom random) throws IOException {
        followers.forEach(ScriptedFollower::hold);
        for (int step = 0; step < STEPS; step++) {
            if (random.nextInt(4) == 0) {
                watch(log.getNextIndex());
                watch(log.getLastCommittedIndex());
                var unused = node.write("watched");
            } else {
                followers.get(random.nextInt(followers.size())).splitHold().run();
            }
            check();
        }
        followers.forEach(ScriptedFollower::release);
        check();
        for (long next : node.division().getInfo().getFollowerNextIndices()) {
            requireEqual(next, log.getNextIndex(), "the next index of a follower that has caught up");
        }
    }

    private void watch(long index) {
        for (ReplicationLevel level : RunbookChecks.LEVELS) {
            var reply = node.client().submit(RaftClientRequest.watchRequestType(index, level));
            watches.add(new Watch(level, index, reply));
        }
    }

    private void check() throws IOException {
        settle();
        requireEqual(log.getLastCommittedIndex(), reached(ReplicationLevel.MAJORITY), "the commit index");
        for (Watch watch : watches) {
            long reached = reached(watch.level());
            String subject = "a watch for " + watch.level() + " of index " + watch.index() + " at index " + reached;
            if (watch.index() <= reached) {
                await(watch.reply()::isDone, subject + " got no response");
                long returned = expectSuccess(watch.reply()).getLogIndex();
                require(returned <= reached, subject + " returned index " + returned);
            } else {
                require(!watch.reply().isDone(), subject + " has ended");
            }
        }
        watches.removeIf(watch -> watch.reply().isDone());
    }

    /** A scripted follower changes its log only as it responds, so the leader knows these indexes. */
    private long reached(ReplicationLevel level) {
        boolean stored = level == ReplicationLevel.MAJORITY || level == ReplicationLevel.ALL;
        boolean all = level == ReplicationLevel.ALL || level == ReplicationLevel.ALL_COMMITTED;
        long[] ascending = followers.stream()
                .mapToLong(follower -> stored ? follower.log.nextIndex() - 1 : follower.log.commitIndex())
                .sorted()
                .toArray();
        return ascending[all ? 0 : followers.size() / 2];
    }
}
