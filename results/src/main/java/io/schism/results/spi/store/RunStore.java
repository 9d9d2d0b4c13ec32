package io.schism.results.spi.store;

import io.schism.base.spi.file.Owned;
import io.schism.results.spi.run.RunInfo;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A directory of runs, laid out as {@code <workload>/<timestamp>-<seed>/}, with a {@code latest} link per workload and
 * one overall. Never writes outside this directory. Safe for concurrent threads and processes.
 */
public final class RunStore {
    /** The directory, within that for runs, in which searches remember the shrunk schedules of old failures. */
    public static final String SHRUNK = ".shrunk";

    private static final String TIMESTAMP = "yyyyMMdd'T'HHmmss'Z'";
    private static final String LATEST = "latest";
    private static final Pattern LINK_TARGET = Pattern.compile("([^/]+/)?\\d{8}T\\d{6}Z-[-\\d]+");
    private static final int MAX_RUNS_PER_SECOND = 1000;

    private final Path root;

    private RunStore(Path root) {
        this.root = root;
    }

    /** Opens the store in this directory, which is created with the first run. */
    public static RunStore at(Path root) {
        return new RunStore(
                Objects.requireNonNull(root, "root").toAbsolutePath().normalize());
    }

    /** Returns the store's directory. */
    public Path root() {
        return root;
    }

    /**
     * Creates the directory of a new run, writes {@code run.json} and updates the links.
     *
     * @throws RunStoreException when the directory cannot be created
     */
    public RunDirectory create(RunInfo info) {
        String workload = RunDirectory.fileName(info.subject());
        if (workload.equals(LATEST)) {
            throw new RunStoreException("a workload cannot be called \"latest\": that is the link to the newest run");
        }
        Path parent = root.resolve(workload);
        createParent(parent);
        String name =
                DateTimeFormatter.ofPattern(TIMESTAMP, Locale.ROOT)
                                .withZone(ZoneOffset.UTC)
                                .format(info.started()) + "-" + info.seed();
        RunDirectory run = new RunDirectory(createUnique(parent, name));
        OwnedRun.mark(run.path());
        run.writeInfo(info);
        Path runPath = run.path();
        linkLatest(parent, runPath);
        linkLatest(root, runPath);
        return run;
    }

    private static void linkLatest(Path directory, Path run) {
        Path link = directory.resolve(LATEST);
        if (!Files.exists(link, LinkOption.NOFOLLOW_LINKS) || isLatestLink(link)) {
            AtomicFile.link(link, directory.relativize(run));
        }
    }

    /** Returns whether a file is a link as this class makes it, and not one of the user's with the same name. */
    public static boolean isLatestLink(Path file) {
        try {
            return file.endsWith(LATEST)
                    && Files.isSymbolicLink(file)
                    && LINK_TARGET
                            .matcher(Files.readSymbolicLink(file).toString())
                            .matches();
        } catch (IOException replaced) {
            return false;
        }
    }

    /**
     * Deletes the files of a run that this process has made, and any directories left empty. Points the links back to
     * the previous run.
     *
     * @throws RunStoreException if a file cannot be deleted
     */
    public void discard(RunDirectory run) {
        Path parent = run.path().getParent();
        try {
            Optional<OwnedRun> owned = OwnedRun.of(run.path());
            if (owned.isPresent()) {
                owned.get().reduce(name -> false);
            }
            for (Path directory : List.of(Objects.requireNonNull(parent), root)) {
                Owned.recognized(directory.resolve(LATEST), RunStore::isLatestLink)
                        .delete();
                Optional<Path> newest = runs().stream()
                        .map(RunDirectory::path)
                        .filter(path -> path.startsWith(directory))
                        .findFirst();
                newest.ifPresent(path -> linkLatest(directory, path));
                Owned.deleteIfEmpty(directory);
            }
        } catch (IOException e) {
            throw new RunStoreException("cannot remove the run", run.path(), e);
        }
    }

    /**
     * Opens a run directory at any path.
     *
     * @throws RunStoreException if the directory contains neither {@code run.json} nor {@code history.jsonl}, or has a
     *     newer format
     */
    public static RunDirectory open(Path path) {
        RunDirectory run = new RunDirectory(directoryOf(path));
        if (!isRun(run)) {
            throw new RunStoreException(path + " is not a run: it holds neither run.json nor history.jsonl");
        }
        run.requireSupportedFormat();
        return run;
    }

    /** Returns the directories of all runs, newest first. Links are not followed, so each is listed once. */
    public List<RunDirectory> runs() {
        return new RunIndex(root, false)
                .runs().stream().map(RunIndex.Entry::directory).toList();
    }

    /**
     * Returns a new index, which makes repeated listings cheap. It also finds the runs if the root is the directory of
     * one workload or one run.
     */
    public RunIndex index() {
        return new RunIndex(root, true);
    }

    /** Returns the run that the {@code latest} link names; empty if there is none or it is outside this store. */
    public Optional<RunDirectory> latest() {
        try {
            Path real = root.resolve(LATEST).toRealPath();
            RunDirectory run = new RunDirectory(real);
            return real.startsWith(root.toRealPath()) && isRun(run) ? Optional.of(run) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // never created, or deleted
        }
    }

    private void createParent(Path parent) {
        if (Files.exists(root) && !Files.isDirectory(root)) {
            throw new RunStoreException("the runs directory " + root + " is a file; give a directory with --runs");
        }
        try {
            Files.createDirectories(root);
            Files.createDirectories(parent);
            if (!parent.toRealPath().startsWith(root.toRealPath())) {
                throw new RunStoreException(
                        parent + " is a link that leads out of the runs directory; remove the link");
            }
        } catch (IOException e) {
            throw new RunStoreException("cannot create the runs directory", parent, e);
        }
    }

    private static Path createUnique(Path parent, String name) {
        for (int i = 1; i <= MAX_RUNS_PER_SECOND; i++) {
            Path path = parent.resolve(i == 1 ? name : name + "-" + i);
            try {
                return Files.createDirectory(path);
            } catch (FileAlreadyExistsException e) {
                // The same seed twice in one second: try the next name.
            } catch (IOException e) {
                throw new RunStoreException("cannot create the run directory", path, e);
            }
        }
        throw new RunStoreException(
                parent + " holds " + MAX_RUNS_PER_SECOND + " runs called " + name + "; wait a second");
    }

    /** Returns whether a directory at any depth holds a run. A history alone may be a user's file beside the runs. */
    public static boolean isRun(Path directory) {
        return Files.isRegularFile(new RunDirectory(directory).infoFile());
    }

    static boolean isRun(RunDirectory run) {
        return Files.isRegularFile(run.infoFile()) || run.history().exists();
    }

    /** Returns the run directory if the path is its {@code report.html}, and otherwise the path itself. */
    public static Path directoryOf(Path path) {
        Path parent = Objects.requireNonNullElse(path.getParent(), Path.of("."));
        RunDirectory run = new RunDirectory(parent);
        return path.endsWith(run.reportFile().getFileName()) && isRun(run) ? parent : path;
    }

    /** Returns whether a file is the fault log of a stored run. */
    public static boolean isFaultLog(Path file) {
        return file.endsWith("faults.jsonl") && Files.isRegularFile(file.resolveSibling("run.json"));
    }

    /** Returns the parameters of the run whose {@linkplain #isFaultLog fault log} a file is; empty for any other. */
    public static Optional<RunInfo> infoOfFaultLog(Path file) {
        return isFaultLog(file) ? open(file.toAbsolutePath().resolveSibling("")).readInfo() : Optional.empty();
    }
}
