package io.schism.results.night;

import io.schism.results.store.AtomicFile;
import io.schism.results.store.JsonLines;
import io.schism.results.store.RunStoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The folder of one night: {@code RUNS/night/2026-12-17/}, with {@code night.jsonl}, a line for each run, the runs themselves, and what is written about
 * them. Everything in it is found by relative paths, so it can be moved and kept as a whole. Used by one process at a time.
 */
public final class NightFolder {
    private static final String NIGHTS = "night";
    /** What begins in the small hours belongs to the night of the day before. */
    private static final int NOON = 12;

    private final Path path;

    private NightFolder(Path path) {
        this.path = path;
    }

    /** The night that began on this day, in this directory of runs; made when it is first written to. */
    public static NightFolder of(Path runs, LocalDate day) {
        return new NightFolder(runs.toAbsolutePath()
                .normalize()
                .resolve(NIGHTS)
                .resolve(Objects.requireNonNull(day, "day").toString()));
    }

    /** The folder of another night of the same day: {@code 2026-12-17-2}. */
    public NightFolder another(int number) {
        return new NightFolder(path.resolveSibling(path.getFileName() + "-" + number));
    }

    /** A folder of any name that holds a night or a part of one. */
    public static NightFolder at(Path folder) {
        return new NightFolder(folder.toAbsolutePath().normalize());
    }

    /** The day to whose night a moment belongs: until noon to that of the day before. */
    public static LocalDate dayOf(Instant moment) {
        return LocalDateTime.ofInstant(moment, ZoneId.systemDefault())
                .minusHours(NOON)
                .toLocalDate();
    }

    /**
     * The day on which the night of these parts began.
     *
     * @throws IllegalArgumentException when one holds no runs, or they are of different nights
     */
    public static LocalDate dayOf(List<Path> parts) {
        Map<LocalDate, Path> days = new LinkedHashMap<>();
        for (Path part : parts) {
            Instant began = at(part).runs().stream()
                    .map(NightRun::started)
                    .min(Comparator.naturalOrder())
                    .orElseThrow(() -> new IllegalArgumentException(
                            part + " contains no campaign runs; pass the directory that contains night.jsonl"));
            days.putIfAbsent(dayOf(began), part);
        }
        if (days.size() > 1) {
            throw new IllegalArgumentException("cannot merge parts of different campaigns: "
                    + days.entrySet().stream()
                            .map(night -> night.getValue() + " of " + night.getKey())
                            .collect(Collectors.joining(", ")));
        }
        return days.keySet().iterator().next();
    }

    /** All nights before this one, the newest first. */
    public List<NightFolder> earlier() {
        return in(Objects.requireNonNull(path.getParent())).stream()
                .filter(night -> night.day().compareTo(day()) < 0)
                .toList();
    }

    /** All nights in this directory of runs, the newest first. */
    public static List<NightFolder> all(Path runs) {
        return in(runs.resolve(NIGHTS));
    }

    private static List<NightFolder> in(Path nights) {
        if (!Files.isDirectory(nights)) {
            return List.of();
        }
        try (Stream<Path> folders = Files.list(nights)) {
            return folders.filter(folder -> Files.isRegularFile(folder.resolve("night.jsonl")))
                    .sorted(Comparator.reverseOrder())
                    .map(NightFolder::new)
                    .toList();
        } catch (IOException e) {
            throw new RunStoreException("cannot list the campaigns in", nights, e);
        }
    }

    /** The folder itself. */
    public Path path() {
        return path;
    }

    /** The day on which the night began. */
    public String day() {
        return String.valueOf(path.getFileName());
    }

    /** Keeps other processes from making the same night. Ends with the process at the latest. */
    public static final class Hold implements AutoCloseable {
        private final FileChannel file;

        private Hold(FileChannel file) {
            this.file = file;
        }

        @Override
        public void close() {
            try {
                file.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /**
     * Takes the folder for this process alone.
     *
     * @throws RunStoreException when another process has it
     */
    public Hold hold() {
        Path file = path.resolve(".lock");
        try {
            Files.createDirectories(path);
            FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (locked(channel)) {
                return new Hold(channel);
            }
            channel.close();
        } catch (IOException e) {
            throw new RunStoreException("cannot lock", file, e);
        }
        throw new RunStoreException("another campaign is running in " + path
                + "; wait for it to finish, or choose another directory with --runs");
    }

    private static boolean locked(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException here) {
            return false; // another thread of this process has it
        }
    }

    /** The runs so far, the oldest first. What a power failure tore is left out. */
    public List<NightRun> runs() {
        return JsonLines.read(path.resolve("night.jsonl"), NightRun.class);
    }

    /** Remembers a run. */
    public void add(NightRun run) {
        JsonLines.add(path.resolve("night.jsonl"), run);
    }

    /** Writes a file of this folder as a whole. */
    public void write(String name, String content) {
        try {
            Files.createDirectories(path);
        } catch (IOException e) {
            throw new RunStoreException("cannot create", path, e);
        }
        AtomicFile.write(path.resolve(name), content);
    }

    /** Writes the page, and the files for build servers and monitoring. */
    public void write(NightReport report) {
        write("night.html", report.html());
        write("summary.md", NightFiles.markdown(report));
        write("junit.xml", NightFiles.junit(report));
        write("trend.jsonl", report.comparisons().lines());
        write("metrics.prom", NightFiles.prometheus(report));
    }
}
