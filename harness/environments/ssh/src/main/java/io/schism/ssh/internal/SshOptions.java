package io.schism.ssh.internal;

import io.schism.linux.spi.image.ImageSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Options of the SSH environment.
 *
 * @param run the run's name
 * @param hosts the hosts, as passed to {@code ssh}
 * @param nodes the number of initial nodes; the remaining hosts are spares for nodes that join later
 * @param logs the directory that receives one log subdirectory per node
 * @param imageSpecs maps a local binary to the files needed to run it on a host
 * @param monotonicUnsupportedReason why the system's monotonic clock must not be skewed, or empty if it may be
 * @param progress receives one-line progress messages about slow steps
 */
public record SshOptions(
        String run,
        List<String> hosts,
        int nodes,
        Path logs,
        Function<String, ImageSpec> imageSpecs,
        Optional<String> monotonicUnsupportedReason,
        Consumer<String> progress) {
    public SshOptions {
        hosts = List.copyOf(hosts);
    }
}
