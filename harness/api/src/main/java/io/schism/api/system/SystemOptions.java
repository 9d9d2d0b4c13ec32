package io.schism.api.system;

import io.schism.api.environment.ContainerImages;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.UsageException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Options that a run passes to its system.
 *
 * @param settings the values given with {@code --set}
 * @param program the value of {@code --binary}, which each system interprets in its own way
 * @param workload the workload name; empty if the system is not created for a run
 * @param containers the images of the engine if nodes run in containers, otherwise empty
 * @param image the container image of the nodes, if the user specified one
 * @param versionsChange whether a fault of this run upgrades or downgrades nodes
 * @param progress receives one-line progress messages about slow steps
 * @param data the value of {@code --data}: a backup from which the cluster starts
 */
public record SystemOptions(
        Map<String, String> settings,
        Optional<String> program,
        String workload,
        Optional<ContainerImages> containers,
        Optional<String> image,
        boolean versionsChange,
        Consumer<String> progress,
        Optional<Path> data) {
    public SystemOptions {
        Secrets.missing(settings).ifPresent(reason -> {
            throw new UsageException(reason);
        });
        Map<String, String> revealed = new LinkedHashMap<>(settings);
        revealed.replaceAll((name, value) -> Secrets.reveal(value));
        settings = Collections.unmodifiableMap(revealed);
    }

    /** Creates options for a cluster that starts empty. */
    public SystemOptions(
            Map<String, String> settings,
            Optional<String> program,
            String workload,
            Optional<ContainerImages> containers,
            Optional<String> image,
            boolean versionsChange,
            Consumer<String> progress) {
        this(settings, program, workload, containers, image, versionsChange, progress, Optional.empty());
    }

    /** Returns options for local nodes with the given settings and optional binary. */
    public static SystemOptions local(Map<String, String> settings, Optional<String> program) {
        return new SystemOptions(settings, program, "", Optional.empty(), Optional.empty(), false, line -> {});
    }
}
