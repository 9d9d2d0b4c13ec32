package io.schism.docker.internal;

import io.schism.api.environment.LaunchSpec;
import io.schism.checkers.UsageException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Options of the Docker environment.
 *
 * @param run the run's name, attached as a label to every resource
 * @param nodes the number of nodes, at least 1
 * @param image the node image
 * @param sidecarImage the sidecar image
 * @param inImage translates a local command line to its equivalent inside the image
 * @param logs the directory that receives one log subdirectory per node
 * @param images maps each binary that nodes may be restarted with to its image; empty if the image is fixed
 * @param monotonicUnsupportedReason why the system's monotonic clock must not be skewed, or empty if it may be
 */
public record DockerOptions(
        String run,
        int nodes,
        String image,
        String sidecarImage,
        UnaryOperator<LaunchSpec> inImage,
        Path logs,
        Optional<UnaryOperator<String>> images,
        Optional<String> monotonicUnsupportedReason) {
    /** The client port inside the containers. */
    static final int CLIENT_PORT = 2379;
    /** The peer port inside the containers. */
    static final int PEER_PORT = 2380;

    public DockerOptions {
        if (nodes < 1) {
            throw new UsageException("nodes (" + nodes + ") must be at least 1");
        }
    }
}
