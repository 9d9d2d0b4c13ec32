package io.schism.nightly.internal.shard;

import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.assess.RunLinks;
import io.schism.nightly.internal.baseline.BaselineFile;
import io.schism.nightly.internal.budget.DiskBudget;
import io.schism.nightly.internal.shrink.RunShrinker;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.triage.CampaignFindings;
import io.schism.nightly.internal.triage.ReferenceTrials;
import io.schism.results.spi.store.PublishedFiles;
import io.schism.results.spi.store.RunStore;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Lists the files of a shard that travel between it and its caller, by their paths relative to its directory. */
public final class ShardFiles {
    /** The output of a run in progress, which means nothing on another machine. */
    private static final String LAST_LOG = "last-run.log";

    private static final long MAX_SCHEDULE_BYTES = 1 << 20;

    private ShardFiles() {}

    /** Returns the schedules to which the shard's searches have shrunk old failures. */
    static List<String> shrunkSchedules(CampaignDirectory shard) throws IOException {
        return list(shard.path(), shard.path().resolve("runs").resolve(RunStore.SHRUNK)).stream()
                .filter(name -> name.endsWith(".schedule"))
                .filter(name -> shard.path().resolve(name).toFile().length() <= MAX_SCHEDULE_BYTES)
                .toList();
    }

    /** Returns the files that record the shard's plan and progress. The caller renders the reports itself. */
    public static List<String> records(CampaignDirectory shard) throws IOException {
        List<String> names = new ArrayList<>(list(shard.path(), shard.path().resolve("jobs")));
        names.removeIf(name -> !name.endsWith("/" + BaselineFile.EXPORT));
        try (Stream<Path> files = Files.list(shard.path())) {
            files.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                    .map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> !name.equals(LAST_LOG) && !CampaignDirectory.REPORTS.contains(name))
                    .sorted()
                    .forEach(names::add);
        }
        names.removeIf(name -> !PublishedFiles.includes(Path.of(name)));
        return names;
    }

    /** Returns the files of the failing runs, which a shard needs to continue on another machine. */
    public static List<String> ofFailingRuns(CampaignDirectory shard) throws IOException {
        return ofRuns(
                shard, shard.runs().stream().filter(CampaignRun::hasFailure).toList(), run -> file -> true);
    }

    /**
     * Returns the files of its runs that a shard delivers. Most runs get only their summary. The first run of the
     * campaign with one of its failures also gets its report, and is delivered in full if the gate rejects it. So is an
     * inconclusive run.
     *
     * @param delivered whether the caller has a version of a file
     */
    public static List<String> toDeliver(CampaignDirectory shard, Predicate<Path> delivered) throws IOException {
        Gate gate = new Gate(BaselineFile.storedIn(shard.path()), LocalDate.now(ZoneOffset.UTC), 0);
        CampaignFindings findings = CampaignFindings.knownTo(shard, gate);
        List<String> names = ofRuns(shard, shard.runs(), run -> {
            // A report can change after it was delivered.
            boolean isExample = gate.decide(run).stream().anyMatch(decision -> findings.isFirst(run, decision))
                    || delivered.test(shard.path().resolve(run.directory()).resolve(RunLinks.REPORT));
            boolean inFull = run.inconclusive() || (isExample && gate.rejects(run));
            return file -> inFull || (file.startsWith(RunLinks.REPORT) ? isExample : isSummary(file));
        });
        names.addAll(shrunkSchedules(shard));
        return names;
    }

    /** Includes the choice of faults for a run's trials, because another pod may have to continue them. */
    private static boolean isSummary(Path file) {
        return DiskBudget.isSummary(file.getName(0).toString())
                || file.equals(Path.of(CampaignDirectory.TRIALS, ReferenceTrials.Choice.FILE));
    }

    /** Returns the selected files of each run, as far as they are harmless. The shrinker's trials never travel. */
    private static List<String> ofRuns(
            CampaignDirectory shard, List<CampaignRun> runs, Function<CampaignRun, Predicate<Path>> selection)
            throws IOException {
        List<String> names = new ArrayList<>();
        for (CampaignRun run : runs) {
            Optional<Path> directory = run.trustedDirectory();
            Predicate<Path> wanted = selection
                    .apply(run)
                    .and(file -> PublishedFiles.includes(file) && !file.startsWith(RunShrinker.TRIALS));
            if (directory.isPresent()) {
                list(shard.path(), shard.path().resolve(directory.get())).stream()
                        .filter(name -> wanted.test(directory.get().relativize(Path.of(name))))
                        .forEach(names::add);
            }
        }
        return names;
    }

    /** Lists the regular files under a directory, relative to {@code base}. Files may vanish during the walk. */
    public static List<String> list(Path base, Path directory) throws IOException {
        List<String> names = new ArrayList<>();
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile()) {
                    names.add(base.relativize(file).toString().replace(File.separatorChar, '/'));
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
                return e instanceof NoSuchFileException ? FileVisitResult.CONTINUE : super.visitFileFailed(file, e);
            }
        });
        names.sort(null);
        return names;
    }
}
