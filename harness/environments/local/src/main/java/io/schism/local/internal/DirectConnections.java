package io.schism.local.internal;

import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.tap.Tappable.Bypass;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds nodes that connect to the port on which another node listens, instead of its advertised port. Thread-safe. */
final class DirectConnections {
    /** A JVM opens IPv6 sockets even for IPv4 addresses. */
    private static final List<Path> TABLES = List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));

    private static final int REMOTE_ADDRESS_COLUMN = 2;
    private static final int INODE_COLUMN = 9;

    private final NodeSockets sockets;
    private final Map<Integer, NodeConfig> nodesByPort = new HashMap<>();
    private final Set<Direct> found = new LinkedHashSet<>();

    /** The sockets of the last scan. Most are the proxy's, and looking up an owner is slow. */
    private Set<Long> examined = Set.of();

    private record Direct(Node from, NodeConfig to, boolean clientPort) {}

    DirectConnections(NodeSockets sockets) {
        this.sockets = sockets;
    }

    /** Includes the ports of a node in later scans. */
    synchronized void watch(NodeConfig node) {
        node.peerPorts().forEach(port -> nodesByPort.put(port.listenPort(), node));
    }

    /** Returns the connections that this or an earlier scan has found. */
    synchronized List<Bypass> scan() {
        Set<Long> open = new HashSet<>();
        for (String row : TABLES.stream().flatMap(table -> rows(table).stream()).toList()) {
            String[] columns = row.strip().split(" +", -1);
            String remote = columns[REMOTE_ADDRESS_COLUMN];
            int port = Integer.parseInt(remote.substring(remote.indexOf(':') + 1), 16);
            long inode = Long.parseLong(columns[INODE_COLUMN]); // 0 after the socket was closed
            NodeConfig to = nodesByPort.get(port);
            if (to != null && inode != 0 && open.add(inode) && !examined.contains(inode)) {
                sockets.owner(inode)
                        .filter(from -> !from.equals(to.node()))
                        .ifPresent(from -> found.add(new Direct(from, to, port == to.clientPort())));
            }
        }
        examined = open;
        return found.stream().map(this::describe).toList();
    }

    private static List<String> rows(Path table) {
        try {
            return Files.readAllLines(table, StandardCharsets.ISO_8859_1).stream()
                    .skip(1)
                    .toList();
        } catch (IOException absent) {
            return List.of(); // the kernel has no IPv6
        }
    }

    private Bypass describe(Direct direct) {
        String message = "%s connects directly to the %s port of %s; give peers its %s, or use --compose"
                .formatted(
                        direct.from,
                        direct.clientPort ? "client" : "peer",
                        direct.to.node(),
                        direct.clientPort ? "advertisedClientAddress()" : "advertisedAddress()");
        boolean proxiesClientPorts =
                nodesByPort.values().stream().anyMatch(node -> sockets.isUsedByPeers(node.advertisedClientPort()));
        return new Bypass(message, !direct.clientPort || proxiesClientPorts);
    }
}
