package io.schism.sofajraft.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.alipay.remoting.CommandEncoder;
import com.alipay.remoting.Connection;
import com.alipay.remoting.ResponseStatus;
import com.alipay.remoting.config.switches.ProtocolSwitch;
import com.alipay.remoting.rpc.HeartbeatAckCommand;
import com.alipay.remoting.rpc.HeartbeatCommand;
import com.alipay.remoting.rpc.RpcCommand;
import com.alipay.remoting.rpc.RpcCommandFactory;
import com.alipay.remoting.rpc.RpcCommandType;
import com.alipay.remoting.rpc.protocol.RpcCommandEncoder;
import com.alipay.remoting.rpc.protocol.RpcCommandEncoderV2;
import com.alipay.remoting.rpc.protocol.RpcRequestCommand;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.EnumOutter.ReadOnlyType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.rpc.ProtobufMsgFactory;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.schism.api.spi.tap.WireProtocol;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.Change;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.nemesis.control.Node;
import io.schism.wire.spi.sofajraft.JraftProtocol;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Decodes bytes that SOFAJRaft's serializer and Bolt's encoders have produced. */
class JraftProtocolTest {
    private static final String LEADER = "10.0.0.1:8081";
    private static final String FOLLOWER = "10.0.0.2:8081";
    private static final ErrorResponse BUSY =
            ErrorResponse.newBuilder().setErrorCode(1009).build();

    private final Link link = new Link();

    @BeforeAll
    static void registerSerializers() {
        ProtobufMsgFactory.load();
    }

    @ParameterizedTest
    @EnumSource
    void decodesRaftMessagesAmongOtherCallsWhereverTheStreamIsSplit(Framing framing) throws Exception {
        Calls calls = mixedCalls(framing);
        RaftMessage vote = RaftMessage.of(MessageType.VOTE, "n1", "n2", 7).at(6, 40);
        List<RaftMessage> expected = List.of(
                vote,
                RaftMessage.of(MessageType.APPEND, "n1", "n2", 7).at(6, 40).withCommit(38),
                RaftMessage.of(MessageType.SNAPSHOT, "n1", "n2", 7).at(5, 30),
                response(MessageType.VOTE_RESPONSE, 7),
                response(MessageType.HEARTBEAT_RESPONSE, 7),
                response(MessageType.SNAPSHOT_RESPONSE, 7).at(0, 30));
        byte[] requests = calls.requests.toByteArray();
        byte[] responses = calls.responses.toByteArray();

        for (int at = 0; at <= Math.max(requests.length, responses.length); at++) {
            Link split = new Link();
            for (byte[] piece : split(requests, at)) {
                split.decoder.fromClient(piece);
            }
            for (byte[] piece : split(responses, at)) {
                split.decoder.fromServer(piece);
            }
            assertThat(split.messages).as("split at %d", at).isEqualTo(expected);
        }
        for (byte single : requests) {
            link.decoder.fromClient(new byte[] {single});
        }
        assertThat(link.messages).isEqualTo(expected.subList(0, 3));
    }

    @ParameterizedTest
    @EnumSource
    void recognizesARequestOrAHeartbeatButNoResponse(Framing framing) throws Exception {
        RpcRequestCommand ping =
                request(PingRequest.newBuilder().setSendTimestamp(1).build());

        assertThat(matches(framing.encode(ping))).isTrue();
        assertThat(matches(framing.encode(new HeartbeatCommand()))).isTrue();
        assertThat(matches(framing.encode(reply(ping, BUSY)))).isFalse();
    }

    @Test
    void isAServiceThatRecognizesNoOtherProtocol() {
        assertThat(ServiceLoader.load(WireProtocol.class)).hasAtLeastOneElementOfType(JraftProtocol.class);
        assertThat(matches("PRI * HTTP/2.0\r\n".getBytes(StandardCharsets.US_ASCII)))
                .isFalse();
        assertThat(matches(new byte[] {0x16, 3, 1, 2, 0, 1})).as("TLS").isFalse();
        assertThat(matches(new byte[] {0, 0, 1, 1, 0, 1})).as("a length prefix").isFalse();
    }

    @Test
    void digestsEachPayloadWhateverBatchCarriesIt() throws Exception {
        link.call(withData(append(), "a", "bb", "a").build(), appended(7, true).build());
        link.send(withData(append().setPrevLogIndex(41), "bb").build());

        List<LogEntry> batch = link.messages.get(0).entries();
        assertThat(batch).extracting(LogEntry::index).containsExactly(41L, 42L, 43L);
        assertThat(batch.get(0).digest())
                .isEqualTo(batch.get(2).digest())
                .isNotEqualTo(batch.get(1).digest());
        assertThat(link.messages.get(1))
                .isEqualTo(response(MessageType.APPEND_RESPONSE, 7).at(0, 43));
        assertThat(link.messages.get(2).entries()).containsExactly(batch.get(1));
    }

    @Test
    void decodesAJointConfigurationWithoutLearnersAndPriorities() throws Exception {
        EntryMeta.Builder joint = EntryMeta.newBuilder()
                .setTerm(7)
                .setType(EntryType.ENTRY_TYPE_CONFIGURATION)
                .addAllPeers(List.of("a:1::100", "b:1:2:-1", "[::1]:1:3"))
                .addAllOldPeers(List.of("a:1", "c:1:0"))
                .addLearners("d:1")
                .addOldLearners("e:1");

        link.send(append().setServerId("a:1::50")
                .setPeerId("b:1:2")
                .addEntries(joint)
                .build());

        assertThat(link.messages.get(0).entries().get(0).change())
                .isEqualTo(
                        new Change(List.of(), List.of(), List.of("a:1", "b:1:2", "[::1]:1:3"), List.of("a:1", "c:1")));
        assertThat(link.identities).containsExactly("g a:1 n1", "g b:1:2 n2");
    }

    @Test
    void pairsTheResponsesOfSeveralGroupsOutOfOrder() throws Exception {
        RpcRequestCommand first =
                link.send(withData(append().setGroupId("x"), "a").build());
        RpcRequestCommand second = link.send(
                withData(append().setGroupId("y").setTerm(2), "a", "b").build());

        link.respond(second, appended(2, true).build());
        link.respond(first, appended(7, true).build());

        assertThat(link.groups).containsExactly("x", "y", "y", "x");
        assertThat(link.messages)
                .endsWith(
                        response(MessageType.APPEND_RESPONSE, 2).at(0, 42),
                        response(MessageType.APPEND_RESPONSE, 7).at(0, 41));
    }

    @ParameterizedTest
    @CsvSource({
        "a short log, 7, 35, 36",
        "an empty log, 7, 0, 1",
        "a conflicting or compacted entry, 7, 90, 0",
        "a later term, 9, -1, 0"
    })
    void namesOnlyAnEntryThatTheFollowerLacksInARejection(String cause, long term, long lastIndex, long missing)
            throws Exception {
        AppendEntriesResponse.Builder rejection = appended(term, false);
        if (lastIndex >= 0) {
            rejection.setLastLogIndex(lastIndex);
        }

        link.call(append().build(), rejection.build());

        assertThat(link.messages)
                .as(cause)
                .endsWith(response(MessageType.APPEND_RESPONSE, term)
                        .at(0, missing)
                        .withRejected(true));
    }

    @Test
    void decodesPreVotesAndRejectedVotesWithTheTermOfTheVoter() throws Exception {
        link.call(vote().setPreVote(true).build(), voted(6, true));
        link.call(vote().build(), voted(9, false));

        assertThat(link.messages.get(0).type()).isEqualTo(MessageType.PRE_VOTE);
        assertThat(link.messages)
                .contains(
                        response(MessageType.PRE_VOTE_RESPONSE, 6),
                        response(MessageType.VOTE_RESPONSE, 9).withRejected(true));
    }

    @Test
    void leavesOutErrors() throws Exception {
        RpcCommandFactory bolt = new RpcCommandFactory();
        link.call(append().build(), BUSY);
        link.call(append().build(), appended(0, false).setErrorResponse(BUSY).build());
        link.decoder.fromServer(Framing.V1.encode(bolt.createExceptionResponse(
                link.send(append().build()).getId(), ResponseStatus.SERVER_THREADPOOL_BUSY)));

        assertThat(link.messages).extracting(RaftMessage::type).containsOnly(MessageType.APPEND);
    }

    @Test
    void pairsReadIndexesWithoutIdentifyingTheMemberThatForwardsThem() throws Exception {
        ReadIndexRequest read =
                read().setReadOnlyOptions(ReadOnlyType.READ_ONLY_SAFE).build();
        Link restarted = new Link();

        link.call(read, readIndex(38));
        restarted.send(read);

        long id = link.messages.get(0).request();
        assertThat(link.messages)
                .containsExactly(
                        RaftMessage.of(MessageType.READ_INDEX, "n1", "n2", 0).withRequest(id),
                        response(MessageType.READ_INDEX_RESPONSE, 0).at(0, 38).withRequest(id));
        assertThat(restarted.messages.get(0).request()).isNotEqualTo(id);
        assertThat(link.identities).containsExactly("g " + LEADER + " n2");
    }

    @Test
    void leavesOutReadsThatALeaseMayServe() throws Exception {
        link.call(read().setReadOnlyOptions(ReadOnlyType.READ_ONLY_LEASE_BASED).build(), readIndex(38));
        link.call(read().build(), readIndex(38));

        assertThat(link.messages).isEmpty();
    }

    @Test
    void doesNotMistakeARequestOfTheServerForAResponse() throws Exception {
        RpcRequestCommand vote = link.send(vote().build());
        RpcRequestCommand callback = request("a call from the server");
        callback.setId(vote.getId());

        link.decoder.fromServer(Framing.V1.encode(callback));
        link.respond(vote, voted(7, true));

        assertThat(link.messages).endsWith(response(MessageType.VOTE_RESPONSE, 7));
    }

    @Test
    void onlyAPieceOfWholeFramesIsSeparable() throws Exception {
        for (Object content : List.of(vote().build(), "a call that is skipped")) {
            byte[] frame = Framing.V1.encode(request(content));
            for (int at = 1; at < frame.length; at++) {
                for (byte[] piece : split(frame, at)) {
                    link.decoder.fromClient(piece);
                    assertThat(link.decoder.lastPieceIsSeparable())
                            .as("split at %d", at)
                            .isFalse();
                }
                link.decoder.fromClient(frame);
                assertThat(link.decoder.lastPieceIsSeparable()).isTrue();
            }
        }
    }

    @Test
    void skipsAnotherCallThatIsTooLargeToBuffer() throws Exception {
        RpcRequestCommand other = request("");
        byte[] frame = Framing.V1.encode(other);
        byte[] megabyte = new byte[1 << 20];
        int megabytes = 100;
        int contentLengthOffset = 18;
        ByteBuffer.wrap(frame).putInt(contentLengthOffset, other.getContentLength() + megabytes * megabyte.length);

        link.decoder.fromClient(frame);
        for (int i = 0; i < megabytes; i++) {
            link.decoder.fromClient(megabyte);
        }
        link.send(vote().build());

        assertThat(link.messages).hasSize(1);
    }

    @Test
    void failsRatherThanLoseTheResponseToAForgottenRequest() throws Exception {
        RpcRequestCommand oldest = link.send(vote().build());
        byte[] frame = Framing.V1.encode(oldest);
        int idOffset = 5;
        for (int later = 1; later <= 1 << 16; later++) {
            ByteBuffer.wrap(frame).putInt(idOffset, oldest.getId() + later);
            link.decoder.fromClient(frame);
        }

        assertThatIOException().isThrownBy(() -> link.respond(oldest, voted(7, true)));
    }

    @Test
    void corruptBytesCauseNothingButAnIoException() throws Exception {
        Calls calls = mixedCalls(Framing.V2_WITH_CRC);
        calls.add(
                request(withData(append(), "a", "bb").build()),
                appended(7, true).build());
        int rejected = 0;
        for (int bit = 0; bit < calls.requests.size() * Byte.SIZE; bit++) {
            Link corrupt = new Link();
            try {
                corrupt.decoder.fromClient(flip(calls.requests.toByteArray(), bit));
                corrupt.decoder.fromServer(flip(calls.responses.toByteArray(), bit));
            } catch (IOException expected) {
                rejected++;
            }
        }
        assertThat(rejected).isPositive();
    }

    private static Calls mixedCalls(Framing framing) throws Exception {
        Calls calls = new Calls(framing);
        calls.requests.writeBytes(framing.encode(new HeartbeatCommand()));
        calls.responses.writeBytes(framing.encode(new HeartbeatAckCommand()));
        calls.add(request(vote().build()), voted(7, true));
        calls.add(request("a Hessian request"), "a Hessian response");
        RpcRequestCommand oneWay = request("a one-way request");
        oneWay.setType(RpcCommandType.REQUEST_ONEWAY);
        calls.requests.writeBytes(framing.encode(oneWay));
        calls.add(
                request(append().build()), appended(7, true).setLastLogIndex(45).build());
        calls.add(
                request(GetFileRequest.newBuilder()
                        .setReaderId(1)
                        .setFilename("f")
                        .setCount(9)
                        .setOffset(0)
                        .build()),
                GetFileResponse.newBuilder()
                        .setEof(true)
                        .setData(ByteString.copyFromUtf8("snapshot"))
                        .build());
        calls.add(
                request(TimeoutNowRequest.newBuilder()
                        .setGroupId("g")
                        .setServerId(LEADER)
                        .setPeerId(FOLLOWER)
                        .setTerm(7)
                        .build()),
                TimeoutNowResponse.newBuilder().setTerm(8).setSuccess(true).build());
        calls.add(
                request(InstallSnapshotRequest.newBuilder()
                        .setGroupId("g")
                        .setServerId(LEADER)
                        .setPeerId(FOLLOWER)
                        .setTerm(7)
                        .setMeta(
                                SnapshotMeta.newBuilder().setLastIncludedTerm(5).setLastIncludedIndex(30))
                        .setUri("remote://" + LEADER + "/1")
                        .build()),
                InstallSnapshotResponse.newBuilder().setTerm(7).setSuccess(true).build());
        return calls;
    }

    private static RequestVoteRequest.Builder vote() {
        return RequestVoteRequest.newBuilder()
                .setGroupId("g")
                .setServerId(LEADER)
                .setPeerId(FOLLOWER)
                .setTerm(7)
                .setLastLogTerm(6)
                .setLastLogIndex(40)
                .setPreVote(false);
    }

    private static RequestVoteResponse voted(long term, boolean granted) {
        return RequestVoteResponse.newBuilder()
                .setTerm(term)
                .setGranted(granted)
                .build();
    }

    private static AppendEntriesRequest.Builder append() {
        return AppendEntriesRequest.newBuilder()
                .setGroupId("g")
                .setServerId(LEADER)
                .setPeerId(FOLLOWER)
                .setTerm(7)
                .setPrevLogTerm(6)
                .setPrevLogIndex(40)
                .setCommittedIndex(38);
    }

    private static AppendEntriesRequest.Builder withData(AppendEntriesRequest.Builder append, String... payloads) {
        for (String payload : payloads) {
            append.addEntries(EntryMeta.newBuilder()
                    .setTerm(7)
                    .setType(EntryType.ENTRY_TYPE_DATA)
                    .setDataLen(payload.length()));
        }
        return append.setData(ByteString.copyFromUtf8(String.join("", payloads)));
    }

    private static AppendEntriesResponse.Builder appended(long term, boolean success) {
        return AppendEntriesResponse.newBuilder().setTerm(term).setSuccess(success);
    }

    private static ReadIndexRequest.Builder read() {
        return ReadIndexRequest.newBuilder()
                .setGroupId("g")
                .setServerId("10.0.0.3:8081")
                .setPeerId(LEADER);
    }

    private static ReadIndexResponse readIndex(long index) {
        return ReadIndexResponse.newBuilder().setIndex(index).setSuccess(true).build();
    }

    private static RaftMessage response(MessageType type, long term) {
        return RaftMessage.of(type, "n2", "n1", term);
    }

    private static RpcRequestCommand request(Object content) {
        RpcRequestCommand command = new RpcCommandFactory().createRequestCommand(content);
        command.setRequestClass(content.getClass().getName());
        return command;
    }

    private static RpcCommand reply(RpcRequestCommand request, Object content) {
        return new RpcCommandFactory().createResponse(content, request);
    }

    private static boolean matches(byte[] stream) {
        return new JraftProtocol().matches(Arrays.copyOf(stream, WireProtocol.OPENING_BYTES));
    }

    private static List<byte[]> split(byte[] bytes, int offset) {
        int at = Math.min(offset, bytes.length);
        return List.of(Arrays.copyOf(bytes, at), Arrays.copyOfRange(bytes, at, bytes.length));
    }

    private static byte[] flip(byte[] bytes, int bit) {
        bytes[bit / Byte.SIZE % bytes.length] ^= (byte) (1 << (bit % Byte.SIZE));
        return bytes;
    }

    enum Framing {
        V1,
        /** Has a CRC switch, but never a CRC. */
        V2_OF_VERSION_1,
        V2_WITHOUT_CRC,
        V2_WITH_CRC;

        byte[] encode(RpcCommand command) throws Exception {
            command.setProtocolSwitch(ProtocolSwitch.create(this == V2_WITHOUT_CRC ? 0 : 1));
            command.serialize();
            EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
            channel.attr(Connection.VERSION).set((byte) (this == V2_OF_VERSION_1 ? 1 : 2));
            CommandEncoder encoder = this == V1 ? new RpcCommandEncoder() : new RpcCommandEncoderV2();
            ByteBuf bytes = Unpooled.buffer();
            encoder.encode(channel.pipeline().firstContext(), command, bytes);
            return ByteBufUtil.getBytes(bytes);
        }
    }

    /** Both streams of a connection. */
    private static final class Calls {
        final ByteArrayOutputStream requests = new ByteArrayOutputStream();
        final ByteArrayOutputStream responses = new ByteArrayOutputStream();
        private final Framing framing;

        Calls(Framing framing) {
            this.framing = framing;
        }

        void add(RpcRequestCommand request, Object response) throws Exception {
            requests.writeBytes(framing.encode(request));
            responses.writeBytes(framing.encode(reply(request, response)));
        }
    }

    /** A connection from n1 to n2, and what its decoder has reported. */
    private static final class Link implements WireProtocol.Sink {
        final List<RaftMessage> messages = new ArrayList<>();
        final List<String> groups = new ArrayList<>();
        final Set<String> identities = new LinkedHashSet<>();
        final WireProtocol.ConnectionDecoder decoder =
                new JraftProtocol().decoder().connection(new Node("n1"), new Node("n2"), this);

        RpcRequestCommand send(Object content) throws Exception {
            RpcRequestCommand request = request(content);
            decoder.fromClient(Framing.V1.encode(request));
            return request;
        }

        void respond(RpcRequestCommand request, Object content) throws Exception {
            decoder.fromServer(Framing.V1.encode(reply(request, content)));
        }

        void call(Object request, Object response) throws Exception {
            respond(send(request), response);
        }

        @Override
        public void message(String group, RaftMessage message) {
            groups.add(group);
            messages.add(message);
        }

        @Override
        public void identify(String group, String peerId, String node) {
            identities.add(group + " " + peerId + " " + node);
        }
    }
}
