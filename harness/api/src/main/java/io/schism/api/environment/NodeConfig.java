package io.schism.api.environment;

import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.OptionalInt;

/**
 * The addresses, ports and directories of one node, as seen by the node's process.
 *
 * @param listenHost the address that the process binds to
 * @param peerPort the port for peer traffic
 * @param clientPort the port for client traffic
 * @param advertisedHost the address advertised to peers; if {@code forwardProxyPort} is present, it is reachable only
 *     through the proxy
 * @param dataDirectory the directory for durable data
 * @param logDirectory the directory for logs
 * @param forwardProxyPort the loopback port of the HTTP proxy (absolute-form requests and CONNECT) through which this
 *     node must reach its peers; empty if it connects directly
 * @param peerPorts the proxied ports of a local node whose peers use plain TCP; see {@link #tcpPeerPort} and
 *     {@link #advertisedClientPort}
 */
public record NodeConfig(
        Node node,
        String listenHost,
        int peerPort,
        int clientPort,
        String advertisedHost,
        String dataDirectory,
        String logDirectory,
        OptionalInt forwardProxyPort,
        List<PeerPort> peerPorts) {
    /**
     * An additional port for peer traffic.
     *
     * @param listenPort the port that the node binds on {@link #listenHost}
     * @param advertisedPort the port on the same host that all nodes connect to
     */
    public record PeerPort(int listenPort, int advertisedPort) {}

    /**
     * Returns one of the node's ports for peers that connect with plain TCP, in any environment.
     *
     * @param index less than the number that the system declares in {@code NodeRequirements.tcpPeerPorts}
     */
    public PeerPort tcpPeerPort(int index) {
        return isProxied() ? peerPorts.get(index) : new PeerPort(peerPort + index, peerPort + index);
    }

    /** Returns the port on {@link #tcpPeerHost} at which peers that use plain TCP reach the {@link #clientPort}. */
    public int advertisedClientPort() {
        return peerPorts.stream()
                .filter(port -> port.listenPort() == clientPort)
                .mapToInt(PeerPort::advertisedPort)
                .findFirst()
                .orElse(clientPort);
    }

    /** Returns the host on which peers reach the {@linkplain PeerPort#advertisedPort advertised TCP ports}. */
    public String tcpPeerHost() {
        return isProxied() ? listenHost : advertisedHost;
    }

    /** Returns whether the node shares a machine with its peers, so that its traffic must pass through a proxy. */
    public boolean isProxied() {
        return forwardProxyPort.isPresent() || !peerPorts.isEmpty();
    }

    /**
     * Returns the {@code host:port} that this node advertises to peers that honor the {@link #forwardProxyPort}. Other
     * peers use {@link #tcpPeerHost} and {@link #tcpPeerPort}.
     */
    public String advertisedPeerAddress() {
        return advertisedHost + ":" + peerPort;
    }
}
