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
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Limits a campaign's disk usage by reducing runs to their summaries: first the valid ones, and then those that were
 * inconclusive or had only old or accepted failures, each the oldest first. A run that the gate rejects is kept in full.
 */
final class DiskBudget {
    private static final Set<String> SUMMARY = Set.of(
            TestFile.NAME,
            "run.json",
            "verdict.json",
            "faults.jsonl",
            "report.html",
            ChangeReport.FILE,
            ReferenceComparison.FILE,
            "shrunk");

    private final CampaignDirectory campaignDirectory;
    private final long maxBytes;
    private final Gate gate;
    private final Consumer<String> progress;
    private boolean warned;

    /** Creates a budget of {@code maxBytes} bytes for the directory. */
    DiskBudget(CampaignDirectory campaignDirectory, long maxBytes, Gate gate, Consumer<String> progress) {
        this.campaignDirectory = campaignDirectory;
        this.maxBytes = maxBytes;
        this.gate = gate;
        this.progress = progress;
    }

    /** Prunes runs until the directory is within the budget and uses at most half of the space available to it. */
    void enforce() {
        try {
            long size = size(campaignDirectory.path());
            long goal =
                    Math.min(maxBytes, (size + campaignDirectory.path().toFile().getUsableSpace()) / 2);
            List<CampaignRun> expendable = campaignDirectory.runs().stream()
                    .filter(run -> !gate.rejects(run))
                    .sorted(Comparator.comparing(run -> run.hasFailure() || run.inconclusive()))
                    .toList();
            for (CampaignRun run : expendable) {
                Optional<Path> directory = run.trustedDirectory()
                        .map(campaignDirectory.path()::resolve)
                        .filter(Files::isDirectory);
                if (size > goal && directory.isPresent()) {
                    size -= prune(directory.get());
                }
            }
            if (size > maxBytes && !warned) {
                warned = true;
                progress.accept("the summaries and the failing runs take " + Formats.bytes(size)
                        + ", which is more than --keep; they are kept");
            }
        } catch (IOException | UncheckedIOException e) {
            progress.accept("cannot free disk space in " + campaignDirectory.path() + ": " + e.getMessage());
        }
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
            var unused = prune(run);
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

    private static long prune(Path run) throws IOException {
        long before = size(run);
        for (Path file : DirectoryTree.entries(run)) {
            String name = String.valueOf(file.getFileName());
            // The report of the campaign refers to the schedules of old failures, fixes and differences.
            if (!SUMMARY.contains(name) && !name.endsWith(".schedule")) {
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
