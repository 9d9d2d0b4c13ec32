package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.expectError;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.settle;
import static io.schism.ratis.internal.node.Expectations.succeeded;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.exceptions.RaftException;
import org.apache.ratis.protocol.exceptions.ReadException;
import org.apache.ratis.protocol.exceptions.ReadIndexException;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/** The {@linkplain RunbookChecks operations} on both sides of a linearizable read at a follower. */
final class FollowerReadChecks {
    private static final int ENTRIES = 4;

    private FollowerReadChecks() {}

    /** Only a leader with a quorum returns an index. Any other server must still respond. */
    static void replyToReadIndexInEachRole(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node();
            ScriptedPeer reader = group.first().caller;
            node.set("read.option", "LINEARIZABLE").start();
            requireNoIndex(reader.requestReadIndex(node), "a follower");
            group.holdResponses();
            reader.nominate(node);
            requireNoIndex(reader.requestReadIndex(node), "a candidate");
            group.releaseResponses();
            await(group.info()::isLeaderReady, "a leader did not become ready");
            long written = expectSuccess(node.write("visible")).getLogIndex();
            ReadIndexReplyProto reply = reader.requestReadIndex(node).join();
            require(reply.getServerReply().getSuccess(), "a leader with a quorum returned no read index");
            requireEqual(reply.getReadIndex(), written, "the read index");
            group.write(1);
            group.holdResponses();
            CompletableFuture<ReadIndexReplyProto> unconfirmed = reader.requestReadIndex(node);
            expectSuccess(node.client().transferTo(null));
            requireNoIndex(unconfirmed, "a former leader");
        }
    }

    private static void requireNoIndex(CompletableFuture<ReadIndexReplyProto> reply, String role) throws IOException {
        await(reply::isDone, role + " left a request for a read index pending");
        require(
                reply.join() != null && !reply.join().getServerReply().getSuccess(),
                role + " did not refuse a read index");
    }

    /** Each read ends exactly when its index is applied, in whichever order the indexes arrive. */
    static void waitToAdvanceToReadIndex(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            startFollower(group, "1s");
            List<Map.Entry<Integer, CompletableFuture<RaftClientReply>>> reads = new ArrayList<>();
            for (int commit : List.of(0, 1, ENTRIES - 1)) {
                for (int index : List.of(2, 0, ENTRIES, 1, 3)) {
                    reads.add(Map.entry(index, readAt(group, index)));
                }
                group.first()
                        .caller
                        .append(group.node().server(), 1, TermIndex.valueOf(1, ENTRIES - 1), List.of(), commit)
                        .join();
                settle();
                for (var read : reads) {
                    requireEqual(
                            succeeded(read.getValue()),
                            read.getKey() <= commit,
                            "whether a read of index " + read.getKey() + " succeeded at commit index " + commit);
                }
            }
            await(() -> reads.stream().allMatch(read -> read.getValue().isDone()), "a read outlasted its timeout");
            requireErrorReply(ReadException.class, readAt(group, ENTRIES));
            requireErrorReply(ReadIndexException.class, readAt(group, RaftLog.INVALID_LOG_INDEX));
            group.first().reachable = false;
            CompletableFuture<RaftClientReply> lost = readAt(group, 0);
            await(lost::isDone, "a read got no response while the leader was unreachable");
            require(!succeeded(lost), "a follower served a read without its leader");
        }
    }

    /** A download can take long, so reads must fail instead of waiting. */
    static void failReadsDuringInstallation(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node().set("log.appender.install.snapshot.enabled", false);
            startFollower(group, "1min");
            group.first()
                    .caller
                    .append(node.server(), 1, TermIndex.valueOf(1, 2), List.of(), 2)
                    .join();
            CompletableFuture<RaftClientReply> awaitingEntry = readAt(group, ENTRIES);
            group.first().hold();
            CompletableFuture<RaftClientReply> awaitingIndex = readAt(group, ENTRIES);
            TermIndex firstInLog = TermIndex.valueOf(1, 2L * ENTRIES);
            var unused = group.first().caller.notifyOfSnapshot(node.server(), 1, firstInLog);
            group.first().release();
            for (var read : List.of(awaitingEntry, awaitingIndex, readAt(group, ENTRIES))) {
                requireErrorReply(ReadException.class, read);
            }
            TermIndex snapshot = TermIndex.valueOf(1, firstInLog.getIndex() - 1);
            node.stateMachine().fetched.complete(node.stateMachine().writeSnapshot(snapshot));
            await(
                    () -> group.first().caller.notifyOfSnapshot(node.server(), 1, firstInLog)
                            != InstallSnapshotResult.IN_PROGRESS,
                    "an installation did not end");
            settle();
            require(succeeded(readAt(group, snapshot.getIndex())), "a follower served no read from a new snapshot");
            LogEntryProto next = ScriptedPeer.entry(1, firstInLog.getIndex(), 1);
            group.first()
                    .caller
                    .append(node.server(), 1, snapshot, List.of(next), next.getIndex())
                    .join();
            require(succeeded(readAt(group, next.getIndex())), "a follower served no read after an installation");

            expectSuccess(node.client().snapshot(1));
            node.start();
            group.first()
                    .caller
                    .append(node.server(), 1, TermIndex.valueOf(next), List.of(), next.getIndex())
                    .join();
            require(succeeded(readAt(group, next.getIndex())), "a follower served no read from a recovered snapshot");
        }
    }

    /** Applying an earlier write of a client must not make the server forget its latest one. */
    static void readAfterLatestWriteIndex(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node =
                    group.node().set("read.option", "LINEARIZABLE").set("read.leader.lease.enabled", true);
            group.elect();
            group.write(1);
            group.holdResponses();
            CompletableFuture<RaftClientReply> earlier = node.write("earlier");
            settle();
            Runnable acknowledgeEarlier = group.first().splitHold();
            CompletableFuture<RaftClientReply> latest = node.write("latest");
            acknowledgeEarlier.run();
            expectSuccess(earlier);
            var read = node.client().submit(RaftClientRequest.readAfterWriteConsistentRequestType());
            settle();
            require(!succeeded(read), "a read overtook the latest write of its client");
            group.releaseResponses();
            expectSuccess(latest);
            expectSuccess(read);
        }
    }

    private static void startFollower(ScriptedGroup group, String readTimeout) throws IOException {
        group.node()
                .set("read.option", "LINEARIZABLE")
                .set("read.timeout", readTimeout)
                .start();
        for (int i = 0; i < ENTRIES; i++) {
            group.append(1).join();
        }
    }

    private static CompletableFuture<RaftClientReply> readAt(ScriptedGroup group, long index) {
        group.first().readIndex = index;
        CompletableFuture<RaftClientReply> read = group.node().client().submit(RaftClientRequest.readRequestType());
        settle();
        return read;
    }

    /** An error outside a reply would break the client's stream, with all its other requests. */
    private static void requireErrorReply(Class<? extends RaftException> type, CompletableFuture<RaftClientReply> read)
            throws IOException {
        await(read::isDone, "a read did not fail with " + type.getSimpleName());
        expectError(type, () -> read);
        require(!read.isCompletedExceptionally(), type.getSimpleName() + " did not arrive in a reply");
    }
}
