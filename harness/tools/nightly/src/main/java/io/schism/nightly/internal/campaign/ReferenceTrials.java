package io.schism.nightly.internal.campaign;

import io.schism.checkers.Verdict;
import io.schism.checkers.spi.Formats;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nightly.internal.report.Attribution;
import io.schism.nightly.internal.report.Attribution.Origin;
import io.schism.results.Assessment;
import io.schism.results.Failure;
import io.schism.results.spec.TestKey;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Decides whether a real-time failure is old or new, by playing its run alternately on the reference and on the tested
 * build. It is old as soon as the reference has it, and new if only the tested build repeats it. Only {@link #stop} is
 * thread-safe.
 */
final class ReferenceTrials {
    private static final int MAX_ROUNDS = 5;

    /** The repeats and passes that end the trials early. Between equal builds, three of each are rare. */
    private static final int CLEAR_ROUNDS = 3;

    private final RecordedIncident incident;
    private final Failure failure;
    private final BugCatalog catalog;
    private final CampaignTarget target;
    private final Replayer.Recording onTested;
    private final Replayer.Recording onReference;
    private final Consumer<String> progress;
    private volatile boolean stopped;

    /**
     * Prepares the trials of a failure.
     *
     * @param options the options of a replay on the tested build
     * @throws IllegalArgumentException if the recording is damaged or could name a program
     */
    ReferenceTrials(
            RecordedIncident incident,
            Failure failure,
            CampaignTarget target,
            Replayer.Options options,
            Consumer<String> progress) {
        RunReproducer recorded = incident.whole();
        recorded.validate(options);
        Map<String, String> defaults = new HashMap<>(recorded.test().get(TestKey.SET));
        defaults.keySet().removeAll(options.settings().keySet());
        this.incident = incident;
        this.failure = failure;
        this.catalog = BugCatalog.of(options.plugins());
        this.target = target;
        this.onTested = new RunReplay(recorded, options);
        this.onReference = new RunReplay(
                new RunReproducer(recorded.test().with(TestKey.SET, defaults).with(TestKey.NEEDS, List.of())),
                options.withOverrides(options.overrides().without(TestKey.SET)));
        this.progress = progress;
    }

    /**
     * Plays the trials.
     *
     * @param inBudget whether there is time for another trial
     * @param inOvertime whether there is time for one without which the failure would stay undecided
     * @throws IllegalArgumentException if a build rejects the test
     */
    Attribution decide(BooleanSupplier inBudget, BooleanSupplier inOvertime) {
        PinnedBuilds builds = target.builds();
        int passes = 0;
        int repeats = 0;
        int replays = 0;
        for (int turn = 0; turn < 2 * MAX_ROUNDS && Math.min(passes, repeats) < CLEAR_ROUNDS && !stopped; turn++) {
            boolean referencesTurn = turn % 2 == 0;
            boolean needed = (referencesTurn ? passes : repeats) == 0;
            if (!(needed ? inOvertime : inBudget).getAsBoolean()) {
                continue;
            }
            if (referencesTurn) {
                Replayer.Finding finding =
                        play("reference", onReference, Optional.of(builds.against()), builds.reference());
                if (finding == Replayer.Finding.FAILED) {
                    return new Attribution(
                            incident.id(),
                            Origin.OLD,
                            "the reference had it in 1 of " + Formats.count(passes + 1L, "replay"));
                }
                passes += finding == Replayer.Finding.PASSED ? 1 : 0;
            } else {
                Replayer.Finding finding =
                        play("this build", onTested, target.options().find(TestKey.BINARY), builds.tested());
                repeats += finding == Replayer.Finding.FAILED ? 1 : 0;
                replays += finding == Replayer.Finding.INCONCLUSIVE ? 0 : 1;
            }
        }
        Origin undecided = stopped ? Origin.PENDING : Origin.UNDECIDED;
        return new Attribution(
                incident.id(),
                passes > 0 && repeats > 0 ? Origin.NEW : undecided,
                "this build had it in " + repeats + " of " + Formats.count(replays, "replay") + ", and the reference, "
                        + builds.reference().description() + ", in 0 of " + passes);
    }

    /** Ends the current trial, and starts no other. */
    void stop() {
        stopped = true;
        onTested.stop();
        onReference.stop();
    }

    private Replayer.Finding play(
            String label, Replayer.Recording recording, Optional<String> binary, PinnedBuilds.Build build) {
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
        return complete && !similar && !run.failedFast() && !stopped
                ? Replayer.Finding.PASSED
                : Replayer.Finding.INCONCLUSIVE;
    }

    /** Some entries are too broad for a custom build. What they explain in a release is what the tested build shows. */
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
                        .filter(info -> catalog.explainsOnlyInRelease(bug, anomaly, info))
                        .isPresent());
    }
}
