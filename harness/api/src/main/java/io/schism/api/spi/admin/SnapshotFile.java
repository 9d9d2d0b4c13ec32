package io.schism.api.spi.admin;

import io.schism.api.environment.Provisioning;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.SnapshotControl;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A cluster snapshot stored in a temporary file of the harness. Immutable. */
public final class SnapshotFile implements SnapshotControl.SavedSnapshot {
    private static final long MIN_BYTES_PER_SECOND = 2 << 20;

    private final long revision;
    private final Path path;

    private SnapshotFile(long revision, Path path) {
        this.revision = revision;
        this.path = path;
    }

    /** Writes the snapshot's content. */
    @FunctionalInterface
    public interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    /**
     * Writes a snapshot to a new temporary file.
     *
     * @param revision a revision that the snapshot is known to include
     * @throws FaultException if the file cannot be written
     */
    public static SnapshotFile of(long revision, Content content) {
        try {
            SnapshotFile saved = new SnapshotFile(revision, ScratchFiles.file("snapshot", ".db"));
            try (OutputStream out = Files.newOutputStream(saved.path)) {
                content.writeTo(out);
            } catch (IOException | RuntimeException e) {
                saved.close();
                throw e;
            }
            return saved;
        } catch (IOException e) {
            throw new FaultException("cannot save a snapshot (" + e + "); free up space in the temporary directory", e);
        }
    }

    /** Returns how long a tool may take that reads these files, and writes them to a node's disk. */
    public static Duration toolTimeout(List<Path> files) {
        long bytes = files.stream().mapToLong(file -> file.toFile().length()).sum();
        return Duration.ofSeconds(20 + bytes / MIN_BYTES_PER_SECOND);
    }

    /** Returns the unique file name, which is also the name of the directory that the snapshot is staged in. */
    public String name() {
        return String.valueOf(path.getFileName());
    }

    /**
     * Replaces the data of a stopped node with the staged snapshot.
     *
     * @param stage stages the snapshot again, in case another fault has wiped the node and its staging directory
     */
    public void replaceData(Provisioning provisioning, Node dead, Runnable stage) {
        if (provisioning.replaceData(dead, name())) {
            return;
        }
        stage.run();
        if (!provisioning.replaceData(dead, name())) {
            throw new FaultException("the snapshot staged for " + dead
                    + " disappeared twice; another fault is deleting the node's data");
        }
    }

    /** Returns the path of the file, which exists until {@link #close} is called. */
    public Path path() {
        return path;
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public void close() {
        try {
            ScratchFiles.remove(path);
        } catch (IOException e) {
            throw new FaultException("cannot remove " + path + ": " + e, e);
        }
    }
}
