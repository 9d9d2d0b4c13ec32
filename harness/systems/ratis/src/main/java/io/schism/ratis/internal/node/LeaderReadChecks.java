package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.settle;
import static io.schism.ratis.internal.node.Expectations.sleep;
import static io.schism.ratis.internal.node.Expectations.succeeded;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;

/** The {@linkplain RunbookChecks operations} on the index that a leader gives a read, and on how it confirms it. */
final class LeaderReadChecks {
    private static final int BATCHED_WRITES = 3;

    /** The lease is 300 ms. */
    private static final Duration MOST_OF_A_LEASE = Duration.ofMillis(180);

    private LeaderReadChecks() {}

    /** Each type of read index covers the inherited entries and the acknowledged writes. Older releases have one. */
    static void getReadIndexAndFlushReplies(Testbed testbed) throws IOException {
        for (String type : List.of("COMMIT_INDEX", "APPLIED_INDEX", "REPLIED_INDEX")) {
            try (ScriptedGroup group = linearizableGroup(testbed)) {
                StandaloneServer node = group.node()
                        .set("read.read-index.type", type)
                        .set("read.read-index.replied-index.batch-interval", "100ms");
                node.start();
                group.append(1).join();
                group.append(1).join();
                TermIndex inherited = node.division().getRaftLog().getLastEntryTermIndex();
                group.first().holdAtIndex = inherited.getIndex();
                group.second().holdAtIndex = inherited.getIndex();
                require(group.first().caller.handOver(node.server(), inherited), "a follower refused a transfer");
                await(group.info()::isLeader, "a candidate with all votes did not lead");
                settle();
                var early = group.first().caller.requestReadIndex(node);
                settle();
                group.releaseResponses();
                await(() -> early.isDone() && group.info().isLeaderReady(), "a new leader left a read pending");
                require(
                        !early.join().getServerReply().getSuccess()
                                || early.join().getReadIndex() >= inherited.getIndex(),
                        "the " + type + " of a new leader precedes an inherited entry");
                requireReadIndex(group, inherited.getIndex());

                for (CompletableFuture<RaftClientReply> write : writeBatch(node)) {
                    await(write::isDone, "a write got no response with " + type);
                    requireReadIndex(group, expectSuccess(write).getLogIndex());
                }

                List<CompletableFuture<RaftClientReply>> last = writeBatch(node);
                settle();
                expectSuccess(node.client().transferTo(null));
                await(
                        () -> last.stream().allMatch(CompletableFuture::isDone),
                        "a former leader left a write pending with " + type);
            }
        }
    }

    private static List<CompletableFuture<RaftClientReply>> writeBatch(StandaloneServer node) {
        return Stream.generate(() -> node.write("batched"))
                .limit(BATCHED_WRITES)
                .toList();
    }

    private static void requireReadIndex(ScriptedGroup group, long minimum) throws IOException {
        var reply = group.first().caller.requestReadIndex(group.node());
        await(reply::isDone, "a request for a read index got no response");
        long index = reply.join().getReadIndex();
        require(index >= minimum, "the read index is " + index + ", but must cover index " + minimum);
        await(() -> group.first().log.commitIndex() >= index, "a follower did not reach its read index");
    }

    /** A leader needs no responses if it is the only voter, even during a change, or if its check is switched off. */
    static void skipHeartbeatCheck(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set("read.option", "LINEARIZABLE").start();
            node.stateMachine().dataFlushed = new CompletableFuture<>();
            var change = node.client().prefer(StandaloneServer.SELF.getId(), 2);
            settle();
            var read = read(node);
            node.stateMachine().dataFlushed.complete(null);
            expectSuccess(change);
            await(() -> succeeded(read), "a single voter did not serve a read that arrived during a change");
        }
        // Older releases lack this setting.
        if (Stream.of(RaftServerConfigKeys.Read.class.getMethods())
                .anyMatch(method -> method.getName().equals("setLeaderHeartbeatCheckEnabled"))) {
            try (ScriptedGroup group = linearizableGroup(testbed)) {
                RaftServerConfigKeys.Read.setLeaderHeartbeatCheckEnabled(
                        group.node().properties(), false);
                group.elect();
                group.holdResponses();
                require(succeeded(read(group.node())), "a read waited although the heartbeat check is off");
            }
        }
    }

    /** Neither a newcomer nor a voter in a later term confirms a leader. */
    static void receiveInvalidHeartbeatAcks(Testbed testbed) throws IOException {
        try (ScriptedGroup group = linearizableGroup(testbed)) {
            group.node().set("staging.timeout", "10min");
            group.elect();
            group.write(1);
            group.holdResponses();
            var read = read(group.node());
            ScriptedFollower newcomer = testbed.createFollower("newcomer", 0);
            var change = group.node().client().setMembers(group.votersWith(newcomer), List.of());
            await(() -> newcomer.log.commitIndex() > 0, "a newcomer did not catch up");
            settle();
            require(!succeeded(read), "a newcomer confirmed a read");
            group.releaseResponses();
            await(() -> succeeded(read) && succeeded(change), "a read or an overlapping change did not succeed");
            long next = group.node().division().getRaftLog().getNextIndex();
            await(() -> newcomer.log.nextIndex() == next, "a peer that was added during a read did not catch up");

            expectSuccess(group.node().client().setMembers(group.voters(), List.of()));
            long last = expectSuccess(group.node().write("unread")).getLogIndex();
            await(() -> group.first().log.commitIndex() >= last, "a follower did not learn of a commit");
            group.holdResponses();
            var stale = read(group.node());
            group.first().inLaterTerm = true;
            group.first().release();
            await(stale::isDone, "a former leader left a read pending");
            require(!succeeded(stale), "a voter in a later term confirmed a read");
        }
    }

    /** A lease begins when the oldest request of a quorum was sent, however late the responses arrive. */
    static void extendLeaseWithMajorityAck(Testbed testbed) throws IOException {
        for (int count : List.of(3, 4)) {
            List<ScriptedFollower> followers = testbed.createFollowers(count);
            try (ScriptedGroup group = ScriptedGroup.withVoters(testbed, followers)) {
                StandaloneServer node = group.node()
                        .set("read.option", "LINEARIZABLE")
                        .set("read.leader.lease.enabled", true)
                        .set("read.leader.lease.timeout.ratio", 0.005);
                group.elect();
                sleep(MOST_OF_A_LEASE);
                followers.subList(1, count).forEach(ScriptedFollower::hold);
                var unusedLate = node.write("acknowledged late");
                settle();
                Runnable acknowledge = group.second().splitHold();
                sleep(MOST_OF_A_LEASE);
                acknowledge.run();
                settle();
                var unusedWrite = node.write("acknowledged by a minority");
                settle();
                var unusedExtension = read(node);
                sleep(MOST_OF_A_LEASE);
                require(!succeeded(read(node)), "a late response or a minority extended a lease");
            }
        }
    }

    private static ScriptedGroup linearizableGroup(Testbed testbed) throws IOException {
        ScriptedGroup group = ScriptedGroup.in(testbed);
        group.node().set("read.option", "LINEARIZABLE").set("rpc.timeout.min", "400ms");
        return group;
    }

    private static CompletableFuture<RaftClientReply> read(StandaloneServer node) {
        var reply = node.client().submit(RaftClientRequest.readRequestType());
        settle();
        return reply;
    }
}
