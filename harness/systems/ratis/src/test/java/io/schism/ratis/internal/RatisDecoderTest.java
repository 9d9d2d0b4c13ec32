package io.schism.ratis.internal;

import static io.schism.api.spi.tap.DecoderFixture.concat;
import static io.schism.api.spi.tap.DecoderFixture.feed;
import static io.schism.api.spi.tap.DecoderFixture.fuzz;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.tap.DecoderFixture;
import io.schism.api.spi.tap.WireProtocol;
import io.schism.api.spi.tap.WireProtocol.ConnectionDecoder;
import io.schism.api.system.RaftDecoder;
import io.schism.checkers.raft.RaftEvent.Configured;
import io.schism.checkers.raft.RaftEvent.HardState;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.Change;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.nemesis.control.Node;
import io.schism.ratis.spi.store.Reply;
import io.schism.wire.spi.ratis.RatisDecoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RatisDecoderTest {
    private static final Node N1 = new Node("n1");
    private static final LogEntryProto ENTRY =
            LogEntryProto.newBuilder().setTerm(3).setIndex(8).build();
    private static final byte[] REQUESTS = concat(
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n",
            headers(1, "requestVote"),
            headers(3, "appendEntries"),
            headers(5, "startLeaderElection"),
            data(1, RequestVoteRequestProto.newBuilder().setCandidateTerm(2).setPreVote(true)),
            data(5, ENTRY.toBuilder()),
            data(
                    3,
                    AppendEntriesRequestProto.newBuilder()
                            .setLeaderTerm(3)
                            .setLeaderCommit(-1)
                            .addEntries(ENTRY)
                            .setPreviousLog(
                                    TermIndexProto.newBuilder().setTerm(2).setIndex(7))));
    private static final byte[] RESPONSES = concat(
            data(
                    3,
                    AppendEntriesReplyProto.newBuilder()
                            .setTerm(2)
                            .setMatchIndex(8)
                            .setFollowerCommit(4)),
            data(1, RequestVoteReplyProto.newBuilder().setTerm(2)));
    private static final byte[] SEGMENT =
            concat("RaftLog1", ENTRY.getSerializedSize(), ENTRY.toByteArray(), new byte[4]);

    private final List<RaftMessage> messages = new ArrayList<>();
    private final DecoderFixture content = new DecoderFixture();

    private static byte[] frame(int type, int flags, int stream, byte[] payload) {
        return concat(0, 0, payload.length, type, flags, 0, 0, 0, stream, payload);
    }

    private static byte[] headers(int stream, String method) {
        String path = "/ratis.grpc.RaftServerProtocolService/" + method;
        return frame(1, 4, stream, concat(0x44, path.length(), path));
    }

    /** Spreads a gRPC message over two frames. */
    private static byte[] data(int stream, Message.Builder message) {
        byte[] bytes = message.build().toByteArray();
        return concat(frame(0, 0, stream, new byte[4]), frame(0, 0, stream, concat(bytes.length, bytes)));
    }

    private static RatisDecoder decoder() {
        return new RatisDecoder(UnaryOperator.identity());
    }

    /** Decodes an entry as a log segment holds it. */
    private static LogEntry stored(LogEntryProto entry) throws IOException {
        DecoderFixture file = new DecoderFixture();
        decoder()
                .file(N1, "group/current/log_inprogress_0", file)
                .write(0, concat("RaftLog1", entry.getSerializedSize(), entry.toByteArray(), new byte[4]));
        return (LogEntry) file.records.get(0);
    }

    private ConnectionDecoder connection() {
        return decoder().connection(N1, new Node("n2"), (group, message) -> messages.add(message));
    }

    private RaftDecoder.FileDecoder file(String name) {
        return decoder().file(N1, "group/current/" + name, content);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 1000})
    void completesResponsesFromTheirRequests(int size) throws IOException {
        ConnectionDecoder connection = connection();

        feed(REQUESTS, size, (offset, piece) -> connection.fromClient(piece));
        feed(RESPONSES, size, (offset, piece) -> connection.fromServer(piece));

        assertThat(messages)
                .containsExactly(
                        RaftMessage.of(MessageType.PRE_VOTE, "n1", "n2", 2).at(0, 0),
                        RaftMessage.of(MessageType.APPEND, "n1", "n2", 3)
                                .at(2, 8)
                                .withEntries(List.of(stored(ENTRY))),
                        RaftMessage.of(MessageType.APPEND_RESPONSE, "n2", "n1", 3)
                                .at(0, 9)
                                .withCommit(5),
                        RaftMessage.of(MessageType.PRE_VOTE_RESPONSE, "n2", "n1", 2)
                                .withRejected(true));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 1000})
    void decodesFilesAndSkipsPreallocation(int size) throws IOException {
        RaftDecoder.FileDecoder segment = file("log_inprogress_0");

        feed(SEGMENT, size, (offset, piece) -> {
            segment.write(4096, new byte[64]);
            segment.write(offset, piece);
        });
        feed(concat("#\nterm=4\nvotedFor=n2\n"), size, file("raft-meta.tmp")::write);

        assertThat(content.records).containsExactly(stored(ENTRY), new HardState(4, "n2", 0));
    }

    @Test
    void digestCoversTheCommandButNotItsStateMachineData() throws IOException {
        LogEntryProto.Builder entry = ENTRY.toBuilder();
        entry.getStateMachineLogEntryBuilder().setLogData(ByteString.copyFromUtf8("a"));
        LogEntry plain = stored(entry.build());
        entry.getStateMachineLogEntryBuilder()
                .getStateMachineEntryBuilder()
                .setStateMachineData(ByteString.copyFromUtf8("data"));

        assertThat(plain.term()).isEqualTo(3);
        assertThat(plain.index()).isEqualTo(9);
        assertThat(stored(entry.build())).isEqualTo(plain);
        entry.getStateMachineLogEntryBuilder().setLogData(ByteString.copyFromUtf8("b"));
        assertThat(stored(entry.build())).isNotEqualTo(plain);
    }

    @Test
    void namesTheGroupAndThePeersAsTheFilesDo() throws IOException {
        RaftGroupId group = RaftGroupId.randomId();
        AppendEntriesRequestProto.Builder append = AppendEntriesRequestProto.newBuilder();
        append.getServerRequestBuilder()
                .setRequestorId(ByteString.copyFromUtf8("a"))
                .setReplyId(ByteString.copyFromUtf8("b"))
                .getRaftGroupIdBuilder()
                .setId(group.toByteString());
        append.addEntriesBuilder()
                .getConfigurationEntryBuilder()
                .addPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8("b")))
                .addOldPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8("a")))
                .addListeners(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8("c")));
        List<String> seen = new ArrayList<>();
        WireProtocol.Sink sink = new WireProtocol.Sink() {
            @Override
            public void message(String name, RaftMessage message) {
                seen.add(name + " " + message.entries().get(0).change());
            }

            @Override
            public void identify(String name, String peerId, String node) {
                seen.add(name + " " + peerId + " on " + node);
            }
        };

        decoder()
                .connection(N1, new Node("n2"), sink)
                .fromClient(concat("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", headers(1, "appendEntries"), data(1, append)));

        String name = decoder().group("raft/n1/" + group.getUuid() + "/current/log_inprogress_0");
        assertThat(seen)
                .containsExactly(
                        name + " a on n1",
                        name + " b on n2",
                        name + " " + new Change(List.of(), List.of(), List.of("b"), List.of("a")));
    }

    @Test
    void rejectsDamagedInputCleanly() {
        fuzz(REQUESTS, () -> {
            ConnectionDecoder connection = connection();
            return (offset, piece) -> connection.fromClient(piece);
        });
        fuzz(RESPONSES, () -> {
            ConnectionDecoder connection = connection();
            connection.fromClient(REQUESTS);
            return (offset, piece) -> connection.fromServer(piece);
        });
        fuzz(SEGMENT, () -> file("log_inprogress_0")::write);
        fuzz(concat("term=4\nvotedFor=n2\n"), () -> file("raft-meta.tmp")::write);
    }

    @Test
    void convertsEveryMemberListButThatOfANewNode() {
        List<String> none = List.of();

        assertThat(new Reply.MemberList(none, none, -1, -1).configured(0, "n1")).isEmpty();
        assertThat(new Reply.MemberList(none, none, -1, 4).configured(0, "n1"))
                .contains(new Configured(0, "n1", 5, 0, none, none));
        assertThat(new Reply.MemberList(List.of("n1"), none, 7, 4).configured(0, "n1"))
                .contains(new Configured(0, "n1", 5, 8, List.of("n1"), none));
    }

    @ParameterizedTest
    @CsvSource({"2, 3", "3, 3", "4, 4"})
    void heartbeatResponseKeepsALaterTermOfTheFollower(long followerTerm, long decoded) throws IOException {
        ConnectionDecoder connection = connection();
        connection.fromClient(
                concat(REQUESTS, data(3, AppendEntriesRequestProto.newBuilder().setLeaderTerm(3))));
        messages.clear();

        connection.fromServer(
                data(3, AppendEntriesReplyProto.newBuilder().setIsHearbeat(true).setTerm(followerTerm)));

        assertThat(messages).extracting(RaftMessage::term).containsExactly(decoded);
    }

    @Test
    void onlyTheLastChunkAcknowledgesASnapshot() throws IOException {
        InstallSnapshotRequestProto.Builder request = InstallSnapshotRequestProto.newBuilder();
        request.getSnapshotChunkBuilder()
                .setTermIndex(TermIndexProto.newBuilder().setTerm(2).setIndex(7))
                .setRequestIndex(1)
                .setDone(true);
        InstallSnapshotReplyProto.Builder reply = InstallSnapshotReplyProto.newBuilder();
        reply.setResult(InstallSnapshotResult.SUCCESS);

        assertThat(response(request, reply.setRequestIndex(0)))
                .isEqualTo(RaftMessage.of(MessageType.HEARTBEAT_RESPONSE, "n2", "n1", 3));
        assertThat(response(request, reply.setRequestIndex(1)))
                .isEqualTo(RaftMessage.of(MessageType.SNAPSHOT_RESPONSE, "n2", "n1", 3)
                        .at(2, 8));
    }

    @Test
    void onlyAnInstalledSnapshotAcknowledgesANotification() throws IOException {
        InstallSnapshotRequestProto.Builder request = InstallSnapshotRequestProto.newBuilder();
        request.getNotificationBuilder()
                .setFirstAvailableTermIndex(
                        TermIndexProto.newBuilder().setTerm(2).setIndex(7));
        InstallSnapshotReplyProto.Builder reply = InstallSnapshotReplyProto.newBuilder();
        reply.setSnapshotIndex(7);

        assertThat(response(request, reply.setResult(InstallSnapshotResult.IN_PROGRESS)))
                .isEqualTo(RaftMessage.of(MessageType.HEARTBEAT_RESPONSE, "n2", "n1", 3)
                        .withRejected(true));
        assertThat(response(request, reply.setResult(InstallSnapshotResult.SNAPSHOT_INSTALLED)))
                .isEqualTo(RaftMessage.of(MessageType.SNAPSHOT_RESPONSE, "n2", "n1", 3)
                        .at(0, 8));
    }

    /** Decodes the response to a request of term 3. */
    private RaftMessage response(InstallSnapshotRequestProto.Builder request, InstallSnapshotReplyProto.Builder reply)
            throws IOException {
        ConnectionDecoder connection = connection();
        connection.fromClient(concat(REQUESTS, headers(7, "installSnapshot"), data(7, request.setLeaderTerm(3))));
        connection.fromServer(data(7, reply));
        return messages.get(messages.size() - 1);
    }
}
