package io.schism.results.spi.store;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.schism.base.spi.file.DirectoryTree;
import io.schism.base.spi.file.Owned;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What the nodes of a stored run wrote into {@code data/NODE/}. Nodes choose their own file names, so the proof is the
 * inventory that the reaper takes once it has ended them. If there is none, as after a power failure, a file is a
 * node's if it was last written while the run was in progress. A copy of the run with new times proves nothing.
 */
public final class NodeData {
    /**
     * The file in {@code data/} that lists the paths below it. Each starts with {@code ./} and ends with a zero byte,
     * as {@code find . -print0} prints them.
     */
    public static final String INVENTORY = ".inventory";

    /** How long nodes can outlive the last write of a killed harness. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    /** How long after its last recorded time {@code run.json} can be written, by the clock of a file server. */
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

    private final RunDirectory run;
    private final Set<String> nodes;
    private final Instant started;
    private final Instant lastRecorded;
    private final Path data;

    /** Takes the first and the last time in {@code run.json}. */
    NodeData(RunDirectory run, List<String> nodes, Instant started, Instant lastRecorded) {
        this.run = run;
        this.nodes = new HashSet<>(nodes);
        this.started = started;
        this.lastRecorded = lastRecorded;
        this.data = run.path().resolve("data");
    }

    void delete() throws IOException {
        List<Path> records =
                new ArrayList<>(List.of(run.resourcesFile(), run.history().newestFile()));
        for (Path logs : DirectoryTree.entries(run.path().resolve("nodes"))) {
            Path log = logs.resolve("output.log");
            if (Files.exists(log)) {
                nodes.add(String.valueOf(logs.getFileName())); // includes those that joined later
                records.add(log);
            }
        }
        Path disks = run.path().resolve("disks");
        if (Files.isDirectory(disks, NOFOLLOW_LINKS)) {
            for (Path mountPoint : DirectoryTree.entries(disks)) {
                if (nodes.contains(String.valueOf(mountPoint.getFileName()))) {
                    Owned.deleteIfEmpty(mountPoint);
                }
            }
            Owned.deleteIfEmpty(disks);
        }
        if (Files.isDirectory(data, NOFOLLOW_LINKS)) {
            Predicate<Path> written = Files.exists(data.resolve(INVENTORY)) ? inventory() : writtenDuring(records);
            Owned.listed(data, file -> nodes.contains(file.getName(0).toString()) && written.test(file))
                    .delete();
            // While other files remain, the inventory shows that they are not the nodes'.
            if (DirectoryTree.entries(data).stream().allMatch(entry -> entry.endsWith(INVENTORY))) {
                Owned.listed(data, Path.of(INVENTORY)::equals).delete();
            }
        }
    }

    private Predicate<Path> inventory() throws IOException {
        String text = new String(Files.readAllBytes(data.resolve(INVENTORY)), StandardCharsets.UTF_8);
        Set<String> listed = new HashSet<>(Arrays.asList(text.split("\0", -1)));
        return file -> listed.contains("./" + file);
    }

    /** Returns whether a file was last written between the start of the run and the last growth of its records. */
    private Predicate<Path> writtenDuring(List<Path> records) {
        if (modified(run.infoFile()).isAfter(lastRecorded.plus(CLOCK_SKEW))) {
            return file -> false;
        }
        Instant end = records.stream()
                .map(NodeData::modified)
                .reduce(started, (one, other) -> one.isAfter(other) ? one : other)
                .plus(GRACE);
        return file -> {
            Instant modified = modified(data.resolve(file));
            // File systems round times down.
            return modified.isAfter(started.minusSeconds(2)) && modified.isBefore(end);
        };
    }

    private static Instant modified(Path file) {
        try {
            return Files.getLastModifiedTime(file, NOFOLLOW_LINKS).toInstant();
        } catch (IOException missing) {
            return Instant.MIN;
        }
    }
}
