package io.schism.nightly.internal.store;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.core.spi.verdict.StatusRule;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nightly.internal.format.TargetNames;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.format.StoredComparison;
import io.schism.results.spi.report.PathAliases;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.Need;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.store.ComparisonFormats;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.verdict.Decision;
import io.schism.results.spi.verdict.Diagnosis;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonInclude;
import shaded.schism.com.fasterxml.jackson.annotation.JsonProperty;
import shaded.schism.com.fasterxml.jackson.annotation.JsonUnwrapped;
import shaded.schism.tools.jackson.databind.annotation.JsonDeserialize;
import shaded.schism.tools.jackson.databind.annotation.JsonSerialize;
import shaded.schism.tools.jackson.databind.util.StdConverter;

/**
 * One run of a campaign: a line of {@code campaign.jsonl}. Immutable.
 *
 * @param purpose why the campaign made it
 * @param request what was to be tested
 * @param execution when it ran, and what it exercised
 * @param findings its verdict and its failures
 * @param explanation the cause of the violation, as far as it is known
 */
public record CampaignRun(
        Purpose purpose,
        @JsonUnwrapped RunRequest request,
        @JsonUnwrapped RunExecution execution,
        @JsonUnwrapped RunFindings findings,
        Explanation explanation) {

    /**
     * What a run says about its build and its violations.
     *
     * @param cause a description of the cause; empty if unknown
     * @param bug the id of the matching known bug, as in {@code ./schism replay --list}; otherwise empty
     * @param reason the reason that the failure matches this bug
     * @param workaround the workaround for the bug
     * @param build the build that was tested; empty if unknown
     * @param version the version of that build; empty if unknown
     * @param cards the card of each failure
     * @param obstacles the ids of what kept the checkers from deciding; empty if the run stored no verdict
     * @param search the old and the undecided failures of a search in lock-step; null for other runs
     * @param referenceInconclusive whether the same test was inconclusive on the reference, for the same reason
     * @param diagnoses what the failures need, by {@link #keyOf their keys}
     * @param excused the broken rules of Raft in a real-time run that known bugs of a release explain
     * @param customBuild whether the build is not known to be a release, so that no known bug excuses it
     */
    public record Explanation(
            String cause,
            String bug,
            @JsonProperty("reason") String reason,
            @JsonProperty("workaround") String workaround,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String build,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String version,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Failure.Card> cards,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> obstacles,

            @JsonInclude(JsonInclude.Include.NON_NULL)
            @JsonSerialize(converter = WriteSearch.class)
            @JsonDeserialize(converter = ReadSearch.class)
            @Nullable ReferenceComparison search,

            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean referenceInconclusive,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Diagnosis> diagnoses,

            @JsonInclude(JsonInclude.Include.NON_EMPTY)
            @JsonSerialize(contentConverter = WriteExcused.class)
            @JsonDeserialize(contentConverter = ReadExcused.class)
            List<Finding> excused,

            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean customBuild) {
        public static final Explanation NONE = new Explanation("", "", "", "", "", List.of());

        /** Creates the explanation of a run that was not compared with a reference. */
        public Explanation(
                String cause, String bug, String reason, String workaround, String build, List<Failure.Card> cards) {
            this(cause, bug, reason, workaround, build, "", cards, List.of(), null, false, Map.of(), List.of(), false);
        }

        private Explanation with(@Nullable ReferenceComparison otherSearch, boolean inconclusive) {
            return new Explanation(
                    cause,
                    bug,
                    reason,
                    workaround,
                    build,
                    version,
                    cards,
                    obstacles,
                    otherSearch,
                    inconclusive,
                    diagnoses,
                    excused,
                    customBuild);
        }

        /** Returns a copy with other obstacles. */
        public Explanation withObstacles(List<String> ids) {
            return new Explanation(
                    cause,
                    bug,
                    reason,
                    workaround,
                    build,
                    version,
                    cards,
                    ids,
                    search,
                    referenceInconclusive,
                    diagnoses,
                    excused,
                    customBuild);
        }

        /** Returns a copy with the diagnoses of the run's failures, and with its excused violations. */
        public Explanation withDiagnoses(Map<String, Diagnosis> ofFailures, List<Finding> rules) {
            return new Explanation(
                    cause,
                    bug,
                    reason,
                    workaround,
                    build,
                    version,
                    cards,
                    obstacles,
                    search,
                    referenceInconclusive,
                    ofFailures,
                    rules,
                    customBuild);
        }

        Explanation withBuild(String tested, boolean custom) {
            return new Explanation(
                    cause,
                    bug,
                    reason,
                    workaround,
                    build,
                    tested,
                    cards,
                    obstacles,
                    search,
                    referenceInconclusive,
                    diagnoses,
                    excused,
                    custom);
        }

        /** Returns what a run has stored about its failure. Only a confirmed label names a bug. */
        public static Explanation of(RunDirectory run) {
            return of(run, run.readInfo().map(RunInfo::build).orElse(""));
        }

        /** Like {@link #of(RunDirectory)}, with a fuller description of the build. */
        public static Explanation of(RunDirectory run, String build) {
            String cause = run.readCause();

            List<Failure.Card> cards = run.readCards();
            Explanation labeled = run.readBugLabel()
                    .map(label -> label.confirmed()
                            ? new Explanation(cause, label.id(), label.reason(), label.workaround(), build, cards)
                            : new Explanation((cause + " " + label.describe()).strip(), "", "", "", build, cards))
                    .orElseGet(() -> new Explanation(cause, "", "", "", build, cards));
            return run.readInfo()
                    .map(info -> labeled.withBuild(info.softwareVersion(), !KnownBugs.isRelease(info.versions())))
                    .orElse(labeled);
        }
    }

    private static final class WriteSearch extends StdConverter<ReferenceComparison, StoredComparison> {
        @Override
        public StoredComparison convert(ReferenceComparison value) {
            return ComparisonFormats.stored(value);
        }
    }

    private static final class ReadSearch extends StdConverter<StoredComparison, ReferenceComparison> {
        @Override
        public ReferenceComparison convert(StoredComparison value) {
            return ComparisonFormats.read(value);
        }
    }

    private static final class WriteExcused extends StdConverter<Finding, StoredComparison.Finding> {
        @Override
        public StoredComparison.Finding convert(Finding value) {
            return ComparisonFormats.stored(value);
        }
    }

    private static final class ReadExcused extends StdConverter<StoredComparison.Finding, Finding> {
        @Override
        public Finding convert(StoredComparison.Finding value) {
            return ComparisonFormats.read(value, Status.ACCEPTED);
        }
    }

    /** The directory in which a run keeps the data of its nodes. */
    public static final String DATA = "data";

    /** The report in the directory of a run. */
    public static final String REPORT = "report.html";

    /** The command that runs a test in real time. */
    public static final String TEST = "test";

    /** The command that searches in lock-step. It also stands for the workload of such a run. */
    public static final String EXPLORE = "explore";

    /**
     * The command that plays a regression file. With the name of the file, it stands for the workload of such a run.
     */
    public static final String REPLAY = "replay";

    /** Stands for the faults of a run that rehearses an upgrade and its rollback, and names their built-in plan. */
    public static final String REHEARSAL = "upgrade-rehearsal";

    /** The {@linkplain Explanation#obstacles obstacle} of a run that may have found something that nobody knows of. */
    public static final String LOST = "run/lost";

    private static final Pattern RUN_DIRECTORY = Pattern.compile("(part-\\d+[/\\\\])?runs[/\\\\].+");

    public CampaignRun {
        Objects.requireNonNull(purpose, "purpose");
        Objects.requireNonNull(explanation, "explanation");
    }

    /** Returns {@link RunRequest#target}. */
    public String target() {
        return request.target();
    }

    /** Returns the target without its environment, such as {@code etcd 3.7.5}. */
    public String software() {
        return tested().software();
    }

    /** Returns what was tested. */
    public TestTarget tested() {
        RunRequest.Tested parts = request.tested();
        return parts == null
                ? TargetNames.read(target(), request.test().find(TestKey.SYSTEM), exploration(), canary())
                : new TestTarget(target(), parts.system(), parts.software(), parts.inLockStep());
    }

    /** Returns a copy that knows the parts of its target. */
    public CampaignRun with(RunRequest.Tested parts) {
        return new CampaignRun(purpose, request.with(parts), execution, findings, explanation);
    }

    /** Returns the finding of those of its failures that share an id. */
    public Finding findingOf(Decision decision) {
        List<Failure> worstFirst = decision.failures().stream()
                .sorted(Comparator.comparing(failure -> ClientHarm.of(effectOf(failure))))
                .toList();
        List<Anomaly> effects = worstFirst.stream().map(this::effectOf).toList();
        return new Finding(
                decision.id(),
                tested(),
                decision.status(),
                ClientHarm.rankOf(effects.get(0)),
                decision.failures(),
                reproducer(),
                effects,
                1,
                diagnosisOf(worstFirst.get(0)),
                0,
                "",
                decision.reason(),
                decision.hasConsequences());
    }

    /** Completes a finding that the run has {@linkplain Finding#passedOver passed over} with its id and its target. */
    public Finding findingOf(Finding listed) {
        Failure failure = new Failure(
                        workload(),
                        listed.anomaly(),
                        listed.bug(),
                        listed.episodes(),
                        listed.lead().message())
                .withComparison(listed.lead().comparison());
        return new Finding(
                Fingerprint.of(target(), failure),
                tested(),
                listed.status(),
                ClientHarm.rankOf(listed.anomaly()),
                List.of(failure),
                Optional.of(listed.reproducerName())
                        .filter(name -> name.matches("\\w[\\w./-]*"))
                        .map(name -> Path.of(directory(), name)),
                listed.anomalies(),
                listed.episodes(),
                listed.diagnosis(),
                listed.steps(),
                listed.caveat(),
                "",
                false);
    }

    /** Returns {@link RunRequest#workload}. */
    public String workload() {
        return request.workload();
    }

    /** Returns {@link RunExecution#started}. */
    public Instant started() {
        return execution.started();
    }

    /** Returns {@link RunExecution#directory}. */
    public String directory() {
        return execution.directory();
    }

    /** Returns {@link RunFindings#verdict}. */
    public @Nullable Verdict verdict() {
        return findings.verdict();
    }

    /** Returns {@link RunFindings#failures}. */
    public List<Failure> failures() {
        return findings.failures();
    }

    /** Returns the failure of an invalid run that stored none, because it died or its files are damaged. */
    public static Failure unidentifiedFailure(String reason) {
        return new Failure("run", Anomaly.UNSPECIFIED, "", 1, reason);
    }

    /** Returns a copy with another target and directory, for merging campaigns. */
    public CampaignRun at(String otherTarget, String otherDirectory) {
        return new CampaignRun(
                purpose,
                request.withTarget(otherTarget),
                execution.withDirectory(otherDirectory),
                findings,
                explanation);
    }

    /** Returns a copy whose request names files as the user does. */
    public CampaignRun with(PathAliases paths) {
        return new CampaignRun(purpose, request.with(paths), execution, findings, explanation);
    }

    /** Returns a copy that is inconclusive for the given reason. */
    public CampaignRun inconclusiveBecause(String why) {
        return copy(findings.inconclusiveBecause(why), explanation);
    }

    /** Returns a copy whose result, or that of one of its trials, is {@linkplain #lostResult lost}. */
    public CampaignRun withLostResult() {
        return copy(
                findings,
                explanation.withObstacles(Stream.concat(explanation.obstacles.stream(), Stream.of(LOST))
                        .distinct()
                        .toList()));
    }

    /** Returns whether it may have found more than this record says. No retry makes up for that. */
    public boolean lostResult() {
        return explanation.obstacles.contains(LOST);
    }

    /** Returns a copy of a run without failures that is valid for the given reason. */
    public CampaignRun validBecause(String why) {
        return copy(new RunFindings(Verdict.VALID, why, List.of(), ""), explanation.withObstacles(List.of()));
    }

    /** Returns what one of its failures has in common with the same failure of its build in other environments. */
    public String bugOf(Decision decision) {
        String id = decision.failures().stream()
                .filter(failure -> Fingerprint.of(target(), failure).equals(decision.id()))
                .findFirst()
                .map(root -> Fingerprint.of(software(), root))
                .orElse(decision.id());
        return id + " in " + software() + " " + build();
    }

    /** Returns whether its directory, in that of a campaign, holds more than a summary. */
    public boolean hasAllFiles(Path campaign) {
        return trustedDirectory()
                .map(campaign::resolve)
                .filter(run -> Files.exists(run.resolve("history.jsonl")) || Files.exists(run.resolve("nodes")))
                .isPresent();
    }

    /** Returns a copy in which some failures are {@linkplain RunFindings#starved set aside}. The others stand. */
    public CampaignRun withStarved(Predicate<Failure> mayBeStarved) {
        return copy(findings.withStarved(mayBeStarved), explanation);
    }

    /** Returns the failures that a search has continued past because the reference has them too. */
    public List<Finding> oldFindings() {
        return explanation.search == null ? List.of() : explanation.search.old();
    }

    /** Returns {@link Explanation#excused}. */
    public List<Finding> excusedFindings() {
        return explanation.excused;
    }

    /** Returns what tells a failure from the others of its run. */
    public static String keyOf(Failure failure) {
        return (failure.name() + " " + failure.bug()).strip();
    }

    /** Returns the diagnosis of one of its failures. One that only a trial has shown gets all faults of the run. */
    Diagnosis diagnosisOf(Failure failure) {
        Diagnosis stored = explanation.diagnoses.get(keyOf(failure));
        if (stored != null) {
            return stored;
        }
        List<Need> faults = execution.verifiedFaults().stream()
                .map(FaultLabel::parse)
                .map(label -> Need.of(StoredEffects.byName(label.fault(), label.variant())))
                .toList();
        return Diagnosis.of(failure.anomaly(), Optional.empty(), "", new Needs(faults, Map.of(), false));
    }

    /** Returns the anomaly of one of its failures, or what its diagnosis says that a nonlinearizable one amounts to. */
    public Anomaly effectOf(Failure failure) {
        return failure.anomaly().equals(Anomaly.NONLINEARIZABLE)
                        && failure.bug().isEmpty()
                ? diagnosisOf(failure).leadsTo()
                : failure.anomaly();
    }

    /** Returns a copy in which the failures with an id have other needs. */
    public CampaignRun withNeeds(String id, UnaryOperator<Needs> change) {
        Map<String, Diagnosis> diagnoses = new HashMap<>(explanation.diagnoses);
        for (Failure failure :
                Fingerprint.group(target(), Failure.chronological(failures())).getOrDefault(id, List.of())) {
            Diagnosis old = diagnosisOf(failure);
            diagnoses.put(keyOf(failure), old.withNeeds(change.apply(old.needs())));
        }
        return copy(findings, explanation.withDiagnoses(diagnoses, explanation.excused));
    }

    /** Returns the failures that a search has left undecided. */
    public List<Finding> undecidedFindings() {
        return explanation.search == null ? List.of() : explanation.search.undecided();
    }

    /** Returns a copy with the comparison that a search has stored. */
    public CampaignRun withSearch(ReferenceComparison search) {
        return copy(findings, explanation.with(search, explanation.referenceInconclusive));
    }

    /** Returns a copy that is known to be inconclusive on the reference too. */
    public CampaignRun withReferenceInconclusive() {
        return copy(findings, explanation.with(explanation.search, true));
    }

    /**
     * Returns whether the reference shares what left this run inconclusive: an old failure ended the run, or the same
     * test was inconclusive there too.
     */
    public boolean inconclusiveOnReference() {
        return failures().stream()
                        .anyMatch(failure -> StatusRule.of(failure.comparison()) == Status.OLD
                                && (execution.failedFast()
                                        || failure.systemFailure().isPresent()))
                || explanation.referenceInconclusive;
    }

    /** Returns a copy in which some failures have another comparison. Those that the run lacks are added. */
    public CampaignRun withComparison(List<Failure> compared, ReferenceEvidence evidence) {
        List<Failure> updated = new ArrayList<>(compared.stream()
                .map(failure -> failure.withComparison(evidence))
                .toList());
        List<Failure> all = new ArrayList<>();
        for (Failure own : failures()) {
            Failure changed = own.withComparison(evidence);
            all.add(updated.remove(changed) ? changed : own);
        }
        all.addAll(updated);
        return copy(findings.withFailures(all), explanation);
    }

    /** Returns whether another record describes the same attempt, possibly with other comparisons. */
    public boolean isSameAttempt(CampaignRun other) {
        return purpose.equals(other.purpose) && started().equals(other.started());
    }

    private CampaignRun copy(RunFindings otherFindings, Explanation otherExplanation) {
        return new CampaignRun(purpose, request, execution, otherFindings, otherExplanation);
    }

    /**
     * Returns the run's directory relative to the campaign's, or empty if it is not below {@code runs}, or that of a
     * merged shard. The list of runs may come from another machine, so its paths cannot be trusted.
     */
    public Optional<Path> trustedDirectory() {
        return Optional.of(Path.of(directory()).normalize())
                .filter(path -> RUN_DIRECTORY.matcher(path.toString()).matches());
    }

    /** Returns the seed; empty if the run chose its own. */
    public Optional<Long> seed() {
        return request.test().find(TestKey.SEED).filter(seed -> seed >= 0);
    }

    public Duration duration() {
        return Duration.ofMillis(execution.milliseconds());
    }

    /** Returns whether this is a canary: a run with a seeded bug, which verifies that the campaign can detect bugs. */
    public boolean canary() {
        return purpose instanceof Purpose.Canary;
    }

    /** Returns whether this is a run of {@code schism explore}. */
    public boolean exploration() {
        return isExploration(workload(), request.faults());
    }

    /** Returns whether this run has started on the older build of its target, to change to the newer one. */
    public boolean rehearsal() {
        return request.faults().contains(REHEARSAL);
    }

    /** Returns whether this is a search, or the replay of a schedule. */
    public boolean inLockStep() {
        return tested().inLockStep();
    }

    /** Returns whether a workload and its faults stand for a run of {@code schism explore}. */
    public static boolean isExploration(String workload, List<String> faults) {
        return workload.equals(EXPLORE) && faults.isEmpty();
    }

    /** Returns whether this is a test of the plan, whose failures the campaign itself compares and shrinks. */
    public boolean plannedTest() {
        return purpose instanceof Purpose.Planned && !exploration();
    }

    /** Returns how many chances a failure had to occur, counted in {@link #unit}s. */
    public long opportunities() {
        return exploration() ? CampaignMetrics.episodes(List.of(this)) : 1;
    }

    /** Returns what the rate of its failures refers to. */
    public String unit() {
        return exploration() ? "episode" : "run";
    }

    /** Returns whether this is the replay of a regression file. */
    public boolean regression() {
        return purpose instanceof Purpose.Regression;
    }

    /**
     * Returns the file in which {@code schism shrink} stores the reproducer of a failure, relative to a run directory.
     */
    public static String shrunkFile(String id) {
        return "shrunk/reproducer-" + id.replaceAll("[^\\w-]", "-") + ".yaml";
    }

    /** Returns the build that was tested; empty if unknown. */
    public String build() {
        return explanation.build();
    }

    /** Returns the schedule of a failed exploration, relative to the campaign's directory. */
    public Optional<Path> reproducer() {
        return Optional.of(Path.of(directory()))
                .filter(path -> exploration() && hasFailure() && !directory().isEmpty())
                .map(path -> path.resolve("reproducer.schedule"));
    }

    /** Returns whether an exploration continued past a failure with this id, which is then not among its failures. */
    public boolean passedOver(String id) {
        return CampaignMetrics.accepted(this).contains(id);
    }

    /**
     * Returns whether this is a canary with a consistency anomaly. A crash or a stall says nothing about the checkers.
     */
    public boolean detectedCanary() {
        return canary()
                && verdict() == Verdict.INVALID
                && failures().stream()
                        .anyMatch(failure -> failure.systemFailure().isEmpty());
    }

    /** Returns the failures that count against the campaign. Of a canary, only system failures do. */
    public List<Failure> unexpectedFailures() {
        return failures().stream()
                .filter(failure -> !canary() || failure.systemFailure().isPresent())
                .toList();
    }

    /** Returns as much of the checkers' result as the campaign has kept: the failures, and what was left undecided. */
    public CheckResult result() {
        List<CheckResult> parts = new ArrayList<>();
        parts.add(
                inconclusive()
                        ? CheckResult.unknown("run", findings.incomplete())
                        : CheckResult.valid("run", findings.reason()));
        unexpectedFailures()
                .forEach(failure ->
                        parts.add(CheckResult.of(failure.checker(), Verdict.INVALID, failure.message(), Map.of())));
        return CheckResult.compose("run", parts);
    }

    /** Returns whether the run has a failure or exceeded a limit, apart from the expected anomalies of a canary. */
    public boolean hasFailure() {
        return !unexpectedFailures().isEmpty();
    }

    /** Returns whether part of the run was not tested or could not be decided, whatever its other results. */
    public boolean inconclusive() {
        return !findings.incomplete().isEmpty();
    }

    /** Returns the {@link Fingerprint}s of the run's failures, without the expected anomalies of a canary. */
    public List<String> fingerprints() {
        return unexpectedFailures().stream()
                .map(failure -> Fingerprint.of(target(), failure))
                .distinct()
                .toList();
    }

    /**
     * Returns the verdict's id, or {@code failed} if there is none. A canary is expected to be invalid, so it reports
     * {@code found} or {@code missed}.
     */
    public String status() {
        if (detectedCanary() && !hasFailure()) {
            return "found";
        }
        if (canary() && verdict() == Verdict.VALID) {
            return "missed";
        }
        Verdict verdict = verdict();
        return verdict == null ? RunFindings.FAILED : verdict.id();
    }

    /** Returns the reason for the verdict or, for a canary, what its result means for the campaign. */
    public String outcome() {
        return switch (status()) {
            case "found" -> "its stale reads were detected, as expected, so this campaign can find bugs";
            case "missed" -> "no stale read was detected; the canary runs up to four times";
            default -> findings.reason();
        };
    }
}
