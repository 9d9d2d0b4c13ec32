package io.schism.results.spi.store;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.schism.base.spi.file.Owned;
import io.schism.base.spi.file.Owner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A run directory whose {@code run.json} proves that Schism wrote it. That accounts for the files of the run's format,
 * and for {@linkplain NodeData what the nodes wrote}. Anything else in the directory is the user's. Immutable.
 */
public final class OwnedRun {
    private static final String INFO = "run.json";
    private static final String OWNER = ".owner";

    /** The files of the format, apart from {@code run.json}, the reproducers and the nodes' files. */
    private static final Pattern FORMAT = Pattern.compile(String.join(
            "|",
            "\\.owner|\\.lock|\\.[^/]+\\.part|test\\.yaml|report\\.html|picture\\.svg|adapter-error\\.txt",
            "(verdict|interim|cards|steps|comparison|change)\\.json",
            "(history|faults|replicas|incidents|probe|roles|resources|crash-points|messages)\\.jsonl",
            "(group-[^/]+\\.)?raft\\.jsonl(\\.gz)?",
            "history(/\\d{12}(-\\d{12})?\\.jsonl(\\.gz(\\.tmp)?)?)?",
            "(client|fault-gaps|nodes/disks)\\.log(\\.times)?",
            "(inconclusive-\\d+/)?(nodes|application)(/[^/]+/(output|container|grpc-proxy)\\.log(\\.times)?)?",
            "inconclusive-\\d+/threads\\.txt",
            "tls/(ca|client|[^/]+-(server|peer))(-key)?\\.pem|auth/jwt\\.key"));

    private final RunDirectory directory;
    private final Identity identity;

    /** The keys that every {@code run.json} has had, and the times that a run adds later. */
    private record Identity(
            int formatVersion,
            @Nullable String workload,
            @Nullable Long seed,
            @Nullable Instant started,
            @Nullable Instant origin,
            @Nullable Instant ended,
            @Nullable List<String> nodes) {
        boolean isComplete() {
            return formatVersion >= 1 && workload != null && seed != null && started != null && nodes != null;
        }
    }

    private OwnedRun(RunDirectory directory, Identity identity) {
        this.directory = directory;
        this.identity = identity;
    }

    /** Returns the run in a directory; empty if it is a link, another program's, damaged, or of a newer format. */
    public static Optional<OwnedRun> of(Path path) {
        RunDirectory directory = new RunDirectory(path);
        if (!Files.isDirectory(path, NOFOLLOW_LINKS) || !Files.isRegularFile(directory.infoFile(), NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        try {
            directory.requireSupportedFormat();
            return StoredJson.readFile(directory.infoFile(), Identity.class)
                    .filter(Identity::isComplete)
                    .map(identity -> new OwnedRun(directory, identity));
        } catch (RunStoreException noProof) {
            return Optional.empty();
        }
    }

    /** Records that this process writes the run in a new directory. */
    static void mark(Path path) {
        AtomicFile.write(path.resolve(OWNER), Owner.current() + "\n");
    }

    /** Returns the process that made the run in a directory; empty if that was not recorded. */
    public static Optional<Owner> ownerOf(Path path) {
        try {
            return Owner.parse(Files.readString(path.resolve(OWNER)).strip());
        } catch (IOException unrecorded) {
            return Optional.empty();
        }
    }

    public RunDirectory directory() {
        return directory;
    }

    /** Returns whether the run has a verdict, which it writes after its teardown. */
    public boolean isConcluded() {
        return Files.exists(directory.verdictFile());
    }

    /**
     * Returns whether the run may still be in progress.
     *
     * @param named see {@link Owner.State#isGone}
     */
    public boolean isLive(boolean named) {
        return !RunLock.stateOf(directory.path()).isGone(named);
    }

    /** Returns whether a path, relative to the directory, is a file of the run's format. */
    public boolean defines(Path file) {
        return file.equals(Path.of(INFO))
                || FORMAT.matcher(file.toString()).matches()
                || isScannedLog(file)
                || isLogDirectory(file);
    }

    private boolean isLogDirectory(Path file) {
        return nodes().stream().anyMatch(node -> file.toString().equals("nodes/" + node));
    }

    private List<String> nodes() {
        return Objects.requireNonNull(identity.nodes);
    }

    /** A node may write further logs. Schism has recorded when each of them grew. */
    private boolean isScannedLog(Path file) {
        Path log = directory.path().resolve(file.toString().replaceFirst("\\.times$", ""));
        return file.startsWith("nodes")
                && file.getNameCount() == 3
                && Files.exists(log.resolveSibling(log.getFileName() + ".times"));
    }

    /** Deletes what the nodes wrote, and their mount points. The run must not be {@linkplain #isLive live}. */
    public void deleteNodeData() throws IOException {
        Instant started = Objects.requireNonNull(identity.started);
        Instant lastRecorded =
                Objects.requireNonNullElse(identity.ended, Objects.requireNonNullElse(identity.origin, started));
        new NodeData(directory, nodes(), started, lastRecorded).delete();
    }

    /** Deletes one file if it is {@linkplain #defines of the run's format}. */
    public void delete(Path file) throws IOException {
        Owned.recognized(file, any -> defines(directory.path().relativize(file)))
                .delete();
    }

    /**
     * Deletes the nodes' data and the files of the format, and the directory if nothing else is in it. The run must not
     * be {@linkplain #isLive live} in another process.
     *
     * @param kept selects the entries of the directory that stay, by name
     */
    public void reduce(Predicate<String> kept) throws IOException {
        deleteNodeData();
        Predicate<Path> removed = file -> !kept.test(file.getName(0).toString());
        // The proof goes last, so that a failed attempt can be repeated.
        Path proof = Path.of(INFO);
        Owned.listed(directory.path(), removed.and(this::defines).and(file -> !file.equals(proof)))
                .delete();
        Owned.listed(directory.path(), removed.and(proof::equals)).delete();
    }
}
