package io.schism.nightly.internal.campaign;

import io.schism.api.environment.EnvironmentException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.nightly.internal.report.CampaignDirectory;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.report.CampaignRun;
import io.schism.results.spec.TestKey;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Shrinks the new failures of a campaign within a share of its budget. Only {@link #stop} is thread-safe. */
final class FailureShrinker {
    /** Once there is a new kind of failure, {@code budget / SHRINK_BUDGET_DIVISOR} is reserved for shrinking. */
    private static final int SHRINK_BUDGET_DIVISOR = 4;
    /** The minimum time needed to reproduce a failure with a smaller plan. */
    private static final Duration MIN_SHRINK_TIME = Duration.ofSeconds(30);

    /** The time that a trial may take besides its load. */
    private static final Duration TRIAL_OVERHEAD = Duration.ofSeconds(15);

    private final Plugins plugins;
    private final List<String> schism;
    private final List<CampaignTarget> targets;
    private final CampaignDirectory campaignDirectory;
    private final TimeBudget time;
    private final Consumer<String> progress;
    /** The fingerprints of the failures that this process has tried to shrink. */
    private final Set<String> shrunk = new HashSet<>();

    private volatile Optional<RunShrinker> shrinking = Optional.empty();

    FailureShrinker(
            Plugins plugins,
            List<String> schism,
            List<CampaignTarget> targets,
            CampaignDirectory campaignDirectory,
            TimeBudget time,
            Consumer<String> progress) {
        this.plugins = plugins;
        this.schism = List.copyOf(schism);
        this.campaignDirectory = campaignDirectory;
        this.targets = List.copyOf(targets);
        this.time = time;
        this.progress = progress;
    }

    /** Stops the current search, if there is one. */
    void stop() {
        shrinking.ifPresent(RunShrinker::stop);
    }

    /**
     * Shrinks each new kind of failure once, when only the time reserved for shrinking remains. Time that shrinking
     * does not use goes to more runs.
     */
    void shrinkNewFailures(CampaignReport report) {
        if (!time.hasTimeForRun(reserve())) {
            shrinkWithin(time::left, report);
        }
    }

    /** Shrinks the new failures of a campaign whose plan has ended before its budget, within the reserved time. */
    void shrinkRemainingFailures(CampaignReport report) {
        Duration unused = time.left().compareTo(reserve()) > 0 ? time.left().minus(reserve()) : Duration.ZERO;
        shrinkWithin(() -> time.left().minus(unused), report);
    }

    private Duration reserve() {
        return time.total().dividedBy(SHRINK_BUDGET_DIVISOR);
    }

    private void shrinkWithin(Supplier<Duration> left, CampaignReport report) {
        List<Map.Entry<String, CampaignRun>> kinds = report.toShrink().entrySet().stream()
                .filter(kind -> !shrunk.contains(kind.getKey()))
                .toList();
        for (int i = 0; i < kinds.size() && !time.stopped(); i++) {
            shrunk.add(kinds.get(i).getKey());
            // A search finishes the trial in which its time ends.
            shrink(
                    kinds.get(i).getKey(),
                    kinds.get(i).getValue(),
                    left.get().minus(TRIAL_OVERHEAD).dividedBy(kinds.size() - i));
        }
    }

    /** Searches for the smallest run that fails in the same way. */
    private void shrink(String id, CampaignRun run, Duration share) {
        if (share.compareTo(MIN_SHRINK_TIME) < 0) {
            progress.accept("not enough time left to shrink " + run.directory() + "; run schism shrink on it later");
            return;
        }
        try {
            CampaignTarget target = Rerun.of(run)
                    .flatMap(rerun -> rerun.targetAmong(targets))
                    .orElseThrow(() -> new IllegalArgumentException("it is not a run of this matrix"));
            Path directory = campaignDirectory
                    .path()
                    .resolve(run.trustedDirectory()
                            .orElseThrow(() -> new IllegalArgumentException("it is outside the campaign's runs")));
            RecordedIncident incident = new RecordedIncident(plugins, RunStore.open(directory), Optional.of(id));
            if (!target.options().find(TestKey.SYSTEM).equals(Optional.of(incident.system()))) {
                throw new IllegalArgumentException("its run.json is of another system");
            }
            // The run's files may come from another machine, so only the matrix names programs and hosts.
            RunShrinker shrink = new RunShrinker(
                    incident,
                    directory,
                    new Replayer.Options(
                            plugins,
                            schism,
                            target.replayOverrides().without(TestKey.BINARY),
                            RunShrinker.trialsIn(directory)),
                    target.options().find(TestKey.BINARY),
                    share,
                    line -> progress.accept("        " + line));
            shrinking = Optional.of(shrink);
            if (!time.stopped()) {
                shrink.run().lines().forEach(line -> progress.accept("        " + line));
            }
        } catch (EnvironmentException | RunStoreException | IllegalArgumentException e) {
            progress.accept("cannot shrink " + run.directory() + ": " + e.getMessage());
        } finally {
            shrinking = Optional.empty();
        }
    }
}
