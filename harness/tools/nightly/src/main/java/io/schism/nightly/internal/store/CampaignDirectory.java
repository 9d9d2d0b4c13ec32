package io.schism.nightly.internal.store;

import io.schism.base.spi.file.DirectoryTree;
import io.schism.base.spi.json.Json;
import io.schism.checkers.UsageException;
import io.schism.nightly.internal.format.EarlyCanaries;
import io.schism.results.spi.format.CampaignLine;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.FirstRun;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.store.RunStoreException;
import java.io.IOException;
import java.io.RandomAccessFile;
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
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The directory of one campaign (the series of runs made by the {@code nightly} command), such as
 * {@code RUNS/campaigns/2026-12-17/}. It holds {@code campaign.jsonl} (one line per run), the runs and the reports. All
 * paths in it are relative, so it can be moved or archived. Only one process may use it at a time.
 */
public final class CampaignDirectory {
    private static final String CAMPAIGNS_DIRECTORY = "campaigns";
    public static final String RUNS_FILE = "campaign.jsonl";
    public static final String PAGE = "campaign.html";

    /** The names of the files that a campaign's report derives from the runs. */
    public static final Set<String> REPORTS = Set.of(PAGE, "summary.md", "junit.xml", "summary.json", "metrics.prom");

    /** The directory, within that of a run, of the replays that compare it with a reference. */
    public static final String TRIALS = "trials";

    /** A campaign that starts before this hour is filed under the previous day. */
    private static final int NOON = 12;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");
    private static final Pattern DATE_NAME = Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)(-\\d+)?");

    private final Path path;

    private final JsonLines.CachingReader<CampaignLines.Entry> runsReader;

    private CampaignDirectory(Path path) {
        this.path = path;
        runsReader = new JsonLines.CachingReader<>(path.resolve(RUNS_FILE), CampaignLines.ENTRIES);
    }

    /**
     * Returns the directory of the campaign with this name. The directory is created on the first write.
     *
     * @throws UsageException if the name is not suitable as a file name
     */
    public static CampaignDirectory named(Path runs, String name) {
        if (!NAME.matcher(name).matches()) {
            throw new UsageException("--name (" + name + ") must be up to 100 letters, digits, dots, dashes"
                    + " and underscores, starting with a letter or digit, such as release-1.4");
        }
        return new CampaignDirectory(
                runs.toAbsolutePath().normalize().resolve(CAMPAIGNS_DIRECTORY).resolve(name));
    }

    /** Returns the directory of a further campaign on the same day: {@code 2026-12-17-2}. */
    public CampaignDirectory another(int number) {
        return new CampaignDirectory(path.resolveSibling(path.getFileName() + "-" + number));
    }

    /** Opens a directory of any name that holds a campaign, or one part of a campaign that was split up. */
    public static CampaignDirectory at(Path directory) {
        return new CampaignDirectory(directory.toAbsolutePath().normalize());
    }

    /**
     * Returns the date under which a campaign that starts at this instant is filed. Times before noon belong to the
     * previous day.
     */
    public static LocalDate dayOf(Instant moment) {
        return LocalDateTime.ofInstant(moment, ZoneId.systemDefault())
                .minusHours(NOON)
                .toLocalDate();
    }

    /** Returns all campaigns before this one, newest first. */
    public List<CampaignDirectory> earlier() {
        Path parent = Objects.requireNonNull(path.getParent());
        Position own = new Position(this);
        return newestFirst(parent)
                .filter(position -> Position.ORDER.compare(position, own) < 0)
                .map(Position::campaign)
                .toList();
    }

    /** Returns all campaigns in a runs directory, newest first. */
    public static List<CampaignDirectory> all(Path runs) {
        return newestFirst(runs.resolve(CAMPAIGNS_DIRECTORY))
                .map(Position::campaign)
                .toList();
    }

    /** Sorts the campaigns in a directory by time or, if that is not the usual one, by name. */
    private static Stream<Position> newestFirst(Path parent) {
        Stream<Position> byName = in(parent).stream().map(Position::new);
        return parent.endsWith(CAMPAIGNS_DIRECTORY) ? byName.sorted(Position.ORDER.reversed()) : byName;
    }

    /** The place of a campaign in time. A campaign without runs follows all others of its day. */
    private static final class Position {
        static final Comparator<Position> ORDER = Comparator.comparing((Position position) -> position.day)
                .thenComparing(Position::began)
                .thenComparing(position -> position.campaign.name());

        private final CampaignDirectory campaign;
        private final String day;
        private @Nullable Instant began;

        /** Takes the day from the name if that is a date, and otherwise from the first run. */
        Position(CampaignDirectory campaign) {
            this.campaign = campaign;
            Matcher date = DATE_NAME.matcher(campaign.name());
            if (date.matches()) {
                this.day = date.group(1);
            } else {
                Optional<Instant> first = campaign.began();
                this.began = first.orElse(Instant.MAX);
                this.day = first.map(moment -> dayOf(moment).toString()).orElse("9999");
            }
        }

        /** Reads it at most once, because the order must not change if a shard records its first run meanwhile. */
        private Instant began() {
            if (began == null) {
                began = campaign.began().orElse(Instant.MAX);
            }
            return began;
        }

        CampaignDirectory campaign() {
            return campaign;
        }
    }

    private Optional<Instant> began() {
        try {
            return FirstRun.startedIn(runsFile());
        } catch (RunStoreException damaged) {
            // It stays in the list, so that reading its runs reports the damage.
            return Optional.of(Instant.EPOCH);
        }
    }

    private static List<CampaignDirectory> in(Path campaigns) {
        try {
            return DirectoryTree.entries(campaigns).stream()
                    .sorted(Comparator.reverseOrder())
                    .map(CampaignDirectory::new)
                    .filter(campaign ->
                            Files.isRegularFile(campaign.runsFile()) || new CampaignContents(campaign).statesRuns())
                    .toList();
        } catch (IOException e) {
            throw new RunStoreException("cannot list the campaigns in", campaigns, e);
        }
    }

    /** Returns the directory's path. */
    public Path path() {
        return path;
    }

    /** Returns the path of the HTML report. */
    public Path page() {
        return path.resolve(PAGE);
    }

    /** Returns the path of the file that has one line per run. */
    public Path runsFile() {
        return path.resolve(RUNS_FILE);
    }

    /** Returns the campaign's name, which by default is the day on which it began. */
    public String name() {
        return String.valueOf(path.getFileName());
    }

    /** An exclusive lock on the campaign. It is released on close or when the process exits. */
    public static final class Lock implements AutoCloseable {
        private final FileChannel file;

        private Lock(FileChannel file) {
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
     * @throws UsageException if it holds no campaign yet, but a file that one would overwrite
     */
    public Lock lock() {
        Path file = path.resolve(".lock");
        if (Stream.of(".lock", RUNS_FILE, "targets.jsonl", "shard.json", "settings.json")
                .map(path::resolve)
                .noneMatch(Files::exists)) {
            Stream.concat(REPORTS.stream(), Stream.of("nightly.yaml", "plan.json", "baseline.yaml", "baseline.jsonl"))
                    .map(path::resolve)
                    .filter(Files::exists)
                    .sorted()
                    .findFirst()
                    .ifPresent(foreign -> {
                        throw new UsageException("a campaign would overwrite " + foreign
                                + "; move that file, or choose another directory with --runs");
                    });
        }
        try {
            Files.createDirectories(path);
            FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (tryLock(channel)) {
                return new Lock(channel);
            }
            channel.close();
        } catch (IOException e) {
            throw new RunStoreException("cannot lock", file, e);
        }
        throw new RunStoreException("another campaign is running in " + path
                + "; wait for it to finish, or choose another directory with --runs");
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException here) {
            return false; // another thread of this process holds the lock
        }
    }

    /**
     * Returns the runs so far, oldest first. Skips a last line that a crash has truncated.
     *
     * @throws RunStoreException if {@code campaign.jsonl} is unreadable or damaged
     */
    public List<CampaignRun> runs() {
        return runsReader.read().stream().flatMap(entry -> entry.run().stream()).toList();
    }

    /** Returns the number of lines of {@code campaign.jsonl}, which include those of {@link EarlyCanaries}. */
    public int lineCount() {
        return runsReader.read().size();
    }

    /** Returns whether an early build has recorded a canary that was {@linkplain EarlyCanaries#missed missed}. */
    public boolean missedEarlyCanary() {
        return EarlyCanaries.missed(earlyCanaries());
    }

    private List<CampaignLine> earlyCanaries() {
        return runsReader.read().stream()
                .flatMap(entry -> entry.canary().stream())
                .toList();
    }

    /**
     * Passes each of the {@link #runs} to a consumer, with the position of its line in bytes, and keeps none.
     *
     * @return the {@link #lineCount}
     * @throws RunStoreException if {@code campaign.jsonl} is unreadable or damaged
     */
    public int forEachRun(ObjLongConsumer<CampaignRun> consumer) {
        AtomicInteger lines = new AtomicInteger();
        JsonLines.forEach(runsFile(), CampaignLines.ENTRIES, (entry, offset) -> {
            lines.incrementAndGet();
            entry.run().ifPresent(run -> consumer.accept(run, offset));
        });
        return lines.get();
    }

    /**
     * Reads one run; empty if the campaign has lost it, or has become unreadable.
     *
     * @param offset the position at which {@link #forEachRun} has found it. A resumed campaign may have moved it since.
     */
    public Optional<CampaignRun> runAt(long offset, Instant started) {
        Predicate<CampaignRun> sought = run -> run.started().equals(started);
        try {
            return JsonLines.readAt(runsFile(), offset, CampaignLines.ENTRIES)
                    .flatMap(CampaignLines.Entry::run)
                    .filter(sought)
                    .or(() -> runs().stream().filter(sought).findFirst());
        } catch (RunStoreException unreadable) {
            return Optional.empty();
        }
    }

    /** Replaces the record of one of the {@link #runs}, once more is known about its failures. */
    public void update(CampaignRun run) {
        List<CampaignRun> recorded = runs();
        if (recorded.contains(run)) {
            return;
        }
        replace(recorded.stream()
                .map(each -> each.isSameAttempt(run) ? run : each)
                .toList());
    }

    /** Replaces all records. */
    public void replace(List<CampaignRun> runs) {
        write(RUNS_FILE, lines(CampaignLine.FORMAT, earlyCanaries()) + lines(runs));
    }

    /**
     * Replaces all records with those of merged shards.
     *
     * @param partName names the shard at a position
     */
    public void replace(List<CampaignRun> runs, List<Path> shards, IntFunction<String> partName) {
        List<CampaignLine> canaries = IntStream.range(0, shards.size())
                .boxed()
                .flatMap(i -> at(shards.get(i)).earlyCanaries().stream()
                        .map(line -> EarlyCanaries.inShard(line, partName.apply(i))))
                .toList();
        write(RUNS_FILE, lines(CampaignLine.FORMAT, canaries) + lines(runs));
    }

    /** Returns the content of a {@code campaign.jsonl} with these runs. */
    public static String lines(List<CampaignRun> runs) {
        return lines(CampaignLines.FORMAT, runs);
    }

    /**
     * Appends a run to {@code campaign.jsonl}.
     *
     * @throws RunStoreException if that file has lost a run
     */
    public void add(CampaignRun run) {
        new CampaignContents(this).requireStatedRuns();
        JsonLines.add(runsFile(), CampaignLines.FORMAT.write(run));
        // Otherwise a power failure could leave fewer runs than shard.json counts.
        try (RandomAccessFile file = new RandomAccessFile(runsFile().toFile(), "rw")) {
            file.getFD().sync();
        } catch (IOException e) {
            // Not wrapped, because a caller that retried would add the run twice.
            throw new RunStoreException("cannot sync " + runsFile() + ": " + e.getMessage());
        }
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

    /** Like {@link #write(String, String)}, with one line of JSON for each value. */
    public <T> void write(String name, StoredFormat<T> format, List<T> values) {
        write(name, lines(format, values));
    }

    private static <T> String lines(StoredFormat<T> format, List<T> values) {
        return values.stream()
                .map(value -> Json.line(format.write(value)) + "\n")
                .collect(Collectors.joining());
    }
}
