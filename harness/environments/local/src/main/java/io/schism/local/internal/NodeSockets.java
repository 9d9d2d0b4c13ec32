package io.schism.local.internal;

import io.schism.local.internal.proxy.LinkProxy.Sockets;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Finds the node that opened a connection by looking up the socket's owning process, so that each node needs only one
 * address for all its peers. Thread-safe.
 */
final class NodeSockets implements Sockets {
    private final Supplier<Map<Node, Long>> processes;
    private final OpenSockets sockets = new OpenSockets();
    private final SocketQuery query = new SocketQuery();
    private final Set<Integer> usedByPeers = ConcurrentHashMap.newKeySet();

    private NodeSockets(Supplier<Map<Node, Long>> processes) {
        this.processes = processes;
    }

    /**
     * Returns the lookup, or empty if it fails on a connection of this process, as on macOS and in some sandboxes.
     *
     * @param processes returns the current PID of each running node
     */
    static Optional<NodeSockets> ofThisMachine(Supplier<Map<Node, Long>> processes) {
        if (!System.getProperty("os.name", "").equals("Linux")) {
            return Optional.empty();
        }
        try {
            NodeSockets lookup = new NodeSockets(processes);
            return lookup.findsOwnConnection() ? Optional.of(lookup) : Optional.empty();
        } catch (IOException | LinkageError unavailable) {
            return Optional.empty();
        }
    }

    private boolean findsOwnConnection() throws IOException {
        try (ServerSocket server = new ServerSocket();
                Socket client = new Socket()) {
            server.bind(Ports.loopback(0));
            client.connect(server.getLocalSocketAddress());
            return listens(server.getLocalPort())
                    && query.inode(client.getLocalPort(), server.getLocalPort()).stream()
                            .anyMatch(inode ->
                                    sockets.holds(ProcessHandle.current().pid(), inode));
        }
    }

    @Override
    public Optional<Node> connectingNode(int from, int to) {
        OptionalLong socket = query.inode(from, to);
        Optional<Node> node = socket.isEmpty() ? Optional.empty() : owner(socket.getAsLong());
        node.ifPresent(any -> usedByPeers.add(to));
        return node;
    }

    /** Returns whether {@link #connectingNode} has found a node that connects to the port. */
    boolean isUsedByPeers(int port) {
        return usedByPeers.contains(port);
    }

    /** Returns the node that has the socket with the given inode open. */
    Optional<Node> owner(long inode) {
        Map<Node, Long> running = processes.get();
        return holder(running, pid -> sockets.holds(pid, inode))
                .or(() -> holder(running, pid -> sockets.childHolds(pid, inode)));
    }

    private static Optional<Node> holder(Map<Node, Long> running, LongPredicate holds) {
        return running.entrySet().stream()
                .filter(node -> holds.test(node.getValue()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    @Override
    public boolean listens(int port) {
        return query.listens(port);
    }
}
