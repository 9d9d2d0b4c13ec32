package io.schism.core.spi.options;

import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.provider.EnvironmentRequest;
import io.schism.api.environment.provider.OwnEnvironment;
import io.schism.api.spi.environment.Placement;
import io.schism.api.system.Database;
import io.schism.nemesis.control.Control;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.function.Consumer;

/** Creates the environment that a configuration selects. */
public final class Environments {
    private Environments() {}

    /** Creates a directory for an environment outside of a run. Its name is unique, because containers take it. */
    public static Path runDirectoryIn(Path scratch) {
        try {
            return Files.createTempDirectory(scratch, "probe-");
        } catch (IOException e) {
            throw new EnvironmentException("cannot create a temporary directory: " + e.getMessage(), e);
        }
    }

    /** Returns whether containers must go without the proxy if their faults need these controls. */
    public static boolean rulesOutProxy(Collection<Control<?>> needs) {
        // Proxied containers get disks. Their data then counts toward no node's memory, and limits rarely kill one.
        return needs.contains(Control.SINGLE_PACKETS) || needs.contains(Control.MEMORY);
    }

    /**
     * Creates the environment of a run without starting any node.
     *
     * @param directory the run directory
     * @param disks whether each node needs a disk that injects faults and shows its syncs
     * @param progress receives progress messages about slow steps
     */
    public static Environment create(
            RunConfiguration configuration, Database system, Path directory, boolean disks, Consumer<String> progress) {
        return create(configuration, system, directory, disks, false, progress);
    }

    /** Creates the environment of a run that may ask for its traffic to be {@code proxied}, in order to decode it. */
    public static Environment create(
            RunConfiguration configuration,
            Database system,
            Path directory,
            boolean disks,
            boolean proxied,
            Consumer<String> progress) {
        EnvironmentRequest request = new EnvironmentRequest(
                system,
                configuration.members(),
                directory,
                configuration.hosts(),
                configuration.endpoints(),
                configuration.containers(),
                disks,
                proxied,
                configuration.keepData(),
                progress);
        if (configuration.system() instanceof OwnEnvironment own) {
            if (configuration.placement() != Placement.PROCESSES) {
                throw new EnvironmentException(system.name() + " starts its own nodes and cannot use --env "
                        + configuration.environment() + "; use --env "
                        + configuration.plugins().defaultEnvironment().name());
            }
            return own.createEnvironment(request);
        }
        return configuration.environmentProvider().create(request);
    }
}
