package io.schism.nightly.internal.store;

import io.schism.api.spi.verdict.Judge;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Verdict;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.core.spi.verdict.StatusRule;
import io.schism.nemesis.spi.run.OrdinaryIncident;
import io.schism.nemesis.spi.run.Rehearsal;
import io.schism.nightly.internal.format.EarlyTargets;
import io.schism.nightly.internal.store.Explanation.Doubts;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.report.PathAliases;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.verdict.Diagnosis;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of a campaign: a line of {@code campaign.jsonl}. Immutable.
 *
 * @param purpose why the campaign made it
 * @param request what was to be tested
 * @param execution when it ran, and what it exercised
 * @param result its failures, its problems and its scope, as they count {@linkplain #resultOf without a baseline}
 */
public record CampaignRun(
        Purpose purpose, RunRequest request, RunExecution execution, Result result, Explanation explanation) {
    /** The command that runs a test in real time. */
    public static final String TEST = "test";

    /** The command that searches in lock-step. It also stands for the workload of such a run. */
    public static final String EXPLORE = "explore";

    /**
     * The command that plays a regression file. With the name of the file, it stands for the workload of such a run.
     */
    public static final String REPLAY = "replay";

    /** The {@linkplain Doubts#obstacles obstacle} of a run that may have found something that nobody knows of. */
    public static final String LOST = "run/lost";

    /** Stands for the verdict of a run that ended without one. */
    static final String FAILED = "failed";

    private static final Pattern RUN_DIRECTORY = Pattern.compile("(part-\\d+[/\\\\])?runs[/\\\\].+");

    /**
     * Returns a run's result before any baseline applies, which a merge may replace. Its scope needs nothing, because
     * other runs can make up for a gap.
     */
    public static Result resultOf(String reason, List<Failure> failures, List<Problem> problems, Scope scope) {
        return Judge.of(
                failures.stream()
                        .map(failure -> Finding.of("", TestTarget.NONE, Status.NEW, "", List.of(failure), false))
                        .toList(),
                problems,
                new Scope(scope.items().stream().map(item -> item.needing(0)).toList()),
                reason);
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
                ? EarlyTargets.read(target(), request.test().find(TestKey.SYSTEM), exploration())
                : new TestTarget(target(), parts.system(), parts.software(), parts.inLockStep());
    }

    /** Returns a copy that knows the parts of its target. */
    public CampaignRun with(RunRequest.Tested parts) {
        return new CampaignRun(purpose, request.with(parts), execution, result, explanation);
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

    /** Returns the verdict of its {@link #result}, or null if the run ended without one. */
    public @Nullable Verdict verdict() {
        return problems().stream().anyMatch(problem -> problem.kind() == Problem.Kind.NO_VERDICT)
                ? null
                : result.verdict();
    }

    /** Returns its violations and exceeded limits, by kind. */
    public List<Failure> failures() {
        return result.attribution().failures();
    }

    /** Returns what has left it inconclusive, which an invalid run can be too. */
    public List<Problem> problems() {
        return result.observed().problems();
    }

    /** Returns the kinds of check, guarantees, conditions, rules and limits that it has checked or left out. */
    public Scope scope() {
        return result.observed().declared().orElse(Scope.EMPTY);
    }

    /** Returns {@link Explanation#doubts}. */
    public Doubts doubts() {
        return explanation.doubts();
    }

    /** Returns the failure of an invalid run that stored none, because it died or its files are damaged. */
    public static Failure unidentifiedFailure(String reason) {
        return new Failure("run", Anomaly.UNSPECIFIED, "", 1, reason);
    }

    /** Returns a copy with another target and directory, for merging campaigns. */
    public CampaignRun at(String otherTarget, String otherDirectory) {
        return new CampaignRun(
                purpose, request.withTarget(otherTarget), execution.withDirectory(otherDirectory), result, explanation);
    }

    /** Returns a copy whose request names files as the user does. */
    public CampaignRun with(PathAliases paths) {
        return new CampaignRun(purpose, request.with(paths), execution, result, explanation);
    }

    /** Returns a copy that has a problem. */
    public CampaignRun with(Problem problem) {
        return copy(resultOf(result.reason(), failures(), List.of(problem), scope()), explanation);
    }

    /** Returns a copy whose result, or that of one of its trials, is {@linkplain #lostResult lost}. */
    public CampaignRun withLostResult() {
        Stream<String> obstacles = Stream.concat(doubts().obstacles().stream(), Stream.of(LOST));
        return copy(result, explanation.withObstacles(obstacles.distinct().toList()));
    }

    /** Returns whether it may have found more than this record says. No retry makes up for that. */
    public boolean lostResult() {
        return doubts().obstacles().contains(LOST);
    }

    /** Returns a copy whose problems other runs have made up for. */
    public CampaignRun completed(String reason) {
        return copy(resultOf(reason, failures(), List.of(), scope()), explanation.withObstacles(List.of()));
    }

    /** Returns what one of its failures has in common with the same failure of its build in other environments. */
    public String bugOf(Finding decision) {
        String id = decision.failures().stream()
                .filter(failure -> Fingerprint.of(target(), failure).equals(decision.id()))
                .findFirst()
                .map(root -> Fingerprint.of(software(), root))
                .orElse(decision.id());
        return id + " in " + software() + " " + build();
    }

    /** Returns a copy in which some failures are {@linkplain Doubts#starved set aside}. The others stand. */
    public CampaignRun withStarved(Predicate<Failure> mayBeStarved) {
        List<Failure> doubtful = failures().stream().filter(mayBeStarved).toList();
        if (doubtful.isEmpty()) {
            return this;
        }
        List<Failure> certain = failures().stream()
                .filter(failure -> !doubtful.contains(failure))
                .toList();
        String doubt = "other runs of the campaign may have starved this one: "
                + doubtful.get(0).message();
        String reason = certain.isEmpty() ? doubt : certain.get(0).message();
        return copy(
                resultOf(reason, certain, List.of(new Problem(Problem.Kind.STARVED, doubt)), scope()),
                explanation.with(new Doubts(doubts().obstacles(), doubtful, doubts().sharedByReference())));
    }

    /** Returns the failures that a search has continued past because the reference has them too. */
    public List<Finding> oldFindings() {
        return listed().filter(finding -> !counts(finding)).toList();
    }

    /** Returns the failures that a search has only listed, but that are among the {@link #failures} of its campaign. */
    public List<Finding> countedFindings() {
        return listed().filter(CampaignRun::counts).toList();
    }

    private Stream<Finding> listed() {
        return explanation.search() == null ? Stream.empty() : explanation.search().old().stream();
    }

    private static boolean counts(Finding listed) {
        return listed.lead().comparison() instanceof ReferenceEvidence.NoReference;
    }

    /** Returns a copy of a search in which some of the {@link #oldFindings} are failures instead. */
    public CampaignRun counting(Predicate<Finding> selected) {
        ReferenceComparison search = explanation.search();
        if (search == null || search.old().stream().noneMatch(selected)) {
            return this;
        }
        List<Finding> listed = new ArrayList<>();
        List<Failure> all = new ArrayList<>(failures());
        Map<String, Diagnosis> diagnoses = new HashMap<>(explanation.diagnoses());
        for (Finding finding : search.old()) {
            Failure lead = finding.lead();
            if (selected.test(finding)) {
                Failure failure = new Failure(workload(), lead.anomaly(), lead.bug(), lead.count(), lead.message());
                all.add(failure);
                diagnoses.putIfAbsent(Diagnoses.keyOf(failure), finding.diagnosis());
                lead = lead.withComparison(failure.comparison());
            }
            listed.add(finding.restated(finding.status(), finding.harm(), lead));
        }
        return copy(
                resultOf(all.getFirst().message(), Failure.merge(all.stream()), problems(), scope()),
                explanation.withDiagnoses(diagnoses, explanation.excused()).with(search.withOld(listed)));
    }

    /** Returns {@link Explanation#excused}. */
    public List<Finding> excusedFindings() {
        return explanation.excused();
    }

    /** Returns the failures that a search has left undecided. */
    public List<Finding> undecidedFindings() {
        return explanation.search() == null ? List.of() : explanation.search().undecided();
    }

    /** Returns a copy with the comparison that a search has stored. */
    public CampaignRun withSearch(ReferenceComparison search) {
        return copy(result, explanation.with(search));
    }

    /** Returns a copy that is known to be inconclusive on the reference too. */
    public CampaignRun withReferenceInconclusive() {
        return copy(result, explanation.with(new Doubts(doubts().obstacles(), doubts().starved(), true)));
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
                || doubts().sharedByReference();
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
        return copy(resultOf(result.reason(), all, problems(), scope()), explanation);
    }

    /** Returns whether another record describes the same attempt, possibly with other comparisons. */
    public boolean isSameAttempt(CampaignRun other) {
        return purpose.equals(other.purpose) && started().equals(other.started());
    }

    CampaignRun copy(Result otherResult, Explanation otherExplanation) {
        return new CampaignRun(purpose, request, execution, otherResult, otherExplanation);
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

    /** Returns whether this is a run of {@code schism explore}. */
    public boolean exploration() {
        return isExploration(workload(), request.faults());
    }

    /** Returns whether this run has started on the older build of its target, to change to the newer one. */
    public boolean rehearsal() {
        return Rehearsal.among(request.faults()).isPresent();
    }

    /** Returns whether this is the run of the ordinary {@link OrdinaryIncident}s on its target. */
    public boolean incidents() {
        return request.faults().contains(OrdinaryIncident.ID);
    }

    /** Returns whether its last fault has ended it, so that its time limit was only a bound. */
    public boolean endsItself() {
        return rehearsal() || incidents();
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

    /** Returns whether this is the replay of a regression file. */
    public boolean regression() {
        return purpose instanceof Purpose.Regression;
    }

    /** Returns the build that was tested; empty if unknown. */
    public String build() {
        return explanation.build().description();
    }

    /** Returns whether an exploration continued past a failure with this id, which is then not among its failures. */
    public boolean passedOver(String id) {
        return CampaignMetrics.accepted(this).contains(id);
    }

    /** Returns whether the run has a failure or exceeded a limit. */
    public boolean hasFailure() {
        return !failures().isEmpty();
    }

    /** Returns whether part of the run was not tested or could not be decided, whatever its other results. */
    public boolean inconclusive() {
        return result.assessment().incompleteReason().isPresent();
    }

    /** Returns why it is {@link #inconclusive}; empty if it is not. */
    public String incomplete() {
        return result.assessment().incompleteReason().orElse("");
    }

    /** Returns the {@link Fingerprint}s of the run's failures. */
    public List<String> fingerprints() {
        return failures().stream()
                .map(failure -> Fingerprint.of(target(), failure))
                .distinct()
                .toList();
    }

    /** Returns the verdict's id, or {@code failed} if there is none. */
    public String status() {
        Verdict verdict = verdict();
        return verdict == null ? FAILED : verdict.id();
    }
}
