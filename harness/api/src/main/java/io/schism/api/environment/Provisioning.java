package io.schism.api.environment;

import io.schism.nemesis.control.Node;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Adds nodes during a run and performs an operator's manual steps on their data directories.
 *
 * <p>Thread-safe, provided that each node has one operation at a time. Methods throw
 * {@link io.schism.nemesis.FaultException} on failure.
 */
public interface Provisioning {
    /** The reason and hint for a fault that needs this control in an environment without it. */
    String UNSUPPORTED_REASON = "this environment has no access to node data or binaries; let Schism create the nodes, "
            + "with --env local and without --compose or --endpoints";

    /** Returns why nodes cannot be added, with a hint, or empty if they can. */
    default Optional<String> addUnsupportedReason() {
        return Optional.empty();
    }

    /**
     * Allocates a new node, or reuses the configuration of a removed one, without starting it.
     * {@link Environment#nodes()} continues to return only the initial nodes.
     */
    NodeConfig addNode();

    /** Kills an added node and deletes its data. Idempotent. */
    void removeNode(Node node);

    /**
     * Deletes the data of a dead node.
     *
     * @return the size of the deleted files, in bytes
     */
    long wipe(Node node);

    /**
     * Runs a tool to completion in the node's environment, with access to its data directory. If the node is running,
     * the tool must not touch the node's files.
     *
     * @param file a local file that the tool reads
     * @param command builds the command line from the path at which the tool sees that file
     * @return the tool's output
     */
    String run(Node node, Path file, Function<String, List<String>> command);

    /** Copies a local file into a new subdirectory of the node's data directory. */
    void put(Node node, Path file, String directory, String name);

    /**
     * Replaces the data of a dead node with the contents of a subdirectory of its data directory.
     *
     * @return false if the subdirectory does not exist, in which case nothing is deleted
     */
    boolean replaceData(Node node, String directory);

    /**
     * Makes a local binary available for restarting nodes with it, for example by uploading it to the SSH hosts.
     * Returns why the binary cannot be used, with a hint, or empty if it can.
     */
    Optional<String> binaryUnsupportedReason(String program);
}
