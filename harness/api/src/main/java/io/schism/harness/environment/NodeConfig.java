package io.schism.harness.environment;

import io.schism.nemesis.target.Node;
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
 * @param peerPorts additional peer ports, for systems whose peers use plain TCP; usually empty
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
    /** Creates a configuration without additional peer ports. */
    public NodeConfig(
            Node node,
            String listenHost,
            int peerPort,
            int clientPort,
            String advertisedHost,
            String dataDirectory,
            String logDirectory,
            OptionalInt forwardProxyPort) {
        this(
                node,
                listenHost,
                peerPort,
                clientPort,
                advertisedHost,
                dataDirectory,
                logDirectory,
                forwardProxyPort,
                List.of());
    }

    /**
     * An additional port for peer traffic.
     *
     * @param listenPort the port that the node binds on {@link #listenHost}
     * @param advertisedPort the port on the same host that all nodes connect to
     */
    public record PeerPort(int listenPort, int advertisedPort) {}

    /** Returns the {@code host:port} that this node advertises to its peers. */
    public String advertisedPeerAddress() {
        return advertisedHost + ":" + peerPort;
    }
}
