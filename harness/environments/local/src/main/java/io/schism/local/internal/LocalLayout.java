package io.schism.local.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/**
 * The nodes of a local environment and their directories.
 *
 * @param nodes the cluster members, with unique names
 * @param nodesDirectory contains a log directory for each node; kept after the run
 * @param dataDirectory contains a data directory for each node; deleted after the run
 * @param keepData whether to keep the data directories after the run
 * @param peerPorts the number of ports per node that peers connect to with plain TCP
 * @param udpPeers whether peers exchange UDP, which bypasses the proxies
 * @param scratch the temporary directory that contains {@code dataDirectory}, if that must never be kept
 */
public record LocalLayout(
        List<Node> nodes,
        Path nodesDirectory,
        Path dataDirectory,
        boolean keepData,
        int peerPorts,
        boolean udpPeers,
        Optional<Path> scratch) {
    public LocalLayout {
        nodes = nodes.stream().sorted().toList();
        if (nodes.isEmpty() || new HashSet<>(nodes).size() != nodes.size() || nodes.contains(Node.CLIENTS)) {
            throw new IllegalArgumentException("nodes (" + nodes + ") must be one or more distinct members");
        }
    }

    /**
     * Returns a layout with logs in {@code nodes/} and data in {@code data/} under the run directory. The data is
     * deleted after the run.
     */
    public static LocalLayout of(List<Node> nodes, Path runDirectory) {
        return new LocalLayout(
                nodes, runDirectory.resolve("nodes"), runDirectory.resolve("data"), false, 0, false, Optional.empty());
    }

    /** Returns a copy that keeps the data directories after the run. */
    public LocalLayout keepingData() {
        return new LocalLayout(nodes, nodesDirectory, dataDirectory, true, peerPorts, udpPeers, scratch);
    }

    /** Returns a copy whose data is in a new temporary directory, which only this user can enter. */
    LocalLayout withPrivateData(String run) {
        try {
            Path directory = ScratchFiles.directory("data");
            Path data = directory.resolve(run).resolve("data");
            return new LocalLayout(nodes, nodesDirectory, data, false, peerPorts, udpPeers, Optional.of(directory));
        } catch (IOException e) {
            throw new EnvironmentException("cannot create a temporary directory (" + e + "); check java.io.tmpdir", e);
        }
    }

    /** Returns a copy with the given number of plain TCP peer ports per node. */
    public LocalLayout withPeerPorts(int number) {
        return new LocalLayout(nodes, nodesDirectory, dataDirectory, keepData, number, udpPeers, scratch);
    }

    /** Returns a copy that states whether peers exchange UDP. */
    LocalLayout withUdpPeers(boolean udp) {
        return new LocalLayout(nodes, nodesDirectory, dataDirectory, keepData, peerPorts, udp, scratch);
    }
}
