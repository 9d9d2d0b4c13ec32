package io.schism.harness.disk;

import io.schism.nemesis.DirectoryTree;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.Damage;
import io.schism.nemesis.target.DiskControl;
import io.schism.nemesis.target.DiskImpairment;
import io.schism.nemesis.target.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Gives every node of a run its own FUSE file system, backed by the node's data directory. If mounting is not possible,
 * nodes use their directories directly and disk faults are reported as unsupported; file corruption still works. Create
 * it before the nodes start and close it after they have stopped. Thread-safe.
 */
public final class NodeDisks implements DiskControl, AutoCloseable {
    private static final Path DEVICE = Path.of("/dev/fuse");

    private final Map<Node, Path> stored;
    private final Map<Node, Path> mounts;
    private final @Nullable DiskProcess process;
    private final Optional<String> mountRefusal;
    private final Optional<String> refusal;
    private volatile DataFiles files = DataFiles.UNKNOWN;

    private NodeDisks(
            Map<Node, Path> stored,
            Map<Node, Path> mounts,
            @Nullable DiskProcess process,
            Optional<String> mountRefusal,
            Optional<String> refusal) {
        this.stored = stored;
        this.mounts = mounts;
        this.process = process;
        this.mountRefusal = mountRefusal;
        this.refusal = refusal;
    }

    /** Returns an instance that reports disk faults and file corruption as unsupported for the given reason. */
    public static NodeDisks refused(String reason) {
        return new NodeDisks(Map.of(), Map.of(), null, Optional.of(reason), Optional.of(reason));
    }

    /**
     * Creates the data directories and mounts the disks.
     *
     * @param nodes the cluster members
     * @param run the run directory; data is stored in {@code data/} and disks are mounted in {@code disks/}
     * @param strangers whether processes of other users, such as those in containers, need access
     */
    public static NodeDisks create(List<Node> nodes, Path run, boolean strangers) {
        Map<Node, Path> stored = new LinkedHashMap<>();
        Map<Node, Path> mounts = new LinkedHashMap<>();
        List<String> arguments = new ArrayList<>(List.of(strangers ? DiskServer.STRANGERS : DiskServer.OWN));
        try {
            for (Node node : nodes) {
                Path data = Files.createDirectories(
                        run.resolve("data").resolve(node.name()).toAbsolutePath());
                Path mount = Files.createDirectories(
                        run.resolve("disks").resolve(node.name()).toAbsolutePath());
                stored.put(node, data);
                mounts.put(node, mount);
                arguments.addAll(List.of(node.name(), data.toString(), mount.toString()));
            }
        } catch (IOException e) {
            return refused("cannot create the data directories (" + e + "); choose another --runs directory");
        }
        Optional<String> impossible = impossible(strangers);
        if (impossible.isEmpty()) {
            try {
                Path log = Files.createDirectories(run.resolve("nodes")).resolve("disks.log");
                DiskProcess process = new DiskProcess(arguments, log);
                return new NodeDisks(stored, mounts, process, Optional.empty(), Optional.empty());
            } catch (FaultException | IOException e) {
                impossible = Optional.of("cannot mount a disk (" + e.getMessage()
                        + "); install libfuse2, and run as root or install fusermount"
                        + " (Debian: apt-get install libfuse2 fuse3)");
            }
        }
        NodeDisks without = new NodeDisks(stored, Map.of(), null, impossible, Optional.empty());
        removeMountPoints(mounts);
        return without;
    }

    private static Optional<String> impossible(boolean strangers) {
        if (!Files.isReadable(DEVICE) || !Files.isWritable(DEVICE)) {
            return Optional.of(
                    "cannot mount a disk (" + DEVICE + " is missing or not accessible); load the fuse kernel module,"
                            + " or start Schism's container with --device /dev/fuse --cap-add SYS_ADMIN");
        }
        if (strangers && !FuseMounts.othersMayLook()) {
            return Optional.of("containers cannot access this user's FUSE mounts; run as root, or add the line"
                    + " user_allow_other to /etc/fuse.conf");
        }
        return Optional.empty();
    }

    /**
     * Returns the data directory for a node's process: its mount point if mounted, otherwise the backing directory.
     * Empty if neither disk faults nor file corruption are supported.
     */
    public Optional<Path> data(Node node) {
        return Optional.ofNullable(mounts.getOrDefault(node, stored.get(node))).filter(path -> refusal.isEmpty());
    }

    /** Sets the patterns of the log and snapshot files, once the system is known. */
    public void files(DataFiles known) {
        files = known;
    }

    @Override
    public Optional<String> refusal(DiskImpairment impairment) {
        return mountRefusal;
    }

    @Override
    public Optional<String> refusal(Damage damage) {
        return refusal.isPresent() || !files.of(damage.part()).isEmpty()
                ? refusal
                : Optional.of("the system does not declare which files are its "
                        + (damage.part() == Damage.Part.WAL ? "log" : "snapshots")
                        + "; implement logFiles and snapshotFiles in ProcessCluster");
    }

    @Override
    public Optional<String> lossRefusal() {
        return mountRefusal;
    }

    @Override
    public Impaired impair(Node node, DiskImpairment impairment) {
        return new InForce(node, order("impair " + node + " " + DiskServer.words(impairment)));
    }

    @Override
    public Damage.Done damage(Node node, Damage damage, long seed) {
        Path directory = stored.get(node);
        if (directory == null) {
            throw new FaultException(node + " has no disk in this run");
        }
        return DataDamage.inflict(directory, files, damage, seed);
    }

    @Override
    public long loseUnsynced(Node node) {
        return order("lose " + node);
    }

    private long order(String line) {
        if (process == null) {
            throw new FaultException(mountRefusal.orElse("there are no disks in this run"));
        }
        return process.order(line);
    }

    /** Unmounts all disks and keeps their data. */
    @Override
    public void close() {
        if (process != null) {
            process.close();
        }
        removeMountPoints(mounts);
    }

    /**
     * Unmounts all disks and deletes their data.
     *
     * @throws FaultException if a mount or directory cannot be removed
     */
    public void discard() {
        close();
        for (Path directory : stored.values()) {
            try {
                DirectoryTree.remove(directory);
                deleteIfEmpty(Objects.requireNonNull(directory.getParent()));
            } catch (IOException e) {
                throw new FaultException("could not delete the data in " + directory + " (" + e + ")", e);
            }
        }
    }

    private static void removeMountPoints(Map<Node, Path> mounts) {
        List<String> left = new ArrayList<>();
        for (Path mount : mounts.values()) {
            if (!FuseMounts.detach(mount)) {
                left.add(mount + " is still mounted; run umount -l " + mount);
                continue;
            }
            deleteIfEmpty(mount);
            deleteIfEmpty(Objects.requireNonNull(mount.getParent()));
        }
        if (!left.isEmpty()) {
            throw new FaultException(String.join("; ", left));
        }
    }

    private static void deleteIfEmpty(Path directory) {
        try {
            Files.deleteIfExists(directory);
        } catch (IOException notEmpty) {
            return; // the directory still has other entries
        }
    }

    private final class InForce implements Impaired {
        private final Node node;
        private final long number;
        private long seen;
        private boolean over;

        InForce(Node node, long number) {
            this.node = node;
            this.number = number;
        }

        @Override
        public synchronized long affected() {
            if (!over) {
                seen = order("affected " + node + " " + number);
            }
            return seen;
        }

        @Override
        public synchronized void close() {
            if (!over) {
                order("heal " + node + " " + number);
                over = true;
            }
        }
    }
}
