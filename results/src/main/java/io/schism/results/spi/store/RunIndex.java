package io.schism.results.spi.store;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.util.Objects.requireNonNull;

import io.schism.base.spi.file.DirectoryTree;
import io.schism.results.spi.spec.TestFile;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The runs of a {@link RunStore}, for a reader that lists them again and again. It reads of each run only what it is
 * asked for, and reads it again only if the file has changed. It is kept in memory, and writes nothing. Thread-safe.
 */
public final class RunIndex {
    private static final Comparator<Entry> NEWEST_FIRST =
            Comparator.comparing(Entry::started).thenComparing(Entry::id).reversed();

    private final Path root;
    private final boolean anyDepth;
    private Map<Path, Entry> known = Map.of();
    private List<Entry> sorted = List.of();

    /** Tells the versions of a file apart. Schism replaces a file with a new one, and an editor changes its time. */
    private record Stamp(
            long size, FileTime modified, @Nullable Object key) {
        static Optional<Stamp> of(Path file) {
            try {
                return Optional.of(Files.readAttributes(file, BasicFileAttributes.class))
                        .filter(BasicFileAttributes::isRegularFile)
                        .map(found -> new Stamp(found.size(), found.lastModifiedTime(), found.fileKey()));
            } catch (IOException missing) {
                return Optional.empty();
            }
        }
    }

    /** The keys of {@code run.json} that order and classify runs. */
    private record Head(
            String workload, String system, @Nullable Instant started) {
        static final Head UNKNOWN = new Head("", "", null);

        static Head of(RunDirectory run) {
            try {
                return StoredJson.readFile(run.infoFile(), Head.class).orElse(UNKNOWN);
            } catch (RunStoreException damaged) {
                return UNKNOWN; // its summary reports the damage
            }
        }
    }

    /** One run, for as long as its {@code run.json} stays the same. Thread-safe. */
    public static final class Entry {
        private final String id;
        private final RunDirectory directory;
        private final Path infoFile;
        private final Optional<Stamp> stamp;
        private final Head head;
        private final Instant started;
        private List<Optional<Stamp>> summarized = List.of();
        private @Nullable RunSummary summary;

        private Entry(Path root, Path path) {
            this.id = path.equals(root.resolve("."))
                    ? "."
                    : root.relativize(path).toString().replace('\\', '/');
            this.directory = new RunDirectory(path);
            this.infoFile = directory.infoFile();
            this.stamp = Stamp.of(infoFile);
            this.head = Head.of(directory);
            this.started = head.started == null ? lastModified(path) : head.started;
        }

        /** Returns the run's path in the store: {@code register/20261120T153012Z-42}. */
        public String id() {
            return id;
        }

        public RunDirectory directory() {
            return directory;
        }

        /** Returns the start time, or the directory's modification time if {@code run.json} states none. */
        public Instant started() {
            return started;
        }

        /** Returns the workload; empty if it is unknown. */
        public String workload() {
            return head.workload;
        }

        /** Returns the system; empty if it is unknown. */
        public String system() {
            return head.system;
        }

        /** Returns the parameters and the verdict that the run has now. */
        public synchronized RunSummary summary() {
            List<Optional<Stamp>> stamps = List.of(
                    Stamp.of(directory.verdictFile()), Stamp.of(directory.path().resolve(TestFile.NAME)));
            // Damage may be a missing permission, whose repair changes no stamp.
            if (summary == null || summary.isDamaged() || !stamps.equals(summarized)) {
                summary = RunSummary.of(id, directory);
                summarized = stamps;
            }
            return summary;
        }

        private boolean isCurrent() {
            return head.started != null && stamp.equals(Stamp.of(infoFile));
        }
    }

    /** With {@code anyDepth}, the root and the directories in it may be runs too. */
    RunIndex(Path root, boolean anyDepth) {
        this.root = root;
        this.anyDepth = anyDepth;
    }

    /**
     * Returns the runs that exist now, newest first. Links are not followed, so each run is listed once.
     *
     * @throws RunStoreException if a directory cannot be listed
     */
    public synchronized List<Entry> runs() {
        Map<Path, Entry> present = new HashMap<>(2 * known.size());
        boolean changed = false;
        for (Path path : candidates()) {
            Entry entry = known.get(path);
            if (entry != null && entry.isCurrent()) {
                present.put(path, entry);
            } else if (Files.isDirectory(path, NOFOLLOW_LINKS) && RunStore.isRun(new RunDirectory(path))) {
                present.put(path, new Entry(root, path));
                changed = true;
            }
        }
        if (changed || present.size() != known.size()) {
            sorted = present.values().stream().sorted(NEWEST_FIRST).toList();
        }
        known = present;
        return sorted;
    }

    private List<Path> candidates() {
        if (anyDepth && RunStore.isRun(root)) {
            return List.of(root.resolve(".")); // the root itself may be a link, such as latest
        }
        List<Path> candidates = new ArrayList<>();
        Path listed = root;
        try {
            for (Path workload : DirectoryTree.entries(root)) {
                if (anyDepth && RunStore.isRun(workload)) {
                    candidates.add(workload);
                } else if (Files.isDirectory(workload, NOFOLLOW_LINKS)) {
                    listed = workload;
                    try (DirectoryStream<Path> runs = Files.newDirectoryStream(workload)) {
                        runs.forEach(candidates::add);
                    }
                }
            }
        } catch (DirectoryIteratorException e) {
            throw new RunStoreException("cannot read the runs directory", listed, requireNonNull(e.getCause()));
        } catch (IOException e) {
            throw new RunStoreException("cannot read the runs directory", listed, e);
        }
        return candidates;
    }

    private static Instant lastModified(Path path) {
        try {
            return Files.getLastModifiedTime(path).toInstant();
        } catch (IOException e) {
            return Instant.EPOCH; // deleted concurrently
        }
    }
}
