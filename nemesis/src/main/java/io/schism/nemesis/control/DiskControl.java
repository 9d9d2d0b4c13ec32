package io.schism.nemesis.control;

import io.schism.base.spi.text.Texts;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Impairs the disks of individual nodes and corrupts their files. Thread-safe. */
public interface DiskControl {
    /** Returns why the impairment is unsupported, with a hint, or empty if it is supported. Called before the run. */
    Optional<String> unsupportedReason(DiskImpairment impairment);

    /** Returns why the corruption is unsupported, with a hint, or empty if it is supported. Called before the run. */
    Optional<String> unsupportedReason(Damage damage);

    /** Returns why unsynced writes cannot be discarded, with a hint, or empty if they can. Called before the run. */
    Optional<String> lossUnsupportedReason();

    /**
     * Returns whether a file belongs to the write-ahead log. None does if the system does not declare its log files.
     *
     * @param path the path, relative to a node's data directory
     */
    default boolean isLog(String path) {
        return false;
    }

    /**
     * Impairs the node's disk until the returned handle is closed. Does not restart a node that crashes as a result.
     *
     * @throws io.schism.nemesis.FaultException on failure, after rolling back any partial effect
     */
    ActiveDiskImpairment impair(Node node, DiskImpairment impairment);

    /**
     * Corrupts files of a dead node.
     *
     * @param seed the seed that selects the bytes
     * @return the result, verified by reading the files
     * @throws io.schism.nemesis.FaultSkippedException if there is no such file yet
     * @throws io.schism.nemesis.FaultException on any other error, after which the file may be corrupted
     */
    Damage.Result damage(Node node, Damage damage, long seed);

    /**
     * Discards the unsynced writes of a dead node, as a power failure would.
     *
     * @param undoneShare how many of the unsynced renames and removals to undo, latest first: from 0 for none to 1 for
     *     all
     * @throws io.schism.nemesis.FaultException if the writes could not be discarded
     */
    Loss loseUnsynced(Node node, double undoneShare);

    /**
     * Makes the first sectors of the unsynced part of each file of a dead node durable, so that {@link #loseUnsynced}
     * leaves torn writes. Does nothing by default.
     *
     * @param share where to cut each file's unsynced part, from 0 for its start to 1 for its end
     * @return the number of files that were torn
     */
    default int tear(Node node, double share) {
        return 0;
    }

    /**
     * What a node lost in a power failure.
     *
     * @param files the number of unsynced bytes by path, relative to the data directory
     * @param undone the directory changes that were undone, oldest first, such as {@code rename of a.tmp to a}
     */
    record Loss(Map<String, Long> files, List<String> undone) {
        private static final int MAX_DESCRIBED = 8;

        public Loss {
            files = Collections.unmodifiableMap(new TreeMap<>(files));
            undone = List.copyOf(undone);
        }

        /** Returns the number of unsynced bytes in all files. */
        public long bytes() {
            return files.values().stream().mapToLong(Long::longValue).sum();
        }

        /** Names the first few files and changes, or returns an empty string if nothing was lost. */
        public String describe() {
            List<String> items = new ArrayList<>();
            files.forEach((path, bytes) -> items.add(String.format(Locale.ROOT, "%,d bytes of %s", bytes, path)));
            undone.forEach(change -> items.add("the " + change));
            String first = String.join(", ", items.subList(0, Math.min(items.size(), MAX_DESCRIBED)));
            return Texts.replaceControls(first, '?')
                    + (items.size() > MAX_DESCRIBED ? " and " + (items.size() - MAX_DESCRIBED) + " more" : "");
        }
    }

    /**
     * Reports the node's file operations to the listener, across restarts, until the subscription is closed. Listeners
     * are called in the order in which they subscribed, also for an operation that an earlier one still holds.
     * Supported if {@link #lossUnsupportedReason} is empty.
     *
     * @throws io.schism.nemesis.FaultException if the operations cannot be observed
     */
    Subscription listen(Node node, Interest interest, FileListener listener);

    /**
     * Receives file operations. The node's system call waits for the listener, so the listener sees an operation before
     * anything that the calling thread does next, and holds the operation by blocking. A held operation is released if
     * the harness dies, and abandoned if the node is killed. Called concurrently for concurrent operations.
     */
    @FunctionalInterface
    interface FileListener {
        /** Handles an operation. An unchecked exception counts as a failure of the harness. */
        Decision on(FileOperation operation) throws InterruptedException;

        /** How the system call continues. */
        enum Decision {
            PROCEED,
            /** Returns {@code EIO}. In the phase {@code AFTER}, the operation has taken effect nevertheless. */
            FAIL
        }
    }

    /**
     * The operations that a listener receives. Each costs the node a round trip to the harness.
     */
    record Interest(Set<FileOperation.Kind> kinds, Set<FileOperation.Phase> phases) {
        /** All changes in both phases. */
        public static final Interest ALL =
                new Interest(FileOperation.Kind.changes(), Set.of(FileOperation.Phase.values()));

        public Interest {
            kinds = Set.copyOf(kinds);
            phases = Set.copyOf(phases);
        }
    }

    /**
     * A system call that reads or changes a node's disk. An operation that fails has no phase {@code AFTER}, and
     * changes to an unlinked file are not reported. A write with {@code O_SYNC} is a write and a sync. The kernel's
     * periodic write-back is not reported.
     *
     * @param path the path, relative to the node's data directory
     * @param target the new path of a rename or link, otherwise empty
     * @param file identifies the file across renames and is never reused; 0 for a directory, a read and before a create
     * @param offset the offset of a read or write, or the size after a truncation or allocation, in bytes
     * @param data the bytes of a write, in a journal of writes; a {@link FileListener} gets none
     */
    record FileOperation(
            Node node, Kind kind, Phase phase, String path, String target, long file, long offset, ByteBuffer data) {
        /** Returns the written bytes in a read-only buffer with a position of its own. */
        @Override
        public ByteBuffer data() {
            return data.asReadOnlyBuffer();
        }

        /** The system call. */
        public enum Kind {
            CREATE,
            WRITE,
            /** {@code fsync} or {@code fdatasync} of a file. */
            SYNC,
            TRUNCATE,
            ALLOCATE,
            RENAME,
            LINK,
            UNLINK,
            MKDIR,
            RMDIR,
            SYNC_DIRECTORY,
            /**
             * Has only the phase {@code BEFORE}. A mounted disk reports it for a file that was opened during the
             * subscription, if that is read-only or in the journal of writes. Access to mapped memory is no read.
             */
            READ;

            /** Returns the kinds that change a disk, in the order of their declaration. */
            public static Set<Kind> changes() {
                return EnumSet.complementOf(EnumSet.of(READ));
            }

            /** Returns the name in plans and reports, such as {@code sync-directory}. */
            public String id() {
                return name().toLowerCase(Locale.ROOT).replace('_', '-');
            }
        }

        /** Whether the operation has taken effect. In both phases, the system call has not returned yet. */
        public enum Phase {
            BEFORE,
            AFTER;

            /** Returns the name in plans and reports. */
            public String id() {
                return name().toLowerCase(Locale.ROOT);
            }
        }
    }

    /** The registration of a {@link FileListener}. */
    interface Subscription extends AutoCloseable {
        /** Removes the listener, without waiting for operations that are being reported. Idempotent. */
        @Override
        void close();
    }

    /** An active disk impairment. */
    interface ActiveDiskImpairment extends AutoCloseable {
        /** Returns the number of disk operations that failed or were delayed. */
        long affected();

        /** Removes the impairment. Idempotent. */
        @Override
        void close();
    }
}
