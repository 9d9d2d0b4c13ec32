package io.schism.results.spi.store;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.schism.base.spi.file.Owned;
import io.schism.base.spi.file.Owner;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The file lock that a run holds while it is live. The kernel releases it when the process dies, and shows it to every
 * container. Thread-safe.
 *
 * <p>Closing any descriptor of a file releases the process's POSIX locks on it. The lock therefore has an empty file of
 * its own, which only this class opens, and never while this process holds it.
 */
public final class RunLock implements AutoCloseable {
    private static final String FILE = ".lock";

    /** The locks of this process, by the identity of their file, to which several paths may lead. */
    private static final Map<Object, RunLock> HELD = new HashMap<>();

    /** Descriptors of files that a copy of this class in another class loader has locked, which must stay open. */
    private static final Map<Object, FileChannel> OF_OTHER_LOADERS = new HashMap<>();

    private final Path run;
    private @Nullable FileChannel channel;

    private RunLock(Path run) {
        this.run = run;
    }

    /** Locks a new run. If its file system cannot lock, the run has no lock file, and its process decides. */
    public static RunLock hold(Path run) {
        RunLock lock = new RunLock(run);
        // The file gets its name once it is locked, so nobody finds it free before the run has ended.
        Path partial = run.resolve(FILE + ".part");
        synchronized (HELD) {
            try {
                lock.channel = FileChannel.open(partial, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
                if (lock.channel.tryLock() == null) {
                    throw new IOException(partial + " is locked");
                }
                HELD.put(identity(Files.move(partial, run.resolve(FILE), StandardCopyOption.ATOMIC_MOVE)), lock);
            } catch (IOException unsupported) {
                lock.close();
                delete(partial);
            }
        }
        return lock;
    }

    /** Returns the directories of the runs whose lock this process holds. */
    public static List<Path> heldByThisProcess() {
        synchronized (HELD) {
            return HELD.values().stream().map(lock -> lock.run).toList();
        }
    }

    /**
     * Returns whether the run in a directory is live. It is while it holds its lock. Without a lock file, its process
     * decides, as in a run of a build that took no lock.
     */
    public static Owner.State stateOf(Path run) {
        Optional<Boolean> held = isHeld(run.resolve(FILE));
        if (held.orElse(false)) {
            return Owner.State.ALIVE;
        }
        if (isConcluded(run)) {
            return Owner.State.DEAD;
        }
        Optional<Owner> owner = OwnedRun.ownerOf(run);
        if (held.isPresent()) {
            // Some network file systems keep each machine's locks to itself.
            return owner.filter(Owner::isOnAnotherMachine).isPresent() ? Owner.State.UNKNOWN : Owner.State.DEAD;
        }
        Owner.State process = owner.map(Owner::state).orElse(Owner.State.DEAD);
        return process == Owner.State.ALIVE || hasProcesses(run) ? Owner.State.ALIVE : process;
    }

    /** Returns whether any process holds a lock; empty if the file is missing or cannot be locked from here. */
    private static Optional<Boolean> isHeld(Path file) {
        synchronized (HELD) {
            try {
                if (!Files.isRegularFile(file, NOFOLLOW_LINKS)) {
                    return Optional.empty();
                }
                Object identity = identity(file);
                if (HELD.containsKey(identity)) {
                    return Optional.of(true);
                }
                FileChannel open = OF_OTHER_LOADERS.remove(identity);
                FileChannel probe = open == null ? FileChannel.open(file, StandardOpenOption.READ) : open;
                try {
                    // Shared, so that two processes that ask at once do not take each other for the run.
                    return Optional.of(probe.tryLock(0, Long.MAX_VALUE, true) == null);
                } catch (OverlappingFileLockException inThisProcess) {
                    OF_OTHER_LOADERS.put(identity, probe);
                    return Optional.of(true);
                } finally {
                    if (!OF_OTHER_LOADERS.containsKey(identity)) {
                        probe.close();
                    }
                }
            } catch (IOException unsupported) {
                return Optional.empty();
            }
        }
    }

    private static Object identity(Path file) throws IOException {
        Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return key == null ? file.toRealPath() : key;
    }

    /** Returns whether a process has a path below the directory on its command line, as those of a local run do. */
    private static boolean hasProcesses(Path run) {
        String below = run.toAbsolutePath().normalize() + "/";
        return ProcessHandle.allProcesses()
                .filter(process -> !process.equals(ProcessHandle.current()))
                .anyMatch(process -> process.info()
                        .commandLine()
                        .filter(line -> line.contains(below))
                        .isPresent());
    }

    private static boolean isConcluded(Path run) {
        return Files.exists(new RunDirectory(run).verdictFile());
    }

    /** Ends the run. The file stays unless a verdict shows that the run has ended. Idempotent. */
    @Override
    public void close() {
        synchronized (HELD) {
            try {
                if (channel != null) {
                    channel.close();
                }
            } catch (IOException e) {
                // The descriptor is gone even so, and nothing was written.
            }
            if (HELD.values().remove(this) && isConcluded(run)) {
                delete(run.resolve(FILE));
            }
        }
    }

    private static void delete(Path file) {
        try {
            Owned.recognized(file, own -> own.toFile().length() == 0).delete();
        } catch (IOException e) {
            // A file that nobody has locked keeps no run alive.
        }
    }
}
