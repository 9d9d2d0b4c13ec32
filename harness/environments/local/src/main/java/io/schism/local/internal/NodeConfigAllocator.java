package io.schism.local.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.NodeConfig;
import io.schism.api.environment.NodeConfig.PeerPort;
import io.schism.api.spi.tap.Tappable;
import io.schism.local.internal.proxy.LinkProxy;
import io.schism.nemesis.control.Node;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Allocates the directories, ports and proxy routes of each node, including nodes added during the run. Thread-safe.
 */
final class NodeConfigAllocator {
    /**
     * The prefix of advertised addresses. Node 2 advertises 192.0.2.2, a documentation address (RFC 5737) that is
     * reachable only through the proxy. Host names do not work: a joining etcd member resolves the names of all other
     * members, which takes 30 s if they do not resolve. Loopback addresses do not work either, because they always
     * bypass HTTP proxies.
     */
    private static final String ADVERTISED_PREFIX = "192.0.2.";

    private final Directories directories;
    private final Ports ports;
    private final LinkProxy proxy;
    private final int peerPorts;
    private final Optional<NodeSockets> sockets;
    private final Optional<DirectConnections> direct;
    private final Map<String, LinkProxy.Peer> peers = new HashMap<>();
    private final Map<Node, InetSocketAddress> clientAddresses = new ConcurrentHashMap<>();

    /**
     * Creates the allocator. {@code peerPorts} is the number of plain TCP peer ports per node, and {@code running}
     * returns the current PID of each running node.
     */
    NodeConfigAllocator(
            Directories directories, Ports ports, LinkProxy proxy, int peerPorts, Supplier<Map<Node, Long>> running) {
        this.directories = directories;
        this.ports = ports;
        this.proxy = proxy;
        this.peerPorts = peerPorts;
        this.sockets = peerPorts == 0 ? Optional.empty() : NodeSockets.ofThisMachine(running);
        this.direct = sockets.map(DirectConnections::new);
    }

    /** Returns why the nodes connect to each other directly, with a hint, or empty if they use the proxy. */
    Optional<String> bypassReason() {
        return peerPorts > 0 && sockets.isEmpty()
                ? Optional.of("the nodes connect to each other directly, because the proxy needs Linux's sock_diag to"
                        + " identify the sender of plain TCP; use --env docker")
                : Optional.empty();
    }

    /** See {@link Tappable#bypasses}. */
    List<Tappable.Bypass> bypasses() {
        return direct.map(DirectConnections::scan).orElse(List.of());
    }

    List<NodeConfig> open(List<Node> nodes) {
        return nodes.stream().map(this::open).toList();
    }

    /** Allocates the directories, ports and proxy routes of one node. */
    synchronized NodeConfig open(Node node) {
        directories.add(node);
        int clientPort = ports.next();
        NodeConfig site = new NodeConfig(
                node,
                Ports.HOST,
                ports.next(),
                clientPort,
                ADVERTISED_PREFIX + (clientAddresses.size() + 1),
                directories.visibleData(node).toString(),
                directories.logs(node).toString(),
                OptionalInt.of(ports.next()),
                tcpPorts(clientPort));
        proxy.addNode(node);
        direct.ifPresent(connections -> connections.watch(site));
        try {
            openPorts(site);
        } catch (UncheckedIOException e) {
            throw new EnvironmentException(
                    "cannot open a proxy port on " + Ports.HOST + " (" + e.getMessage()
                            + "); start a new run, which chooses other ports",
                    e);
        }
        return site;
    }

    /** Returns the ports that peers may connect to with plain TCP. The client port is the last. */
    private List<PeerPort> tcpPorts(int clientPort) {
        if (peerPorts == 0) {
            return List.of();
        }
        return Stream.concat(Stream.generate(ports::next).limit(peerPorts), Stream.of(clientPort))
                .map(port -> new PeerPort(port, sockets.isPresent() ? ports.next() : port))
                .toList();
    }

    private void openPorts(NodeConfig site) {
        proxy.openForward(site.node(), Ports.loopback(site.forwardProxyPort().orElseThrow()), peers);
        for (int port : List.of(site.peerPort(), site.clientPort())) {
            String authority = site.advertisedHost() + ":" + port;
            LinkProxy.Peer peer = new LinkProxy.Peer(site.node(), Ports.loopback(port));
            peers.put(authority, peer);
            proxy.addRoute(authority, peer);
        }
        sockets.ifPresent(lookup -> site.peerPorts()
                .forEach(port -> proxy.openPeerPort(
                        site.node(),
                        Ports.loopback(port.advertisedPort()),
                        Ports.loopback(port.listenPort()),
                        lookup)));
        InetSocketAddress address = Ports.loopback(ports.next());
        proxy.openClientPort(site.node(), address, Ports.loopback(site.clientPort()));
        proxy.reachable(site.node(), !ports.reservesPorts());
        clientAddresses.put(site.node(), address);
    }

    Optional<InetSocketAddress> clientAddress(Node node) {
        return Optional.ofNullable(clientAddresses.get(node));
    }
}
