package io.schism.nightly.internal.triage;

import io.schism.base.spi.json.Json;
import io.schism.checkers.Anomaly;
import io.schism.checkers.UsageException;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.run.TrialSeries;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.core.spi.verdict.StatusRule;
import io.schism.nightly.internal.format.ResumeFiles;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.plan.PinnedBuilds;
import io.schism.nightly.internal.replay.InjectedFault;
import io.schism.nightly.internal.replay.RecordedIncident;
import io.schism.nightly.internal.replay.RecordedIncident.Selection;
import io.schism.nightly.internal.replay.RunReplay;
import io.schism.nightly.internal.replay.RunReproducer;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.triage.ReferenceBuild.Sought;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.StoredJson;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import io.schism.results.spi.verdict.Trials;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Gathers the evidence on the undecided failures of one real-time run, by playing its faults alternately on the tested
 * build and on the reference. Each replay counts for all of these failures. Not thread-safe.
 */
public final class ReferenceTrials {
    /** How often an excerpt is tried before the trials fall back to the whole run. */
    private static final int EXCERPT_PROBES = 2;

    private static final int RECENT_FAULTS = 4;

    /** An excerpt below this length repeats its faults, which costs less than another cluster. */
    private static final Duration SHORT_EXCERPT = Duration.ofSeconds(15);

    /** After this many replays, a rare failure waits for the end of the campaign, which goes on with its plan. */
    private static final int INITIAL_REPLAYS = 10;

    private static final int MAX_REPLAYS = 60;

    /** How often the tested build replays a run whose failure is old elsewhere, in case it is another bug. */
    static final int SPOT_CHECKS = 2;

    /** The replays in a row that may count for no failure before the trials give up. */
    private static final int MAX_INCONCLUSIVE = 4;

    /** What the trials need of their campaign. */
    interface Context {
        /** Plays a test on one of the builds. */
        ReplayedRun play(TestSpec test, PinnedBuilds.Build build);

        /** Returns the {@linkplain ReferenceEvidence.Sampled#ordinal ordinal} of a further comparison. */
        int nextOrdinal();

        /** Returns the failures of a replay that neither the baseline nor a known bug of a release covers. */
        List<Finding> uncovered(ReplayedRun replay);

        /** Returns the runs of the campaign so far. */
        List<CampaignRun> runs();

        /** Reports a line of progress. */
        void progress(String line);
    }

    /** Which faults the trials play. It is stored, because trials of different faults must not be added up. */
    public record Choice(boolean excerpt) {
        public static final String FILE = "choice.json";
        static final StoredFormat<Choice> FORMAT =
                ResumeFiles.Choice.FORMAT.as(it -> new Choice(it.excerpt()), it -> new ResumeFiles.Choice(it.excerpt));
    }

    /** One failure and its trials so far. */
    private static final class Suspect {
        final Sought sought;
        final List<Failure> failures;
        ReferenceEvidence.Sampled evidence;

        Suspect(Sought sought, List<Failure> failures, ReferenceEvidence.Sampled evidence) {
            this.sought = sought;
            this.failures = failures;
            this.evidence = evidence;
        }

        /** Returns whether the reference has the failure, or the tested build repeats it in a third of its trials. */
        boolean isConverging() {
            Trials build = evidence.build();
            return evidence.seenOnReference() || (build.failed() > 0 && 3 * build.failed() >= build.played());
        }
    }

    private final CampaignRun run;
    private final RecordedIncident incident;
    private final ReferenceBuild reference;
    private final Replayer.Options options;
    private final Context context;
    private final List<Suspect> suspects = new ArrayList<>();

    /** The replays of the plan in this process, on either build. Each suspect counts them for its own failure. */
    private final TrialSeries<Replayer.Finding> series =
            new TrialSeries<>(number -> Optional.of(playTrial()), Function.identity(), MAX_INCONCLUSIVE);

    private Optional<RunReproducer> plan;
    private int probes;

    /**
     * Prepares the trials of a run.
     *
     * @param incident the last of its undecided failures, whose faults include those of the others
     * @param options the options of a replay on the tested build, with the directory of these trials
     * @throws UsageException if the recording is damaged or could name a program
     */
    ReferenceTrials(
            CampaignRun run,
            RecordedIncident incident,
            ReferenceBuild reference,
            Replayer.Options options,
            Context context) {
        incident.whole().validate(options);
        this.run = run;
        this.incident = incident;
        this.reference = reference;
        this.options = options;
        this.context = context;
        this.plan = StoredJson.readFile(options.runs().resolve(Choice.FILE), Choice.FORMAT)
                .map(this::reproducer);
    }

    /**
     * Adds a failure of the run, for which all further replays count. It keeps its trials from before an
     * interruption.
     */
    void add(Finding decision) {
        ReferenceEvidence.Sampled soFar = plan.isPresent()
                        && decision.failure().comparison() instanceof ReferenceEvidence.Sampled stored
                        && stored.played() > 0
                ? stored
                : newComparison();
        suspects.add(new Suspect(Sought.of(decision), decision.failures(), soFar));
    }

    /** Returns the number of replays so far. */
    int replays() {
        return probes + series.trials().size();
    }

    /** Returns whether these are the trials of a run. */
    boolean areOf(CampaignRun other) {
        return run.isSameAttempt(other);
    }

    /**
     * Returns the record of the run with the evidence so far, including what other replays of the reference have shown.
     */
    CampaignRun applyTo(CampaignRun recorded) {
        List<CampaignRun> runs = context.runs();
        for (Suspect open : undecided()) {
            if (reference.isKnownToHave(open.sought, runs)) {
                open.evidence = open.evidence.knownOnReference();
            }
        }
        CampaignRun compared = recorded;
        for (Suspect suspect : suspects) {
            compared = compared.withComparison(suspect.failures, suspect.evidence);
        }
        return compared;
    }

    /** Takes over what the campaign has decided, from these trials and those of its other runs. */
    void follow(List<Finding> decisions) {
        for (Suspect suspect : suspects) {
            for (Finding decision : decisions) {
                if (suspect.sought.is(decision.id(), decision.failure())
                        && decision.failure().comparison() instanceof ReferenceEvidence.Sampled decided) {
                    suspect.evidence = decided;
                }
            }
        }
    }

    /** Returns whether a failure is a known bug or a crash at one place. Other ids name little more than a guarantee. */
    static boolean namesBug(Failure failure) {
        return !failure.bug().isEmpty() || namesBug(failure.anomaly());
    }

    /** Returns whether an anomaly is a crash at one place. */
    static boolean namesBug(Anomaly anomaly) {
        return anomaly.signature()
                .filter(signature -> !signature.function().isEmpty())
                .isPresent();
    }

    /** Returns whether a failure is undecided, or is old in the campaign but may be another bug in this run. */
    static boolean needsTrials(Failure failure, ReferenceEvidence.Sampled evidence) {
        Status status = StatusRule.of(evidence);
        if (status != Status.OLD || namesBug(failure)) {
            return status == Status.UNDECIDED;
        }
        Trials build = evidence.build();
        boolean suspicious = build.failed() >= build.passed()
                && build.failed() > 2 * evidence.reference().failed();
        return StatusRule.of(evidence.withDecidingTrials(null)) == Status.UNDECIDED
                && (suspicious || needsReference(evidence));
    }

    /** Returns whether another replay could change the verdict of the run. */
    boolean canContinue() {
        return !undecided().isEmpty()
                && suspects.stream().noneMatch(each -> StatusRule.of(each.evidence) == Status.NEW)
                && series.needsTrial(tally -> replays() >= MAX_REPLAYS);
    }

    /** Returns whether a decision is likely soon: the trials have just begun, or a failure is converging. */
    boolean isPromising() {
        return canContinue()
                && (replays() < INITIAL_REPLAYS || undecided().stream().anyMatch(Suspect::isConverging));
    }

    /** Returns whether a failure is probably old, or the tested build alone has had it in most of its trials. */
    boolean leans() {
        return undecided().stream()
                .map(suspect -> suspect.evidence)
                .anyMatch(evidence -> evidence.seenOnReference()
                        || evidence.reference().failed() > 0
                        || evidence.build().failed() > evidence.build().passed());
    }

    /**
     * Plays the next replay. Call this only if the trials {@linkplain #canContinue can continue}.
     *
     * @throws UsageException if a build rejects the test
     */
    void playNext() {
        if (plan.isEmpty()) {
            probeExcerpt();
        } else {
            var _ = series.playOnce();
        }
    }

    /** Plays the plan on the build whose turn it is. The trial has failed if it shows any undecided failure. */
    private Replayer.Finding playTrial() {
        RunReproducer recorded = plan.orElseThrow();
        List<Suspect> open = undecided();
        boolean onReference = open.stream().anyMatch(suspect -> needsReference(suspect.evidence));
        ReplayedRun replay = onReference ? playOnReference(recorded) : playOnBuild(recorded);
        for (Suspect suspect : open) {
            count(suspect, replay, onReference);
        }
        report(onReference ? "reference" : "this build", replay, open);
        if (!onReference) {
            addFurtherFailures(replay);
        }
        if (open.stream().anyMatch(suspect -> shows(replay, suspect))) {
            return Replayer.Finding.FAILED;
        }
        return open.stream().anyMatch(suspect -> replay.couldShow(suspect.sought.failure()))
                ? Replayer.Finding.PASSED
                : Replayer.Finding.INCONCLUSIVE;
    }

    /** A reference that is known to have the failure needs no trial until the tested build repeats it. */
    static boolean needsReference(ReferenceEvidence.Sampled evidence) {
        boolean repeated = evidence.build().failed() + evidence.reference().failed() > 0;
        return evidence.reference().played() < evidence.build().played() && (repeated || !evidence.seenOnReference());
    }

    /**
     * Selects a short excerpt if it shows every failure. A probe is no trial, because selecting by it biases the rate.
     */
    private void probeExcerpt() {
        probes++;
        ReplayedRun replay = playOnBuild(reproducer(new Choice(true)));
        Choice choice = new Choice(suspects.stream().allMatch(suspect -> shows(replay, suspect)));
        if (choice.excerpt || probes == EXCERPT_PROBES) {
            AtomicFile.write(options.runs().resolve(Choice.FILE), Json.line(Choice.FORMAT.write(choice)));
            plan = Optional.of(reproducer(choice));
        }
        report("this build, last faults only", replay, suspects);
        addFurtherFailures(replay);
    }

    private RunReproducer reproducer(Choice choice) {
        Selection whole = Selection.of(incident.faultsBeforeViolation());
        return incident.part(choice.excerpt ? excerpt(whole) : whole);
    }

    /** Returns the last faults before the violation. */
    private Selection excerpt(Selection whole) {
        List<InjectedFault> main =
                whole.faults().stream().filter(fault -> !fault.background()).toList();
        Selection recent = whole.withFaults(main.subList(Math.max(0, main.size() - RECENT_FAULTS), main.size()));
        return incident.part(recent).timeLimit().compareTo(SHORT_EXCERPT) < 0 ? recent.withRounds(2) : recent;
    }

    private ReplayedRun playOnBuild(RunReproducer recorded) {
        CampaignTarget target = reference.target();
        return context.play(
                new RunReplay(recorded, options).test(target.options().find(TestKey.BINARY)),
                target.builds().tested());
    }

    private ReplayedRun playOnReference(RunReproducer recorded) {
        CampaignTarget target = reference.target();
        TestSpec test = target.onReference(new RunReplay(recorded, options)
                .test(Optional.of(target.builds().against())
                        .filter(any -> !target.options().has(TestKey.IMAGE))));
        ReplayedRun replay = context.play(
                ReferenceBuild.without(target.changedSettings(), test),
                target.builds().reference());
        reference.add(replay);
        return replay;
    }

    /** A replay that differs from the recording still counts, because both builds have the same chance of that. */
    private void count(Suspect suspect, ReplayedRun replay, boolean onReference) {
        boolean failed = shows(replay, suspect);
        if (failed || replay.couldShow(suspect.sought.failure())) {
            ReferenceEvidence.Sampled before = suspect.evidence;
            suspect.evidence = before.withTrials(
                    onReference ? before.build() : before.build().plus(failed),
                    onReference ? before.reference().plus(failed) : before.reference());
        }
    }

    /** A failure that only a replay on the tested build has shown counts like one of the run itself. */
    private void addFurtherFailures(ReplayedRun replay) {
        for (Finding further : context.uncovered(replay)) {
            if (!decidedByTrials(Sought.of(further))
                    && suspects.stream().noneMatch(known -> known.sought.is(further.id(), further.failure()))) {
                RunDirectory source = RunStore.open(replay.directory().orElseThrow());
                Failure first = further.failures().get(0);
                String place = " (in the replay " + source.path().getFileName() + ")";
                List<Failure> labeled = further.failures().stream()
                        .map(failure -> failure.withMessage(failure.message() + place))
                        .toList();
                suspects.add(new Suspect(Sought.of(further), labeled, newComparison()));
                context.progress("also " + further.id() + ": " + first.message());
            }
        }
    }

    private boolean decidedByTrials(Sought sought) {
        return run.failures().stream()
                .anyMatch(failure -> failure.comparison() instanceof ReferenceEvidence.Sampled
                        && sought.is(Fingerprint.of(run.target(), failure), failure));
    }

    private ReferenceEvidence.Sampled newComparison() {
        return new ReferenceEvidence.Sampled(Trials.NONE, Trials.NONE, false, context.nextOrdinal());
    }

    private void report(String build, ReplayedRun replay, List<Suspect> sought) {
        List<String> shown = sought.stream()
                .filter(each -> shows(replay, each))
                .map(each -> each.sought.id())
                .toList();
        String otherwise = replay.incomplete()
                .map(reason -> "inconclusive (" + reason + ")")
                .orElse("not repeated");
        context.progress(build + ": " + (shown.isEmpty() ? otherwise : "failed with " + String.join(", ", shown)));
    }

    private boolean shows(ReplayedRun replay, Suspect suspect) {
        return replay.has(found -> reference.isSame(suspect.sought, found));
    }

    private List<Suspect> undecided() {
        return suspects.stream()
                .filter(each -> needsTrials(each.sought.failure(), each.evidence))
                .toList();
    }
}
