package io.schism.lockstep.spi.engine.workspace;

import io.schism.api.spi.file.ScratchFiles;
import io.schism.base.spi.file.Owned;
import io.schism.linux.spi.disk.InProcessDisk;
import io.schism.linux.spi.disk.NodeDisks;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.change.CodeChange;
import io.schism.lockstep.spi.engine.embedded.NodeLoaders;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The directories and disks on which episodes run, one after the other. Not thread-safe. */
public final class Workspace implements AutoCloseable {
    private static final List<Node> NODES = ClusterShape.nodes(ScheduleStep.MAX_NODES);

    private final NodeLoaders loaders = new NodeLoaders();
    private CodeChange change = CodeChange.none();

    private final Path root;
    private final boolean embedded;
    private boolean ownsFiles = true;
    private @Nullable Disks disks;
    private Optional<String> disksUnsupportedReason = Optional.of("no disks were requested");

    /**
     * Creates the directories, in memory if possible, and tries to provide disks.
     *
     * @param onDisks servers like those that need disks; empty if no episode does
     */
    public Workspace(Optional<LockStep.Servers> onDisks) throws IOException {
        // The disk model recognizes its files by their paths, which a node may canonicalize.
        root = ScratchFiles.directoryInMemory("explore").toRealPath();
        embedded = onDisks.filter(EmbeddedServers.class::isInstance).isPresent();
        if (onDisks.isEmpty()) {
            return;
        }
        Pattern logFiles = onDisks.get().raftDecoder().files();
        if (!(onDisks.get() instanceof EmbeddedServers servers && servers.pureJavaStorage())) {
            mount(logFiles);
        }
        if (disks == null && embedded) {
            disksUnsupportedReason = InProcessDisk.unsupportedReason();
            disks = disksUnsupportedReason.isEmpty() ? new JavaDisks(directory(), logFiles) : null;
        }
    }

    private Workspace(Workspace owner) {
        root = owner.root;
        embedded = owner.embedded;
        disks = owner.disks;
        disksUnsupportedReason = owner.disksUnsupportedReason;
        ownsFiles = false;
    }

    /**
     * Returns a workspace for another build of a native server on the same mounted disks, which saves a FUSE server;
     * empty if there are none. The two must take turns, and the new one must be closed first.
     */
    public Optional<Workspace> shareDisks() {
        return disks instanceof FuseDisks && !embedded ? Optional.of(new Workspace(this)) : Optional.empty();
    }

    private void mount(Pattern logFiles) throws IOException {
        NodeDisks mounted = NodeDisks.create(NODES, root);
        disksUnsupportedReason = mounted.lossUnsupportedReason();
        try {
            disks = disksUnsupportedReason.isEmpty() ? new FuseDisks(mounted, logFiles) : null;
        } catch (IOException e) {
            mounted.close();
            close();
            throw e;
        }
    }

    /** Makes episodes record which lines of a change they execute. Call this while none is running. */
    public void measure(CodeChange measured) {
        change = measured;
        // Classes that are already loaded have no probes.
        loaders.close();
    }

    /** Returns why episodes cannot run on disks here, or empty if they can. */
    public Optional<String> disksUnsupportedReason() {
        return disksUnsupportedReason;
    }

    /** Returns why nodes cannot crash at a file operation here, or empty if they can. */
    public Optional<String> crashPointsUnsupportedReason() {
        return embedded && disks instanceof FuseDisks
                ? Optional.of(
                        "native code cannot be stopped inside the JVM; if the library has none, return true from pureJavaStorage()")
                : disksUnsupportedReason;
    }

    /** Returns a file that a power failure had to keep, because its node bypassed the disk model. Thread-safe. */
    public Optional<String> unmodeledFile() {
        return disks instanceof JavaDisks java ? java.bypassedBy() : Optional.empty();
    }

    /** Discards the classes of embedded nodes, with their static fields, after the current episode. Thread-safe. */
    public void renewClasses() {
        loaders.renew();
    }

    public NodeLoaders loaders() {
        return loaders;
    }

    /** Returns what episodes {@linkplain #measure measure}. */
    public CodeChange change() {
        return change;
    }

    public Disks disks() throws IOException {
        if (disks == null) {
            throw new IOException(
                    "the schedule needs disks: " + disksUnsupportedReason().orElseThrow());
        }
        return disks;
    }

    /** Returns the working directory of the nodes. */
    public Path directory() {
        return root.resolve("episode");
    }

    public Path log(Node node) {
        return directory().resolve(node + ".log");
    }

    /** Returns a node's data directory, which is empty or missing before its first start. */
    public Path data(Node node, boolean onDisk) {
        return onDisk && disks != null ? disks.data(node) : directory().resolve(node.name());
    }

    /** Removes all that the stopped nodes of an episode have left. */
    public void clear(List<Node> nodes, boolean onDisk) throws IOException {
        if (onDisk) {
            disks().clear(nodes);
        }
        Owned.temporary(directory()).delete();
    }

    @Override
    public void close() throws IOException {
        loaders.close();
        if (!ownsFiles) {
            return;
        }
        if (disks != null) {
            disks.close();
        }
        ScratchFiles.remove(root);
    }
}
