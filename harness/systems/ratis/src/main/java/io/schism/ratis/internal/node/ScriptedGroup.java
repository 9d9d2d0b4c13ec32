package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.settle;
import static io.schism.ratis.internal.node.Expectations.succeeded;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.raftlog.RaftLog;

/** A {@link StandaloneServer} with two {@linkplain ScriptedFollower scripted followers}. Not thread-safe. */
record ScriptedGroup(StandaloneServer node, ScriptedFollower first, ScriptedFollower second) implements AutoCloseable {
    /** Creates a group with equal priorities. Its server has not started. */
    static ScriptedGroup in(Testbed testbed) throws IOException {
        return withPriorities(testbed, 1, 1);
    }

    /** Like {@link #in}. The server has priority 1. */
    static ScriptedGroup withPriorities(Testbed testbed, int ofFirst, int ofSecond) throws IOException {
        ScriptedFollower first = testbed.createFollower("first", ofFirst);
        ScriptedFollower second = testbed.createFollower("second", ofSecond);
        return new ScriptedGroup(
                StandaloneServer.follower(testbed, StandaloneServer.SELF, first.peer(), second.peer()), first, second);
    }

    /** Like {@link #in}, with two or more followers. The other methods cover only the first two. */
    static ScriptedGroup withVoters(Testbed testbed, List<ScriptedFollower> followers) throws IOException {
        RaftPeer[] voters = Stream.concat(
                        Stream.of(StandaloneServer.SELF), followers.stream().map(ScriptedFollower::peer))
                .toArray(RaftPeer[]::new);
        return new ScriptedGroup(StandaloneServer.follower(testbed, voters), followers.get(0), followers.get(1));
    }

    DivisionInfo info() {
        return node.division().getInfo();
    }

    void elect() throws IOException {
        node.start();
        first.caller.nominate(node);
        await(info()::isLeaderReady, "a leader did not become ready");
        settle();
    }

    void write(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            expectSuccess(node.write("replicated"));
            settle();
        }
    }

    /**
     * Sends the server its next entry as a leader would, and commits nothing. The result is whether it was
     * acknowledged.
     */
    CompletableFuture<Boolean> append(int bytes) throws IOException {
        RaftLog log = node.division().getRaftLog();
        List<LogEntryProto> entry = List.of(ScriptedPeer.entry(1, log.getNextIndex(), bytes));
        return first.caller
                .append(node.server(), 1, log.getLastEntryTermIndex(), entry, RaftLog.INVALID_LOG_INDEX)
                .handle((reply, error) -> error == null && reply.getResult() == AppendResult.SUCCESS);
    }

    List<RaftPeer> voters() {
        return List.of(StandaloneServer.SELF, first.peer(), second.peer());
    }

    List<RaftPeer> votersWith(ScriptedFollower... added) {
        return Stream.concat(voters().stream(), Stream.of(added).map(ScriptedFollower::peer))
                .toList();
    }

    /** Returns whether the server has asked the first follower for a vote, and forgets that follower's requests. */
    boolean campaigned() {
        return !first.takeRequests(RequestVoteRequestProto.class).isEmpty();
    }

    void holdResponses() {
        first.hold();
        second.hold();
    }

    void releaseResponses() {
        first.release();
        second.release();
    }

    /** Requires a read to wait for the held responses, and releases them. */
    void requireConfirmedRead(String occasion) throws IOException {
        CompletableFuture<RaftClientReply> read = node.client().submit(RaftClientRequest.readRequestType());
        settle();
        require(!succeeded(read), "a leader served a read without a quorum " + occasion);
        releaseResponses();
        await(read::isDone, "a read got no response " + occasion);
    }

    /** Commits a command, and requires both followers to get the whole log. */
    void requireCatchUp(String occasion) throws IOException {
        write(1);
        long next = node.division().getRaftLog().getNextIndex();
        await(
                () -> first.log.nextIndex() == next && second.log.nextIndex() == next,
                "a follower did not catch up " + occasion);
    }

    @Override
    public void close() throws IOException {
        node.close();
    }
}
