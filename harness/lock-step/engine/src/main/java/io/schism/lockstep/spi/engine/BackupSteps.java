package io.schism.lockstep.spi.engine;

import io.schism.base.spi.file.Owned;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;

/**
 * The steps that take a whole cluster back in time. No search chooses them, because they lose writes. Not thread-safe.
 */
final class BackupSteps {
    private final SteppedCluster cluster;
    private final boolean onDisks;
    private long epoch;

    BackupSteps(SteppedCluster cluster, boolean onDisks) {
        this.cluster = cluster;
        this.onDisks = onDisks;
    }

    /** Returns whether the step applied. The nodes are idle, so the copy is what a crash would leave. */
    boolean backUp() throws IOException {
        if (!supported()) {
            return false;
        }
        for (Node node : cluster.voters) {
            replace(backup().resolve(node.name()), cluster.dataDirectory(node));
        }
        cluster.log.milestone("a backup was taken");
        return true;
    }

    /** Returns whether the step applied. */
    boolean restore() throws IOException {
        if (!supported() || !Files.exists(backup())) {
            return false;
        }
        for (SteppedNode node : cluster.nodes()) {
            cluster.kill(node);
            replace(
                    cluster.dataDirectory(node.name()),
                    backup().resolve(node.name().name()));
            node.restored();
        }
        cluster.messages.clear();
        cluster.log.milestone("the backup was restored");
        cluster.beginEpoch(++epoch);
        for (SteppedNode node : cluster.nodes()) {
            var _ = cluster.start(node);
        }
        return true;
    }

    /** A copy would bypass the disk model, and would take back neither the watches nor a change of the members. */
    private boolean supported() {
        return !onDisks
                && cluster.store.isEmpty()
                && cluster.nodes().stream()
                        .allMatch(node -> cluster.voters.contains(node.name()) && !node.removalRequested);
    }

    private Path backup() {
        return cluster.directory().resolve("backup");
    }

    private static void replace(Path target, Path source) throws IOException {
        Owned.temporary(Files.createDirectories(target)).delete();
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList()) {
                Files.copy(file, target.resolve(source.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }
}
