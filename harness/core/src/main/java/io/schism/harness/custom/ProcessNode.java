package io.schism.harness.custom;

import io.schism.harness.environment.NodeConfig;
import java.nio.file.Path;
import java.util.List;

/**
 * The name, ports and data directory of one {@link ProcessCluster} node.
 *
 * @param name {@code n1}, {@code n2}, and so on
 * @param number the node number, starting at 1
 * @param clientPort the port to listen on for clients
 * @param peerPorts the ports to listen on for peers
 * @param advertisedPorts for each peer port, the port that peers connect to; network faults are injected there
 * @param data the absolute path of the data directory, which starts empty and survives a kill
 * @param joins whether the node joins a running cluster instead of bootstrapping one; it must then start with an empty
 *     membership and wait for {@link ProcessCluster#changeMembers} to add it
 */
@SuppressWarnings("InlineMeSuggester") // Error Prone's annotations are not a dependency
public record ProcessNode(
        String name,
        int number,
        int clientPort,
        List<Integer> peerPorts,
        List<Integer> advertisedPorts,
        String data,
        boolean joins) {
    /** The address to which all ports are bound. */
    public static final String HOST = "127.0.0.1";

    static ProcessNode of(NodeConfig site, boolean joins) {
        String name = site.node().name();
        return new ProcessNode(
                name,
                Integer.parseInt(name.substring(1)),
                site.clientPort(),
                site.peerPorts().stream().map(NodeConfig.PeerPort::listenPort).toList(),
                site.peerPorts().stream()
                        .map(NodeConfig.PeerPort::advertisedPort)
                        .toList(),
                Path.of(site.dataDirectory()).toAbsolutePath().toString(),
                joins);
    }

    /** Returns the {@code host:port} to listen on for clients. */
    public String clientAddress() {
        return HOST + ":" + clientPort;
    }

    /** Returns the {@code host:port} to listen on for peers, using the first peer port. */
    public String peerAddress() {
        return HOST + ":" + peerPorts.get(0);
    }

    /** Returns the advertised {@code host:port}, which belongs in the peer configuration of every node. */
    public String advertisedAddress() {
        return HOST + ":" + advertisedPorts.get(0);
    }

    /**
     * Former name of {@link #advertisedAddress}.
     *
     * @deprecated use {@link #advertisedAddress} instead
     */
    @Deprecated
    public String reachedAt() {
        return advertisedAddress();
    }

    /**
     * Former name of {@link #advertisedPorts}.
     *
     * @deprecated use {@link #advertisedPorts} instead
     */
    @Deprecated
    public List<Integer> reachedPorts() {
        return advertisedPorts;
    }
}
