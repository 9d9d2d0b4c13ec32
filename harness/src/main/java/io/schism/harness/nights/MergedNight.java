package io.schism.harness.nights;

import io.schism.harness.environment.EnvironmentException;
import io.schism.nemesis.DirectoryTree;
import io.schism.results.night.EarlierNights;
import io.schism.results.night.NightFolder;
import io.schism.results.night.NightReport;
import io.schism.results.night.NightRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Merges the shards of a campaign that ran on several machines. Does not modify the shards. */
public final class MergedNight {
    private static final String RUNS = "runs";

    private MergedNight() {}

    /**
     * Merges the shards and writes the report.
     *
     * @param parts the shard directories, each with a {@code night.jsonl}
     * @param night the destination; replaced if the shards contain all of its runs, so a merge can be repeated
     * @throws IllegalArgumentException if the shards do not belong to one campaign
     */
    public static NightReport of(List<Path> parts, NightFolder night) {
        Map<String, Place> places = new LinkedHashMap<>();
        Set<String> seen = new HashSet<>();
        List<NightRun> runs = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            Path part = parts.get(i);
            Place.read(part).forEach(place -> places.merge(place.name(), place, MergedNight::both));
            for (NightRun run : NightFolder.at(part).runs()) {
                if (!seen.add(identity(run))) {
                    throw new IllegalArgumentException(
                            part + " contains runs that are also in another shard; specify each shard only once");
                }
                runs.add(moved(run, name(i)));
            }
        }
        Matrix matrix = matrix(parts);
        Optional<String> missing = missing(parts);
        clear(night, parts, seen);
        for (int i = 0; i < parts.size(); i++) {
            copy(parts.get(i).resolve(RUNS), night.path().resolve(name(i)).resolve(RUNS));
        }
        runs.forEach(night::add);
        List<Place> all = List.copyOf(places.values());
        Place.write(all, night);
        matrix.file().write(night);
        NightReport report = new NightReport(
                night,
                EarlierNights.before(night),
                new RunChooser(all, 0).coverage(runs),
                missing.or(() -> Optional.of(matrix.untested(all, runs)).filter(words -> !words.isEmpty())),
                matrix.accept());
        night.write(report);
        return report;
    }

    /** Returns the matrix that all shards share. */
    private static Matrix matrix(List<Path> parts) {
        Matrix first = MatrixFile.of(NightFolder.at(parts.get(0)));
        for (Path part : parts) {
            if (!MatrixFile.of(NightFolder.at(part)).asksTheSame(first)) {
                throw new IllegalArgumentException(part + " used a different --matrix than " + parts.get(0)
                        + "; merge only shards of one campaign");
            }
        }
        return first;
    }

    /** Describes missing shards and the unfinished work of the others. */
    private static Optional<String> missing(List<Path> parts) {
        List<NightPart> shares =
                parts.stream().flatMap(part -> NightPart.read(part).stream()).toList();
        int all = shares.stream().mapToInt(NightPart::parts).max().orElse(0);
        Stream<String> absent = IntStream.rangeClosed(1, all)
                .filter(part -> shares.stream().noneMatch(share -> share.part() == part))
                .mapToObj(part -> "shard " + part + " is missing");
        Stream<String> unfinished = shares.stream()
                .filter(share -> !share.missing().isEmpty())
                .map(share -> "shard " + share.part() + ": " + share.missing());
        return Stream.concat(absent, unfinished).reduce((some, next) -> some + ", " + next);
    }

    private static String name(int part) {
        return "part-" + (part + 1);
    }

    private static String identity(NightRun run) {
        return run.started() + " " + run.number() + " " + run.arguments();
    }

    /** Removes the destination, unless it holds a shard or a run that no shard has. */
    private static void clear(NightFolder night, List<Path> parts, Set<String> inParts) {
        boolean itself =
                parts.stream().anyMatch(part -> NightFolder.at(part).path().startsWith(night.path()));
        if (itself || !night.runs().stream().map(MergedNight::identity).allMatch(inParts::contains)) {
            throw new IllegalArgumentException(
                    night.path() + " already holds a campaign; choose another destination with --runs");
        }
        try {
            DirectoryTree.remove(night.path());
        } catch (IOException e) {
            throw new EnvironmentException("cannot replace " + night.path() + ": " + e.getMessage(), e);
        }
    }

    private static Place both(Place one, Place other) {
        return new Place(
                one.name(),
                one.options(),
                union(one.workloads(), other.workloads()),
                union(one.faults(), other.faults()),
                one.weight());
    }

    private static List<String> union(Collection<String> some, Collection<String> others) {
        return Stream.concat(some.stream(), others.stream()).distinct().toList();
    }

    /**
     * Relocates a run into the merged campaign. Canaries are named by shard, because each shard must detect its own.
     */
    private static NightRun moved(NightRun run, String part) {
        Path directory = Path.of(run.directory()).normalize();
        boolean inside = directory.startsWith(RUNS) && directory.getNameCount() > 1;
        return run.at(run.canary() ? run.place() + ", " + part : run.place(), inside ? part + "/" + directory : "");
    }

    /** Copies regular files, as hard links where possible. Skips symbolic links, such as the one to the latest run. */
    private static void copy(Path from, Path to) {
        if (!Files.isDirectory(from)) {
            return;
        }
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                Path target = to.resolve(from.relativize(file).toString());
                if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                    Files.createDirectories(Objects.requireNonNull(target.getParent()));
                    copyFile(file, target);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            throw new EnvironmentException("cannot copy " + from + " to " + to + ": " + e.getMessage(), e);
        }
    }

    private static void copyFile(Path file, Path target) throws IOException {
        try {
            Files.createLink(target, file);
        } catch (UnsupportedOperationException | FileSystemException otherDisk) {
            Files.copy(file, target);
        }
    }
}
