package io.schism.nightly.internal.canary;

import io.schism.checkers.Checker;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryOptions;
import io.schism.checkers.history.HistoryReader;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.RecordedWorkload;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.CanaryResult;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Verifies that the checkers of each target can fail, with a violation that it plants in a copy of a real history. The
 * copy stays in memory, and the only state is in the records of the runs. Immutable.
 */
public final class Canary {
    /** The bytes of a history that are tried first, and those that are tried if that has detected nothing. */
    private static final List<Integer> PREFIXES = List.of(512 << 10, 16 << 20);

    /** The unsuitable histories after which a workload is given up. */
    private static final int MAX_ATTEMPTS = 3;

    /** A user's checker may ignore its budget. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Plugins plugins;
    private final CampaignDirectory campaign;
    private final Function<RecordedWorkload, List<Checker>> checkersOf;

    public Canary(Plugins plugins, CampaignDirectory campaign) {
        this(plugins, campaign, RecordedWorkload::guaranteeCheckers);
    }

    Canary(Plugins plugins, CampaignDirectory campaign, Function<RecordedWorkload, List<Checker>> checkersOf) {
        this.checkersOf = checkersOf;
        this.plugins = plugins;
        this.campaign = campaign;
    }

    /** Returns a run that is about to be recorded, with a {@link CanaryResult} if its target still needs one. */
    public CampaignRun tryOn(CampaignRun run) {
        if (!run.plannedTest() || run.verdict() == null || !isDue(run)) {
            return run;
        }
        return run.trustedDirectory()
                .map(campaign.path()::resolve)
                .flatMap(directory -> guarded(directory))
                .map(result -> result.addTo(run))
                .orElse(run);
    }

    private boolean isDue(CampaignRun next) {
        List<CampaignRun> tried = campaign.runs().stream()
                .filter(run -> run.target().equals(next.target())
                        && CanaryResult.of(run).isPresent())
                .toList();
        return tried.stream().allMatch(run -> CanaryResult.of(run).orElseThrow() == CanaryResult.UNDECIDED)
                && tried.stream()
                                .filter(run -> run.workload().equals(next.workload()))
                                .count()
                        < MAX_ATTEMPTS;
    }

    /** Neither a damaged history nor a checker that crashes or hangs may cost the campaign the record of its run. */
    private Optional<CanaryResult> guarded(Path directory) {
        FutureTask<Optional<CanaryResult>> task = new FutureTask<>(() -> plantIn(RunStore.open(directory)));
        Thread.ofPlatform().daemon().name("canary").start(task);
        try {
            return task.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (ExecutionException | TimeoutException e) {
            return Optional.of(CanaryResult.UNDECIDED);
        } finally {
            task.cancel(true);
        }
    }

    /** Returns empty if the run has recorded nothing. */
    private Optional<CanaryResult> plantIn(RunDirectory run) throws IOException {
        if (!run.history().segmented() && run.historyFile().toFile().length() == 0) {
            return Optional.empty();
        }
        Optional<RecordedWorkload> workload = run.readInfo().flatMap(info -> RecordedWorkload.of(plugins, info));
        if (workload.isEmpty() || run.history().describeMissing().isPresent()) {
            return Optional.of(CanaryResult.UNDECIDED);
        }
        List<Checker> checkers = checkersOf.apply(workload.get());
        CanaryResult result = CanaryResult.UNDECIDED;
        for (int limit : PREFIXES) {
            byte[] prefix;
            try (InputStream in = run.history().open()) {
                prefix = in.readNBytes(limit);
            }
            result = CheckerTrial.of(checkers, parse(prefix));
            if (result.detected()
                    || prefix.length < limit
                    || Thread.currentThread().isInterrupted()) {
                break;
            }
        }
        return Optional.of(result);
    }

    /** Parses the complete lines. The calls that the cut leaves pending count as indeterminate. */
    private static History parse(byte[] prefix) throws IOException {
        int end = prefix.length;
        while (end > 0 && prefix[end - 1] != '\n') {
            end--;
        }
        HistoryOptions options = HistoryOptions.ofDefaults()
                .withOrder(HistoryOptions.Order.LINES)
                .forOwnRun();
        return end == 0
                ? History.of(List.of())
                : HistoryReader.readRuns(new ByteArrayInputStream(prefix, 0, end), "history.jsonl", options)
                        .getFirst()
                        .history();
    }
}
