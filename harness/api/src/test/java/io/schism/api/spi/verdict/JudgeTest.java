package io.schism.api.spi.verdict;

import static io.schism.results.spi.verdict.Status.ACCEPTED;
import static io.schism.results.spi.verdict.Status.NEW;
import static io.schism.results.spi.verdict.Status.OLD;
import static io.schism.results.spi.verdict.Status.UNDECIDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.results.spi.result.Attribution;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.MeasuredLimits;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Each expectation names the status, followed by the verdicts on safety, the limits and completeness. */
class JudgeTest {
    private static final TestTarget TARGET = TestTarget.ofHistory("history.jsonl");
    private static final CheckResult FINE = CheckResult.valid("set", "fine");
    private static final CheckResult TIMEOUT = CheckResult.unknown("watch", "timeout");
    private static final CheckResult VIOLATED =
            CheckResult.of("replay", Verdict.INVALID, "Lost write. 2 more", Map.of());
    private static final Failure LOST = new Failure("replay", Anomaly.LOST_WRITE, "", 1, "Lost write.");
    private static final Failure LEASE =
            new Failure("replay", Anomaly.LEASE_EXPIRED_EARLY, "lease-bug", 3, "Lease expired.");
    private static final MeasuredLimits SLOW = new MeasuredLimits("too slow", Map.of("p99", "slow"), false);
    private static final MeasuredLimits UNMEASURED = new MeasuredLimits("not measured", Map.of(), true);
    private static final Failure P99 = SLOW.failures().getFirst();
    private static final ScopeItem KILL = ScopeItem.checked(ScopeItem.Kind.FAULT, "kill", 0);
    private static final Scope LACKING = Scope.of(KILL.requested());
    private static final List<Problem> STOPPED = List.of(new Problem(Problem.Kind.STOPPED, "by Ctrl-C"));
    private static final Judge.Reasons REASONS = new Judge.Reasons("summary", "safe", "fast", "complete");

    @Test
    void isValidIfEveryCheckerIs() {
        Result result = Judge.run(observed(FINE).withScope(Scope.of(KILL)), TARGET);

        assertResult(result, "valid valid valid valid", "set: fine");
        assertThat(result.assessment().rows())
                .map(Assessment.Row::reason)
                .containsExactly(
                        "no violation", "no limits were set", "the run ended as planned, and every checker decided");
    }

    @Test
    void countsEveryFailureAsNewWithoutABaseline() {
        Result result = Judge.run(observed(FINE, VIOLATED).withLimits(SLOW), TARGET);

        assertResult(result, "invalid invalid invalid valid", VIOLATED.reason());
        assertThat(result.assessment().summaryRows())
                .map(Assessment.Row::reason)
                .containsExactly(VIOLATED.reason(), "too slow");
        assertThat(result.findings()).map(Finding::status).containsExactly(NEW, NEW);
        assertThat(result.decided()).isEmpty();
    }

    @Test
    void isUnknownIfACheckerIsAndKeepsAViolation() {
        assertResult(Judge.run(observed(FINE, TIMEOUT), TARGET), "unknown unknown valid unknown", "watch: timeout");
        assertResult(Judge.run(Observed.of(TIMEOUT), TARGET), "unknown unknown valid unknown", "timeout");
        assertResult(
                Judge.run(observed(TIMEOUT, VIOLATED), TARGET), "invalid invalid valid unknown", VIOLATED.reason());
    }

    @Test
    void keepsTheVerdictOfTheWholeThatNoPartExplains() {
        CheckResult parts = observed(FINE).checks();

        assertResult(
                Judge.run(Observed.of(parts.withVerdict(Verdict.UNKNOWN, "doubt")), TARGET),
                "unknown unknown valid unknown",
                "doubt");
        assertResult(
                Judge.run(Observed.of(parts.withVerdict(Verdict.INVALID, "bad")), TARGET),
                "invalid invalid valid valid",
                "bad");
    }

    @ParameterizedTest
    @EnumSource
    void isNeverValidWithAProblem(Problem.Kind kind) {
        List<Problem> problems = List.of(new Problem(kind, "why"));
        String described = problems.getFirst().describe();

        assertResult(
                Judge.run(observed(FINE).withProblems(problems), TARGET), "unknown unknown valid unknown", described);
        assertResult(
                resultOf(observed(VIOLATED).withProblems(problems), found(LOST, NEW)),
                "invalid invalid valid unknown",
                VIOLATED.reason());
        assertResult(
                resultOf(observed(VIOLATED).withProblems(problems), found(LOST, ACCEPTED)),
                "unknown unknown valid unknown",
                "the baseline accepts every failure: lost-write (1 violation); but " + described);
    }

    @Test
    void namesTheMostFundamentalGap() {
        CheckResult partial = CheckResult.compose("both", List.of(VIOLATED.withUnchecked(List.of("key 3"))));
        Observed unwritten = observed(partial).withUnwritten("disk full").withUnwritten("again");
        Problem explained = new Problem(Problem.Kind.RECOVERY, "no leader", Optional.of("watch"));

        assertThat(Judge.gap(observed(FINE, VIOLATED))).isEmpty();
        assertThat(Judge.gap(observed(partial))).hasValue("both: part of the history could not be checked: key 3");
        assertThat(Judge.gap(unwritten)).hasValue("storage: disk full");
        assertThat(Judge.gap(unwritten.withScope(LACKING))).hasValue("scope: not checked: fault kill");
        assertThat(Judge.gap(observed(TIMEOUT).withScope(LACKING).withProblems(List.of(explained))))
                .hasValue("watch: timeout");
        assertThat(Judge.gap(observed(TIMEOUT).withProblems(STOPPED))).hasValue("stopped: by Ctrl-C");
    }

    @Test
    void identifiesEveryObstacleWithoutItsMessage() {
        Observed run = observed(
                TIMEOUT.withDetails(new Assessment.Obstacles(List.of("slow"))),
                FINE,
                VIOLATED.withUnchecked(List.of("key 3")));

        assertThat(run.withProblems(STOPPED).withScope(LACKING).obstacles())
                .containsExactly("replay", "scope/kill", "stopped", "watch/slow");
        assertThat(observed(VIOLATED).withLimits(UNMEASURED).obstacles()).isEmpty();
    }

    @Test
    void isUnknownIfSomethingRequestedWasNotChecked() {
        assertResult(
                Judge.run(observed(FINE).withScope(LACKING), TARGET),
                "unknown unknown valid unknown",
                "not checked: fault kill");
    }

    @ParameterizedTest
    @CsvSource({
        "ACCEPTED, accepted valid valid valid, the baseline accepts every failure: lease-bug (3 violations), only accepted violations",
        "OLD, accepted valid valid valid, Lost write. 2 more, only accepted violations",
        "UNDECIDED, unknown unknown valid unknown, Lease expired. (undecided whether lease-expired-early is old or new: why), no violation known to be new",
        "NEW, invalid invalid valid valid, Lost write. 2 more, Lost write. 2 more"
    })
    void followsTheStatusOfAViolation(Status status, String verdicts, String reason, String safety) {
        Result result = resultOf(observed(VIOLATED), found(LEASE, status));

        assertResult(result, verdicts, reason);
        assertThat(result.assessment().safety().reason()).isEqualTo(safety);
    }

    @ParameterizedTest
    @CsvSource({
        "ACCEPTED, accepted valid valid valid",
        "OLD, accepted valid valid valid",
        "UNDECIDED, invalid valid invalid unknown",
        "NEW, invalid valid invalid valid"
    })
    void followsTheStatusOfAnExceededLimit(Status status, String verdicts) {
        assertThat(verdicts(resultOf(observed(FINE).withLimits(SLOW), found(P99, status))))
                .isEqualTo(verdicts);
        assertThat(verdicts(gathered(List.of(), Scope.EMPTY, found(P99, status))))
                .isEqualTo(verdicts);
    }

    @Test
    void leadsWithTheNewFailureBesideOthers() {
        Observed run = observed(VIOLATED);

        assertResult(
                resultOf(run, found(LEASE, ACCEPTED), found(LOST, NEW)), "invalid invalid valid valid", "Lost write.");
        assertResult(
                resultOf(run, found(LEASE, UNDECIDED), found(LOST, NEW)),
                "invalid invalid valid unknown",
                VIOLATED.reason());
        assertResult(
                resultOf(run, found(LOST, UNDECIDED), found(LEASE, NEW)),
                "invalid invalid valid unknown",
                "Lease expired.");
        assertThat(verdicts(resultOf(run, found(LOST, OLD), found(LEASE, UNDECIDED))))
                .isEqualTo("unknown unknown valid unknown");
    }

    @Test
    void acceptsLimitsAndViolationsSeparately() {
        Observed run = observed(VIOLATED).withLimits(SLOW);

        assertResult(resultOf(run, found(LOST, ACCEPTED), found(P99, NEW)), "invalid valid invalid valid", "slow");
        assertResult(
                resultOf(run, found(LOST, NEW), found(P99, ACCEPTED)), "invalid invalid valid valid", "Lost write.");
        assertThat(verdicts(resultOf(run, found(LOST, ACCEPTED)))).isEqualTo("invalid valid invalid valid");
        assertThat(verdicts(resultOf(run, found(P99, ACCEPTED)))).isEqualTo("invalid invalid valid valid");
    }

    @Test
    void needsAMeasurementOfEveryLimit() {
        MeasuredLimits within = new MeasuredLimits("within", Map.of(), false);

        assertResult(Judge.run(observed(FINE).withLimits(within), TARGET), "valid valid valid valid", "set: fine");
        assertResult(
                Judge.run(observed(FINE).withLimits(UNMEASURED), TARGET),
                "unknown valid unknown valid",
                "not measured");
        assertResult(
                resultOf(observed(VIOLATED).withLimits(UNMEASURED), found(LOST, ACCEPTED)),
                "unknown valid unknown valid",
                "the baseline accepts every failure: lost-write (1 violation); but not measured");
        assertResult(
                Judge.run(observed(TIMEOUT).withLimits(SLOW), TARGET),
                "invalid unknown invalid unknown",
                "watch: timeout; too slow");
    }

    @Test
    void isUnknownIfAnAcceptedFailureHasEndedTheRun() {
        Observed stopped = Observed.of(VIOLATED, List.of(), true);

        assertThat(verdicts(resultOf(stopped, found(LEASE, ACCEPTED)))).isEqualTo("unknown unknown valid unknown");
        assertThat(verdicts(resultOf(stopped, found(LEASE, ACCEPTED), found(LOST, NEW))))
                .isEqualTo("invalid invalid valid valid");
        assertThat(Judge.doubt(List.of(found(LEASE, OLD)), true)).hasValue(Judge.STOPPED_AT_ACCEPTED);
        assertThat(Judge.doubt(List.of(), true)).isEmpty();
    }

    @Test
    void isUnknownIfAcceptedViolationsWereNotExamined() {
        Failure rest = LOST.notExamined(7);

        assertThat(verdicts(resultOf(observed(VIOLATED), found(LEASE, ACCEPTED), found(rest, ACCEPTED))))
                .isEqualTo("unknown unknown valid unknown");
        assertThat(Judge.doubt(List.of(found(rest, ACCEPTED)), false).orElseThrow())
                .startsWith("7 violations could not be compared");
        assertThat(Judge.doubt(List.of(found(rest, NEW)), false)).isEmpty();
    }

    @Test
    void doubtsTheConsequencesOfWhatAnEntryOrTrialsExcuse() {
        Failure sampled = LOST.withComparison(ReferenceEvidence.Sampled.PENDING);

        assertThat(Judge.doubt(List.of(withConsequences(LOST, ACCEPTED)), false))
                .hasValue(
                        "the anomalies that followed the accepted lost-write are unchecked, and may hide another bug");
        assertThat(verdicts(resultOf(observed(VIOLATED), withConsequences(sampled, OLD))))
                .isEqualTo("unknown unknown valid unknown");
        assertThat(Judge.doubt(List.of(withConsequences(LOST, OLD)), false)).isEmpty();
        assertThat(Judge.doubt(List.of(found(sampled, OLD)), false)).isEmpty();
        assertThat(Judge.doubt(List.of(withConsequences(LOST, ACCEPTED), found(LEASE, NEW)), false))
                .isEmpty();
    }

    @Test
    void saysWhyARunWithOnlyOldFailuresIsUnknown() {
        Observed run = observed(VIOLATED).withScope(LACKING);
        Finding ofLibrary = found(LOST.withComparison(new ReferenceEvidence.OfLibrary()), OLD);

        assertThat(resultOf(run, found(LEASE, OLD), ofLibrary).reason())
                .isEqualTo("Lost write. 2 more; but scope: not checked: fault kill");
        assertThat(resultOf(run.withChecks(run.checks().withReason("not checked")), found(LEASE, OLD))
                        .reason())
                .isEqualTo("not checked");
        assertThat(resultOf(run, ofLibrary).reason())
                .isEqualTo("only the Raft library failed, not the application; but scope: not checked: fault kill");
    }

    @Test
    void decidesWhatWasGatheredByTheSameRule() {
        assertResult(gathered(List.of(), Scope.of(KILL)), "valid valid valid valid", "summary");
        assertResult(gathered(STOPPED, LACKING), "unknown unknown valid unknown", "summary");
        assertResult(gathered(List.of(), LACKING), "unknown unknown valid unknown", "not checked: fault kill");
        assertResult(gathered(List.of(), Scope.EMPTY, found(LOST, ACCEPTED)), "accepted valid valid valid", "summary");
        assertResult(
                gathered(List.of(), Scope.EMPTY, found(LOST, UNDECIDED)), "unknown unknown valid unknown", "summary");
        Result failed = gathered(STOPPED, LACKING, found(LOST, OLD), found(LEASE, NEW));
        assertResult(failed, "invalid invalid valid unknown", "summary");
        assertThat(failed.assessment().safety().reason()).isEqualTo("Lease expired.");
        assertThat(failed.attribution().failures()).containsExactlyInAnyOrder(LOST, LEASE);
    }

    @Test
    void callsACampaignAcceptedOnlyForOldFailures() {
        List<Finding> old = List.of(found(LEASE, ACCEPTED), found(LOST, OLD));

        assertResult(
                Judge.campaign(old.subList(0, 1), false, List.of(), Scope.EMPTY, REASONS),
                "valid valid valid valid",
                "summary");
        assertResult(
                Judge.campaign(old, false, List.of(), Scope.EMPTY, REASONS), "accepted valid valid valid", "summary");
        assertResult(
                Judge.campaign(old, false, STOPPED, Scope.EMPTY, REASONS), "unknown unknown valid unknown", "summary");
        assertThat(verdicts(Judge.campaign(old, false, List.of(), LACKING, REASONS)))
                .isEqualTo("unknown unknown valid unknown");
        assertResult(
                Judge.campaign(old, true, List.of(), Scope.EMPTY, REASONS), "invalid invalid valid valid", "summary");
        assertResult(
                Judge.campaign(List.of(found(P99, NEW)), false, List.of(), Scope.EMPTY, REASONS),
                "invalid valid invalid valid",
                "summary");
    }

    @Test
    void letsOnlyTheScopeChangeTheVerdictOfAdvice() {
        List<Finding> unhealthy = List.of(found(LOST, NEW));

        assertThat(Judge.ofAdvice(Verdict.VALID, "keep", unhealthy, Scope.EMPTY).verdict())
                .isEqualTo(Verdict.VALID);
        assertThat(Judge.ofAdvice(Verdict.VALID, "keep", List.of(), LACKING).verdict())
                .isEqualTo(Verdict.UNKNOWN);
        assertThat(Judge.ofAdvice(Verdict.INVALID, "change", List.of(), LACKING))
                .extracting(Result::verdict, Result::reason)
                .containsExactly(Verdict.INVALID, "change");
    }

    @Test
    void trustsACheckerThatIsValidWithoutOneOfItsParts() {
        assertThat(verdicts(Judge.run(observed(FINE.withParts(List.of(TIMEOUT))), TARGET)))
                .isEqualTo("valid valid valid valid");
    }

    @Test
    void namesARejectedFindingBeforeAProblemBeforeTheDefault() {
        List<Finding> old = List.of(found(LEASE, OLD));

        assertThat(Judge.of(List.of(found(LOST, NEW)), STOPPED, "fine").reason())
                .isEqualTo(LOST.message());
        assertThat(Judge.of(old, STOPPED, "fine").reason()).isEqualTo("by Ctrl-C");
        assertThat(Judge.of(old, List.of(), "fine").reason()).isEqualTo("fine");
    }

    @ParameterizedTest
    @CsvSource({"false, false, VALID", "false, true, UNKNOWN", "true, false, INVALID", "true, true, INVALID"})
    void ranksAFailureAboveDoubt(boolean failed, boolean inDoubt, Verdict verdict) {
        assertThat(Judge.verdict(failed, inDoubt)).isEqualTo(verdict);
    }

    private static Observed observed(CheckResult... checkers) {
        return Observed.of(CheckResult.compose("run", List.of(checkers)));
    }

    private static Finding found(Failure failure, Status status) {
        return Finding.of(
                failure.bug().isEmpty() ? failure.kind() : failure.bug(),
                TARGET,
                status,
                "why",
                List.of(failure),
                false);
    }

    private static Finding withConsequences(Failure failure, Status status) {
        return Finding.of("id", TARGET, status, "why", List.of(failure), true);
    }

    private static Result resultOf(Observed run, Finding... findings) {
        return Judge.run(run, Attribution.of(run.failures()), List.of(findings));
    }

    private static Result gathered(List<Problem> problems, Scope scope, Finding... findings) {
        return Judge.of(List.of(findings), problems, scope, "summary");
    }

    private static String verdicts(Result result) {
        return result.assessment().rows().stream()
                .map(Assessment.Row::verdict)
                .collect(Collectors.joining(" ", result.status() + " ", ""));
    }

    private static void assertResult(Result result, String verdicts, String reason) {
        assertThat(verdicts(result)).isEqualTo(verdicts);
        assertThat(result.verdict()).isEqualTo(result.assessment().verdict());
        assertThat(result.reason()).isEqualTo(reason);
    }
}
