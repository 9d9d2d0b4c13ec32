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
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.ReadRequestTypeProto;
import org.apache.ratis.proto.RaftProtos.ReplicationLevel;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.protocol.exceptions.StreamException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/** The {@linkplain RunbookChecks operations} on how a {@link StandaloneServer} responds to requests and retries. */
final class ClientRequestChecks {
    private static final int TERMS = 7;
    private static final int WRITES_PER_TERM = 3;

    private record Attempt(RaftClientRequest.Builder write, CompletableFuture<RaftClientReply> reply) {}

    private ClientRequestChecks() {}

    /** The reads come first, because a client that has not written yet is a case of its own. */
    static void replyToEachRequestType(Testbed testbed) throws IOException {
        for (String readOption : List.of("DEFAULT", "LINEARIZABLE")) {
            try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
                group.node().set("read.option", readOption);
                group.elect();
                DirectClient client = group.node().client();
                for (RaftClientRequest.Type type : List.of(
                        RaftClientRequest.readRequestType(),
                        RaftClientRequest.readRequestType(true),
                        RaftClientRequest.readAfterWriteConsistentRequestType(),
                        RaftClientRequest.staleReadRequestType(0),
                        RaftClientRequest.watchRequestType(0, ReplicationLevel.ALL_COMMITTED),
                        RaftClientRequest.writeRequestType())) {
                    requireOwnReply(client, client.request(type, Message.valueOf("content")));
                    // RaftClient opens a stream of ordered requests with this message.
                    var opening = client.submit(client.request(type, Message.valueOf("DUMMY")));
                    requireEqual(opening.join().getException(), null, "the error of an opening " + type);
                }
                RaftClientRequest stream = client.request(RaftClientRequest.dataStreamRequestType(), Message.EMPTY)
                        .build();
                Message forwarded = Message.valueOf(
                        ClientProtoUtils.toRaftClientRequestProto(stream).toByteString());
                long index = requireOwnReply(client, client.request(RaftClientRequest.forwardRequestType(), forwarded));
                requireEqual(indexesOf(stream, group), List.of(index), "the list of entries for a forwarded stream");
            }
        }
    }

    /** Interleaved streams stay apart, and a stream that lacks a part must not become a command. */
    static void streamMessageInParts(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.start();
            for (int part = 0; part < 2; part++) {
                expectSuccess(sendPart(node, 1, part, false));
                expectSuccess(sendPart(node, 2, part, false));
            }
            expectError(StreamException.class, () -> sendPart(node, 2, 3, false));
            expectError(StreamException.class, () -> sendPart(node, 2, 4, true));
            expectError(StreamException.class, () -> sendPart(node, 3, 1, true));
            long index = expectSuccess(sendPart(node, 1, 2, true)).getLogIndex();
            var command = node.division().getRaftLog().get(index).getStateMachineLogEntry();
            requireEqual(command.getLogData().toStringUtf8(), "1.0;1.1;1.2;", "a streamed command");
            requireEqual(node.stateMachine().applied.size(), 1, "the number of streamed commands");
        }
    }

    private static CompletableFuture<RaftClientReply> sendPart(
            StandaloneServer node, long stream, long part, boolean last) {
        RaftClientRequest.Type type = RaftClientRequest.messageStreamRequestType(stream, part, last);
        return node.client().submit(node.client().request(type, Message.valueOf(stream + "." + part + ";")));
    }

    /** An addition is idempotent, because a client repeats it after a lost response. */
    static void addExistingPeer(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.elect();
            RaftServer server = group.node().server();
            DirectClient client = group.node().client();
            var addition = SetConfigurationRequest.Arguments.newBuilder()
                    .setMode(SetConfigurationRequest.Mode.ADD)
                    .setServersInNewConf(List.of(group.first().peer()));
            expectSuccess(server.setConfigurationAsync(new SetConfigurationRequest(
                    client.id(), server.getId(), RatisConfiguration.GROUP, client.nextCallId(), addition.build())));
            requireEqual(Set.copyOf(client.voters()), Set.copyOf(group.voters()), "the set of voters");
        }
    }

    /** Ratis issues reads of its own, which a state machine could not parse. Since Ratis 3.3. */
    static void skipQueryForDummyRead(Testbed testbed) throws IOException {
        if (ReadRequestTypeProto.getDescriptor().findFieldByName("dummy") == null) {
            return;
        }
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node().set("read.option", "LINEARIZABLE");
            group.elect();
            group.node().stateMachine().queryResult =
                    CompletableFuture.failedFuture(new StateMachineException("invalid query"));
            DirectClient client = group.node().client();
            // A pending transfer rules out only writes.
            var unused = client.transferTo(group.first().peer().getId());
            for (boolean local : List.of(true, false)) {
                RaftClientRequest.Type ordinary = RaftClientRequest.readRequestType(local);
                expectError(StateMachineException.class, () -> client.submit(ordinary));
                requireOwnReply(client, client.request(ordinary, Message.valueOf("DUMMY")));
                expectSuccess(client.submit(RaftClientRequest.readRequestType(local, false, true)));
            }
        }
    }

    /** Returns the log index of the response. */
    private static long requireOwnReply(DirectClient client, RaftClientRequest.Builder request) throws IOException {
        RaftClientReply reply = expectSuccess(client.submit(request));
        requireEqual(reply.getCallId(), request.build().getCallId(), "the call ID of a response");
        return reply.getLogIndex();
    }

    /**
     * A server leads several terms, and may restart between them. Each successor keeps some of its pending writes, and
     * may commit them. Their client retries in every role, and each write must end up in the log once.
     */
    static void retryUnderSuccessiveLeaders(Testbed testbed) throws IOException {
        SplittableRandom random = new SplittableRandom(testbed.seed(1));
        List<RaftClientRequest.Builder> writes = new ArrayList<>();
        List<Attempt> attempts = new ArrayList<>();
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node().set("log.segment.size.max", "8KB");
            group.elect();
            for (int term = 0; term < TERMS; term++) {
                group.holdResponses();
                for (int i = 0; i < WRITES_PER_TERM; i++) {
                    writes.add(node.client().emptyWrite());
                }
                submit(node, writes, attempts);
                TermIndex last = depose(group, random);
                await(() -> allDone(attempts), "a former leader left a write pending");
                group.releaseResponses();
                if (random.nextInt(4) == 0) {
                    node.start();
                }
                submit(node, writes, attempts);

                // The votes get through, so the server leads but is not ready.
                group.first().holdAtIndex = last.getIndex() + 1;
                group.second().holdAtIndex = last.getIndex() + 1;
                require(group.first().caller.handOver(node.server(), last), "a follower refused a transfer");
                settle();
                submit(node, writes, attempts);
                group.releaseResponses();
                await(group.info()::isLeaderReady, "a former leader did not become ready");
                submit(node, writes, attempts);
                await(() -> allDone(attempts), "a retry got no response");
                for (Attempt attempt : attempts) {
                    if (succeeded(attempt.reply())) {
                        requireEqual(
                                indexesOf(attempt.write().build(), group),
                                List.of(attempt.reply().join().getLogIndex()),
                                "the list of entries for a retried write");
                    }
                }
                for (Attempt attempt : attempts.subList(attempts.size() - writes.size(), attempts.size())) {
                    expectSuccess(attempt.reply());
                }
                attempts.clear();
                writes.subList(0, writes.size() - WRITES_PER_TERM).clear();
            }
        }
    }

    private static void submit(StandaloneServer node, List<RaftClientRequest.Builder> writes, List<Attempt> attempts) {
        writes.forEach(write -> attempts.add(new Attempt(write, node.client().submit(write))));
        settle();
    }

    private static boolean allDone(List<Attempt> attempts) {
        return attempts.stream().allMatch(attempt -> attempt.reply().isDone());
    }

    /** Sends the server the first entry of a successor, and returns that entry. */
    private static TermIndex depose(ScriptedGroup group, SplittableRandom random) throws IOException {
        RaftLog log = group.node().division().getRaftLog();
        long kept = random.nextLong(log.getLastCommittedIndex(), log.getNextIndex());
        long commit = random.nextLong(log.getLastCommittedIndex(), kept + 2);
        LogEntryProto entry = ScriptedPeer.entry(group.info().getCurrentTerm() + 1, kept + 1, 1);
        group.first()
                .caller
                .append(group.node().server(), entry.getTerm(), log.getTermIndex(kept), List.of(entry), commit)
                .join();
        return TermIndex.valueOf(entry);
    }

    static List<Long> indexesOf(RaftClientRequest write, ScriptedGroup group) throws IOException {
        RaftLog log = group.node().division().getRaftLog();
        List<Long> indexes = new ArrayList<>();
        for (long index = 0; index < log.getNextIndex(); index++) {
            var command = log.get(index).getStateMachineLogEntry();
            if (command.getCallId() == write.getCallId()
                    && command.getClientId().equals(write.getClientId().toByteString())) {
                indexes.add(index);
            }
        }
        return indexes;
    }
}
