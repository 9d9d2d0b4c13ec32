package io.schism.results.spi.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RunVerdictTest {

    private static final Failure LEASE =
            new Failure("replay", Anomaly.LEASE_EXPIRED_EARLY, "lease-bug", 3, "Lease expired.");
    private static final Failure LOST = new Failure("replay", Anomaly.LOST_WRITE, "", 1, "Lost write.");

    private static final CheckResult VIOLATED = CheckResult.of("replay", Verdict.INVALID, "first", Map.of());
    private static final CheckResult SLOW = CheckResult.of("limits", Verdict.INVALID, "slow", Map.of());
    private static final Failure P99 = new Failure("limits", Anomaly.of("p99"), "", 1, "slow");

    @Test
    void isValidWhenEveryFailureIsAccepted() {
        RunVerdict run = gated(List.of(decision(LEASE, true)), VIOLATED);

        assertResults(run, "accepted", "valid", "valid", "valid");
        assertThat(run.verdict()).isEqualTo(Verdict.VALID);
        assertThat(run.reason()).isEqualTo("the baseline accepts every failure: lease-bug (3 violations)");
    }

    @Test
    void reportsTheNewFailureBesideAnAcceptedOne() {
        RunVerdict run = gated(List.of(decision(LEASE, true), decision(LOST, false)), VIOLATED);

        assertResults(run, "invalid", "invalid", "valid", "valid");
        assertThat(run.reason()).isEqualTo("Lost write.");
        assertThat(run.accepted()).containsExactly(decision(LEASE, true));
        assertThat(run.rejected()).containsExactly(decision(LOST, false));
    }

    @Test
    void isUnknownWhenSomethingWasNotChecked() {
        for (String checker : List.of("watch", "limits")) {
            RunVerdict run = gated(List.of(decision(LEASE, true)), VIOLATED, CheckResult.unknown(checker, "no data"));

            assertThat(run.status()).isEqualTo("unknown");
            assertThat(run.reason()).contains("lease-bug", "; but ", "no data");
        }
    }

    @Test
    void saysWhyARunWithOnlyOldFailuresIsUnknown() {
        List<Decision> old = List.of(new Decision("a", Status.OLD, "known", List.of(LEASE), false));
        CheckResult parts = CheckResult.compose("explore", List.of(VIOLATED, CheckResult.unknown("scope", "too few")));

        assertThat(RunVerdict.of(parts.withReason("nothing new"), old, false).reason())
                .isEqualTo("nothing new; but scope: too few");
        assertThat(RunVerdict.of(parts.withReason("too few"), old, false).reason())
                .isEqualTo("too few");
    }

    @Test
    void isUnknownWhenStoppedAtAnAcceptedFailure() {
        assertResults(
                RunVerdict.of(VIOLATED, List.of(decision(LEASE, true)), true),
                "unknown",
                "unknown",
                "valid",
                "unknown");
        assertResults(
                RunVerdict.of(VIOLATED, List.of(decision(LOST, false)), true), "invalid", "invalid", "valid", "valid");
    }

    @Test
    void undecidedFailureIsUnknownUnlessAnotherIsNew() {
        Decision old = new Decision("a", Status.OLD, "known", List.of(LEASE), false);
        Decision undecided = new Decision("b", Status.UNDECIDED, "1 of 2", List.of(LEASE), false);

        assertThat(gated(List.of(old), VIOLATED).status()).isEqualTo("accepted");
        RunVerdict open = gated(List.of(old, undecided), VIOLATED);
        assertResults(open, "unknown", "unknown", "valid", "unknown");
        assertThat(open.reason()).isEqualTo("undecided whether " + LEASE.name() + " is old or new: 1 of 2");
        RunVerdict failed = gated(List.of(undecided, decision(LOST, false)), VIOLATED);
        assertThat(failed.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(failed.reason()).isEqualTo(LOST.message());
    }

    @Test
    void acceptsLimitsAndViolationsSeparately() {
        assertResults(
                gated(List.of(decision(LEASE, true), decision(P99, false)), VIOLATED, SLOW),
                "invalid",
                "valid",
                "invalid",
                "valid");
        assertResults(
                gated(List.of(decision(LOST, false), decision(P99, true)), VIOLATED, SLOW),
                "invalid",
                "invalid",
                "valid",
                "valid");
    }

    @Test
    void keepsTheResultWithoutDecisions() {
        assertResults(gated(List.of(), VIOLATED), "invalid", "invalid", "valid", "valid");
        assertResults(gated(List.of(), CheckResult.valid("replay", "fine")), "valid", "valid", "valid", "valid");
        assertThat(gated(List.of(), VIOLATED).reason()).isEqualTo("first");
    }

    private static void assertResults(RunVerdict run, String status, String... results) {
        assertThat(run.status()).isEqualTo(status);
        assertThat(run.assessment().rows()).extracting(Assessment.Row::verdict).containsExactly(results);
    }

    private static Decision decision(Failure failure, boolean accepted) {
        return new Decision(
                failure.bug().isEmpty() ? failure.kind() : failure.bug(),
                accepted ? Status.ACCEPTED : Status.NEW,
                "",
                List.of(failure),
                false);
    }

    private static RunVerdict gated(List<Decision> decisions, CheckResult... parts) {
        return RunVerdict.of(CheckResult.compose("run", List.of(parts)), decisions, false);
    }
}
