package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.settle;
import static io.schism.ratis.internal.node.Expectations.sleep;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys;

/** The {@linkplain RunbookChecks operations} that test what a log appender sends, and when. */
final class SenderChecks {
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(400);
    private static final int MAX_BATCH = 3;

    /** Gives a lease of 300 ms. */
    private static final double LEASE_RATIO = 0.005;

    private static final Duration BEYOND_LEASE = Duration.ofMillis(400);

    /** Two large commands exceed the byte limit of a batch, but a small one fits behind the first. */
    private static final List<Integer> COMMAND_BYTES = List.of(1, 1200, 1200, 1, 1, 1, 1, 1200, 1200, 1);

    private SenderChecks() {}

    /** Its leader has one outstanding append per follower. */
    private static ScriptedGroup createGroup(Testbed testbed) throws IOException {
        ScriptedGroup group = ScriptedGroup.in(testbed);
        GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(group.node().properties(), 1);
        group.node()
                .set("rpc.timeout.min", ELECTION_TIMEOUT.toMillis() + "ms")
                .set("rpc.timeout.max", "500ms")
                .set("log.appender.retry.policy", "1ms,1000")
                .set("log.appender.wait-time.min", "20ms");
        return group;
    }

    /** No follower may time out, whether it is idle or owes a response, and with or without a heartbeat channel. */
    static void sendHeartbeats(Testbed testbed) throws IOException {
        for (boolean separate : List.of(true, false)) {
            try (ScriptedGroup group = createGroup(testbed)) {
                GrpcConfigKeys.Server.setHeartbeatChannel(group.node().properties(), separate);
                group.elect();
                ScriptedFollower follower = group.second();
                requireHeartbeats(follower, "an idle follower");
                if (testbed.usesBlockingAppender()) {
                    return;
                }
                follower.hold();
                group.write(2);
                requireHeartbeats(follower, "a follower with an outstanding append");
                require(
                        !separate || Collections.disjoint(follower.heartbeatCalls, follower.entryCalls),
                        "heartbeats and entries share a stream despite the heartbeat channel");
            }
        }
    }

    private static void requireHeartbeats(ScriptedFollower follower, String subject) throws IOException {
        var unused = follower.takeRequests(Object.class);
        for (int period = 0; period < 4; period++) {
            sleep(ELECTION_TIMEOUT);
            require(
                    !follower.takeRequests(AppendEntriesRequestProto.class).isEmpty(),
                    subject + " got no heartbeat for an election timeout");
        }
    }

    /** A follower ignores an append and keeps the stream open. Then it needs a backlog of several batches. */
    static void timeOutAppendRequest(Testbed testbed) throws IOException {
        try (ScriptedGroup group = createGroup(testbed)) {
            group.node().set("rpc.request.timeout", "1s").set("log.appender.buffer.element-limit", MAX_BATCH);
            group.elect();
            group.write(1);
            ScriptedFollower follower = group.second();
            follower.hold();
            for (int bytes : COMMAND_BYTES) {
                expectSuccess(group.node().write("x".repeat(bytes)));
            }
            var unused = follower.splitHold();
            follower.release();
            group.requireCatchUp("after it had ignored an append");
            int byteLimit = RaftServerConfigKeys.Log.Appender.bufferByteLimit(
                            group.node().properties())
                    .getSizeInt();
            for (AppendEntriesRequestProto batch : follower.takeRequests(AppendEntriesRequestProto.class)) {
                List<LogEntryProto> entries = batch.getEntriesList();
                int bytes = entries.stream()
                        .mapToInt(LogEntryProto::getSerializedSize)
                        .sum();
                require(entries.size() <= MAX_BATCH && bytes <= byteLimit, "a batch exceeds its limits");
                for (int i = 1; i < entries.size(); i++) {
                    requireEqual(entries.get(i).getIndex(), entries.get(0).getIndex() + i, "an index in a batch");
                }
            }
        }
    }

    /** The only follower that knows of a later term needs a snapshot. */
    static void stepDownOnSnapshotReply(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            AppenderChecks.electAndPurge(group);
            ScriptedFollower follower = group.second();
            follower.chunkDelay = Duration.ofMillis(150);
            follower.log.reset(List.of());
            group.write(1);
            await(
                    () -> !follower.takeRequests(InstallSnapshotRequestProto.class)
                            .isEmpty(),
                    "a follower that had lost its log got no snapshot");
            follower.inLaterTerm = true;
            await(() -> !group.info().isLeader(), "a leader ignored the later term in the response to a snapshot");
        }
    }

    /** A lease counts from the time of a request, however late the response is. */
    static void extendLeaseFromSendTime(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node()
                    .set("read.option", "LINEARIZABLE")
                    .set("read.leader.lease.enabled", true)
                    .set("read.leader.lease.timeout.ratio", LEASE_RATIO);
            group.elect();
            group.write(1);
            group.holdResponses();
            var write = group.node().write("acknowledged late");
            settle();
            Runnable acknowledge = group.first().splitHold();
            sleep(BEYOND_LEASE);
            acknowledge.run();
            expectSuccess(write);
            group.requireConfirmedRead("after a response that took longer than a lease");
        }
    }

    static void handleBlockingReplies(Testbed testbed) throws IOException {
        stepDownOnSnapshotReply(testbed);
        extendLeaseFromSendTime(testbed);
        ContainmentChecks.stepDownForLaterTerm(testbed);
        LeaderStateChecks.receiveStaleHeartbeatAck(testbed);
        LeaderStateChecks.transferOnFollowerAppendEntriesReply(testbed);
    }
}
