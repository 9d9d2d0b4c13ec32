package io.schism.nightly.internal.campaign;

import io.schism.checkers.spi.Formats;
import io.schism.nightly.internal.report.CampaignDirectory;
import io.schism.nightly.internal.report.CampaignRun;
import io.schism.nightly.internal.report.Gate;
import io.schism.results.spi.comparison.ChangeReport;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.file.DirectoryTree;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.Decision;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Limits the disk usage of a campaign and of the earlier ones in its runs directory. It frees space in this order, and
 * begins with the oldest runs:
 *
 * <ol>
 *   <li>It reduces the runs that pass the gate to their summaries, first those of earlier campaigns.
 *   <li>It removes those summaries of earlier campaigns, apart from their reproducers.
 *   <li>It reduces the rejected runs of earlier campaigns.
 * </ol>
 *
 * <p>A rejected run of this campaign is kept in full, and so are the records and reports of all campaigns. Not thread-safe.
 */
final class DiskBudget {
    private static final Set<String> SUMMARY = Set.of(
            TestFile.NAME,
            "run.json",
            "verdict.json",
            "faults.jsonl",
            "roles.jsonl",
            CampaignRun.REPORT,
            ChangeReport.FILE,
            ReferenceComparison.FILE);

    private final CampaignDirectory campaignDirectory;
    private final long maxBytes;
    private final Gate gate;
    private final Consumer<String> progress;

    /** The size of each earlier campaign, the oldest first. */
    private final Map<Path, Long> earlier = new LinkedHashMap<>();

    /** The steps that have been taken in earlier campaigns, which would free nothing more. */
    private final Set<List<Object>> done = new HashSet<>();

    private boolean coversEarlier;
    private boolean warned;

    /** Creates a budget of {@code maxBytes} bytes for the directory. */
    DiskBudget(CampaignDirectory campaignDirectory, long maxBytes, Gate gate, Consumer<String> progress) {
        this.campaignDirectory = campaignDirectory;
        this.maxBytes = maxBytes;
        this.gate = gate;
        this.progress = progress;
    }

    /** Creates a budget that also covers the earlier campaigns. */
    static DiskBudget withEarlier(CampaignDirectory campaign, long maxBytes, Gate gate, Consumer<String> progress) {
        DiskBudget budget = new DiskBudget(campaign, maxBytes, gate, progress);
        budget.coversEarlier = true;
        return budget;
    }

    /** Prunes runs until all are within the budget, and this campaign uses at most half of the space available to it. */
    void enforce() {
        try {
            long own = size(campaignDirectory.path());
            pruneEarlier(maxBytes - own, false, DiskBudget::isSummary);
            long goal = Math.min(
                    maxBytes - earlierBytes(),
                    (own + campaignDirectory.path().toFile().getUsableSpace()) / 2);
            own -= prune(campaignDirectory, false, DiskBudget::isSummary, own - goal);
            pruneEarlier(maxBytes - own, false, DiskBudget::isReproducer);
            pruneEarlier(maxBytes - own, true, DiskBudget::isSummary);
            if (own + earlierBytes() > maxBytes && !warned) {
                warned = true;
                progress.accept("the summaries and the failing runs take " + Formats.bytes(own + earlierBytes())
                        + ", which is more than --keep; they are kept");
            }
        } catch (IOException | UncheckedIOException | RunStoreException e) {
            progress.accept("cannot free disk space in " + campaignDirectory.path() + ": " + e.getMessage());
        }
    }

    /** Measures the earlier campaigns once, because only this budget changes them. */
    private long earlierBytes() throws IOException {
        if (coversEarlier && earlier.isEmpty()) {
            List<CampaignDirectory> newestFirst = campaignDirectory.earlier();
            for (int i = newestFirst.size() - 1; i >= 0; i--) {
                earlier.put(newestFirst.get(i).path(), size(newestFirst.get(i).path()));
            }
        }
        return earlier.values().stream().mapToLong(Long::longValue).sum();
    }

    private void pruneEarlier(long goal, boolean rejected, Predicate<String> kept) throws IOException {
        long excess = earlierBytes() - goal;
        for (Map.Entry<Path, Long> night : earlier.entrySet()) {
            CampaignDirectory campaign = CampaignDirectory.at(night.getKey());
            List<Object> step = List.of(night.getKey(), rejected, kept.test(CampaignRun.REPORT));
            if (excess <= 0 || !done.add(step)) {
                continue;
            }
            try (CampaignDirectory.Lock lock = campaign.lock()) {
                long freed = prune(campaign, rejected, kept, Long.MAX_VALUE);
                night.setValue(night.getValue() - freed);
                excess -= freed;
                if (freed > 0) {
                    progress.accept("freed " + Formats.bytes(freed) + " of the runs of campaign " + campaign.name()
                            + ", because of --keep");
                }
            } catch (RunStoreException runningOrDamaged) {
                // Its runs stay, and still count.
            }
        }
    }

    /** Prunes the passing or the rejected runs until some bytes are freed, and returns how many were. */
    private long prune(CampaignDirectory campaign, boolean rejected, Predicate<String> kept, long wanted)
            throws IOException {
        // The first run with a failure is its example in the report, so it goes last.
        Set<String> seen = new HashSet<>();
        Map<Integer, List<CampaignRun>> byWorth = new TreeMap<>();
        for (CampaignRun run : wanted > 0 ? campaign.runs() : List.<CampaignRun>of()) {
            int worth = seen.addAll(run.fingerprints()) ? 2 : run.hasFailure() || run.inconclusive() ? 1 : 0;
            if (gate.rejects(run) == rejected) {
                byWorth.computeIfAbsent(worth, any -> new ArrayList<>()).add(run);
            }
        }
        long freed = 0;
        for (CampaignRun run : byWorth.values().stream().flatMap(List::stream).toList()) {
            Optional<Path> directory =
                    run.trustedDirectory().map(campaign.path()::resolve).filter(Files::isDirectory);
            if (freed < wanted && directory.isPresent()) {
                freed += prune(directory.get(), kept);
            }
        }
        return freed;
    }

    /** Deletes the nodes' data of every run but the first with each failure that the gate rejects. */
    void releaseData() {
        Set<String> kept = new HashSet<>();
        for (CampaignRun run : campaignDirectory.runs()) {
            boolean first = kept.addAll(gate.decide(run).stream()
                    .filter(decision -> !decision.passes())
                    .map(Decision::id)
                    .toList());
            Optional<Path> data = run.trustedDirectory()
                    .map(path -> campaignDirectory.path().resolve(path).resolve(CampaignRun.DATA));
            if (!first && data.isPresent()) {
                remove(data.get());
            }
        }
    }

    /** Deletes all but the summary of a run, or says why it cannot. */
    void reduceToSummary(Path run) {
        try {
            var unused = prune(run, DiskBudget::isSummary);
        } catch (IOException | UncheckedIOException e) {
            progress.accept("cannot free disk space in " + run + ": " + e.getMessage());
        }
    }

    /** Deletes a directory, or says why it cannot. */
    void remove(Path directory) {
        try {
            DirectoryTree.remove(directory);
        } catch (IOException e) {
            progress.accept("cannot remove " + directory + ": " + e.getMessage());
        }
    }

    /** Performs a write. If the disk is full, prunes old runs and retries until the budget is spent. */
    void retryIfFull(TimeBudget time, Runnable write) {
        for (boolean logged = false; true; logged = true) {
            try {
                write.run();
                return;
            } catch (RunStoreException e) {
                if (time.stopped() || time.left().isZero()) {
                    throw e;
                }
                if (!logged) {
                    progress.accept(e.getMessage() + "; freeing disk space and retrying");
                }
                enforce();
                TimeBudget.pause(Duration.ofSeconds(5));
            }
        }
    }

    /** Returns whether an entry of a run's directory belongs to its summary. */
    static boolean isSummary(String name) {
        return SUMMARY.contains(name) || isReproducer(name);
    }

    /** The reports of later campaigns refer to the reproducers of old failures. */
    private static boolean isReproducer(String name) {
        return name.equals("shrunk") || name.endsWith(".schedule");
    }

    private static long prune(Path run, Predicate<String> kept) throws IOException {
        long before = size(run);
        DirectoryTree.remove(RunShrinker.trialsIn(run));
        for (Path file : DirectoryTree.entries(run)) {
            if (!kept.test(String.valueOf(file.getFileName()))) {
                DirectoryTree.remove(file);
            }
        }
        return before - size(run);
    }

    /** Tolerates the files that runs in progress delete meanwhile. */
    private static long size(Path root) throws IOException {
        AtomicLong total = new AtomicLong();
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                // A run in progress mounts its faulty disks there. Their files are stored with its nodes.
                boolean mounts = directory.endsWith("disks") && Files.isDirectory(directory.resolveSibling("nodes"));
                return mounts ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                total.addAndGet(attributes.isRegularFile() ? attributes.size() : 0);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
                return e instanceof NoSuchFileException ? FileVisitResult.CONTINUE : super.visitFileFailed(file, e);
            }
        });
        return total.get();
    }
}
