package io.schism.linux.spi.disk;

import io.schism.api.environment.InternalFailure;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.api.spi.tap.Tappable;
import io.schism.api.system.DataFiles;
import io.schism.base.spi.file.Owned;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Damage;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.DiskImpairment;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Gives every node of a run its own FUSE file system, backed by the node's data directory. If mounting is not possible,
 * nodes use their directories directly and disk faults are reported as unsupported; file corruption still works. Create
 * it before the nodes start and close it after they have stopped. Thread-safe.
 */
public final class NodeDisks implements DiskControl, AutoCloseable {
    private static final int JOURNAL_MEBIBYTES_PER_NODE = 8;

    private static final Path DEVICE = Path.of("/dev/fuse");

    private final Path run;

    /** The temporary directory with the mount points; empty if there are none, or if a {@link Mounter} has them. */
    private final Optional<Path> scratch;

    private final Map<Node, Path> backingDirectories;
    private final Map<Node, Path> mounts = new ConcurrentSkipListMap<>();
    private volatile Tappable.Tap tap = Tappable.Tap.NONE;
    private final @Nullable DiskProcess process;
    private final Optional<String> mountUnsupportedReason;
    private final Optional<String> refusal;
    private volatile DataFiles files = DataFiles.UNKNOWN;
    private volatile List<PathMatcher> logFiles = List.of();
    /** The arguments of the commands that every disk gets, including one that is added later. */
    private final Map<String, String> setup = new LinkedHashMap<>();

    private volatile long lastResponse = System.nanoTime();

    private NodeDisks(
            Path run,
            Optional<Path> scratch,
            Map<Node, Path> backingDirectories,
            @Nullable DiskProcess process,
            Optional<String> mountUnsupportedReason,
            Optional<String> refusal) {
        this.run = run;
        this.scratch = scratch;
        this.backingDirectories = new ConcurrentSkipListMap<>(backingDirectories);
        this.process = process;
        this.mountUnsupportedReason = mountUnsupportedReason;
        this.refusal = refusal;
    }

    /** Returns an instance that reports disk faults and file corruption as unsupported for the given reason. */
    public static NodeDisks unsupported(String reason) {
        return new NodeDisks(Path.of(""), Optional.empty(), Map.of(), null, Optional.of(reason), Optional.of(reason));
    }

    /**
     * Creates the data directories and mounts the disks. The mount points are in a temporary directory, as {@code
     * RUN/disks/NODE} with the name of the run, because Ubuntu's AppArmor profile of {@code fusermount3} refuses most
     * other places, such as {@code /dev/shm}, {@code /srv} and {@code /var/lib}.
     *
     * @param nodes the cluster members
     * @param run the run directory; data is stored in {@code data/}
     */
    public static NodeDisks create(List<Node> nodes, Path run) {
        return create(nodes, run, run.resolve("nodes"));
    }

    /** Like {@link #create(List, Path)}, with the server's log in another directory. */
    public static NodeDisks create(List<Node> nodes, Path run, Path logs) {
        Map<Node, Path> backingDirectories = new LinkedHashMap<>();
        try {
            for (Node node : nodes) {
                backingDirectories.put(node, createData(run, node));
            }
        } catch (IOException e) {
            return unsupported("cannot create the data directories (" + e + "); choose another --runs directory");
        }
        Optional<String> mountProblem = mountProblem();
        if (mountProblem.isEmpty()) {
            try {
                return start(nodes, run, logs, Optional.of(ScratchFiles.directory("disks")), Optional.empty());
            } catch (FaultException | IOException e) {
                mountProblem = Optional.of(
                        "cannot mount a disk (" + e.getMessage()
                                + "); run as root, or install fusermount3 (Debian: apt-get install fuse3);"
                                + " if AppArmor confines that, as on Ubuntu, keep java.io.tmpdir in /tmp or your home directory");
            }
        }
        return new NodeDisks(run, Optional.empty(), backingDirectories, null, mountProblem, Optional.empty());
    }

    /** Mounts one disk as a run does, and returns why that fails on this machine, or empty. */
    public static Optional<String> probe() {
        try {
            Path directory = ScratchFiles.directory("doctor");
            try (NodeDisks disks = create(List.of(new Node("n1")), directory)) {
                return disks.lossUnsupportedReason();
            } finally {
                ScratchFiles.remove(directory);
            }
        } catch (IOException e) {
            return Optional.of("cannot use a temporary directory (" + e.getMessage() + "); check java.io.tmpdir");
        }
    }

    /**
     * Starts to serve disks without the privilege to mount them. {@link #add} each after a {@link Mounter} has mounted
     * it, for all users. Whoever runs the mounter chooses the mount points, outside {@code run}, and unmounts them,
     * so {@link #data} does not apply.
     *
     * @param sockets the directory through which the mounter and the {@link KillWatcher} reach the disks' server
     */
    public static NodeDisks handedOver(Path run, Path sockets) throws IOException {
        return start(List.of(), run, run.resolve("nodes"), Optional.empty(), Optional.of(sockets));
    }

    private static NodeDisks start(
            List<Node> nodes, Path run, Path logs, Optional<Path> scratch, Optional<Path> sockets) throws IOException {
        DiskProcess process;
        try {
            process = new DiskProcess(sockets, Files.createDirectories(logs).resolve("disks.log"));
        } catch (FaultException | IOException e) {
            scratch.ifPresent(ScratchFiles::removeQuietly);
            throw e;
        }
        NodeDisks disks = new NodeDisks(run, scratch, Map.of(), process, Optional.empty(), Optional.empty());
        try {
            for (Node node : nodes) {
                disks.mount(node);
            }
            return disks;
        } catch (FaultException | IOException e) {
            disks.close();
            throw e;
        }
    }

    private static Path createData(Path run, Node node) throws IOException {
        return Files.createDirectories(run.resolve("data").resolve(node.name()).toAbsolutePath());
    }

    private static Optional<String> mountProblem() {
        if (!Files.isReadable(DEVICE) || !Files.isWritable(DEVICE)) {
            return Optional.of(
                    "cannot mount a disk (" + DEVICE + " is missing or not accessible); load the fuse kernel module,"
                            + " or start Schism's container with --device /dev/fuse --cap-add SYS_ADMIN"
                            + " (on Kubernetes: nightly --privileged)");
        }
        return Optional.empty();
    }

    /**
     * Returns the data directory for a node's process: its mount point if mounted, otherwise the backing directory.
     * Empty if neither disk faults nor file corruption are supported.
     */
    public Optional<Path> data(Node node) {
        return Optional.ofNullable(mounts.getOrDefault(node, backingDirectories.get(node)))
                .filter(path -> refusal.isEmpty());
    }

    /** Sets the patterns of the log and snapshot files, once the system under test is known. */
    public void files(DataFiles dataFiles) {
        files = dataFiles;
        logFiles = dataFiles.log().stream()
                .map(FileSystems.getDefault()::getPathMatcher)
                .toList();
        String patterns = dataFiles.log().stream()
                .map(pattern -> URLEncoder.encode(pattern, StandardCharsets.UTF_8))
                .collect(Collectors.joining(" "));
        setUpAll("log", patterns);
    }

    private synchronized void setUpAll(String command, String arguments) {
        setup.put(command, arguments);
        mounts.keySet().forEach(node -> execute(command + " " + node + " " + arguments));
    }

    /**
     * Gives a disk to a node that joins later, beside those of the others. Does nothing if it has one, or if they have
     * none.
     *
     * @throws FaultException if the disk cannot be mounted
     */
    public synchronized void add(Node node) {
        if (process == null || mounts.containsKey(node)) {
            return;
        }
        try {
            mount(node);
        } catch (IOException | FaultException e) {
            throw new FaultException("cannot mount a disk for " + node + ": " + e.getMessage(), e);
        }
    }

    private synchronized void mount(Node node) throws IOException {
        Path data = createData(run, node);
        // The kernel lists a mount under its real path, and one that is not listed is never unmounted.
        Path mount = Files.createDirectories(
                        scratch.map(directory -> directory.resolve(String.valueOf(run.getFileName())))
                                .orElse(run)
                                .resolve("disks")
                                .resolve(node.name()))
                .toRealPath();
        try {
            execute("mount " + node + " " + URLEncoder.encode(data.toString(), StandardCharsets.UTF_8) + " "
                    + URLEncoder.encode(mount.toString(), StandardCharsets.UTF_8));
        } catch (FaultException e) {
            removeMountPoints(Map.of(node, mount));
            throw e;
        }
        backingDirectories.put(node, data);
        mounts.put(node, mount);
        setup.forEach((command, arguments) -> execute(command + " " + node + " " + arguments));
    }

    @Override
    public Optional<String> unsupportedReason(DiskImpairment impairment) {
        return mountUnsupportedReason;
    }

    @Override
    public Optional<String> unsupportedReason(Damage damage) {
        return refusal.isPresent() || !files.of(damage.part()).isEmpty()
                ? refusal
                : Optional.of("the system does not declare which files are its "
                        + (damage.part() == Damage.Part.WAL ? "log" : "snapshots")
                        + "; implement logFiles and snapshotFiles in ProcessCluster");
    }

    @Override
    public Optional<String> lossUnsupportedReason() {
        return mountUnsupportedReason;
    }

    @Override
    public boolean isLog(String path) {
        return logFiles.stream().anyMatch(pattern -> pattern.matches(Path.of(path)));
    }

    @Override
    public ActiveDiskImpairment impair(Node node, DiskImpairment impairment) {
        return new ImpairmentHandle(node, execute("impair " + node + " " + DiskServer.encode(impairment)));
    }

    @Override
    public Damage.Result damage(Node node, Damage damage, long seed) {
        Path directory = backingDirectories.get(node);
        if (directory == null) {
            throw new FaultException(node + " has no disk in this run");
        }
        tap.changed(node, Tappable.NodeChange.DATA_LOST);
        return FileCorruption.corrupt(directory, files, damage, seed);
    }

    @Override
    public Loss loseUnsynced(Node node, double undoneShare) {
        tap.changed(node, Tappable.NodeChange.POWER_LOST);
        return DiskServer.decodeLoss(server().execute("lose " + node + " " + undoneShare));
    }

    /** Like {@link #loseUnsynced}, for any of the states that a power failure can leave. */
    public Loss losePower(Node node, PowerCut cut) {
        tap.changed(node, Tappable.NodeChange.POWER_LOST);
        return DiskServer.decodeLoss(server().execute("power " + node + " " + cut));
    }

    @Override
    public int tear(Node node, double share) {
        return Integer.parseInt(server().execute("tear " + node + " " + share));
    }

    /**
     * Empties the mounted disk of a dead node, and returns whether it had files. No impairment, listener or tap notices.
     */
    public boolean erase(Node node) {
        return execute("erase " + node) > 0;
    }

    /** See {@link Tappable#journal}. */
    public Tappable.Journal journal(Pattern paths) throws IOException {
        if (mounts.isEmpty()) {
            return Tappable.Journal.NONE;
        }
        Path file = ScratchFiles.file("journal", "");
        try {
            SharedJournal journal = SharedJournal.create(file, JOURNAL_MEBIBYTES_PER_NODE * mounts.size());
            String arguments = URLEncoder.encode(file.toString(), StandardCharsets.UTF_8) + " "
                    + URLEncoder.encode(paths.pattern(), StandardCharsets.UTF_8);
            setUpAll("journal", arguments);
            return journal;
        } catch (FaultException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            ScratchFiles.remove(file);
        }
    }

    /** Reports corruption and power failures to the tap. */
    public void tap(Tappable.Tap newTap) {
        tap = newTap;
    }

    /** Makes the directory changes on a node's disk durable, so that no power failure undoes those of the harness. */
    public void commit(Node node) {
        if (mounts.containsKey(node)) {
            execute("commit " + node);
        }
    }

    @Override
    public Subscription listen(Node node, Interest interest, FileListener listener) {
        return server().listen(node, interest, listener);
    }

    /**
     * Returns the first error that a node got from its disk although no fault injected it. Call before {@link #close}.
     */
    public Optional<InternalFailure> internalFailure() {
        List<InternalFailure> failures = new ArrayList<>();
        if (process != null) {
            process.feedFailure().ifPresent(failures::add);
        }
        try {
            for (Node node : mounts.keySet()) {
                long now = System.nanoTime();
                long age = execute("defect " + node);
                if (age >= 0) {
                    failures.add(new InternalFailure(
                            "the disk of " + node + " failed without a fault; see nodes/disks.log", now - age));
                }
                lastResponse = now;
            }
        } catch (FaultException e) {
            failures.add(new InternalFailure(String.valueOf(e.getMessage()), lastResponse));
        }
        return failures.stream().min(Comparator.comparingLong(InternalFailure::nanoTime));
    }

    private long execute(String line) {
        return Long.parseLong(server().execute(line));
    }

    private DiskProcess server() {
        if (process == null) {
            throw new FaultException(mountUnsupportedReason.orElse("there are no disks in this run"));
        }
        return process;
    }

    /** Unmounts all disks and keeps their data. */
    @Override
    public void close() {
        if (process != null) {
            process.close();
        }
        removeMountPoints(mounts);
        scratch.ifPresent(ScratchFiles::removeQuietly);
    }

    private static void removeMountPoints(Map<Node, Path> mounts) {
        List<String> errors = new ArrayList<>();
        for (Path mount : mounts.values()) {
            if (!FuseMounts.detach(mount)) {
                errors.add(mount + " is still mounted; run umount -l " + mount);
                continue;
            }
            deleteIfEmpty(mount);
            deleteIfEmpty(Objects.requireNonNull(mount.getParent()));
        }
        if (!errors.isEmpty()) {
            throw new FaultException(String.join("; ", errors));
        }
    }

    private static void deleteIfEmpty(Path directory) {
        try {
            Owned.deleteIfEmpty(directory);
        } catch (IOException busy) {
            return; // an empty directory does no harm
        }
    }

    private final class ImpairmentHandle implements ActiveDiskImpairment {
        private final Node node;
        private final long id;
        private long lastAffected;
        private boolean healed;

        ImpairmentHandle(Node node, long id) {
            this.node = node;
            this.id = id;
        }

        @Override
        public synchronized long affected() {
            if (!healed) {
                lastAffected = execute("affected " + node + " " + id);
            }
            return lastAffected;
        }

        @Override
        public synchronized void close() {
            if (!healed) {
                execute("heal " + node + " " + id);
                healed = true;
            }
        }
    }

    /** Returns the mount points of all runs on this machine, including those left behind by killed runs. */
    public static List<Path> mounts() {
        return FuseMounts.all();
    }

    /** Unmounts one of the {@link #mounts}, even if it is busy. Returns whether it is gone. */
    public static boolean detach(Path mount) {
        return FuseMounts.detach(mount);
    }
}
