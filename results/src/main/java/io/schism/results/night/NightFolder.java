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
 * The directory of one campaign, such as {@code RUNS/night/2026-12-17/}. It holds {@code night.jsonl} (one line per
 * run), the runs and the reports. All paths in it are relative, so it can be moved or archived. Only one process may
 * use it at a time.
 */
public final class NightFolder {
    private static final String NIGHTS = "night";
    /** The hour before which a campaign belongs to the previous day. */
    private static final int NOON = 12;

    private final Path path;

    private NightFolder(Path path) {
        this.path = path;
    }

    /** Returns the directory of the campaign that began on this day. It is created on the first write. */
    public static NightFolder of(Path runs, LocalDate day) {
        return new NightFolder(runs.toAbsolutePath()
                .normalize()
                .resolve(NIGHTS)
                .resolve(Objects.requireNonNull(day, "day").toString()));
    }

    /** Returns the directory of a further campaign on the same day: {@code 2026-12-17-2}. */
    public NightFolder another(int number) {
        return new NightFolder(path.resolveSibling(path.getFileName() + "-" + number));
    }

    /** Opens an arbitrarily named directory that holds a campaign or a part of one. */
    public static NightFolder at(Path folder) {
        return new NightFolder(folder.toAbsolutePath().normalize());
    }

    /** Returns the campaign day of an instant. Times before noon belong to the previous day. */
    public static LocalDate dayOf(Instant moment) {
        return LocalDateTime.ofInstant(moment, ZoneId.systemDefault())
                .minusHours(NOON)
                .toLocalDate();
    }

    /**
     * Returns the day of the campaign that these parts belong to.
     *
     * @throws IllegalArgumentException if a part has no runs, or the parts belong to different campaigns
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

    /** Returns all campaigns before this one, newest first. */
    public List<NightFolder> earlier() {
        return in(Objects.requireNonNull(path.getParent())).stream()
                .filter(night -> night.day().compareTo(day()) < 0)
                .toList();
    }

    /** Returns all campaigns in a runs directory, newest first. */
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

    /** Returns the directory's path. */
    public Path path() {
        return path;
    }

    /** Returns the day on which the campaign began. */
    public String day() {
        return String.valueOf(path.getFileName());
    }

    /** An exclusive lock on the campaign. It is released on close or when the process exits. */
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
     * Locks the directory for this process.
     *
     * @throws RunStoreException if it is already locked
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
            return false; // another thread of this process holds the lock
        }
    }

    /** Returns the runs so far, oldest first. Skips lines that a crash has truncated. */
    public List<NightRun> runs() {
        return JsonLines.read(path.resolve("night.jsonl"), NightRun.class);
    }

    /** Appends a run to {@code night.jsonl}. */
    public void add(NightRun run) {
        JsonLines.add(path.resolve("night.jsonl"), run);
    }

    /** Writes a file in this directory atomically. */
    public void write(String name, String content) {
        try {
            Files.createDirectories(path);
        } catch (IOException e) {
            throw new RunStoreException("cannot create", path, e);
        }
        AtomicFile.write(path.resolve(name), content);
    }

    /** Writes the HTML report and the files for CI and monitoring. */
    public void write(NightReport report) {
        write("night.html", report.html());
        write("summary.md", NightFiles.markdown(report));
        write("junit.xml", NightFiles.junit(report));
        write("trend.jsonl", report.comparisons().lines());
        write("metrics.prom", NightFiles.prometheus(report));
    }
}
