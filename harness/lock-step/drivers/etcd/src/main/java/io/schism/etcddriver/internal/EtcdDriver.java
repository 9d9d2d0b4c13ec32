package io.schism.etcddriver.internal;

import io.schism.api.environment.LaunchSpec;
import io.schism.api.system.RaftDecoder;
import io.schism.base.spi.file.Owned;
import io.schism.base.spi.json.Json;
import io.schism.checkers.raft.RaftEvent;
import io.schism.etcd.spi.settings.EtcdIssue;
import io.schism.etcddriver.internal.UnixSockets.Connection;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.LockStep.Message;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.LockStep.Response;
import io.schism.lockstep.SteppedStore;
import io.schism.lockstep.spi.api.SteppedApi;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.Node;
import io.schism.wire.spi.etcd.EtcdDecoder;
import io.schism.wire.spi.etcd.RaftPb;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import shaded.schism.com.google.protobuf.InvalidProtocolBufferException;
import shaded.schism.io.netty.buffer.ByteBufUtil;
import shaded.schism.io.netty.handler.codec.http.FullHttpRequest;
import shaded.schism.io.netty.handler.codec.http.HttpHeaders;
import shaded.schism.io.netty.handler.codec.http.HttpMethod;
import shaded.schism.io.netty.handler.codec.http.HttpResponseStatus;

/**
 * Stands in for the peers and clients of every etcd member in lock-step. Each member advertises a Unix socket of this
 * class as its peer URL, so members never connect to each other, and a connection never needs two of them to run.
 *
 * <p>As between real members, messages use a stream if there is one, and a request of their own otherwise. Not
 * thread-safe.
 */
public final class EtcdDriver implements LockStep.Driver, SteppedApi {

    private static final byte[] NO_BODY = new byte[0];

    private final Program program;
    private final String version;
    private final boolean serializable;
    private final List<Node> voters;
    private final LockStep.Host host;
    private final RaftPb raft = new RaftPb(MemberLists::nodeIn);
    private final UnixSockets sockets = new UnixSockets();
    private final Set<Node> advertised = new HashSet<>();

    /** The member list at each member's join, which it fetches again if it restarts without a WAL. */
    private final Map<Node, String> joined = new HashMap<>();

    private final PeerTransport transport = new PeerTransport();
    private final Map<Node, UnixGrpcClient> clients = new HashMap<>();
    private final PeerRelay relay;
    private final Logins logins;
    private final SteppedStore store;
    private final SteppedApi api;

    private String clusterId = "";

    /** The member list of the latest join. */
    private Optional<String> memberList = Optional.empty();

    /**
     * What is the same for all members.
     *
     * @param variables see {@link LockStep.Host#launch}
     * @param auth whether the setup enables authentication
     * @param schema the API that calls use
     */
    record Program(LaunchSpec launch, Map<Long, Long> variables, boolean auth, Supplier<GrpcSchema> schema) {}

    /**
     * Creates the sockets of a new cluster.
     *
     * @param version the release, such as {@code 3.7.5}
     * @param serializable whether all reads are local ones
     * @param checkedIssues the known bugs to check for
     */
    EtcdDriver(
            Program program,
            String version,
            boolean serializable,
            Set<EtcdIssue> checkedIssues,
            List<Node> voters,
            LockStep.Host host)
            throws IOException {
        this.serializable = serializable;
        this.program = program;
        this.version = version;
        this.voters = voters;
        this.host = host;
        relay = new PeerRelay(host, sockets);
        logins = new Logins(
                (node, method, token, receiver) -> client(node).call(method, token, receiver), program.auth());
        store = new SteppedEtcdStore(
                (node, method, receiver) -> logins.call(node, method, Logins.ROOT, receiver),
                serializable,
                checkedIssues);
        api = new SchemaClient(program.schema(), new MessageText(raft::id), logins);
        for (Node voter : voters) {
            advertise(voter);
        }
    }

    static String peerUrl(Node node) {
        return "unix://" + socketName("peer", node);
    }

    /** etcd requires a port, and takes it as a part of the file name. */
    private static String socketName(String purpose, Node node) {
        return purpose + "-" + node + ":1";
    }

    private Path socket(String purpose, Node node) {
        return host.directory().resolve(socketName(purpose, node));
    }

    private void advertise(Node node) throws IOException {
        if (advertised.add(node)) {
            sockets.listen(
                    socket("peer", node),
                    () -> HttpCodecs.requestReceiver((connection, request) -> serve(node, connection, request)));
        }
    }

    @Override
    public RaftDecoder decoder() {
        return new EtcdDecoder(raft);
    }

    @Override
    public boolean start(Node node, List<Node> running) throws IOException {
        boolean initial = voters.contains(node);
        if (!initial && !joined.containsKey(node) && !prepareJoin(node, running)) {
            return false;
        }
        // etcd 3.4 does not replace the socket of a killed process.
        Owned.temporary(socket("client", node)).delete();
        String founders =
                voters.stream().map(voter -> voter + "=" + peerUrl(voter)).collect(Collectors.joining(","));
        List<String> arguments = new ArrayList<>(program.launch().command());
        arguments.addAll(List.of(
                "--name=" + node,
                "--data-dir=" + host.dataDirectory(node),
                "--listen-peer-urls=unix://" + socketName("raft", node),
                "--initial-advertise-peer-urls=" + peerUrl(node),
                "--listen-client-urls=unix://" + socketName("client", node),
                "--advertise-client-urls=unix://" + socketName("client", node),
                "--initial-cluster=" + (initial ? founders : MemberLists.initialCluster(joined.getOrDefault(node, ""))),
                "--initial-cluster-state=" + (initial ? "new" : "existing"),
                "--initial-election-tick-advance=false"));
        host.launch(node, new LaunchSpec(arguments, program.launch().environment()), program.variables());
        return true;
    }

    private boolean prepareJoin(Node node, List<Node> running) throws IOException {
        for (Node member : running) {
            String list = memberList(member);
            if (MemberLists.membersIn(list).contains(node)) {
                memberList = Optional.of(list);
                joined.put(node, list);
                return true;
            }
        }
        return false;
    }

    @Override
    public Set<Node> members(Node node) throws IOException {
        return MemberLists.membersIn(memberList(node));
    }

    @Override
    public Optional<RaftEvent.Configured> configuration(Node node, long time) throws IOException {
        byte[] request = new GatewayCall("maintenance/status", "").encode(logins.knownToken(Logins.ROOT));
        long applied =
                Json.tree(ask(node, "client", request)).path("raftAppliedIndex").asLong(0);
        return MemberLists.configured(time, node, applied, memberList(node));
    }

    private String memberList(Node node) throws IOException {
        return ask(node, "raft", HttpCodecs.request(HttpMethod.GET, "/members", Map.of(), NO_BODY));
    }

    /** Returns the body of the response that a node gives without any other input, or an empty string. */
    private String ask(Node node, String purpose, byte[] request) throws IOException {
        StringBuilder response = new StringBuilder();
        sockets.connect(
                node,
                socket(purpose, node),
                request,
                HttpCodecs.responseReceiver((ok, body) -> response.append(ok ? body : "")));
        host.settle(node);
        return response.toString();
    }

    /** Responds to a member's request to one of its peers. */
    private void serve(Node peer, Connection connection, FullHttpRequest request) throws IOException {
        String path = request.uri();
        if (path.startsWith("/raft/stream/")) {
            Node member = identifySender(peer, connection, request.headers());
            if (!peer.equals(member) && hexId(peer).equals(request.headers().get("X-Raft-To"))) {
                openStream(new Link(peer, member), connection, path);
            } else {
                // A member that replays a rejected addition dials that ID at the URL of another member, or at its own.
                connection.write(HttpCodecs.responseHead(HttpResponseStatus.PRECONDITION_FAILED, Map.of()));
                connection.close();
            }
            return;
        }
        if (relay.forward(peer, connection, request)) {
            return;
        }
        HttpResponseStatus status = HttpResponseStatus.OK;
        String body = "";
        boolean carriesMessage = path.equals("/raft") || path.equals("/raft/snapshot");
        if (carriesMessage && peer.equals(host.reacting())) {
            // The message is for a rejected member that has the sender's own URL.
            status = HttpResponseStatus.NO_CONTENT;
        } else if (carriesMessage) {
            Link link = new Link(identifySender(peer, connection, request.headers()), peer);
            byte[] payload = ByteBufUtil.getBytes(request.content());
            ByteBuffer message = ByteBuffer.wrap(payload);
            // A snapshot message has a length prefix, because the database follows it.
            sent(link, path.equals("/raft") ? message : message.slice(Long.BYTES, (int) message.getLong()), payload);
            status = HttpResponseStatus.NO_CONTENT;
        } else if (path.equals("/version")) {
            body = versions();
        } else if (path.equals("/downgrade/enabled")) {
            body = "false";
        } else if (path.equals("/raft/probing")) {
            body = "{\"OK\":true}";
        } else if (path.equals("/members") && memberList.isPresent()) {
            body = joined.getOrDefault(host.reacting(), memberList.get());
        } else {
            status = HttpResponseStatus.NOT_FOUND;
        }
        connection.write(HttpCodecs.responseHead(status, Map.of("X-Etcd-Cluster-ID", clusterId)));
        if (!body.isEmpty()) {
            connection.write(body.getBytes(StandardCharsets.UTF_8));
        }
        connection.close();
    }

    /** Returns the response to {@code /version}: every peer runs the same release. */
    private String versions() {
        return "{\"etcdserver\":\"%s\",\"etcdcluster\":\"%s\"}"
                .formatted(version, version.replaceFirst("^(\\d+\\.\\d+).*", "$1.0"));
    }

    private Node identifySender(Node peer, Connection connection, HttpHeaders headers) throws IOException {
        Node sender = MemberLists.nodeIn(headers.get("X-PeerURLs", ""))
                .orElseThrow(() -> new IOException("a request to " + peer + " names no known peer URL"));
        connection.openedBy(sender);
        clusterId = headers.get("X-Etcd-Cluster-ID", clusterId);
        raft.identify(sender, Long.parseUnsignedLong(headers.get("X-Server-From"), 16));
        if (headers.contains("X-Raft-To")) {
            raft.nameAt(peer, Long.parseUnsignedLong(headers.get("X-Raft-To"), 16));
        }
        return sender;
    }

    private void openStream(Link inbound, Connection connection, String path) throws IOException {
        Map<String, String> release = Map.of("X-Server-Version", version);
        PeerStreams streams = transport.streams(inbound, path.startsWith("/raft/stream/msgapp/"));
        if (streams.takeBreak()) {
            // A peer that has restarted does not know its members at first.
            connection.write(HttpCodecs.responseHead(HttpResponseStatus.NOT_FOUND, release));
            connection.close();
            return;
        }
        connection.write(HttpCodecs.responseHead(HttpResponseStatus.OK, release));
        String opposite = path.substring(0, path.lastIndexOf('/') + 1) + hexId(inbound.from());
        byte[] request = HttpCodecs.request(HttpMethod.GET, opposite, headers(inbound), NO_BODY);
        Node member = inbound.to();
        streams.open(
                connection, receiver -> sockets.connect(member, socket("raft", member), request, receiver), message -> {
                    byte[] payload = new byte[message.remaining()];
                    message.get(payload);
                    sent(new Link(member, inbound.from()), ByteBuffer.wrap(payload), payload);
                });
    }

    private void sent(Link link, ByteBuffer message, byte[] payload) throws IOException {
        Optional<String> kind = RaftPb.kind(message);
        if (kind.isPresent()) {
            host.sent(new Message(kind.get(), link.from(), link.to(), raft.message(message, link.to()), payload));
        }
    }

    private Map<String, String> headers(Link link) {
        return Map.of(
                "X-Server-From", hexId(link.from()),
                "X-Raft-To", hexId(link.to()),
                "X-PeerURLs", peerUrl(link.from()),
                "X-Server-Version", version,
                "X-Etcd-Cluster-ID", clusterId);
    }

    private String hexId(Node node) {
        return Long.toHexString(raft.id(node));
    }

    @Override
    public void deliver(Message message) throws IOException {
        if (PeerRelay.carries(message)) {
            relay.deliver(message, socket("raft", message.to()));
            return;
        }
        var _ = transmit(message, true);
    }

    /** Sends a message or its first half, and returns the connection if that takes a request of its own. */
    private Optional<Connection> transmit(Message message, boolean whole) throws IOException {
        Link link = new Link(message.from(), message.to());
        byte[] payload = (byte[]) message.payload();
        boolean snapshot = message.kind().equals("snapshot");
        PeerStreams stream = transport.streams(link, message.kind().equals("append"));
        if (!snapshot && stream.isReadable()) {
            stream.write(payload, whole);
            return Optional.empty();
        }
        byte[] request =
                HttpCodecs.request(HttpMethod.POST, snapshot ? "/raft/snapshot" : "/raft", headers(link), payload);
        return sockets.connect(
                link.to(),
                socket("raft", link.to()),
                Arrays.copyOf(request, request.length - (whole ? 0 : payload.length / 2)),
                HttpCodecs.rawResponseReceiver(response -> {}));
    }

    /** The sender of a snapshot has had its response already, so it sees only its streams break. */
    @Override
    public void disconnect(Node end, Message message) throws IOException {
        Node peer = end.equals(message.to()) ? message.from() : message.to();
        List<Connection> broken = new ArrayList<>();
        if (PeerRelay.carries(message)) {
            PeerRelay.callOf(end, message).ifPresent(broken::add);
        } else if (end.equals(message.to())) {
            transmit(message, false).ifPresent(broken::add);
            host.settle(end);
        }
        // A leader that has not yet taken over the leases forwards keep-alives to itself, without any stream.
        if (!peer.equals(end)) {
            transport.close(new Link(peer, end));
        }
        for (Connection connection : broken) {
            connection.close();
        }
    }

    @Override
    public Optional<SteppedStore> store() {
        return Optional.of(store);
    }

    @Override
    public Call open(Node node, String method, String user, Listener listener) throws IOException {
        return HttpProbe.METHODS.containsKey(method)
                ? new HttpProbe(sockets, node, socket("client", node), method, listener)
                : api.open(node, method, user, listener);
    }

    @Override
    public boolean prepare(Node node) throws IOException {
        if (program.auth()) {
            logins.prepare(node);
        }
        return program.auth();
    }

    private UnixGrpcClient client(Node node) throws IOException {
        UnixGrpcClient connection = clients.get(node);
        if (connection == null || !connection.isOpen()) {
            connection = new UnixGrpcClient(sockets, node, socket("client", node));
            clients.put(node, connection);
        }
        return connection;
    }

    @Override
    public boolean supports(Request request) {
        return request instanceof Request.ShutDown || LockStep.Driver.super.supports(request);
    }

    @Override
    public void invoke(Node node, Request request, Consumer<Response> response) throws IOException {
        if (request instanceof Request.Add add) {
            advertise(add.member());
        } else if (request instanceof Request.Maintain(String operation)) {
            MaintenanceCall call =
                    Objects.requireNonNull(program.schema().get().maintenance().get(operation));
            logins.withToken(node, Logins.ROOT, true, (_, token) -> call.send(client(node), token, response));
            return;
        }
        logins.withToken(
                node,
                Logins.ROOT,
                true,
                (login, token) -> sockets.connect(
                        node,
                        socket("client", node),
                        GatewayCall.of(request, serializable, raft::id).encode(token),
                        HttpCodecs.responseReceiver((ok, body) -> response.accept(GatewayCall.response(ok, body)))));
    }

    @Override
    public boolean poll() throws IOException {
        try {
            return sockets.poll();
        } catch (InvalidProtocolBufferException | ProtocolException e) {
            throw PeerTransport.undecodable(host.reacting(), version, e);
        }
    }

    @Override
    public void stopped(Node node) throws IOException {
        sockets.disconnect(node);
    }

    @Override
    public boolean exitedAfterRemoval(String log) {
        return log.contains("the member has been permanently removed from the cluster");
    }

    @Override
    public void close() throws IOException {
        sockets.close();
    }
}
