package io.schism.linux.spi.disk;

import io.schism.linux.spi.disk.Volume.RefusedException;
import io.schism.linux.spi.disk.Volume.RefusedException.Reason;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Maps the numbers by which the kernel refers to files to their paths on a volume. A number follows its file through
 * renames, outlives its removal, and is never reused. Each hard link has a number of its own. Thread-safe.
 */
final class Inodes {
    private static final long ROOT = 1;
    /** How often a waiting operation checks whether its caller was killed, which cannot exit until it returns. */
    private static final long KILL_POLL_MILLIS = 20;

    private final Map<Long, Inode> byNumber = new HashMap<>();
    private final Map<String, Inode> byPath = new HashMap<>();
    private final List<Claim> claims = new ArrayList<>();
    private long nextNumber = ROOT;

    /** A file or directory that the kernel knows. */
    static final class Inode {
        final long number;
        /** The path, or {@link ReportingVolume#UNLINKED}. */
        volatile String path;
        /** The attributes that the kernel got last. With {@link #size}, they describe the file once it is unlinked. */
        volatile Map<String, Object> attributes = Map.of();

        volatile LongSupplier size = () -> 0;
        private long lookups;

        private Inode(long number, String path) {
            this.number = number;
            this.path = path;
        }
    }

    /**
     * An inode, or an entry of a directory.
     *
     * @param exclusive whether the operation removes or renames the entry
     */
    record Name(long inode, @Nullable String entry, boolean exclusive) {
        static Name of(long inode) {
            return new Name(inode, null, false);
        }

        static Name in(long directory, String entry) {
            return new Name(directory, entry, false);
        }

        static Name changing(long directory, String entry) {
            return new Name(directory, entry, true);
        }
    }

    /** An operation on the paths of some names, in their order. */
    @FunctionalInterface
    interface PathOperation {
        void run(List<String> paths) throws IOException;
    }

    private record Claim(String path, boolean exclusive) {
        boolean excludes(Claim other) {
            return exclusive && isWithin(other.path, path);
        }
    }

    Inodes() {
        lookUp("/");
    }

    synchronized Inode get(long number) {
        return Objects.requireNonNull(byNumber.get(number), "unknown inode");
    }

    /** Returns the inode of a path, and counts the kernel's new reference to it. */
    synchronized Inode lookUp(String path) {
        Inode inode = byPath.computeIfAbsent(path, unknown -> new Inode(nextNumber++, path));
        byNumber.put(inode.number, inode);
        inode.lookups++;
        return inode;
    }

    /** Drops references of the kernel. */
    synchronized void forget(long number, long lookups) {
        Inode inode = get(number);
        inode.lookups -= lookups;
        if (inode.lookups <= 0 && number != ROOT) {
            byNumber.remove(number);
            byPath.remove(inode.path, inode);
        }
    }

    synchronized void removed(String path) {
        take(path).forEach(inode -> inode.path = ReportingVolume.UNLINKED);
    }

    synchronized void renamed(String from, String to) {
        removed(to);
        for (Inode inode : take(from)) {
            inode.path = to + inode.path.substring(from.length());
            byPath.put(inode.path, inode);
        }
    }

    /** Removes the inodes at and below a path from the index of paths. */
    private List<Inode> take(String path) {
        List<Inode> taken = byPath.values().stream()
                .filter(inode -> isWithin(inode.path, path))
                .toList();
        taken.forEach(inode -> byPath.remove(inode.path));
        return taken;
    }

    private static boolean isWithin(String path, String ancestor) {
        return path.startsWith(ancestor)
                && (path.length() == ancestor.length() || path.charAt(ancestor.length()) == '/');
    }

    /**
     * Runs an operation while its paths keep their meaning. A removal or rename waits for the operations at and below
     * its paths, and they wait for it.
     *
     * @throws RefusedException if an inode has no path any more, or the caller is killed while it waits
     */
    void withPaths(Caller caller, List<Name> names, PathOperation operation) throws IOException {
        List<Claim> held = claim(caller, names);
        try {
            operation.run(held.stream().map(Claim::path).toList());
        } finally {
            release(held);
        }
    }

    private synchronized List<Claim> claim(Caller caller, List<Name> names) throws RefusedException {
        while (true) {
            List<Claim> wanted = new ArrayList<>();
            for (Name name : names) {
                wanted.add(new Claim(path(name), name.exclusive()));
            }
            if (wanted.stream().noneMatch(this::conflicts)) {
                claims.addAll(wanted);
                return wanted;
            }
            try {
                wait(KILL_POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new RefusedException(Reason.INTERRUPTED);
            }
            if (caller.killed()) {
                throw new RefusedException(Reason.INTERRUPTED);
            }
        }
    }

    private boolean conflicts(Claim wanted) {
        return claims.stream().anyMatch(held -> held.excludes(wanted) || wanted.excludes(held));
    }

    private String path(Name name) throws RefusedException {
        String path = get(name.inode()).path;
        if (path.equals(ReportingVolume.UNLINKED)) {
            throw new RefusedException(Reason.UNLINKED);
        }
        return name.entry() == null ? path : (name.inode() == ROOT ? "/" : path + "/") + name.entry();
    }

    private synchronized void release(List<Claim> held) {
        held.forEach(claims::remove);
        notifyAll();
    }
}
