package io.schism.nightly.internal.triage;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.bugs.KnownBugs;
import io.schism.base.InputException;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.core.spi.verdict.StatusRule;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.assess.TargetChange;
import io.schism.nightly.internal.baseline.BaselineFile;
import io.schism.nightly.internal.baseline.BugCatalog;
import io.schism.nightly.internal.budget.DiskBudget;
import io.schism.nightly.internal.budget.TimeBudget;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.plan.PinnedBuilds;
import io.schism.nightly.internal.plan.PlanOptions;
import io.schism.nightly.internal.plan.Rerun;
import io.schism.nightly.internal.process.Runner;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gathers the evidence on the failures of a campaign: from the reference if the build is changed, and else from trials
 * with fewer settings. Only {@link #stop} is thread-safe.
 */
public final class Triage {

    private final Plugins plugins;
    private final BugCatalog catalog;
    private final EntryLapses lapses;
    private final List<String> schism;
    private final Function<Path, Runner> runners;
    private final List<CampaignTarget> targets;
    private final CampaignDirectory campaignDirectory;
    private final TimeBudget time;
    private final DiskBudget disk;
    private final Consumer<String> progress;

    private final Map<String, ReferenceBuild> references = new HashMap<>();
    private final List<CampaignRun> examined = new ArrayList<>();
    private final List<ReferenceTrials> trials = new ArrayList<>();

    private final RunReports reports;
    private final SettingTriage settings;

    /** The distance between the ordinals of this shard's comparisons, by which all shards share one error bound. */
    private final int ordinalStep;

    /** The same for searches, some of which run at once. */
    private final int searchOrdinalStep;

    /** The ordinal of the last comparison that the campaign has begun, even if that was before an interruption. */
    private int ordinal;

    private Runnable beforeComparison = () -> {};
    private Runnable vacate = () -> {};
    private volatile Runnable stopTrials = () -> {};

    public Triage(
            Plugins plugins,
            List<String> schism,
            Function<Path, Runner> runners,
            List<CampaignTarget> targets,
            CampaignDirectory campaignDirectory,
            PlanOptions plan,
            TimeBudget time,
            DiskBudget disk,
            Consumer<String> progress) {
        this.plugins = plugins;
        this.schism = List.copyOf(schism);
        this.campaignDirectory = campaignDirectory;
        this.targets = List.copyOf(targets);
        this.time = time;
        this.disk = disk;
        this.runners = runners;
        this.reports = new RunReports(plugins, campaignDirectory, progress);
        this.ordinalStep = StatusRule.ordinalStep(plan.shards());
        this.searchOrdinalStep =
                StatusRule.ordinalStep(plan.shards() * plan.capacity().jobs().realTime());
        this.ordinal = campaignDirectory.runs().stream()
                .filter(run -> !run.exploration())
                .flatMap(run -> run.failures().stream())
                .mapToInt(failure ->
                        failure.comparison() instanceof ReferenceEvidence.Sampled sampled && sampled.played() > 0
                                ? sampled.ordinal()
                                : 0)
                .max()
                .orElse(0);
        this.progress = progress;
        this.catalog = BugCatalog.of(plugins);
        this.settings = new SettingTriage(plugins, catalog, this.targets, campaignDirectory, progress);
        this.lapses = new EntryLapses(
                plugins,
                this.schism,
                this.targets,
                campaignDirectory,
                time,
                () -> holdsAlone(() -> time.hasTimeForRun(Duration.ZERO)),
                progress);
    }

    /** Sets what to do before the trials of a failure, during which the campaign may be killed. */
    public void beforeComparison(Runnable action) {
        beforeComparison = action;
    }

    /** Sets how to get the machine for a trial. The action may record further runs. */
    public void beforeTrial(Runnable action) {
        vacate = action;
    }

    /** Returns whether a condition holds now, and again once the other runs have ended. */
    private boolean holdsAlone(BooleanSupplier condition) {
        if (!condition.getAsBoolean()) {
            return false;
        }
        vacate.run();
        return condition.getAsBoolean();
    }

    /** Stops the current replay, if there is one. */
    public void stop() {
        stopTrials.run();
        lapses.stop();
    }

    /**
     * Returns the failures at which a run on a target need not stop: those that the user accepts, and those that its
     * reference has had. The latter are still compared after the run.
     */
    public Baseline tolerated(CampaignTarget target, Baseline accepted) {
        return referenceOf(target)
                .tolerating(accepted)
                .plus(campaignDirectory.runs().stream()
                        .filter(run -> target.comparesBuilds() && run.target().equals(target.name()))
                        .flatMap(run -> run.failures().stream())
                        .filter(failure -> StatusRule.of(failure.comparison()) == Status.OLD)
                        .map(failure -> KnownBug.of(Fingerprint.of(target.name(), failure), "the reference has it too"))
                        .toList());
    }

    private ReferenceBuild referenceOf(CampaignTarget target) {
        return references.computeIfAbsent(target.name(), name -> new ReferenceBuild(target, catalog));
    }

    /** Returns a real-time run with what is known without trials about its violations. */
    public CampaignRun presume(CampaignRun run, CampaignTarget target, Gate gate) {
        List<String> known = new Gate(referenceOf(target).knownBugs(), gate.today(), 0)
                .decide(run).stream().filter(Finding::passes).map(Finding::id).toList();
        CampaignRun presumed = run;
        for (Finding decision : gate.decide(run)) {
            if (decision.failure().exceedsLimit()) {
                continue;
            }
            if (decision.failure().cause() == Cause.Rule.DATA_NOT_KEPT) {
                // A deployment that does not keep its data is at fault, whatever the reference does on it.
                Optional<RunDirectory> stored = run.trustedDirectory()
                        .map(campaignDirectory.path()::resolve)
                        .map(RunStore::open);
                presumed = presumed.withComparison(
                        decision.failures(), settings.clusterOf(target).notKept(stored));
            } else if (known.contains(decision.id())) {
                presumed = presumed.withComparison(decision.failures(), new ReferenceEvidence.KnownInReference());
            } else if (!target.comparesBuilds()) {
                presumed = presumed.withComparison(
                        decision.failures(), settings.clusterOf(target).presume(run, decision));
            } else if (!decision.passes()
                    && (!run.rehearsal() || !decision.failure().bug().isEmpty())) {
                // A rehearsal runs both builds, so it gets no trials. Those of other runs can decide a known bug.
                presumed = presumed.withComparison(decision.failures(), ReferenceEvidence.Sampled.PENDING);
            }
        }
        return presumed;
    }

    /** Returns a search with the failures that count although it has only listed them. It compares builds itself. */
    public CampaignRun presumeSearch(CampaignRun search, CampaignTarget target) {
        return target.comparesBuilds() ? search : settings.clusterOf(target).presumeSearch(search);
    }

    /** Returns a run that is about to be recorded as the evidence of the whole campaign decides it. */
    public CampaignRun decide(CampaignRun run, Gate gate) {
        return CampaignFindings.knownTo(campaignDirectory, gate)
                .plus(CampaignFindings.of(List.of(run), gate))
                .appliedTo(settings.completed(run), gate);
    }

    /** Applies the evidence of the whole campaign to all recorded runs. */
    private void settle(Gate gate) {
        CampaignFindings findings = CampaignFindings.knownTo(campaignDirectory, gate);
        for (CampaignRun run : campaignDirectory.runs()) {
            CampaignRun decided = findings.appliedTo(settings.completed(run), gate);
            if (!decided.equals(run)) {
                disk.retryIfFull(time, () -> campaignDirectory.update(decided));
                reports.reviseIfChanged(run, decided, gate);
            }
        }
        trials.forEach(series -> series.follow(gate.decide(recordOf(series::areOf))));
    }

    private CampaignRun recordOf(Predicate<CampaignRun> selected) {
        return campaignDirectory.runs().stream().filter(selected).findFirst().orElseThrow();
    }

    /**
     * Returns the factor for the ordinals of the next search. Only a search that may have had trials, of a failure
     * or of a difference, uses up its part of the error bound. The first part is left to real time.
     */
    public int nextSearchOrdinalStep() {
        long compared = campaignDirectory.runs().stream()
                .filter(run -> Stream.concat(run.oldFindings().stream(), run.undecidedFindings().stream())
                                .anyMatch(finding -> finding.lead().comparison() instanceof ReferenceEvidence.Sampled)
                        || TargetChange.storedBy(run, campaignDirectory.path())
                                .filter(change -> change.unconfirmedDifferences() > 0
                                        || !change.differences().isEmpty())
                                .isPresent())
                .count();
        return Math.toIntExact(compared + 2) * searchOrdinalStep;
    }

    /**
     * Starts the trials of the undecided failures that have none, including those from before an interruption, and
     * verifies the entries that accept the others.
     */
    public void comparePending(Gate gate) {
        settle(gate);
        for (CampaignRun recorded : campaignDirectory.runs()) {
            if (!time.stopped() && examined.stream().noneMatch(recorded::isSameAttempt)) {
                examined.add(recorded);
                // The trials of the runs before it may have decided its failures.
                CampaignRun run = verifyEntries(recordOf(recorded::isSameAttempt), gate);
                settings.examine(run, gate, new SettingReplays(gate));
                startTrials(run, gate)
                        .ifPresent(started -> play(
                                started,
                                () -> started.isPromising()
                                        && (started.leans() ? time.allowsDecisiveTrial() : time.allowsTrial()),
                                gate));
            }
        }
    }

    /**
     * Spends the rest of the budget on the failures that are still undecided, taking turns among their runs.
     *
     * @return whether any run has trials, whose results may have changed
     */
    public boolean continueUndecided(Gate gate) {
        settle(gate);
        // A new failure has decided the verdict, and needs the time for shrinking.
        BooleanSupplier worthwhile = () -> time.hasTimeForRun(Duration.ZERO)
                && campaignDirectory.runs().stream()
                        .flatMap(run -> gate.decide(run).stream())
                        .noneMatch(decision -> decision.status() == Status.NEW);
        do {
            for (ReferenceTrials open : List.copyOf(trials)) {
                int turnEnd = open.replays() + 2;
                play(open, () -> open.canContinue() && open.replays() < turnEnd && worthwhile.getAsBoolean(), gate);
            }
        } while (trials.stream().anyMatch(ReferenceTrials::canContinue) && worthwhile.getAsBoolean());
        return !trials.isEmpty();
    }

    /** Returns whether a run is a real-time test that another build can repeat. */
    public boolean isComparable(CampaignRun run) {
        return run.trustedDirectory().isPresent()
                && run.plannedTest()
                && !run.rehearsal()
                && CampaignTarget.named(run.target(), targets)
                        .filter(CampaignTarget::comparesBuilds)
                        .isPresent();
    }

    /**
     * Repeats an inconclusive, {@linkplain #isComparable comparable} run on the reference. Records and returns whether
     * it is inconclusive there for the same reasons.
     */
    public boolean isInconclusiveOnReference(CampaignRun run, Gate gate) {
        CampaignTarget target = CampaignTarget.named(run.target(), targets).orElseThrow();
        Path directory = campaignDirectory.path().resolve(run.trustedDirectory().orElseThrow());
        // The run's record may come from another machine, so only the matrix names programs and hosts.
        Optional<TestSpec> test = Rerun.of(run)
                .flatMap(rerun -> rerun.plan(plugins, targets))
                .map(planned -> planned.test()
                        .overriddenBy(run.request().test().only(Set.of(TestKey.TIME_LIMIT, TestKey.RATE)::contains)))
                .map(target::onReference);
        try {
            List<String> obstacles = run.doubts().obstacles();
            if (test.isEmpty() || obstacles.isEmpty() || !time.allowsTrial()) {
                return false;
            }
            int timeScale = RunStore.open(directory)
                    .readInfo()
                    .flatMap(info -> info.test().find(TestKey.TIME_SCALE))
                    .orElse(1);
            ReplayedRun replay = new Replays(target, directory, gate)
                    .play(
                            ReferenceBuild.without(
                                    target.changedSettings(), test.get().with(TestKey.TIME_SCALE, timeScale)),
                            target.builds().reference());
            referenceOf(target).add(replay);
            progress.accept("        on the reference, it is "
                    + replay.incomplete()
                            .map(reason -> "inconclusive: " + reason)
                            .orElse("conclusive"));
            boolean shared = !time.stopped() && replay.obstacles().containsAll(obstacles);
            if (shared) {
                campaignDirectory.update(run.withReferenceInconclusive());
            }
            return shared;
        } catch (EnvironmentException | RunStoreException | InputException e) {
            progress.accept("        it could not be tried on the reference: " + e.getMessage());
            return false;
        }
    }

    /** Rewrites the verdict and the report of a real-time run, so that they agree with the campaign. */
    public void reviseReport(CampaignRun run, Gate gate) {
        reports.revise(run, gate);
    }

    /** Returns the run without any entry whose reproducer passes. */
    private CampaignRun verifyEntries(CampaignRun recorded, Gate gate) {
        CampaignRun run = recorded;
        for (Finding decision : gate.decide(recorded)) {
            Optional<ReferenceEvidence> revised =
                    decision.passes() ? lapses.of(run, decision.id(), gate.baseline()) : Optional.empty();
            if (revised.isPresent()) {
                run = run.withComparison(decision.failures(), revised.get());
                campaignDirectory.update(run);
                reviseReport(run, gate);
            }
        }
        return run;
    }

    private boolean isRetryOf(String id, CampaignRun run) {
        return examined.stream()
                .anyMatch(earlier -> earlier.purpose().equals(run.purpose())
                        && !earlier.isSameAttempt(run)
                        && earlier.fingerprints().contains(id));
    }

    private Optional<ReferenceTrials> startTrials(CampaignRun run, Gate gate) {
        List<Finding> undecided = gate.decide(run).stream()
                .filter(decision -> decision.status() != Status.ACCEPTED
                        && decision.failure().comparison() instanceof ReferenceEvidence.Sampled evidence
                        && ReferenceTrials.needsTrials(decision.failure(), evidence))
                .filter(decision -> decision.status() == Status.UNDECIDED || !isRetryOf(decision.id(), run))
                .sorted(Comparator.comparingLong(
                        decision -> decision.failure().time().orElse(Long.MAX_VALUE)))
                .toList();
        if (undecided.isEmpty() || run.rehearsal() || !time.allowsTrial()) {
            return Optional.empty();
        }
        beforeComparison.run();
        progress.accept("        replaying it on both builds, to decide "
                + undecided.stream().map(Finding::id).collect(Collectors.joining(", ")));
        try {
            FailingRun subject = FailingRun.open(
                    plugins,
                    targets,
                    campaignDirectory,
                    run,
                    undecided.getLast().id());
            ReferenceTrials started = new ReferenceTrials(
                    run,
                    subject.incident(),
                    referenceOf(subject.target()),
                    replayOptions(subject),
                    new Replays(subject.target(), subject.directory(), gate));
            undecided.forEach(started::add);
            trials.add(started);
            return Optional.of(started);
        } catch (RunStoreException | InputException e) {
            progress.accept("        it cannot be replayed: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Plays replays while a condition holds, and stores the evidence after each. */
    private void play(ReferenceTrials series, BooleanSupplier condition, Gate gate) {
        CampaignRun before = recordOf(series::areOf);
        try {
            store(series, gate);
            while (holdsAlone(condition)) {
                series.playNext();
                store(series, gate);
            }
        } catch (EnvironmentException | RunStoreException | InputException e) {
            trials.remove(series);
            progress.accept("        it could not be tried on the reference: " + e.getMessage());
        }
        CampaignRun run = recordOf(series::areOf);
        if (!run.failures().equals(before.failures())) {
            reviseReport(run, gate);
            gate.decide(run).stream()
                    .filter(decision -> decision.failure().comparison() instanceof ReferenceEvidence.Sampled)
                    .forEach(decision -> progress.accept("        " + decision.id() + " is "
                            + decision.status().id() + ": " + decision.reason()));
        }
    }

    private void store(ReferenceTrials series, Gate gate) {
        campaignDirectory.update(series.applyTo(recordOf(series::areOf)));
        settle(gate);
    }

    private Replayer.Options replayOptions(FailingRun subject) {
        return new Replayer.Options(
                plugins, schism, subject.overrides(), subject.directory().resolve(CampaignDirectory.TRIALS));
    }

    /** Lends the machine, the budget and the records to trials with fewer settings. */
    private final class SettingReplays implements SettingTriage.Context {
        private final Gate gate;

        SettingReplays(Gate gate) {
            this.gate = gate;
        }

        @Override
        public Replayer.Options optionsFor(FailingRun subject) {
            return replayOptions(subject);
        }

        @Override
        public ReferenceTrials.Context replaysOf(FailingRun subject) {
            return new Replays(subject.target(), subject.directory(), gate);
        }

        @Override
        public boolean allowsTrial(boolean inOvertime) {
            return holdsAlone(() -> inOvertime ? time.allowsTrial() : time.hasTimeForRun(Duration.ZERO));
        }

        @Override
        public void update(CampaignRun run, UnaryOperator<CampaignRun> change) {
            disk.retryIfFull(time, () -> campaignDirectory.update(change.apply(recordOf(run::isSameAttempt))));
            settle(gate);
            reviseReport(recordOf(run::isSameAttempt), gate);
        }

        @Override
        public void announce(String line) {
            beforeComparison.run();
            progress.accept(line);
        }
    }

    /** Plays the replays of one run, and stores them in its directory. */
    private final class Replays implements ReferenceTrials.Context {
        private final CampaignTarget target;
        private final Path directory;
        private final Runner runner;
        private final Baseline covered;
        private final Baseline tolerated;
        private final LocalDate today;

        Replays(CampaignTarget target, Path run, Gate gate) {
            this.target = target;
            this.directory = run;
            this.runner = runners.apply(run.resolve(CampaignDirectory.TRIALS));
            this.covered = gate.baseline().plus(referenceOf(target).knownBugs().entries());
            this.tolerated = referenceOf(target).tolerating(gate.baseline());
            this.today = gate.today();
        }

        @Override
        public ReplayedRun play(TestSpec test, PinnedBuilds.Build build) {
            List<String> command = new ArrayList<>(List.of(CampaignRun.TEST));
            command.addAll(BaselineFile.export(tolerated, campaignDirectory));
            stopTrials = runner::stop;
            ReplayedRun replay = ReplayedRun.play(runner, command, test, build);
            // What a trial of the tested build finds counts against it, so a later trial cannot replace a lost one.
            if (replay.obstacles().contains(CampaignRun.LOST)
                    && build.equals(target.builds().tested())) {
                CampaignRun tried = recordOf(
                        run -> directory.equals(campaignDirectory.path().resolve(run.directory())));
                disk.retryIfFull(time, () -> campaignDirectory.update(tried.withLostResult()));
            }
            if (replay.incomplete().isEmpty() && uncovered(replay).isEmpty()) {
                replay.directory().ifPresent(disk::reduceToSummary);
            }
            return replay;
        }

        @Override
        public int nextOrdinal() {
            ordinal += ordinalStep;
            return ordinal;
        }

        @Override
        public List<Finding> uncovered(ReplayedRun replay) {
            Optional<RunDirectory> stored = replay.directory().map(RunStore::open);
            List<FaultPeriod> faults = stored.map(RunDirectory::readFaults).orElse(List.of());
            Optional<RunInfo> info = stored.flatMap(RunDirectory::readInfo);
            boolean release =
                    info.filter(run -> KnownBugs.isRelease(run.versions())).isPresent();
            TestTarget tested =
                    info.map(run -> TestTarget.of(target.name(), run)).orElse(TestTarget.ofHistory(target.name()));
            return covered.decide(tested, release, Baseline.verifiedLabels(faults), replay.failures(), today).stream()
                    .filter(decision ->
                            !decision.passes() && !decision.failure().exceedsLimit())
                    .toList();
        }

        @Override
        public List<CampaignRun> runs() {
            return campaignDirectory.runs();
        }

        @Override
        public void progress(String line) {
            progress.accept("          " + line);
        }
    }
}
