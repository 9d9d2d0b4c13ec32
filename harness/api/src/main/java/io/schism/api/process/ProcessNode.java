package io.schism.api.process;

import io.schism.api.environment.NodeConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The name, ports and data directory of one {@link ProcessCluster} node.
 *
 * @param name {@code n1}, {@code n2}, and so on
 * @param number the node number, starting at 1
 * @param clientPort the port to listen on for clients
 * @param advertisedClientPort the port at which peers reach the client port; see {@link #advertisedClientAddress}
 * @param peerPorts the ports to listen on for peers
 * @param advertisedPorts for each peer port, the port that peers connect to; network faults are injected there
 * @param data the absolute path of the data directory where the node runs; it starts empty and survives a kill
 * @param joins whether the node joins a running cluster instead of bootstrapping one; it must then wait for
 *     {@link Reconfigurable#changeMembers} to add it. Start it as the library requires: without members, or with
 *     {@link ProcessCluster#initialNodes}
 * @param host the address to listen on, which is not the loopback address in a container or on an SSH host
 * @param advertisedHost the address that peers connect to
 */
public record ProcessNode(
        String name,
        int number,
        int clientPort,
        int advertisedClientPort,
        List<Integer> peerPorts,
        List<Integer> advertisedPorts,
        String data,
        boolean joins,
        String host,
        String advertisedHost) {
    /** The {@link #host} of every local node. */
    public static final String HOST = "127.0.0.1";

    static ProcessNode of(NodeConfig config, int peerPortCount, boolean joins) {
        String name = config.node().name();
        List<NodeConfig.PeerPort> ports =
                IntStream.range(0, peerPortCount).mapToObj(config::tcpPeerPort).toList();
        return new ProcessNode(
                name,
                Integer.parseInt(name.substring(1)),
                config.clientPort(),
                config.advertisedClientPort(),
                ports.stream().map(NodeConfig.PeerPort::listenPort).toList(),
                ports.stream().map(NodeConfig.PeerPort::advertisedPort).toList(),
                config.isProxied()
                        ? Path.of(config.dataDirectory()).toAbsolutePath().toString()
                        : config.dataDirectory(),
                joins,
                config.listenHost(),
                config.tcpPeerHost());
    }

    /** Returns the {@code host:port} to listen on for clients. */
    public String clientAddress() {
        return host + ":" + clientPort;
    }

    /** Returns the {@code host:port} to listen on for peers, using the first peer port. */
    public String peerAddress() {
        return host + ":" + peerPorts.get(0);
    }

    /** Returns the advertised {@code host:port}, which belongs in the peer configuration of every node. */
    public String advertisedAddress() {
        return advertisedHost + ":" + advertisedPorts.get(0);
    }

    /**
     * Returns the {@code host:port} at which peers reach the client port, for a system that replicates or forwards
     * requests there. A partition between nodes cuts the connections to this address, while clients stay connected.
     */
    public String advertisedClientAddress() {
        return advertisedHost + ":" + advertisedClientPort;
    }
}
