package io.schism.linux.spi.disk;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.schism.base.spi.file.DirectoryTree;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Changes the directories of a volume, and remembers the changes that are not durable yet. As in the journals of ext4
 * and XFS, changes become durable in order and all together, so a power failure undoes only the latest ones. POSIX
 * allows more (Pillai et al., "All File Systems Are Not Created Equal", OSDI 2014), but states that common file systems
 * do not produce would be false alarms. Thread-safe.
 */
final class MetadataJournal {
    /** Bounds the open files. A real journal also commits when it is full. */
    private static final int MAX_ENTRIES = 500;

    private final Path root;
    private final List<Entry> entries = new ArrayList<>();
    private final Map<Long, Durability> byInode = new ConcurrentHashMap<>();

    private sealed interface Entry {}

    private record Created(Path path) implements Entry {}

    private record Truncated(Durability file, long size) implements Entry {}

    private record Renamed(Path from, Path to, @Nullable Removed replaced) implements Entry {}

    /** A removed directory, or a removed file with its content. */
    private record Removed(
            Path path,
            Map<String, Object> attributes,
            @Nullable Content content) implements Entry {}

    /** The open channel keeps the data of a removed file. */
    private record Content(FileChannel channel, Durability durability) {}

    MetadataJournal(Path root) {
        this.root = root;
    }

    /** Returns the state of a regular file. A file that has not been seen before is entirely durable. */
    Durability durability(Path file) throws IOException {
        long number = inode(file);
        Durability known = byInode.get(number);
        if (known != null) {
            return known;
        }
        long size = Files.size(file);
        return byInode.computeIfAbsent(number, inode -> new Durability(size));
    }

    /** Returns whether a regular file was created or resized without this journal, and makes it durable if so. */
    boolean adopt(Path file) throws IOException {
        Durability known = byInode.get(inode(file));
        boolean unseen = known == null || known.size() != Files.size(file);
        if (unseen) {
            byInode.put(inode(file), new Durability(Files.size(file)));
        }
        return unseen;
    }

    /** Creates a file, directory or link. */
    synchronized void create(Path path, Volume.Change creation) throws IOException {
        creation.apply();
        if (Files.isRegularFile(path, NOFOLLOW_LINKS) && links(path) == 1) {
            byInode.put(inode(path), Durability.ofNewFile());
        }
        add(new Created(path));
    }

    synchronized void truncated(Durability file, long size) throws IOException {
        add(new Truncated(file, size));
    }

    synchronized void remove(Path path) throws IOException {
        addOrCommit(preserving(path, () -> unlink(path, () -> Files.delete(path))));
    }

    synchronized void rename(Path from, Path to) throws IOException {
        Volume.Change move = () -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        if (Files.exists(to, NOFOLLOW_LINKS)) {
            Removed replaced = preserving(to, () -> unlink(to, move));
            addOrCommit(replaced == null ? null : new Renamed(from, to, replaced));
        } else {
            move.apply();
            add(new Renamed(from, to, null));
        }
    }

    /** Makes all changes so far durable. */
    synchronized void commit() throws IOException {
        commit(entries);
    }

    private static void commit(List<Entry> oldest) throws IOException {
        for (Entry entry : oldest) {
            if (entry instanceof Truncated truncated) {
                truncated.file().commitTruncation(truncated.size());
            }
            release(entry);
        }
        oldest.clear();
    }

    /** Commits, and writes back the files that have been dirty since the previous call. */
    synchronized void writeBack() throws IOException {
        commit();
        byInode.values().forEach(Durability::writeBack);
    }

    /**
     * Undoes the latest renames and removals, with all that followed them, and describes them, oldest first.
     *
     * @param share how many of them to undo, from 0 for none to 1 for all; rounded to the nearest number
     */
    synchronized List<String> rollBack(double share) throws IOException {
        int[] undoable = IntStream.range(0, entries.size())
                .filter(i -> entries.get(i) instanceof Renamed || entries.get(i) instanceof Removed)
                .toArray();
        int kept = undoable.length - (int) Math.round(share * undoable.length);
        int end = kept < undoable.length ? undoable[kept] : entries.size();
        while (end > 0 && entries.get(end - 1) instanceof Truncated) {
            end--;
        }
        return undoFrom(end);
    }

    /** Like {@link #rollBack}, for a share of all changes. */
    synchronized List<String> rewind(double share) throws IOException {
        return undoFrom(entries.size() - (int) Math.round(share * entries.size()));
    }

    /** Deletes everything on the volume, so that no power failure brings it back. */
    synchronized void erase() throws IOException {
        commit();
        for (Path entry : DirectoryTree.entries(root)) {
            deleteTree(entry);
        }
        byInode.clear();
    }

    /** Deletes what the node has created, with everything in it. */
    private static void deleteTree(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            for (Path entry : DirectoryTree.entries(path)) {
                deleteTree(entry);
            }
        }
        Files.deleteIfExists(path);
    }

    private List<String> undoFrom(int end) throws IOException {
        commit(entries.subList(0, end));
        List<String> undone = new ArrayList<>();
        while (!entries.isEmpty()) {
            Entry entry = entries.removeLast();
            if (entry instanceof Created created) {
                unlink(created.path(), () -> deleteTree(created.path()));
            } else if (entry instanceof Removed removed) {
                restore(removed);
                undone.add(0, "removal of " + root.relativize(removed.path()));
            } else if (entry instanceof Renamed renamed) {
                Files.move(renamed.to(), renamed.from(), StandardCopyOption.ATOMIC_MOVE);
                if (renamed.replaced() != null) {
                    restore(renamed.replaced());
                }
                undone.add(0, "rename of " + root.relativize(renamed.from()) + " to " + root.relativize(renamed.to()));
            }
            release(entry);
        }
        return undone;
    }

    private void add(Entry entry) throws IOException {
        entries.add(entry);
        if (entries.size() > MAX_ENTRIES) {
            commit();
        }
    }

    /** Commits in place of a change that cannot be undone. A file system may commit at any time. */
    private void addOrCommit(@Nullable Entry entry) throws IOException {
        if (entry == null) {
            commit();
        } else {
            add(entry);
        }
    }

    /** Applies a change that removes the path, and returns what restores it, or null for a symbolic link. */
    private @Nullable Removed preserving(Path path, Volume.Change removal) throws IOException {
        if (Files.isSymbolicLink(path) || !Files.isReadable(path)) {
            removal.apply();
            return null;
        }
        Map<String, Object> attributes = Files.readAttributes(path, "unix:mode,uid,gid");
        Removed removed = new Removed(
                path,
                attributes,
                Files.isDirectory(path) ? null : new Content(FileChannel.open(path), durability(path)));
        try {
            removal.apply();
        } catch (IOException e) {
            release(removed);
            throw e;
        }
        return removed;
    }

    private void restore(Removed removed) throws IOException {
        Path path = removed.path();
        Content content = removed.content();
        if (content == null) {
            Files.createDirectory(path);
        } else {
            Files.copy(Channels.newInputStream(content.channel()), path);
            byInode.put(inode(path), content.durability().copy());
        }
        for (Map.Entry<String, Object> attribute : removed.attributes().entrySet()) {
            Files.setAttribute(path, "unix:" + attribute.getKey(), attribute.getValue());
        }
    }

    private static void release(Entry entry) throws IOException {
        Entry removal = entry instanceof Renamed renamed ? renamed.replaced() : entry;
        if (removal instanceof Removed removed && removed.content() != null) {
            removed.content().channel().close();
        }
    }

    /** Applies a change that removes a name. Forgets a file with its last name, because inode numbers are reused. */
    private void unlink(Path path, Volume.Change removal) throws IOException {
        long inode = inode(path);
        boolean last = links(path) == 1;
        removal.apply();
        if (last) {
            byInode.remove(inode);
        }
    }

    private static int links(Path file) throws IOException {
        return ((Number) Files.getAttribute(file, "unix:nlink", NOFOLLOW_LINKS)).intValue();
    }

    private static long inode(Path file) throws IOException {
        return ((Number) Files.getAttribute(file, "unix:ino", NOFOLLOW_LINKS)).longValue();
    }
}
