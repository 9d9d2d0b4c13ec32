package io.schism.harness.environment.local.proxy;

import io.schism.harness.environment.InternalFailure;
import io.schism.harness.environment.local.proxy.Connection.Route;
import io.schism.nemesis.DaemonThread;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.Link;
import io.schism.nemesis.target.LinkImpairment;
import io.schism.nemesis.target.NetworkControl;
import io.schism.nemesis.target.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Carries all traffic of a cluster on loopback, on one thread, and impairs any direction of any pair. Safe for several threads: an
 * impairment is in force on all its links when {@link #impose} returns.
 *
 * <p>{@link Imposed#affected()} counts bytes: those that arrive on an impaired link, those that were waiting there when the impairment began, and
 * 60 for each connection attempt, the size of its SYN.
 *
 * <p>Cost, measured on two shared cores with {@code ProxyThroughput} (plain sockets, one request of 200 bytes at a time a connection): a round trip
 * takes 19 to 35 µs of the one thread, nearly all of it in the kernel, and 0.1 ms longer than without a proxy. 50 connections make 34,000 round
 * trips a second, a third of what they make without a proxy.
 *
 * <p>What the impairments mean:
 * <ul>
 *   <li><em>drop</em> is silence: nothing is delivered, not even the end of a stream or a reset, and nothing is refused. Bytes wait as in a sender's
 *       kernel, up to half a megabyte a connection and direction; then the sender blocks. After the heal they flow at once, while real TCP
 *       would first wait for its back-off. A connection attempt needs both directions, for the SYN and its answer; it is made after the heal unless
 *       the dialling party has given up. Each direction is cut alone: with A→B cut, B→A still delivers. Over a real one-way cut TCP does that only
 *       until it times out for want of acknowledgements.
 *   <li><em>reset</em> of either direction affects the whole connection, as in TCP: both ends are reset once, and new attempts are reset before they
 *       reach the other side. If the link is also dropped, new attempts get no answer instead.
 *   <li><em>delay</em> delays everything, in order, and each connection attempt by the delays of both directions. Several delays add up.
 *   <li><em>rate</em> is shared by all connections of the link. Of several rates the tightest is in force.
 * </ul>
 */
public final class LinkProxy implements NetworkControl, AutoCloseable {
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final EventLoop loop = new EventLoop("schism-proxy");
    private final Map<Link, LinkState> links = new ConcurrentHashMap<>();
    private final Map<Node, LinkState> selves = new ConcurrentHashMap<>();
    private final Map<Node, ClientPort> clientPorts = new ConcurrentHashMap<>();
    private final Map<Node, Map<String, Route>> routes = new ConcurrentHashMap<>();
    private final List<PeerPort> peerPorts = new ArrayList<>(); // used on the loop only
    /** Finds out who connects, which must not hold up the loop. */
    private final ExecutorService questions = Executors.newSingleThreadExecutor(DaemonThread.named("schism-dialling"));

    private final RandomGenerator random;

    private LinkProxy(List<Node> nodes, RandomGenerator random) {
        this.random = random;
        selves.put(Node.CLIENTS, new LinkState());
        nodes.forEach(this::admit);
    }

    /** Adds a node, with links between it and all others. Does nothing when it is known. */
    public synchronized void admit(Node node) {
        for (Node other : List.copyOf(selves.keySet())) {
            if (!other.equals(node)) {
                Link link = new Link(other, node);
                links.computeIfAbsent(link, added -> new LinkState());
                links.computeIfAbsent(link.reversed(), added -> new LinkState());
            }
        }
        selves.computeIfAbsent(node, added -> new LinkState());
    }

    /**
     * A proxy without open ports.
     *
     * @param random draws the jitter
     */
    public static LinkProxy of(List<Node> nodes, RandomGenerator random) {
        return new LinkProxy(nodes, random);
    }

    /** A node and the real address behind a name. */
    public record Peer(Node node, InetSocketAddress address) {}

    /**
     * Opens the HTTP forward proxy of a node, for absolute-form requests and CONNECT.
     *
     * @param peers what the node can reach, by {@code host:port} in lower case; {@link #name} adds to it
     * @throws UncheckedIOException when the port cannot be bound
     */
    public void openForward(Node owner, InetSocketAddress at, Map<String, Peer> peers) {
        Map<String, Route> known = routes.computeIfAbsent(owner, node -> new ConcurrentHashMap<>());
        peers.forEach((authority, peer) -> known.put(authority, route(owner, peer)));
        Function<String, @Nullable Route> names = known::get;
        open(new ListeningPort(loop, at, near -> new ForwardProxy(loop, near, names).start()));
    }

    /** Lets all nodes with a forward proxy reach this peer by this {@code host:port} in lower case. */
    public void name(String authority, Peer peer) {
        routes.forEach((owner, known) -> known.put(authority, route(owner, peer)));
    }

    private Route route(Node owner, Peer peer) {
        return new Route(link(owner, peer.node()), link(peer.node(), owner), peer.address());
    }

    /**
     * Opens a plain TCP port through which clients reach the node.
     *
     * @throws UncheckedIOException when the port cannot be bound
     */
    public void openClientPort(Node node, InetSocketAddress at, InetSocketAddress target) {
        LinkState forward = link(Node.CLIENTS, node);
        LinkState backward = link(node, Node.CLIENTS);
        Route route = new Route(forward, backward, target);
        ListeningPort listening = new ListeningPort(loop, at, near -> new Connection(loop, near, route).start());
        open(listening);
        ClientPort port = new ClientPort(listening, target.getPort(), forward, backward);
        clientPorts.put(node, port);
        loop.call(() -> {
            forward.onChange(port::update);
            backward.onChange(port::update);
            return true;
        });
    }

    /** What the kernel knows about the sockets of nodes on loopback. Safe for several threads. */
    public interface Sockets {
        /** The node whose process is connected from one port to the other; empty when it is none. */
        Optional<Node> dialling(int from, int to);

        /** Whether somebody listens at this port. Called on the loop, so it must be quick. */
        boolean listens(int port);
    }

    /**
     * Opens a plain TCP port through which all other nodes reach a node. It is closed while nobody listens behind it, so that the kernel refuses
     * connections as it would without a proxy: some systems wait long for an answer from a peer that accepts and says nothing.
     *
     * @throws UncheckedIOException when the port cannot be bound
     */
    public void openPeerPort(Node node, InetSocketAddress at, InetSocketAddress target, Sockets sockets) {
        Peer peer = new Peer(node, target);
        ListeningPort listening = new ListeningPort(
                loop,
                at,
                near -> questions.execute(() -> {
                    Route route = route(
                            sockets.dialling(near.remotePort(), at.getPort()).orElse(Node.CLIENTS), peer);
                    loop.callUnlessClosed(() -> new Connection(loop, near, route).start());
                }));
        loop.call(() -> {
            peerPorts.add(new PeerPort(node, listening, target.getPort()));
            if (peerPorts.size() == 1) {
                followListeners(sockets);
            }
            return true;
        });
    }

    /** {@code behind} is the port at which the node itself listens. */
    private record PeerPort(Node node, ListeningPort port, int behind) {}

    /** On the loop, for as long as it runs. */
    private void followListeners(Sockets sockets) {
        for (PeerPort peer : peerPorts) {
            // A refusal is an answer, and a partition gives none.
            if (sockets.listens(peer.behind()) || cut(peer.node())) {
                openAgain(peer.port());
            } else {
                peer.port().shut();
            }
        }
        clientPorts.values().forEach(port -> port.reachable(sockets.listens(port.behind)));
        loop.at(System.nanoTime() + LOOK_NANOS, () -> followListeners(sockets));
    }

    private boolean cut(Node node) {
        return links.entrySet().stream()
                .anyMatch(link -> link.getValue().dropped()
                        && (link.getKey().from().equals(node)
                                || link.getKey().to().equals(node)));
    }

    private void openAgain(ListeningPort port) {
        try {
            port.open();
        } catch (IOException e) {
            // Neither a fault nor its heal can do anything about it; it is reported when the environment closes.
            loop.report(new UncheckedIOException("a port of a node could not be opened again", e));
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

    /** Tells whether the node has a process. While it has none its client port is closed, so that the kernel refuses connections. */
    public void reachable(Node node, boolean reachable) {
        ClientPort port = clientPorts.get(node);
        if (port != null) {
            loop.callUnlessClosed(() -> {
                // A process may run before it listens; where that is looked up, the next look opens the port.
                if (!reachable || peerPorts.isEmpty()) {
                    port.reachable(reachable);
                }
            });
        }
    }

    /** Returns the first internal error of the proxy, whose effect could look like a fault, if there was one. */
    public Optional<InternalFailure> defect() {
        return loop.firstDefect();
    }

    private LinkState link(Node from, Node to) {
        LinkState state = from.equals(to) ? selves.get(from) : links.get(new Link(from, to));
        if (state == null) {
            throw new IllegalArgumentException("no link " + from + "→" + to + " in this cluster");
        }
        return state;
    }

    @Override
    public Optional<String> refusal(LinkImpairment impairment) {
        return LinkEffect.refusal(impairment);
    }

    @Override
    public Imposed impose(LinkImpairment impairment, Collection<Link> on) {
        Optional<String> refusal = refusal(impairment);
        if (refusal.isPresent()) {
            throw new FaultException(refusal.get());
        }
        if (on.isEmpty()) {
            throw new FaultException("no link was given to " + impairment.kind() + "; name at least one");
        }
        List<LinkState> states = new ArrayList<>();
        for (Link each : List.copyOf(new LinkedHashSet<>(on))) {
            LinkState state = links.get(each);
            if (state == null) {
                throw new FaultException("there is no link " + each + " in this cluster");
            }
            states.add(state);
        }
        OnLinks imposed = new OnLinks();
        loop.call(() -> {
            states.forEach(state -> imposed.add(state, impairment));
            return true;
        });
        return imposed;
    }

    /** An impairment in force on some links. */
    private final class OnLinks implements Imposed {
        private final LongAdder hits = new LongAdder();
        private final Map<LinkState, LinkEffect> effects = new LinkedHashMap<>(); // used on the loop only

        void add(LinkState link, LinkImpairment impairment) {
            LinkEffect effect = LinkEffect.of(impairment, random, hits);
            effects.put(link, effect);
            link.add(effect);
        }

        @Override
        public long affected() {
            return hits.sum();
        }

        @Override
        public String unit() {
            return "bytes";
        }

        @Override
        public void close() {
            loop.callUnlessClosed(() -> effects.forEach(LinkState::remove));
        }
    }

    /** Closes every port and connection. */
    @Override
    public void close() {
        questions.shutdownNow();
        loop.close();
    }

    /**
     * The port of a node for clients. It is closed while the node has no process: the kernel refuses connections, and clients know that nothing was
     * sent. But it stays open while a link to or from clients is dropped: a refusal is an answer, and a partition gives none. Used on the loop only.
     */
    private final class ClientPort {
        private final ListeningPort port;
        private final int behind;
        private final LinkState forward;
        private final LinkState backward;
        private boolean reachable = true;

        ClientPort(ListeningPort port, int behind, LinkState forward, LinkState backward) {
            this.port = port;
            this.behind = behind;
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
            openAgain(port);
        }
    }
}
