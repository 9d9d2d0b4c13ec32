package io.schism.local.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.base.spi.file.Owned;
import io.schism.linux.spi.disk.NodeDisks;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.store.NodeData;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The log and data directories of the nodes of one run. Thread-safe if each node has one operation at a time. */
final class Directories {
    private static final int TAIL_BYTES = 64 * 1024;

    private final LocalLayout layout;
    private final Map<Node, Data> nodes = new ConcurrentHashMap<>();
    private final Owned inventory;
    private final Optional<NodeDisks> disks;
    private volatile boolean keepData;

    /** The data directory of a node, and the same as its process sees it. */
    private record Data(Owned stored, Owned visible) {}

    /** Creates the directories of all nodes in the layout. */
    Directories(LocalLayout layout, Optional<NodeDisks> disks) {
        this.layout = layout;
        this.disks = disks;
        this.keepData = layout.keepData();
        layout.nodes().forEach(node -> reserve(data(node)));
        inventory = reserve(layout.dataDirectory().resolve(NodeData.INVENTORY).toAbsolutePath());
        layout.nodes().forEach(this::add);
    }

    /** Creates the directories of an additional node, and its disk if the others have one. Idempotent. */
    void add(Node node) {
        if (nodes.containsKey(node)) {
            return;
        }
        Owned stored = reserve(data(node));
        create(logs(node));
        create(data(node));
        disks.ifPresent(all -> all.add(node));
        nodes.put(node, new Data(stored, reserve(visibleData(node))));
    }

    /**
     * Empties the data directory of a node. Keeps the directory itself, which may be a mount point.
     *
     * @return the total size of the deleted files, in bytes
     */
    long wipe(Node node) throws IOException {
        long bytes = visible(node).clear();
        disks.ifPresent(all -> all.commit(node));
        return bytes;
    }

    /** Like {@link #wipe}, but past the faults of the node's disk. Returns whether the node had data. */
    boolean erase(Node node) {
        try {
            Optional<NodeDisks> mounted =
                    disks.filter(all -> all.lossUnsupportedReason().isEmpty());
            return mounted.isPresent() ? mounted.get().erase(node) : wipe(node) > 0;
        } catch (IOException e) {
            throw new FaultException("cannot delete the data of " + node + ": " + e, e);
        }
    }

    /** Replaces the data of a node with the contents of the given subdirectory of its data directory. */
    void replace(Node node, String subdirectory) throws IOException {
        Path directory = visibleData(node);
        Path replacement = directory.resolve(subdirectory);
        List<Path> content = entries(replacement);
        for (Path entry : entries(directory)) {
            if (!entry.equals(replacement)) {
                visible(node).entry(String.valueOf(entry.getFileName())).delete();
            }
        }
        for (Path entry : content) {
            Files.move(entry, directory.resolve(replacement.relativize(entry)));
        }
        Owned.deleteIfEmpty(replacement);
        disks.ifPresent(all -> all.commit(node));
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    private Owned visible(Node node) {
        return Objects.requireNonNull(nodes.get(node), "the node has no directories")
                .visible();
    }

    /** Returns the file in which the {@link Reaper} lists what the nodes have written. */
    Path inventory() {
        return inventory.path();
    }

    Path logs(Node node) {
        return layout.nodesDirectory().resolve(node.name()).toAbsolutePath();
    }

    Path data(Node node) {
        return layout.dataDirectory().resolve(node.name()).toAbsolutePath();
    }

    /** Returns the data directory as the node's process sees it: the mount point of its disk, if it has one. */
    Path visibleData(Node node) {
        return disks.flatMap(all -> all.data(node)).orElseGet(() -> data(node));
    }

    private static void create(Path directory) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new EnvironmentException(
                    "cannot create directory " + directory + " (" + e + "); choose another or make it writable", e);
        }
        if (!Files.isWritable(directory)) {
            throw new EnvironmentException(
                    "cannot write to directory " + directory + "; choose another or make it writable");
        }
    }

    private static Owned reserve(Path directory) {
        try {
            return Owned.reserve(directory);
        } catch (FileAlreadyExistsException e) {
            throw new EnvironmentException(
                    "data directory " + directory
                            + " is not empty, but a new cluster must start without data; delete it or choose another",
                    e);
        } catch (IOException e) {
            throw new EnvironmentException("cannot read directory " + directory + " (" + e + "); choose another", e);
        }
    }

    void keepData() {
        keepData = true;
    }

    /** Deletes the nodes' data directories, unless the layout or a call of {@link #keepData} keeps them. */
    void removeData() throws IOException {
        if (keepData) {
            return;
        }
        for (Data data : nodes.values()) {
            data.stored().delete();
        }
        inventory.delete();
        Owned.deleteIfEmpty(layout.dataDirectory());
        if (layout.scratch().isPresent()) {
            ScratchFiles.remove(layout.scratch().get());
        }
    }

    /** Returns the last lines of a file, reading at most 64 KiB. Returns an empty string if the file is missing. */
    static String tail(Path file, int lines) {
        if (!Files.isReadable(file)) {
            return "";
        }
        try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "r")) {
            long from = Math.max(0, log.length() - TAIL_BYTES);
            byte[] bytes = new byte[(int) (log.length() - from)];
            log.seek(from);
            log.readFully(bytes);
            List<String> all = new String(bytes, StandardCharsets.UTF_8).lines().toList();
            return String.join("\n", all.subList(Math.max(0, all.size() - lines), all.size()));
        } catch (IOException e) {
            return "(" + file + " cannot be read: " + e.getMessage() + ")";
        }
    }
}
