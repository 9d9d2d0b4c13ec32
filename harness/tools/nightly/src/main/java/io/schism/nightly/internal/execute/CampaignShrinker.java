package io.schism.nightly.internal.execute;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.InputException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.nightly.internal.budget.TimeBudget;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.process.MachineCapacity;
import io.schism.nightly.internal.replay.RunReproducer;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.shrink.RunShrinker;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Diagnoses;
import io.schism.nightly.internal.triage.CampaignFindings;
import io.schism.nightly.internal.triage.FailingRun;
import io.schism.results.spi.spec.Need;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.store.RunStoreException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Shrinks the new failures of a campaign within a share of its budget. Only {@link #stop} is thread-safe. */
final class CampaignShrinker {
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

    private MachineCapacity capacity = MachineCapacity.SINGLE;
    private Runnable vacate = () -> {};
    private volatile Runnable stopTrials = () -> {};

    CampaignShrinker(
            Plugins plugins,
            List<String> schism,
            List<CampaignTarget> targets,
            CampaignDirectory campaignDirectory,
            TimeBudget time,
            Consumer<String> progress) {
        this.plugins = plugins;
        this.schism = List.copyOf(schism);
        this.targets = List.copyOf(targets);
        this.campaignDirectory = campaignDirectory;
        this.time = time;
        this.progress = progress;
    }

    /** Sets how many trials may run at once, and how to wait for the other runs of the campaign. */
    void useMachine(MachineCapacity allowed, Runnable awaitOthers) {
        capacity = allowed;
        vacate = awaitOthers;
    }

    /** Stops the current search, if there is one. */
    void stop() {
        stopTrials.run();
    }

    /**
     * Shrinks each new kind of failure once, when only the time reserved for shrinking remains. Time that shrinking
     * does not use goes to more runs.
     */
    void shrinkNewFailures(CampaignReport report) {
        if (onlyReserveIsLeft()) {
            shrinkWithin(time::left, report);
        }
    }

    /** Shrinks the new failures of a campaign whose plan has ended before its budget, within the reserved time. */
    void shrinkRemainingFailures(CampaignReport report) {
        Duration unused = time.left().compareTo(reserve()) > 0 ? time.left().minus(reserve()) : Duration.ZERO;
        shrinkWithin(() -> time.left().minus(unused), report);
    }

    /** Returns whether the last part of the budget has begun, in which undecided and new failures come first. */
    boolean onlyReserveIsLeft() {
        return !time.hasTimeForRun(reserve());
    }

    private Duration reserve() {
        return time.total().dividedBy(SHRINK_BUDGET_DIVISOR);
    }

    private void shrinkWithin(Supplier<Duration> left, CampaignReport report) {
        if (schism.isEmpty()) {
            return; // unlike a run, a trial cannot be simulated: it needs a command that starts Schism
        }
        CampaignFindings findings =
                CampaignFindings.knownTo(campaignDirectory, report.assessed().gate());
        List<Map.Entry<String, CampaignRun>> kinds = report.assessed().toShrink().entrySet().stream()
                .filter(kind -> !shrunk.contains(kind.getKey())
                        && !findings.isShrunkElsewhere(
                                kind.getKey(),
                                campaignDirectory.runs(),
                                report.assessed().gate()))
                .toList();
        for (int i = 0; i < kinds.size() && !time.stopped(); i++) {
            vacate.run();
            shrunk.add(kinds.get(i).getKey());
            // A search finishes the trial in which its time ends.
            shrink(
                    kinds.get(i).getKey(),
                    kinds.get(i).getValue(),
                    left.get().minus(TRIAL_OVERHEAD).dividedBy(kinds.size() - i));
        }
    }

    /** Replaces the faults that preceded a failure with those of its reproducer. Shrinking keeps the settings. */
    private void recordNeeds(String id, CampaignRun run, RunReproducer reproducer, boolean minimal) {
        List<Need> faults = reproducer.faults().stream()
                .map(step -> Need.of(plugins.faults()
                        .effects(step.fault().fault(), step.fault().variant())))
                .toList();
        campaignDirectory.runs().stream()
                .filter(run::isSameAttempt)
                .findFirst()
                .map(recorded -> Diagnoses.withNeeds(
                        recorded, id, before -> new Needs(faults, before.settings(), minimal && before.ownSettings())))
                .ifPresent(campaignDirectory::update);
    }

    /** Searches for the smallest run that fails in the same way. */
    private void shrink(String id, CampaignRun run, Duration share) {
        if (share.compareTo(MIN_SHRINK_TIME) < 0) {
            progress.accept("not enough time left to shrink " + run.directory()
                    + "; run schism shrink on it later, with the options of its replay command");
            return;
        }
        try {
            FailingRun subject = FailingRun.open(plugins, targets, campaignDirectory, run, id);

            RunShrinker shrink = new RunShrinker(
                    subject.incident(),
                    subject.directory(),
                    new Replayer.Options(
                            plugins, schism, subject.overrides(), RunShrinker.trialsIn(subject.directory())),
                    subject.target().options().find(TestKey.BINARY),
                    share,
                    line -> progress.accept("        " + line));
            shrink.useMachine(capacity);
            stopTrials = shrink::stop;
            if (!time.stopped()) {
                RunShrinker.Result result = shrink.run();
                result.lines().forEach(line -> progress.accept("        " + line));
                result.reproducer()
                        .ifPresent(
                                file -> recordNeeds(id, run, new RunReproducer(TestFile.read(file)), result.minimal()));
            }
        } catch (EnvironmentException | RunStoreException | InputException e) {
            progress.accept("cannot shrink " + run.directory() + ": " + e.getMessage());
        }
    }
}
