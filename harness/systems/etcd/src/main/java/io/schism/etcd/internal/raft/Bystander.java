package io.schism.etcd.internal.raft;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnknownFieldSet;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.schism.etcd.internal.raft.UnixSockets.Connection;
import io.schism.nemesis.control.Node;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Peer URLs without a node. A runbook sees whether a member sends messages there, and decides which of them get a
 * response. A bystander stores no entries and counts as not started until a task publishes it. Not thread-safe.
 */
final class Bystander {
    private static final Pattern URL = Pattern.compile("unix://((bystander|barrier):(\\d+))");

    private static final long MSG_PROP = 2;
    private static final long MSG_VOTE = 5;
    private static final long MSG_HEARTBEAT = 8;
    private static final long MSG_PRE_VOTE = 17;

    /** The field of a heartbeat that its response must repeat to confirm a read. */
    private static final int CONTEXT = 12;

    // Fields of InternalRaftRequest
    private static final int LEASE_REVOKE = 9;
    private static final int LEASE_CHECKPOINT = 11;
    private static final int REQUEST_HEADER = 100;
    private static final int MEMBER_ATTRIBUTES = 1301;
    private static final int DOWNGRADE_INFO = 1302;
    private static final int VERSION_TEST = 9900;

    /** Precedes the first election. */
    private static final int STALE_TERM = 1;

    private static final int ENTRIES_OF_BATCH = 1_000;

    private final UnixSockets sockets;
    private final Path directory;
    private final Function<Node, Path> peerPorts;
    private final Set<String> addressees = new TreeSet<>();
    private final Set<String> dialers = new TreeSet<>();
    private final Set<String> listening = new HashSet<>();
    private int snapshots;
    private int leaseProposals;
    private Mode mode = Mode.SILENT;
    private Optional<Node> leader = Optional.empty();

    /** How the bystanders react to Raft messages. */
    enum Mode {
        SILENT,
        /** They elect the member and confirm its leadership, but it can commit nothing. */
        STALLED,
        /** Like {@link #STALLED}, but the transfer of a snapshot never ends. */
        CONGESTED,

        /** They accept connections, but never respond to a request of the transport, like a paused process. */
        HUNG,

        FOLLOWING,
        /** They respond that the member has been removed. */
        EXCLUDING;

        boolean withholdsResponseTo(String path) {
            return (this == HUNG && path.startsWith("/raft")) || (this == CONGESTED && path.equals("/raft/snapshot"));
        }

        boolean accepts(long type) {
            return type == RaftPb.MSG_APP
                    ? this == FOLLOWING
                    : this != SILENT
                            && this != HUNG
                            && (type == MSG_PRE_VOTE || type == MSG_VOTE || type == MSG_HEARTBEAT);
        }
    }

    /** Creates bystanders whose sockets are in the working directory of the members. */
    Bystander(UnixSockets sockets, Path directory, Function<Node, Path> peerPorts) {
        this.sockets = sockets;
        this.directory = directory;
        this.peerPorts = peerPorts;
    }

    /** Returns a serialized heartbeat between the IDs in the headers. It gets a response, and changes nothing. */
    static byte[] staleHeartbeat(Map<String, String> headers) {
        return message(MSG_HEARTBEAT, STALE_TERM, headers);
    }

    /** Returns a serialized heartbeat between the IDs in the headers, which makes its sender the leader of a term. */
    static byte[] takeover(long term, Map<String, String> headers) {
        return message(MSG_HEARTBEAT, term, headers);
    }

    /**
     * Returns a serialized proposal between the IDs in the headers. {@code runbooks.yaml} describes the kinds. The
     * entry without an effect is a {@code DowngradeVersionTestRequest}, which etcd defines for its own tests.
     */
    static byte[] proposal(String kind, String argument, Map<String, String> headers) {
        ByteString text = ByteString.copyFromUtf8(argument);
        long sender = Long.parseUnsignedLong(headers.getOrDefault("X-Server-From", "0"), 16);
        ByteString operation =
                switch (kind) {
                    case "publication" ->
                        field(MEMBER_ATTRIBUTES, field(1, sender).concat(field(2, field(1, text))));
                    case "downgrade" -> field(DOWNGRADE_INFO, field(1, 1).concat(field(2, text)));
                    default -> field(VERSION_TEST, field(1, text));
                };
        ByteString request = field(REQUEST_HEADER, field(1, 1)).concat(operation);
        ByteString entry = field(RaftPb.ENTRIES, field(RaftPb.ENTRY_DATA, request));
        return ByteString.copyFrom(message(MSG_PROP, 0, headers))
                .concat(ByteString.copyFrom(Collections.nCopies(kind.equals("batch") ? ENTRIES_OF_BATCH : 1, entry)))
                .toByteArray();
    }

    private static ByteString field(int number, long value) {
        UnknownFieldSet.Field varint =
                UnknownFieldSet.Field.newBuilder().addVarint(value).build();
        return UnknownFieldSet.newBuilder().addField(number, varint).build().toByteString();
    }

    private static ByteString field(int number, ByteString value) {
        return UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(number, value)
                .build()
                .toByteString();
    }

    private static byte[] message(long type, long term, Map<String, String> headers) {
        long to = Long.parseUnsignedLong(headers.getOrDefault("X-Raft-To", "0"), 16);
        long from = Long.parseUnsignedLong(headers.getOrDefault("X-Server-From", "0"), 16);
        return message(type, to, from, term, 0, ByteBuffer.allocate(0));
    }

    private static byte[] message(long type, long to, long from, long term, long index, ByteBuffer context) {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        CodedOutputStream fields = CodedOutputStream.newInstance(message);
        try {
            fields.writeUInt64(RaftPb.TYPE, type);
            fields.writeUInt64(RaftPb.TO, to);
            fields.writeUInt64(RaftPb.FROM, from);
            fields.writeUInt64(RaftPb.TERM, term);
            fields.writeUInt64(RaftPb.INDEX, index);
            if (context.hasRemaining()) {
                byte[] bytes = new byte[context.remaining()];
                context.get(bytes);
                fields.writeByteArray(CONTEXT, bytes);
            }
            fields.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return message.toByteArray();
    }

    /** Opens the sockets whose URLs a task gives to its receiver, and changes the mode if the task asks for that. */
    void prepare(EtcdRunbooks.Check check, Node receiver) throws IOException {
        Matcher url = URL.matcher(check.body() + check.headers().getOrDefault("X-PeerURLs", ""));
        while (url.find()) {
            if (listening.add(url.group(1))) {
                HttpCodecs.Server server = url.group(2).equals("barrier")
                        ? PeerFaults.barrier(Integer.parseInt(url.group(3)))
                        : this::serve;
                sockets.listen(directory.resolve(url.group(1)), () -> HttpCodecs.requestReceiver(server));
            }
        }
        if (check.bystanders().isPresent()) {
            mode = check.bystanders().get();
            leader = Optional.of(receiver);
        }
    }

    /** Opens the socket of a {@link DiscoveryService} if the flags of a start name it. */
    void prepare(AlteredStart start) throws IOException {
        if (start.flags().stream().anyMatch(flag -> flag.endsWith(DiscoveryService.SOCKET))
                && listening.add(DiscoveryService.SOCKET)) {
            sockets.listen(directory.resolve(DiscoveryService.SOCKET), DiscoveryService::new);
        }
    }

    /** Accepts single messages and snapshots, but no streams. It never finishes installing a snapshot. */
    private void serve(Connection connection, FullHttpRequest request) throws IOException {
        HttpResponseStatus status = HttpResponseStatus.NOT_FOUND;
        if (request.uri().equals("/raft/snapshot")) {
            snapshots++;
            status = HttpResponseStatus.NO_CONTENT;
        } else if (request.uri().startsWith("/raft/stream/")) {
            String sender = request.headers().get("X-Server-From", "0");
            dialers.add(Long.toUnsignedString(Long.parseUnsignedLong(sender, 16)));
        } else if (request.uri().startsWith("/leases")) {
            // A 404 would mean that the lease does not exist.
            status = HttpResponseStatus.SERVICE_UNAVAILABLE;
        } else if (request.uri().equals("/raft") && mode == Mode.EXCLUDING) {
            status = HttpResponseStatus.FORBIDDEN;
        } else if (request.uri().equals("/raft")) {
            ProtoFields message = new ProtoFields(request.content().nioBuffer());
            addressees.add(Long.toUnsignedString(message.number(RaftPb.TO)));
            leaseProposals += proposesLeaseChange(message) ? 1 : 0;
            status = HttpResponseStatus.NO_CONTENT;
            if (leader.isPresent() && mode.accepts(message.number(RaftPb.TYPE))) {
                respond(leader.get(), request, message);
            }
        }
        if (mode.withholdsResponseTo(request.uri())) {
            connection.openedBy(leader.orElseThrow());
        } else {
            connection.write(HttpCodecs.responseHead(status, Map.of()));
            connection.close();
        }
    }

    private static boolean proposesLeaseChange(ProtoFields message) throws IOException {
        if (message.number(RaftPb.TYPE) != MSG_PROP) {
            return false;
        }
        ProtoFields entry = new ProtoFields(message.bytes(RaftPb.ENTRIES));
        ProtoFields request = new ProtoFields(entry.bytes(RaftPb.ENTRY_DATA));
        return request.bytes(LEASE_REVOKE).hasRemaining()
                || request.bytes(LEASE_CHECKPOINT).hasRemaining();
    }

    private void respond(Node member, FullHttpRequest request, ProtoFields message) throws IOException {
        Map<String, String> headers = Map.of(
                "X-Server-Version", request.headers().get("X-Server-Version", ""),
                "X-Etcd-Cluster-ID", request.headers().get("X-Etcd-Cluster-ID", ""));
        byte[] post = HttpCodecs.request(HttpMethod.POST, "/raft", headers, acceptance(message));
        sockets.connect(member, peerPorts.apply(member), post, HttpCodecs.rawResponseReceiver(ignored -> {}));
    }

    /** Returns the response that accepts a message. Its type follows that of the message. */
    private static byte[] acceptance(ProtoFields message) {
        return message(
                message.number(RaftPb.TYPE) + 1,
                message.number(RaftPb.FROM),
                message.number(RaftPb.TO),
                message.number(RaftPb.TERM),
                message.number(RaftPb.INDEX) + message.values(RaftPb.ENTRIES).size(),
                message.bytes(CONTEXT));
    }

    /** Returns the member IDs for which messages have arrived, separated by spaces. */
    String addressees() {
        return String.join(" ", addressees);
    }

    /** Returns the IDs of the members that have requested a stream, separated by spaces. */
    String dialers() {
        return String.join(" ", dialers);
    }

    /** Returns the number of revocations and checkpoints that members have forwarded to any bystander. */
    int leaseProposals() {
        return leaseProposals;
    }

    /** Returns the number of Raft snapshots that members have sent to any bystander. */
    int snapshots() {
        return snapshots;
    }
}
