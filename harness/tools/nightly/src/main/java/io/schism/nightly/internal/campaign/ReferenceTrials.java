package io.schism.nightly.internal.campaign;

import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.run.Tally;
import io.schism.core.spi.run.TrialSeries;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nightly.internal.campaign.RecordedIncident.Selection;
import io.schism.nightly.internal.report.Attribution;
import io.schism.nightly.internal.report.Attribution.Origin;
import io.schism.results.Assessment;
import io.schism.results.Failure;
import io.schism.results.spec.TestKey;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides whether a real-time failure is old or new, by playing the same faults alternately on the tested build and on the
 * reference. It is old as soon as the reference has it, and new if only the tested build repeats it. Until that build
 * does, a short excerpt of the run takes turns with all of it. Only {@link #stop} is thread-safe.
 */
final class ReferenceTrials {
    private static final int MAX_ROUNDS = 5;

    /** The repeats and passes that end the trials early. Between equal builds, three of each are rare. */
    private static final int CLEAR_ROUNDS = 3;

    private static final int RECENT_FAULTS = 4;

    /** An excerpt below this length repeats its faults, which costs less than another cluster. */
    private static final Duration SHORT_EXCERPT = Duration.ofSeconds(15);

    private final RecordedIncident incident;
    private final Failure failure;
    private final BugCatalog catalog;
    private final CampaignTarget target;
    private final Replayer.Options options;
    private final Consumer<String> progress;
    private volatile Optional<RunReplay> playing = Optional.empty();
    private volatile boolean stopped;

    /** The trials of one plan on both builds. */
    private record Pair(TrialSeries<Replayer.Finding> tested, TrialSeries<Replayer.Finding> reference) {
        int repeats() {
            return tested.tally().failed();
        }

        int passes() {
            return reference.tally().passed();
        }
    }

    /**
     * Prepares the trials of a failure.
     *
     * @param options the options of a replay on the tested build
     * @throws UsageException if the recording is damaged or could name a program
     */
    ReferenceTrials(
            RecordedIncident incident,
            Failure failure,
            CampaignTarget target,
            Replayer.Options options,
            Consumer<String> progress) {
        incident.whole().validate(options);
        this.incident = incident;
        this.failure = failure;
        this.catalog = BugCatalog.of(options.plugins());
        this.target = target;
        this.options = options;
        this.progress = progress;
    }

    /**
     * Plays the trials.
     *
     * @param inBudget whether there is time for another trial
     * @param inOvertime whether there is time for one without which the failure would stay undecided
     * @throws UsageException if a build rejects the test
     */
    Attribution decide(BooleanSupplier inBudget, BooleanSupplier inOvertime) {
        Selection whole = Selection.of(incident.faultsBeforeViolation());
        List<Pair> plans = List.of(pair(excerpt(whole)), pair(whole));
        Pair pair = plans.get(0);
        for (int round = 0; round < MAX_ROUNDS && Math.min(pair.repeats(), pair.passes()) < CLEAR_ROUNDS; round++) {
            if (pair.repeats() == 0) {
                pair = plans.get(round % plans.size());
            }
            if (!stopped && (pair.repeats() == 0 ? inOvertime : inBudget).getAsBoolean()) {
                pair.tested.playOnce();
            }
            // A repeat is worth nothing without a trial of the reference, so the first one follows whatever the time.
            boolean needed = pair.repeats() > 0
                    && pair.passes() == 0
                    && (pair.reference.trials().isEmpty() || inOvertime.getAsBoolean());
            if (!stopped && (needed || inBudget.getAsBoolean())) {
                pair.reference.playOnce();
            }
            if (pair.reference.tally().failed() > 0) {
                return attribution(Origin.OLD, plans);
            }
        }
        if (pair.repeats() > 0 && pair.passes() > 0) {
            return attribution(Origin.NEW, plans);
        }
        return attribution(stopped ? Origin.PENDING : Origin.UNDECIDED, plans);
    }

    /** Ends the current trial, and starts no other. */
    void stop() {
        stopped = true;
        playing.ifPresent(RunReplay::stop);
    }

    /** Returns the last faults before the violation. */
    private Selection excerpt(Selection whole) {
        List<InjectedFault> main =
                whole.faults().stream().filter(fault -> !fault.background()).toList();
        Selection recent = whole.withFaults(main.subList(Math.max(0, main.size() - RECENT_FAULTS), main.size()));
        return incident.part(recent).timeLimit().compareTo(SHORT_EXCERPT) < 0 ? recent.withRounds(2) : recent;
    }

    private Pair pair(Selection selection) {
        RunReproducer recorded = incident.part(selection);
        Map<String, String> defaults = new HashMap<>(recorded.test().get(TestKey.SET));
        defaults.keySet().removeAll(options.settings().keySet());
        RunReplay withoutSettings = new RunReplay(
                new RunReproducer(recorded.test().with(TestKey.SET, defaults)),
                options.withOverrides(options.overrides().without(TestKey.SET)));
        PinnedBuilds builds = target.builds();
        return new Pair(
                series(() -> play(
                        "this build",
                        new RunReplay(recorded, options),
                        target.options().find(TestKey.BINARY),
                        builds.tested())),
                series(() -> play("reference", withoutSettings, Optional.of(builds.against()), builds.reference())));
    }

    private static TrialSeries<Replayer.Finding> series(Supplier<Replayer.Finding> trial) {
        return new TrialSeries<>(number -> Optional.of(trial.get()), finding -> finding, MAX_ROUNDS);
    }

    private Attribution attribution(Origin origin, List<Pair> plans) {
        return new Attribution(
                incident.id(),
                origin,
                "this build had it in " + rate(plans, Pair::tested) + " replays, and the reference in "
                        + rate(plans, Pair::reference));
    }

    private static String rate(List<Pair> plans, Function<Pair, TrialSeries<Replayer.Finding>> build) {
        Tally all = Tally.NONE;
        for (Pair plan : plans) {
            for (Replayer.Finding finding : build.apply(plan).trials()) {
                all = all.plus(finding);
            }
        }
        return all.failed() + " of " + all.conclusive();
    }

    private Replayer.Finding play(
            String label, RunReplay recording, Optional<String> binary, PinnedBuilds.Build build) {
        playing = Optional.of(recording);
        Replayer.Trial trial = recording.play(binary);
        Optional<RunDirectory> stored = trial.directory().map(RunStore::open);
        stored.ifPresent(build::requireUsedBy);
        Replayer.Finding finding = stored.map(this::findingOf).orElse(Replayer.Finding.INCONCLUSIVE);
        progress.accept(label + ": " + finding.name().toLowerCase(Locale.ROOT)
                + (finding == Replayer.Finding.INCONCLUSIVE ? " (" + trial.reason() + ")" : ""));
        return finding;
    }

    /**
     * Compares ids, so that a known bug with the same symptom does not stand in for the failure. A run that differs from
     * the recording still counts, because both builds have the same chance of that.
     */
    private Replayer.Finding findingOf(RunDirectory run) {
        List<Failure> failures = run.readFailures();
        if (failures.stream()
                        .anyMatch(found -> Fingerprint.of(target.name(), found).equals(incident.id()))
                || hasItAsBugOfRelease(run, failures)) {
            return Replayer.Finding.FAILED;
        }
        boolean similar = failures.stream()
                .anyMatch(found ->
                        found.bug().isEmpty() && Fingerprint.guarantee(found).equals(Fingerprint.guarantee(failure)));
        boolean complete = run.readVerdict()
                .filter(result -> Assessment.of(result).completeness().verdict() == Verdict.VALID)
                .isPresent();
        return complete && !similar && !run.failedFast() ? Replayer.Finding.PASSED : Replayer.Finding.INCONCLUSIVE;
    }

    /** Returns whether a run has the same anomaly under the id of a known bug that matches only in a release. */
    private boolean hasItAsBugOfRelease(RunDirectory run, List<Failure> failures) {
        String anomaly = failure.anomaly().id();
        Stream<String> excused = run
                .readVerdict()
                .flatMap(result -> result.find(ProtocolReport.NAME))
                .flatMap(result -> result.details(ProtocolReport.class))
                .stream()
                .flatMap(report -> report.findings().stream())
                .filter(finding -> finding.rule().equals(anomaly))
                .flatMap(finding -> finding.knownBug().stream());
        Stream<String> attributed = failures.stream()
                .filter(found -> found.anomaly().equals(failure.anomaly()))
                .map(Failure::bug);
        return Stream.concat(excused, attributed)
                .anyMatch(bug -> run.readInfo()
                        .filter(info -> catalog.explainsOnlyInRelease(bug, anomaly, incident.details(), info))
                        .isPresent());
    }
}
