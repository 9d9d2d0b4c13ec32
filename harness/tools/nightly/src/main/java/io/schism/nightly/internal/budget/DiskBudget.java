package io.schism.nightly.internal.budget;

import io.schism.base.spi.file.DirectoryTree;
import io.schism.base.spi.file.Owned;
import io.schism.base.spi.text.Formats;
import io.schism.nightly.internal.assess.EarlierCampaigns;
import io.schism.nightly.internal.assess.EarlierFailures.FailedRun;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.assess.RunLinks;
import io.schism.nightly.internal.shrink.RunShrinker;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.FullDisk;
import io.schism.results.spi.comparison.ChangeReport;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.page.RemovedLinks;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.store.OwnedRun;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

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
 * <p>It keeps in full the rejected runs of this campaign, one run for each failure that the baseline does not accept,
 * and the records, indexes and reports of all campaigns. It deletes only the files of an {@link OwnedRun}, and replaces
 * the links to them with a note. Not thread-safe.
 */
public final class DiskBudget {
    private static final Set<String> SUMMARY = Set.of(
            TestFile.NAME,
            "run.json",
            "verdict.json",
            "faults.jsonl",
            "roles.jsonl",
            RunLinks.REPORT,
            ChangeReport.FILE,
            ReferenceComparison.FILE);

    /** The entries of a run's directory that pruning leaves, apart from the user's own. */
    private static final Set<String> NEVER_PRUNED = Set.of("summary.md", CampaignDirectory.TRIALS);

    private final CampaignDirectory campaignDirectory;
    private final long maxBytes;
    private final Gate gate;
    private final Consumer<String> progress;

    /** The size of each earlier campaign, the oldest first. */
    private final SequencedMap<Path, Long> earlier = new LinkedHashMap<>();

    /** The steps that have been taken in earlier campaigns, which would free nothing more. */
    private final Set<List<Object>> done = new HashSet<>();

    /** Null until a run has to be pruned. */
    private @Nullable EarlierRuns earlierRuns;

    /**
     * The directories of the earlier campaigns' runs that are pruned last, or never.
     *
     * @param evidence a run in full for each open failure
     */
    private record EarlierRuns(Set<Path> rejected, Map<String, Path> evidence) {}

    private boolean coversEarlier;
    private boolean warned;

    /** Creates a budget of {@code maxBytes} bytes for the directory. */
    public DiskBudget(CampaignDirectory campaignDirectory, long maxBytes, Gate gate, Consumer<String> progress) {
        this.campaignDirectory = campaignDirectory;
        this.maxBytes = maxBytes;
        this.gate = gate;
        this.progress = progress;
    }

    /** Creates a budget that also covers the earlier campaigns. */
    public static DiskBudget withEarlier(
            CampaignDirectory campaign, long maxBytes, Gate gate, Consumer<String> progress) {
        DiskBudget budget = new DiskBudget(campaign, maxBytes, gate, progress);
        budget.coversEarlier = true;
        return budget;
    }

    /** Prunes runs until all are within the budget, and this campaign uses at most half of the space available to it. */
    public void enforce() {
        try {
            long own = DiskUsage.of(campaignDirectory.path());
            long before = earlierBytes();
            pruneEarlier(maxBytes - own, false, DiskBudget::isSummary);
            long goal = Math.min(
                    maxBytes - earlierBytes(),
                    (own + campaignDirectory.path().toFile().getUsableSpace()) / 2);
            own -= prune(campaignDirectory, false, DiskBudget::isSummary, own - goal);
            pruneEarlier(maxBytes - own, false, DiskBudget::isReproducer);
            pruneEarlier(maxBytes - own, true, DiskBudget::isSummary);
            if (earlierBytes() < before) {
                markRemovedLinks();
            }
            if (own + earlierBytes() > maxBytes && !warned) {
                warned = true;
                progress.accept("the summaries and the failing runs take " + Formats.bytes(own + earlierBytes())
                        + ", which is more than --keep; they are kept");
            }
        } catch (IOException | UncheckedIOException | RunStoreException e) {
            progress.accept("cannot free disk space in " + campaignDirectory.path() + ": " + e.getMessage());
        }
    }

    /** Edits the pages of all earlier campaigns, because one also links to the runs of those before it. */
    private void markRemovedLinks() throws IOException {
        for (Path night : earlier.keySet()) {
            CampaignDirectory campaign = CampaignDirectory.at(night);
            try (CampaignDirectory.Lock lock = campaign.lock()) {
                RemovedLinks.mark(campaign.page(), RunLinks.PRUNED);
            } catch (RunStoreException runningOrDamaged) {
                // A running campaign checks its links with each report.
            }
        }
    }

    /** Measures the earlier campaigns once, because only this budget changes them. */
    private long earlierBytes() throws IOException {
        if (coversEarlier && earlier.isEmpty()) {
            for (CampaignDirectory oldest : campaignDirectory.earlier().reversed()) {
                Path night = oldest.path();
                if (!Files.isSymbolicLink(night)) { // the user has archived it elsewhere
                    earlier.put(night, DiskUsage.of(night));
                }
            }
        }
        return earlier.values().stream().mapToLong(Long::longValue).sum();
    }

    private void pruneEarlier(long goal, boolean rejected, Predicate<String> kept) throws IOException {
        long excess = earlierBytes() - goal;
        Set<Path> evidence = excess > 0 && !earlier.isEmpty() ? evidence() : Set.of();
        for (Map.Entry<Path, Long> night : earlier.entrySet()) {
            if (excess <= 0) {
                return;
            }
            List<Path> spared = evidence.stream()
                    .filter(run -> run.startsWith(night.getKey()))
                    .sorted()
                    .toList();
            Predicate<Path> due = run -> earlierRuns().rejected.contains(run) == rejected && !spared.contains(run);
            // Most campaigns have already been pruned, and their records need not be read again.
            if (!done.add(List.of(night.getKey(), rejected, kept.test(RunLinks.REPORT), spared))
                    || !hasFilesToPrune(night.getKey(), due, kept)) {
                continue;
            }
            CampaignDirectory campaign = CampaignDirectory.at(night.getKey());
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

    /** Returns whether one of the selected runs below a directory has more than the files that it keeps. */
    private static boolean hasFilesToPrune(Path directory, Predicate<Path> selected, Predicate<String> kept)
            throws IOException {
        List<Path> entries = DirectoryTree.entries(directory);
        if (entries.contains(directory.resolve("run.json"))) {
            return selected.test(directory)
                    && (hasSubdirectory(RunShrinker.trialsIn(directory))
                            || hasSubdirectory(directory.resolve(CampaignDirectory.TRIALS))
                            || entries.stream()
                                    .map(entry -> String.valueOf(entry.getFileName()))
                                    .anyMatch(name -> !kept.test(name) && !NEVER_PRUNED.contains(name)));
        }
        for (Path entry : entries) {
            if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS) && hasFilesToPrune(entry, selected, kept)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasSubdirectory(Path directory) throws IOException {
        return DirectoryTree.entries(directory).stream().anyMatch(Files::isDirectory);
    }

    /** Returns one run in full for each open failure: the first of the latest campaign that has one. */
    private Set<Path> evidence() {
        Map<String, Path> byFailure = new HashMap<>();
        for (CampaignRun run : campaignDirectory.runs()) {
            addEvidence(byFailure, campaignDirectory, run.trustedDirectory(), gate.rule(run));
        }
        earlierRuns().evidence.forEach(byFailure::putIfAbsent);
        return Set.copyOf(byFailure.values());
    }

    private EarlierRuns earlierRuns() {
        if (earlierRuns == null) {
            EarlierCampaigns campaigns =
                    coversEarlier ? EarlierCampaigns.before(campaignDirectory) : EarlierCampaigns.NONE;
            Map<Path, List<FailedRun>> byCampaign = campaigns.failures(gate).runs().stream()
                    .filter(run -> !run.directory().isEmpty())
                    .collect(Collectors.groupingBy(run -> run.campaign().path()));
            earlierRuns = new EarlierRuns(new HashSet<>(), new HashMap<>());
            for (Path night : earlier.sequencedKeySet().reversed()) {
                for (FailedRun run : byCampaign.getOrDefault(night, List.of())) {
                    Path directory = Path.of(run.directory());
                    addEvidence(earlierRuns.evidence, run.campaign(), Optional.of(directory), run.ruling());
                    if (run.ruling().rejects()) {
                        earlierRuns.rejected.add(night.resolve(directory));
                    }
                }
            }
        }
        return earlierRuns;
    }

    /** Makes a run that is still complete the evidence of those of its open failures that have none. */
    private static void addEvidence(
            Map<String, Path> byFailure, CampaignDirectory campaign, Optional<Path> run, Gate.Ruling ruling) {
        List<String> open =
                ruling.open().filter(id -> !byFailure.containsKey(id)).toList();
        if (!open.isEmpty()) {
            run.flatMap(path -> owned(campaign, path))
                    .map(OwnedRun::directory)
                    .filter(directory -> directory.history().exists())
                    .ifPresent(directory -> open.forEach(id -> byFailure.put(id, directory.path())));
        }
    }

    /** Returns the directory of a recorded run, unless it is not Schism's or lies behind a symbolic link. */
    private static Optional<OwnedRun> owned(CampaignDirectory campaign, Path trusted) {
        boolean linked = IntStream.range(1, trusted.getNameCount())
                .anyMatch(names -> Files.isSymbolicLink(campaign.path().resolve(trusted.subpath(0, names))));
        return linked ? Optional.empty() : OwnedRun.of(campaign.path().resolve(trusted));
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
        Set<Path> spared = byWorth.isEmpty() ? Set.of() : evidence();
        for (CampaignRun run : byWorth.values().stream().flatMap(List::stream).toList()) {
            Optional<OwnedRun> owned =
                    freed < wanted ? run.trustedDirectory().flatMap(path -> owned(campaign, path)) : Optional.empty();
            if (owned.isPresent() && !spared.contains(owned.get().directory().path())) {
                freed += prune(owned.get(), kept, RunLinks.PRUNED);
            }
        }
        return freed;
    }

    /** Deletes the nodes' data of every run but the first with each failure that the gate rejects. */
    public void releaseData() {
        Set<String> kept = new HashSet<>();
        for (CampaignRun run : campaignDirectory.runs()) {
            boolean first = kept.addAll(gate.decide(run).stream()
                    .filter(decision -> !decision.passes())
                    .map(Finding::id)
                    .toList());
            if (!first) {
                releaseData(run);
            }
        }
    }

    /** Deletes the nodes' data of a run that has ended, or says why it cannot. */
    public void releaseData(CampaignRun run) {
        Optional<OwnedRun> owned = run.trustedDirectory()
                .filter(path ->
                        Files.exists(campaignDirectory.path().resolve(path).resolve(RunLinks.DATA)))
                .flatMap(path -> owned(campaignDirectory, path));
        try {
            if (owned.isPresent() && !owned.get().isLive(true)) {
                owned.get().deleteNodeData();
            }
        } catch (IOException e) {
            progress.accept("cannot remove the data of " + run.directory() + ": " + e.getMessage());
        }
    }

    /** Deletes all but the summary of a run, or says why it cannot. */
    public void reduceToSummary(Path run) {
        try {
            Optional<OwnedRun> owned = OwnedRun.of(run);
            if (owned.isPresent()) {
                var _ = prune(owned.get(), DiskBudget::isSummary, "not kept for a trial");
            }
        } catch (IOException | UncheckedIOException | RunStoreException e) {
            progress.accept("cannot free disk space in " + run + ": " + e.getMessage());
        }
    }

    /** Performs a write. If the disk is full, prunes old runs and retries until the budget is spent. */
    public void retryIfFull(TimeBudget time, Runnable write) {
        for (boolean logged = false; true; logged = true) {
            try {
                write.run();
                return;
            } catch (RunStoreException e) {
                if (!FullDisk.caused(e, campaignDirectory.path())
                        || time.stopped()
                        || time.left().isZero()) {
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
    public static boolean isSummary(String name) {
        return SUMMARY.contains(name) || isReproducer(name);
    }

    /** The reports of later campaigns refer to the reproducers of old failures. */
    private static boolean isReproducer(String name) {
        return name.equals("shrunk") || name.endsWith(".schedule");
    }

    private static long prune(OwnedRun run, Predicate<String> kept, String reason) throws IOException {
        if (run.isLive(true)) {
            return 0;
        }
        Path path = run.directory().path();
        long before = DiskUsage.of(path);
        pruneTrials(RunShrinker.trialsIn(path));
        pruneTrials(path.resolve(CampaignDirectory.TRIALS));
        run.reduce(kept);
        RemovedLinks.mark(path.resolve(RunLinks.REPORT), reason);
        return before - DiskUsage.of(path);
    }

    /** Deletes the runs below a directory, and the links to them. */
    private static void pruneTrials(Path directory) throws IOException {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
                || Files.isSymbolicLink(directory.resolve("..").normalize())) {
            return;
        }
        Optional<OwnedRun> trial = OwnedRun.of(directory);
        if (trial.isPresent()) {
            // Unlike a recorded run, it may belong to a shrink that is in progress anywhere.
            if (!trial.get().isLive(false)) {
                trial.get().reduce(name -> false);
            }
            return;
        }
        List<Path> entries = DirectoryTree.entries(directory);
        for (Path entry : entries) {
            pruneTrials(entry);
        }
        for (Path entry : entries) {
            Owned.recognized(entry, link -> RunStore.isLatestLink(link) && !Files.exists(link))
                    .delete();
        }
        if (!entries.isEmpty()) {
            Owned.deleteIfEmpty(directory);
        }
    }
}
