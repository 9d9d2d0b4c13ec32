package io.schism.results.spi.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.results.spi.verdict.Assessment.Result;
import io.schism.results.spi.verdict.Assessment.Row;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AssessmentTest {
    private static final CheckResult VIOLATION = CheckResult.of("set", Verdict.INVALID, "lost", Map.of());

    @Test
    void violationAloneIsComplete() {
        assertThat(completeness(VIOLATION)).isEqualTo(Verdict.VALID);
    }

    @Test
    void violationDoesNotHideUndecidedKeys() {
        CheckResult keys = VIOLATION.withUnchecked(List.of("key 3: timeout"));

        assertThat(completeness(keys)).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void violationDoesNotHideUndecidedPart() {
        CheckResult both = CheckResult.compose("both", List.of(VIOLATION, CheckResult.unknown("watch", "timeout")));

        assertThat(completeness(both)).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void validRunHasThreeValidResults() {
        Assessment assessment = Assessment.of(CheckResult.valid("set", "fine"));

        assertThat(assessment.verdict()).isEqualTo(Verdict.VALID);
        assertThat(assessment.rows())
                .containsExactly(
                        new Row("safety", "valid", "no violation"),
                        new Row("limits", "valid", "no limits were set"),
                        new Row("completeness", "valid", "the run ended as planned, and every checker decided"));
    }

    @Test
    void undecidedCheckerLeavesSafetyUnknown() {
        Assessment assessment = assess(CheckResult.valid("set", "fine"), CheckResult.unknown("watch", "timeout"));

        assertThat(assessment.safety().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(assessment.completeness()).isEqualTo(new Result(Verdict.UNKNOWN, "watch: timeout"));
        assertThat(assessment.verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void undecidedCheckerDoesNotHideAViolation() {
        Assessment assessment = assess(CheckResult.unknown("watch", "timeout"), VIOLATION);

        assertThat(assessment.safety()).isEqualTo(new Result(Verdict.INVALID, "lost"));
        assertThat(assessment.completeness().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(assessment.verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void exceededLimitIsNoViolation() {
        Assessment assessment = assess(
                CheckResult.valid("set", "fine"), CheckResult.of(Assessment.LIMITS, Verdict.INVALID, "slow", Map.of()));

        assertThat(assessment.rows()).extracting(Row::verdict).containsExactly("valid", "invalid", "valid");
        assertThat(assessment.limits().reason()).isEqualTo("slow");
        assertThat(assessment.verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void namesUncheckedWorkOfANestedPart() {
        CheckResult nested = CheckResult.compose("both", List.of(VIOLATION.withUnchecked(List.of("a gap"))));

        assertThat(assess(VIOLATION, nested).completeness().reason())
                .isEqualTo("both: part of the history could not be checked: a gap");
    }

    @Test
    void assessesAResultWithoutParts() {
        assertThat(Assessment.of(VIOLATION).safety().verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void identifiesEveryObstacleWithoutItsMessage() {
        CheckResult run = CheckResult.compose(
                "run",
                List.of(
                        CheckResult.unknown("nemesis", "n2 did not restart")
                                .withDetails(new Assessment.Obstacles(List.of("not-healed/kill"))),
                        CheckResult.valid("watch", "fine"),
                        VIOLATION.withUnchecked(List.of("key 3: timeout"))));

        assertThat(Assessment.obstacles(run)).containsExactly("nemesis/not-healed/kill", "set");
        assertThat(Assessment.of(run).incompleteReason()).hasValue("nemesis: n2 did not restart");
        assertThat(Assessment.obstacles(VIOLATION)).isEmpty();
        assertThat(Assessment.of(VIOLATION).incompleteReason()).isEmpty();
    }

    private static Assessment assess(CheckResult... parts) {
        return Assessment.of(CheckResult.compose("run", List.of(parts)));
    }

    private static Verdict completeness(CheckResult part) {
        return Assessment.of(CheckResult.compose("run", List.of(part)))
                .completeness()
                .verdict();
    }
}
