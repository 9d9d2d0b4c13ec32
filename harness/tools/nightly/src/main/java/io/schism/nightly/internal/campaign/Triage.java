package io.schism.nightly.internal.campaign;

import io.schism.api.bugs.KnownBugs;
import io.schism.api.environment.EnvironmentException;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.report.Attribution;
import io.schism.nightly.internal.report.Attribution.Origin;
import io.schism.nightly.internal.report.CampaignDirectory;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.report.CampaignRun;
import io.schism.nightly.internal.report.Gate;
import io.schism.results.Decision;
import io.schism.results.RunInfo;
import io.schism.results.spec.KnownBug;
import io.schism.results.spec.TestKey;
import io.schism.results.spec.TestSpec;
import io.schism.results.spi.store.Json;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Compares the real-time failures of a campaign with their reference builds, and shrinks the new ones within a share of
 * its budget. Only {@link #stop} is thread-safe.
 */
final class Triage {
    /** Once there is a new kind of failure, {@code budget / SHRINK_BUDGET_DIVISOR} is reserved for shrinking. */
    private static final int SHRINK_BUDGET_DIVISOR = 4;
    /** The minimum time needed to reproduce a failure with a smaller plan. */
    private static final Duration MIN_SHRINK_TIME = Duration.ofSeconds(30);

    /** The time that a trial may take besides its load. */
    private static final Duration TRIAL_OVERHEAD = Duration.ofSeconds(15);

    /** How long after the end of the budget a trial may start, if a failure would otherwise stay undecided. */
    private static final Duration OVERTIME = Duration.ofMinutes(2);

    /** The runs with one failure that are compared before it is left undecided. */
    private static final int MAX_COMPARISONS = 3;

    /** The reproducers of entries may take {@code budget / CANARY_BUDGET_DIVISOR}. */
    private static final int CANARY_BUDGET_DIVISOR = 5;

    private final Plugins plugins;
    private final BugCatalog catalog;
    private final EntryCanaries canaries;
    private final List<String> schism;
    private final List<CampaignTarget> targets;
    private final CampaignDirectory campaignDirectory;
    private final TimeBudget time;
    private final Consumer<String> progress;
    /** The fingerprints of the failures that this process has tried to shrink. */
    private final Set<String> shrunk = new HashSet<>();

    private Runnable beforeComparison = () -> {};
    private volatile Runnable stopTrials = () -> {};

    Triage(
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
        this.catalog = BugCatalog.of(plugins);
        this.canaries = new EntryCanaries(
                time.total().dividedBy(CANARY_BUDGET_DIVISOR),
                () -> time.hasTimeForRun(Duration.ZERO),
                line -> progress.accept("        " + line));
    }

    /** Sets what to do before the trials of a failure, during which the campaign may be killed. */
    void beforeComparison(Runnable action) {
        beforeComparison = action;
    }

    /** Stops the current search, if there is one. */
    void stop() {
        stopTrials.run();
        canaries.stop();
    }

    /**
     * Returns the failures at which a run on a target need not stop: those that the user accepts, and those that its
     * reference is known to have.
     */
    Baseline tolerated(CampaignTarget target, Baseline accepted) {
        return accepted.plus(bugsOfReference(target).entries())
                .plus(attributions(target.name())
                        .filter(Attribution::old)
                        .map(found -> KnownBug.of(found.id(), "the reference has it too"))
                        .toList());
    }

    private Baseline bugsOfReference(CampaignTarget target) {
        return target.builds().released() ? new Baseline(catalog.baseline()) : Baseline.EMPTY;
    }

    private Stream<Attribution> attributions(String target) {
        return campaignDirectory.runs().stream()
                .filter(run -> run.target().equals(target))
                .flatMap(run -> run.attributions().stream());
    }

    /** Returns what is known without trials about the violations of a real-time run that the gate rejects. */
    List<Attribution> presume(CampaignRun run, CampaignTarget target, Gate gate) {
        List<String> known = new Gate(bugsOfReference(target), gate.today(), 0)
                .decide(run).stream().filter(Decision::passes).map(Decision::id).toList();
        List<Attribution> presumed = new ArrayList<>();
        for (Decision decision : gate.decide(run)) {
            if (decision.passes()
                    || decision.failure().exceedsLimit()
                    || !target.builds().hasReference()) {
                continue;
            }
            if (known.contains(decision.id())) {
                presumed.add(new Attribution(decision.id(), Origin.OLD, "a known bug of the release"));
            } else if (target.unchanged()) {
                presumed.add(new Attribution(decision.id(), Origin.OLD, "nothing is changed"));
            } else if (!run.canary()) {
                presumed.add(new Attribution(decision.id(), Origin.PENDING, "not tried on the reference"));
            }
        }
        return presumed;
    }

    /**
     * Tries the failures on their references that have not been, including those from before an interruption, and verifies
     * the entries that accept the others.
     */
    void comparePending(Gate gate) {
        for (CampaignRun run : campaignDirectory.runs()) {
            for (Decision decision : gate.decide(run)) {
                if (decision.passes()) {
                    lapse(run, decision.id(), gate.baseline())
                            .ifPresent(lapsed -> campaignDirectory.attribute(run, lapsed));
                } else if (!time.stopped() && needsTrials(run, decision.id())) {
                    beforeComparison.run();
                    Attribution found = compare(run, decision, gate);
                    campaignDirectory.attribute(run, found);
                    progress.accept("        " + found.id() + " is "
                            + found.origin().name().toLowerCase(Locale.ROOT) + ": " + found.evidence());
                }
            }
        }
    }

    /** Returns the attribution of an accepted failure whose entry has a reproducer that passes. */
    private Optional<Attribution> lapse(CampaignRun run, String id, Baseline baseline) {
        CampaignTarget target = CampaignTarget.named(run.target(), targets).orElse(null);
        if (target == null || run.number() <= 0 || run.exploration() || time.stopped()) {
            return Optional.empty();
        }
        Optional<KnownBug> own = baseline.find(id)
                .filter(entry -> !entry.builtin() && entry.reproducer().isPresent());
        // The settings of a target could keep a shipped reproducer from showing a bug that the build has.
        TestSpec overrides = own.isPresent()
                ? target.replayOverrides()
                : target.replayOverrides().without(TestKey.SET);
        Replayer.Options options = new Replayer.Options(
                plugins, schism, overrides, campaignDirectory.path().resolve("reproducers"));
        return own.or(() -> catalog.find(id).filter(bug -> !bug.documented() && isCustomBuild(run)))
                .flatMap(bug -> canaries.lapse(
                        target.name(),
                        bug.with("system", target.options().get(TestKey.SYSTEM)),
                        own.isEmpty(),
                        options));
    }

    /** An unmodified release keeps the bugs that are listed for its version. */
    private boolean isCustomBuild(CampaignRun run) {
        return run.trustedDirectory()
                .flatMap(directory -> Json.readFile(
                        campaignDirectory.path().resolve(directory).resolve("run.json"), RunInfo.class))
                .filter(info -> !KnownBugs.RELEASE.equals(info.versions().get(KnownBugs.BUILD)))
                .isPresent();
    }

    private boolean needsTrials(CampaignRun run, String id) {
        if (run.attribution(id).filter(Attribution::undecided).isEmpty()) {
            return false;
        }
        // Read again, because a comparison of an earlier run may have decided this one.
        boolean pending = campaignDirectory.runs().stream()
                .filter(current ->
                        current.number() == run.number() && current.started().equals(run.started()))
                .flatMap(current -> current.attribution(id).stream())
                .anyMatch(own -> own.origin() == Origin.PENDING);
        return pending
                && attributions(run.target())
                                .filter(found -> found.id().equals(id) && found.origin() == Origin.UNDECIDED)
                                .count()
                        < MAX_COMPARISONS;
    }

    private Attribution compare(CampaignRun run, Decision decision, Gate gate) {
        progress.accept("        replaying it on both builds, to see whether " + decision.id() + " is new");
        try {
            Subject subject = open(run, decision.id());
            Baseline tolerated = tolerated(subject.target, gate.baseline());
            List<String> sources = BaselineFile.export(tolerated, campaignDirectory).stream()
                    .skip(1)
                    .toList();
            Replayer.Options options = new Replayer.Options(
                    plugins,
                    schism,
                    subject.overrides(),
                    tolerated,
                    sources,
                    subject.directory.resolve("trials"),
                    List.of());
            ReferenceTrials trials = new ReferenceTrials(
                    subject.incident,
                    decision.failure(),
                    subject.target,
                    options,
                    line -> progress.accept("          " + line));
            stopTrials = trials::stop;
            return trials.decide(
                    () -> time.hasTimeForRun(Duration.ZERO),
                    () -> !time.stopped() && time.spent().compareTo(time.total().plus(OVERTIME)) < 0);
        } catch (EnvironmentException | RunStoreException | UsageException e) {
            return new Attribution(
                    decision.id(), Origin.UNDECIDED, "it could not be tried on the reference: " + e.getMessage());
        }
    }

    /** A failing run that is to be played again. */
    private record Subject(CampaignRun run, CampaignTarget target, Path directory, RecordedIncident incident) {
        /** The run's files may come from another machine, so only the matrix names programs and hosts. */
        TestSpec overrides() {
            Map<String, String> settings = new TreeMap<>(target.options().get(TestKey.SET));
            if (run.regression()) {
                // The settings of its file took precedence over the others.
                settings.keySet().retainAll(run.test().get(TestKey.SET).keySet());
            }
            return target.replayOverrides().without(TestKey.BINARY, TestKey.SET).withSettings(settings);
        }
    }

    private Subject open(CampaignRun run, String id) {
        Optional<CampaignTarget> offered = run.regression()
                ? CampaignTarget.named(run.target(), targets)
                : Rerun.of(run).flatMap(rerun -> rerun.targetAmong(targets));
        CampaignTarget target = offered.orElseThrow(() -> new UsageException("it is not a run of this matrix"));
        Path directory = campaignDirectory
                .path()
                .resolve(run.trustedDirectory()
                        .orElseThrow(() -> new UsageException("it is outside the campaign's runs")));
        RecordedIncident incident = new RecordedIncident(plugins, RunStore.open(directory), Optional.of(id));
        if (!target.options().find(TestKey.SYSTEM).equals(Optional.of(incident.system()))) {
            throw new UsageException("its run.json is of another system");
        }
        return new Subject(run, target, directory, incident);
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
            Subject subject = open(run, id);

            RunShrinker shrink = new RunShrinker(
                    subject.incident,
                    subject.directory,
                    new Replayer.Options(plugins, schism, subject.overrides(), RunShrinker.trialsIn(subject.directory)),
                    subject.target.options().find(TestKey.BINARY),
                    share,
                    line -> progress.accept("        " + line));
            stopTrials = shrink::stop;
            if (!time.stopped()) {
                shrink.run().lines().forEach(line -> progress.accept("        " + line));
            }
        } catch (EnvironmentException | RunStoreException | UsageException e) {
            progress.accept("cannot shrink " + run.directory() + ": " + e.getMessage());
        }
    }
}
