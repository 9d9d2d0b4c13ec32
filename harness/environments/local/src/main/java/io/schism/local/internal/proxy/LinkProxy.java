package io.schism.local.internal.proxy;

import io.schism.api.environment.InternalFailure;
import io.schism.api.spi.tap.PeerKeys;
import io.schism.api.spi.tap.Tappable;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.local.internal.proxy.Connection.Route;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A single-threaded proxy that carries all traffic of a cluster on loopback and can impair either direction between
 * any two nodes. Thread-safe; an impairment is active on all its links when {@link #impair} returns.
 *
 * <p>{@link ActiveLinkImpairment#affected()} counts bytes: those that arrive on an impaired link, those that were
 * queued there when the impairment started, and 60 per connection attempt, the size of a SYN.
 *
 * <p>The impairments behave as follows:
 * <ul>
 *   <li><em>drop</em> delivers nothing, not even a FIN or a reset, and refuses nothing. Bytes queue as in a sender's
 *       kernel, up to 512 KiB per connection and direction; then the sender blocks. After the heal they flow
 *       immediately, whereas real TCP would first wait for its retransmission backoff. A connection attempt needs both
 *       directions, for the SYN and the SYN-ACK; it completes after the heal unless the initiator has given up.
 *       Directions are independent: with A→B dropped, B→A still delivers. In a real one-way partition, TCP does that
 *       only until it times out waiting for acknowledgements.
 *   <li><em>reset</em> in either direction affects the whole connection, as in TCP: both ends are reset once, and new
 *       attempts are reset before they reach the target. If the link is also dropped, new attempts hang instead.
 *   <li><em>delay</em> delays all data and preserves its order. A connection attempt is delayed by the sum of both
 *       directions. Multiple delays add up.
 *   <li><em>rate</em> is shared by all connections of the link. If there are several limits, the lowest applies.
 *   <li><em>loss</em> makes the kernel drop packets that the proxy sends over the link, so TCP retransmits them. It
 *       needs root and nftables, and counts packets instead of bytes; see {@link PacketLoss}.
 * </ul>
 */
public final class LinkProxy implements NetworkControl, AutoCloseable {
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final EventLoop loop = new EventLoop("schism-proxy");
    private final Map<Link, LinkState> links = new ConcurrentHashMap<>();
    private final Map<Node, LinkState> selfLinks = new ConcurrentHashMap<>();
    private final Map<Node, ClientPort> clientPorts = new ConcurrentHashMap<>();
    private final Map<Node, Route> clientRoutes = new ConcurrentHashMap<>();
    private final Map<Node, Map<String, Route>> routes = new ConcurrentHashMap<>();
    private final List<PeerPort> peerPorts = new ArrayList<>(); // confined to the event loop
    /** Looks up which node opened a connection. The lookup is slow and must not block the loop. */
    private final ExecutorService lookupExecutor =
            Executors.newSingleThreadExecutor(DaemonThread.named("schism-dialling"));

    private final Set<Integer> listeningPorts = ConcurrentHashMap.newKeySet();
    private final Set<Integer> targetPorts = ConcurrentHashMap.newKeySet();
    private final PacketLoss packetLoss = new PacketLoss();
    private final RandomGenerator random;
    private volatile Tappable.Tap tap = Tappable.Tap.NONE;

    private volatile Optional<KeyRing> keys = Optional.empty();

    private LinkProxy(List<Node> nodes, RandomGenerator random) {
        this.random = random;
        selfLinks.put(Node.CLIENTS, new LinkState());
        nodes.forEach(this::addNode);
    }

    /** Adds a node, with links to and from all other nodes. Idempotent. */
    public synchronized void addNode(Node node) {
        for (Node other : List.copyOf(selfLinks.keySet())) {
            if (!other.equals(node)) {
                Link link = new Link(other, node);
                links.computeIfAbsent(link, added -> new LinkState());
                links.computeIfAbsent(link.reversed(), added -> new LinkState());
            }
        }
        selfLinks.computeIfAbsent(node, added -> new LinkState());
    }

    /**
     * Creates a proxy with no open ports.
     *
     * @param random the source of jitter
     */
    public static LinkProxy of(List<Node> nodes, RandomGenerator random) {
        return new LinkProxy(nodes, random);
    }

    /** Shows all later connections between two nodes to the tap. */
    public void tap(Tappable.Tap newTap) {
        tap = newTap;
    }

    /** Terminates TLS on all later connections between two nodes, where it can; see {@link Handshake}. */
    public void terminateTls(PeerKeys.Source source) {
        keys = Optional.of(new KeyRing(loop, source));
    }

    /** See {@link Tappable#tlsPassedThrough}. */
    public Optional<Tappable.Bypass> tlsPassedThrough() {
        return keys.flatMap(KeyRing::passedThrough);
    }

    /** A node and the real address that one of its advertised addresses maps to. */
    public record Peer(Node node, InetSocketAddress address) {}

    /**
     * Opens the HTTP forward proxy of a node, for absolute-form and CONNECT requests.
     *
     * @param peers the reachable peers, keyed by lowercase {@code host:port}; {@link #addRoute} adds more
     * @throws UncheckedIOException if the port cannot be bound
     */
    public void openForward(Node owner, InetSocketAddress at, Map<String, Peer> peers) {
        Map<String, Route> ownerRoutes = routes.computeIfAbsent(owner, node -> new ConcurrentHashMap<>());
        peers.forEach((authority, peer) -> ownerRoutes.put(authority, route(owner, peer)));
        Function<String, @Nullable Route> names = ownerRoutes::get;
        open(listeningPort(at, near -> new ForwardProxy(loop, near, names).start()));
    }

    /** Makes the peer reachable at the given lowercase {@code host:port} through every open forward proxy. */
    public void addRoute(String authority, Peer peer) {
        routes.forEach((owner, ownerRoutes) -> ownerRoutes.put(authority, route(owner, peer)));
    }

    private ListeningPort listeningPort(InetSocketAddress at, Consumer<ProxySocket> onConnection) {
        listeningPorts.add(at.getPort());
        return new ListeningPort(loop, at, onConnection);
    }

    private Route route(Node owner, Peer peer) {
        targetPorts.add(peer.address().getPort());
        boolean betweenPeers = !owner.equals(Node.CLIENTS) && !owner.equals(peer.node());
        return new Route(
                link(owner, peer.node()),
                link(peer.node(), owner),
                peer.address(),
                () -> betweenPeers ? tap.connecting(owner, peer.node()) : Tappable.Flow.NONE,
                "",
                "",
                () -> keys.filter(any -> betweenPeers)
                        .map(ring -> new Connection.Termination(new Link(owner, peer.node()), ring)));
    }

    /**
     * Opens a plain TCP port through which clients reach the node.
     *
     * @throws UncheckedIOException if the port cannot be bound
     */
    public void openClientPort(Node node, InetSocketAddress at, InetSocketAddress target) {
        LinkState forward = link(Node.CLIENTS, node);
        LinkState backward = link(node, Node.CLIENTS);
        moveClientPort(node, target);
        ListeningPort listening = listeningPort(
                at, near -> new Connection(loop, near, Objects.requireNonNull(clientRoutes.get(node))).start());
        open(listening);
        ClientPort port = new ClientPort(listening, target.getPort(), forward, backward);
        clientPorts.put(node, port);
        loop.call(() -> {
            forward.onChange(port::update);
            backward.onChange(port::update);
            return true;
        });
    }

    /** Sends the later connections to a node's client port to another address. */
    public void moveClientPort(Node node, InetSocketAddress target) {
        clientRoutes.put(node, route(Node.CLIENTS, new Peer(node, target)));
    }

    /** Queries the kernel about the nodes' loopback sockets. Thread-safe. */
    public interface Sockets {
        /**
         * Returns the node that owns the connection from port {@code from} to port {@code to}, or empty if no node
         * does.
         */
        Optional<Node> connectingNode(int from, int to);

        /** Returns whether any process listens on the port. Runs on the event loop, so it must be fast. */
        boolean listens(int port);
    }

    /**
     * Opens a plain TCP port through which all other nodes reach a node. The port is closed while the node is not
     * listening, so that the kernel refuses connections as it would without a proxy. Some systems wait a long time for
     * a peer that accepts but never responds.
     *
     * @throws UncheckedIOException if the port cannot be bound
     */
    public void openPeerPort(Node node, InetSocketAddress at, InetSocketAddress target, Sockets sockets) {
        Peer peer = new Peer(node, target);
        targetPorts.add(target.getPort());
        ListeningPort listening = listeningPort(
                at,
                near -> lookupExecutor.execute(() -> {
                    Route route = route(
                            sockets.connectingNode(near.remotePort(), at.getPort())
                                    .orElse(Node.CLIENTS),
                            peer);
                    loop.callUnlessClosed(() -> new Connection(loop, near, route).start());
                }));
        loop.call(() -> {
            peerPorts.add(new PeerPort(node, listening, target.getPort()));
            if (peerPorts.size() == 1) {
                pollListeners(sockets);
            }
            return true;
        });
    }

    /**
     * Opens a plain TCP port through which nodes that have addresses of their own reach a node.
     *
     * @see Tappable.Relay#openPeerPort
     * @throws UncheckedIOException if the port cannot be bound
     */
    public void openPeerPort(
            Node node,
            InetSocketAddress at,
            Function<InetAddress, InetSocketAddress> targets,
            Function<InetAddress, Optional<Tappable.Relay.Sender>> senders) {
        open(listeningPort(at, near -> {
            Optional<Tappable.Relay.Sender> sender = near.remoteAddress().flatMap(senders);
            if (sender.isEmpty()) {
                near.reset();
                return;
            }
            Peer peer = new Peer(node, targets.apply(near.channel().socket().getLocalAddress()));
            new Connection(
                            loop,
                            near,
                            route(sender.get().node(), peer),
                            sender.get().dscp())
                    .start();
        }));
    }

    /** A proxied peer port. {@code targetPort} is the port on which the node itself listens. */
    private record PeerPort(Node node, ListeningPort port, int targetPort) {}

    /**
     * Opens or closes each proxy port, depending on whether its node is listening on the real port behind it.
     * Reschedules itself on the event loop.
     */
    private void pollListeners(Sockets sockets) {
        for (PeerPort peer : peerPorts) {
            // A partitioned node must not refuse connections, because a refusal is a response.
            if (sockets.listens(peer.targetPort()) || isPartitioned(peer.node())) {
                reopen(peer.port());
            } else {
                peer.port().shut();
            }
        }
        clientPorts.values().forEach(port -> port.reachable(sockets.listens(port.targetPort)));
        loop.at(System.nanoTime() + POLL_INTERVAL_NANOS, () -> pollListeners(sockets));
    }

    private boolean isPartitioned(Node node) {
        return links.entrySet().stream()
                .anyMatch(link -> link.getValue().dropped()
                        && (link.getKey().from().equals(node)
                                || link.getKey().to().equals(node)));
    }

    private void reopen(ListeningPort port) {
        try {
            port.open();
        } catch (IOException e) {
            // The caller cannot recover from this, so report it when the environment closes.
            loop.report(new UncheckedIOException("could not reopen the proxy port of a node", e));
        }
    }

    private void open(ListeningPort port) {
        loop.call(() -> {
            try {
                port.open();
                return true;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /**
     * Records whether the node is running. While it is down, its client port is closed, so that the kernel refuses
     * connections.
     */
    public void reachable(Node node, boolean reachable) {
        ClientPort port = clientPorts.get(node);
        if (port != null) {
            loop.callUnlessClosed(() -> {
                // A running node may not be listening yet. If there are peer ports, pollListeners() is active and opens
                // the client port once the node listens.
                if (!reachable || peerPorts.isEmpty()) {
                    port.reachable(reachable);
                }
            });
        }
    }

    /** Returns the first internal error of the proxy, if any. Its effect could be mistaken for a fault. */
    public Optional<InternalFailure> defect() {
        return loop.firstDefect();
    }

    private LinkState link(Node from, Node to) {
        LinkState state = from.equals(to) ? selfLinks.get(from) : links.get(new Link(from, to));
        if (state == null) {
            throw new IllegalArgumentException("no link " + from + "→" + to + " in this cluster");
        }
        return state;
    }

    @Override
    public Map<Link, Long> bytesSent() {
        Map<Link, Long> bytes = new LinkedHashMap<>();
        links.forEach((link, state) -> bytes.put(link, state.bytesSent()));
        return bytes;
    }

    @Override
    public Optional<String> unsupportedReason(LinkImpairment impairment) {
        return impairment instanceof LinkImpairment.Loss
                ? packetLoss.unsupportedReason()
                : LinkEffect.unsupportedReason(impairment);
    }

    @Override
    public ActiveLinkImpairment impair(LinkImpairment impairment, Collection<Link> on) {
        Optional<String> refusal = unsupportedReason(impairment);
        if (refusal.isPresent()) {
            throw new FaultException(refusal.get());
        }
        if (on.isEmpty()) {
            throw new FaultException("no links given for " + impairment.kind() + "; specify at least one");
        }
        List<LinkState> states = new ArrayList<>();
        for (Link each : List.copyOf(new LinkedHashSet<>(on))) {
            LinkState state = links.get(each);
            if (state == null) {
                throw new FaultException("there is no link " + each + " in this cluster");
            }
            states.add(state);
        }
        if (impairment instanceof LinkImpairment.Loss loss) {
            return dropPackets(loss, states);
        }
        ActiveImpairment imposed = new ActiveImpairment();
        loop.call(() -> {
            states.forEach(state -> imposed.add(state, impairment));
            return true;
        });
        return imposed;
    }

    private ActiveLinkImpairment dropPackets(LinkImpairment.Loss loss, List<LinkState> states) {
        PacketLoss.Rule rule = packetLoss.start(loss.probability(), listeningPorts, targetPorts);
        LinkEffect effect = LinkEffect.of(rule);
        loop.callUnlessClosed(() -> states.forEach(state -> state.add(effect)));
        return new ActiveLinkImpairment() {
            @Override
            public long affected() {
                return rule.dropped();
            }

            @Override
            public String unit() {
                return "packets";
            }

            @Override
            public void close() {
                loop.callUnlessClosed(() -> states.forEach(state -> state.remove(effect)));
                rule.close();
            }
        };
    }

    /** An impairment that is active on a set of links. */
    private final class ActiveImpairment implements ActiveLinkImpairment {
        private final LongAdder affectedBytes = new LongAdder();
        private final Map<LinkState, LinkEffect> effects = new LinkedHashMap<>(); // confined to the event loop

        void add(LinkState link, LinkImpairment impairment) {
            LinkEffect effect = LinkEffect.of(impairment, random, affectedBytes);
            effects.put(link, effect);
            link.add(effect);
        }

        @Override
        public long affected() {
            return affectedBytes.sum();
        }

        @Override
        public String unit() {
            return "bytes";
        }

        @Override
        public Optional<String> noTrafficHint() {
            return Optional.of(
                    "only TCP to a node's advertised address can be impaired here, so use --env docker for UDP");
        }

        @Override
        public void close() {
            loop.callUnlessClosed(() -> effects.forEach(LinkState::remove));
        }
    }

    /** Closes every port and connection. */
    @Override
    public void close() {
        packetLoss.close();
        lookupExecutor.shutdownNow();
        loop.close();
    }

    /**
     * The client port of a node. It is closed while the node is down, so the kernel refuses connections and clients
     * know that nothing was sent. It stays open while a link to or from the clients is dropped, because a partitioned
     * node must not respond, even with a refusal. Confined to the event loop.
     */
    private final class ClientPort {
        private final ListeningPort port;
        private final int targetPort;
        private final LinkState forward;
        private final LinkState backward;
        private boolean reachable = true;

        ClientPort(ListeningPort port, int targetPort, LinkState forward, LinkState backward) {
            this.port = port;
            this.targetPort = targetPort;
            this.forward = forward;
            this.backward = backward;
        }

        void reachable(boolean now) {
            reachable = now;
            update();
        }

        void update() {
            if (!reachable && !forward.dropped() && !backward.dropped()) {
                port.shut();
                return;
            }
            reopen(port);
        }
    }
}
