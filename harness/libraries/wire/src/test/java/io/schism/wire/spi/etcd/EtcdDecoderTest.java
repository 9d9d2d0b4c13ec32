package io.schism.wire.spi.etcd;

import static io.schism.api.spi.tap.DecoderFixture.concat;
import static io.schism.api.spi.tap.DecoderFixture.feed;
import static io.schism.api.spi.tap.DecoderFixture.fuzz;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.tap.DecoderFixture;
import io.schism.api.spi.tap.DecoderFixture.Sink;
import io.schism.api.spi.tap.WireProtocol;
import io.schism.checkers.raft.RaftEvent.HardState;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.Change;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EtcdDecoderTest {
    private static final Node N1 = new Node("n1");
    private static final Node N2 = new Node("n2");
    private static final byte[] APPENDS = concat(
            "HTTP/1.1 200 OK\r\n",
            chunked(concat(
                    2,
                    prefixed(proto(1, 3, 2, 0x11, 3, 0x22, 4, 2, 5, 1, 6, 3, 7, proto(2, 2, 3, 4), 8, 3)),
                    0,
                    1,
                    2L,
                    prefixed(proto(2, 2, 3, 5)),
                    prefixed(proto(1, 1, 2, 2, 3, 6, 4, proto(3, 0x44))),
                    4L)));
    private static final byte[] VOTE = proto(1, 6, 2, 0x22, 3, 0x11, 4, 5, 10, 1);
    private static final byte[] PIPELINE =
            concat("POST /raft HTTP/1.1\r\nX-Server-From: 11\r\nContent-Length: " + VOTE.length + "\r\n\r\n", VOTE);
    private static final byte[] SNAPSHOT = concat(
            "POST /raft/snapshot HTTP/1.1\r\nX-Server-From: 11\r\n",
            chunked(concat(
                    prefixed(proto(1, 7, 2, 0x22, 3, 0x11, 4, 5, 9, proto(2, proto(2, 90, 3, 4)))),
                    "the database file")));
    private static final byte[] WAL = concat(
            record(4, proto()),
            record(1, proto(1, 0x11)),
            record(5, proto(1, 3)),
            record(2, proto(2, 2, 3, 4)),
            record(3, proto(1, 2, 2, 0x11, 3, 3)));

    private final List<RaftMessage> messages = new ArrayList<>();

    @Test
    void ignoresAWalThatLiesDeeperThanAnother() throws IOException {
        EtcdDecoder decoder = new EtcdDecoder();
        DecoderFixture member = new DecoderFixture();
        DecoderFixture backup = new DecoderFixture();

        decoder.file(N1, "db/member/wal.tmp/0.wal", member).write(0, WAL);
        decoder.file(N2, "db/restored/member/wal/0.wal", backup).write(0, WAL);

        assertThat(member.records).isNotEmpty();
        assertThat(backup.records).isEmpty();
    }

    @Test
    void namesAMemberAfterItsNodeIfARestoredLogHasVotedForIt() throws IOException {
        EtcdDecoder decoder = new EtcdDecoder();
        byte[] restored = concat(record(1, proto(1, 0x22)), record(3, proto(1, 1, 2, 0x11, 3, 3)));

        decoder.file(N2, "member/wal/0.wal", new DecoderFixture()).write(0, restored);
        decoder.file(N1, "member/wal/0.wal", new DecoderFixture()).write(0, WAL);

        assertThat(List.of(decoder.member(N1), decoder.member(N2))).containsExactly("n1", "n2");
    }

    /** Encodes pairs of a field number and a value. Numbers and lengths must be below 128. */
    private static byte[] proto(Object... fields) {
        byte[] encoded = new byte[0];
        for (int i = 0; i < fields.length; i += 2) {
            int tag = (Integer) fields[i] << 3;
            encoded = fields[i + 1] instanceof byte[] bytes
                    ? concat(encoded, tag | 2, bytes.length, bytes)
                    : concat(encoded, tag, fields[i + 1]);
        }
        return encoded;
    }

    private static byte[] prefixed(byte[] bytes) {
        return concat((long) bytes.length, bytes);
    }

    private static byte[] chunked(byte[] body) {
        return concat(
                "Transfer-Encoding: chunked\r\n\r\n5\r\n",
                Arrays.copyOf(body, 5),
                "\r\n" + Integer.toHexString(body.length - 5) + "\r\n",
                Arrays.copyOfRange(body, 5, body.length));
    }

    private static byte[] record(int type, byte[] data) {
        byte[] record = proto(1, type, 3, data);
        int padding = -record.length & 7;
        return concat(record.length, new byte[6], padding == 0 ? 0 : 0x80 | padding, record, new byte[padding]);
    }

    private static byte[] chunk(byte[] data) {
        return concat(Integer.toHexString(data.length) + "\r\n", data, "\r\n");
    }

    private WireProtocol.ConnectionDecoder stream(String path) throws IOException {
        WireProtocol.ConnectionDecoder connection =
                new EtcdDecoder().connection(N1, N2, (group, message) -> messages.add(message));
        connection.fromClient(concat("GET " + path + " HTTP/1.1\r\nX-Server-From: 11\r\nX-Raft-To: 22\r\n\r\n"));
        return connection;
    }

    /** Returns for each piece of a stream's body whether it is separable. */
    private List<Boolean> separable(String path, byte[]... pieces) throws IOException {
        WireProtocol.ConnectionDecoder connection = stream(path);
        connection.fromServer(concat("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"));
        List<Boolean> separable = new ArrayList<>();
        for (byte[] piece : pieces) {
            connection.fromServer(piece);
            separable.add(connection.lastPieceIsSeparable());
        }
        return separable;
    }

    private Sink response(String path) throws IOException {
        WireProtocol.ConnectionDecoder connection = stream(path);
        return (offset, piece) -> connection.fromServer(piece);
    }

    private Sink request() {
        WireProtocol.ConnectionDecoder connection =
                new EtcdDecoder().connection(N1, N2, (group, message) -> messages.add(message));
        return (offset, piece) -> connection.fromClient(piece);
    }

    @Test
    void separatesOnlyWholeChunksOfWholeMessagesOnTheMessageStream() throws IOException {
        String path = "/raft/stream/message/11";
        byte[] message = prefixed(VOTE);
        byte[] whole = chunk(message);
        byte[] head = chunk(Arrays.copyOf(message, 5));
        byte[] tail = chunk(Arrays.copyOfRange(message, 5, message.length));
        assertThat(separable(path, whole, concat(whole, whole), concat(head, tail), head, tail, whole))
                .containsExactly(true, true, true, false, false, true);

        for (int cut = 1; cut < whole.length; cut++) {
            byte[] start = Arrays.copyOf(whole, cut);
            byte[] rest = Arrays.copyOfRange(whole, cut, whole.length);
            assertThat(separable(path, start, concat(rest, start), rest, whole))
                    .as("cut after %s bytes", cut)
                    .containsExactly(false, false, false, true);
        }
        assertThat(separable("/raft/stream/msgapp/11", chunk(concat(2, message))))
                .containsExactly(false);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 1000})
    void completesCompactAppendsFromEarlierOnes(int size) throws IOException {
        feed(APPENDS, size, response("/raft/stream/msgapp/11"));

        RaftMessage append = RaftMessage.of(MessageType.APPEND, "n2", "n1", 2);
        assertThat(messages)
                .map(message -> message.withEntries(List.of()))
                .containsExactly(append.at(1, 3).withCommit(3), append.at(2, 4).withCommit(4));
        assertThat(messages).flatMap(RaftMessage::entries).map(LogEntry::index).containsExactly(4L, 5L, 6L);
        assertThat(messages.get(1).entries().get(1).change().add()).containsExactly("44");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 1000})
    void decodesPostedMessages(int size) throws IOException {
        feed(PIPELINE, size, request());
        feed(SNAPSHOT, size, request());

        assertThat(messages)
                .containsExactly(
                        RaftMessage.of(MessageType.VOTE_RESPONSE, "n1", "n2", 5).withRejected(true),
                        RaftMessage.of(MessageType.SNAPSHOT, "n1", "n2", 5)
                                .at(4, 90)
                                .withCommit(90));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 1000})
    void decodesEveryRequestOfAReusedConnection(int size) throws IOException {
        WireProtocol.ConnectionDecoder connection = stream("/raft/probing");
        connection.fromServer(concat("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}"));
        byte[] renewal = concat("POST /leases HTTP/1.1\r\nContent-Length: " + VOTE.length + "\r\n\r\n", VOTE);
        for (byte[] request : List.of(PIPELINE, renewal, concat(SNAPSHOT, "\r\n0\r\n\r\n"), PIPELINE)) {
            feed(request, size, (offset, piece) -> connection.fromClient(piece));
            connection.fromServer(concat("HTTP/1.1 204 No Content\r\n\r\n"));
        }
        connection.fromClient(concat("GET /raft/stream/msgapp/11 HTTP/1.1\r\n\r\n"));
        connection.fromServer(APPENDS);

        assertThat(messages)
                .map(RaftMessage::type)
                .containsExactly(
                        MessageType.VOTE_RESPONSE,
                        MessageType.SNAPSHOT,
                        MessageType.VOTE_RESPONSE,
                        MessageType.APPEND,
                        MessageType.APPEND);
    }

    @Test
    void skipsKeepAlivesErrorsAndOtherPaths() throws IOException {
        byte[] body = chunked(concat(
                prefixed(proto(1, 8)), prefixed(proto(1, 15, 2, 0x11, 3, 0x22, 7, proto(4, concat(77L))))));

        response("/raft/stream/message/11").accept(0, concat("HTTP/1.1 410 Gone\r\n", body));
        response("/raft/probing").accept(0, concat("HTTP/1.1 200 OK\r\n", body));
        response("/raft/stream/message/11").accept(0, concat("HTTP/1.1 200 OK\r\n", body));

        assertThat(messages)
                .containsExactly(
                        RaftMessage.of(MessageType.READ_INDEX, "n2", "n1", 0).withRequest(77));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 1000})
    void decodesTheWal(int size) throws IOException {
        DecoderFixture content = new DecoderFixture();

        feed(WAL, size, new EtcdDecoder().file(N1, "member/wal/0.tmp", content)::write);

        assertThat(content.records).containsExactly(3L, new LogEntry(2, 4, 0, null), new HardState(2, "n1", 3));
    }

    @Test
    void continuesAWalThatWasCopiedWithItsPreallocatedSpace() throws IOException {
        DecoderFixture content = new DecoderFixture();
        var file = new EtcdDecoder().file(N1, "member/wal/0.wal", content);

        file.write(0, concat(WAL, new byte[4096]));
        file.write(WAL.length, record(2, proto(2, 2, 3, 5)));

        assertThat(content.records).hasSize(4).endsWith(new LogEntry(2, 5, 0, null));
    }

    @Test
    void ignoresOnlyTheChangesOfTermOne() throws IOException {
        DecoderFixture content = new DecoderFixture();
        byte[] addition = proto(3, 0x44);
        byte[] wal = concat(
                record(2, proto(1, 1, 2, 1, 3, 1, 4, addition)), record(2, proto(1, 1, 2, 2, 3, 2, 4, addition)));

        new EtcdDecoder().file(N1, "member/wal/0.wal", content).write(0, wal);

        assertThat(content.records)
                .extracting(entry -> ((LogEntry) entry).change())
                .containsExactly(null, new Change(List.of("44"), List.of(), List.of(), List.of()));
    }

    @Test
    void wipedNodeReturnsAsAnotherMember() throws IOException {
        EtcdDecoder decoder = new EtcdDecoder();
        decoder.file(N1, "member/wal/0.wal", new DecoderFixture()).write(0, WAL);
        decoder.file(N1, "member/wal/0.wal", new DecoderFixture()).write(0, record(1, proto(1, 0x44)));

        assertThat(decoder.member(N1)).isEqualTo("44");
    }

    @Test
    void rejectsDamagedInputCleanly() {
        fuzz(APPENDS, () -> response("/raft/stream/msgapp/11"));
        fuzz(PIPELINE, this::request);
        fuzz(SNAPSHOT, this::request);
        fuzz(WAL, () -> new EtcdDecoder().file(N1, "member/wal/0.wal", new DecoderFixture())::write);
    }
}
