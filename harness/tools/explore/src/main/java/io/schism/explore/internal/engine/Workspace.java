package io.schism.explore.internal.engine;

import io.schism.api.spi.file.ScratchFiles;
import io.schism.api.spi.tap.Tappable;
import io.schism.explore.internal.schedule.ClusterShape;
import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.linux.spi.disk.NodeDisks;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.file.DirectoryTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The directories and disks on which episodes run, one after the other. Not thread-safe. */
public final class Workspace implements AutoCloseable {
    private static final List<Node> NODES = ClusterShape.nodes(ScheduleStep.MAX_NODES);

    final NodeLoaders loaders = new NodeLoaders();

    private final Path root;
    private final @Nullable NodeDisks disks;
    private final Tappable.Journal journal;

    /**
     * Creates the directories, in memory if possible, and tries to mount the disks.
     *
     * @param logFiles matches the files whose writes and syncs are recorded; empty if no episode needs disks
     */
    public Workspace(Optional<Pattern> logFiles) throws IOException {
        root = ScratchFiles.directoryInMemory("explore");
        disks = logFiles.isPresent() ? NodeDisks.create(NODES, root, false) : null;
        try {
            journal = disks == null ? Tappable.Journal.NONE : disks.journal(logFiles.get());
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Returns why episodes cannot run on disks here, or empty if they can. */
    public Optional<String> disksUnsupportedReason() {
        return disks == null ? Optional.of("no disks were requested") : disks.lossUnsupportedReason();
    }

    /** Discards the classes of embedded nodes, with their static fields, after the current episode. Thread-safe. */
    public void renewClasses() {
        loaders.renew();
    }

    NodeDisks disks() throws IOException {
        if (disks == null || disksUnsupportedReason().isPresent()) {
            throw new IOException(
                    "the schedule needs disks: " + disksUnsupportedReason().orElseThrow());
        }
        return disks;
    }

    Tappable.Journal journal() {
        return journal;
    }

    /** Returns the working directory of the nodes. */
    Path directory() {
        return root.resolve("episode");
    }

    Path log(Node node) {
        return directory().resolve(node + ".log");
    }

    /** Returns a node's data directory, which is empty or missing before its first start. */
    Path data(Node node, boolean onDisk) {
        Optional<Path> mount = onDisk && disks != null ? disks.data(node) : Optional.empty();
        return mount.orElse(directory().resolve(node.name()));
    }

    /** Removes all that the stopped nodes of an episode have left. */
    void clear(List<Node> nodes, boolean onDisk) throws IOException {
        if (onDisk) {
            for (Node node : nodes) {
                for (Path entry : DirectoryTree.entries(data(node, true))) {
                    DirectoryTree.remove(entry);
                }
                disks().commit(node);
            }
            var unused = journal.readTo(journal.position(), (age, operation) -> {});
        }
        DirectoryTree.remove(directory());
    }

    @Override
    public void close() throws IOException {
        loaders.close();
        if (disks != null) {
            disks.close();
        }
        DirectoryTree.remove(root);
    }
}
