package io.schism.checkers.spi.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Guarantee;
import io.schism.checkers.Lines;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.Operation;
import io.schism.checkers.internal.counter.CounterBounds;
import io.schism.checkers.spi.set.SetFull;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ViolationCollectorTest {
    private static final String ADD = "0 invoke add 1\n0 ok add 1\n";

    private final ViolationCollector collector = new ViolationCollector("test");

    @ParameterizedTest
    @ValueSource(strings = {"0 invoke reset\n0 ok reset\n", "0 invoke add true\n0 ok add true\n"})
    void keepsOnlyViolationsThatPrecedeAnOperationWithUnknownEffect(String doubt) {
        String wrongRead = "0 invoke read\n0 ok read 7\n";

        CheckResult result = check(new CounterBounds(0), ADD + wrongRead + doubt + wrongRead);

        assertThat(result.evidence()).hasSize(1);
        assertThat(result.unchecked()).singleElement().asString().startsWith("operation 4");
        assertThat(check(new CounterBounds(0), ADD + doubt + wrongRead).verdict())
                .isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void keepsViolationThatIsDescribedOnlyAtTheEnd() {
        String emptyRead = "0 invoke read\n0 ok read []\n";
        String remove = "0 invoke remove 1\n0 ok remove 1\n";

        assertThat(check(new SetFull(true), ADD + emptyRead + remove + emptyRead)
                        .verdict())
                .isEqualTo(Verdict.INVALID);
        assertThat(check(new SetFull(true), ADD + remove + emptyRead).verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void uncheckedWorkIsNeverValidAndSurvivesAViolation() {
        collector.unchecked("a gap");
        assertThat(result().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result().withVerdict(Verdict.VALID, "fine").reason()).isEqualTo("a gap");

        add("lost", 1);
        assertThat(result().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result().unchecked()).containsExactly("a gap");
    }

    @Test
    void countsEveryExcusedCaseButKeepsFewScopes() {
        ExemptionRule rule = new ExemptionRule("skew", "a clock was skewed");
        for (int time = 0; time < 100; time++) {
            assertThat(collector.guarantee("expiry").checkUnless(Optional.of(rule.between(time, time))))
                    .isFalse();
        }

        Guarantee twice = CheckResult.compose("run", List.of(result(), result()))
                .allGuarantees()
                .get(0);

        assertThat(twice.describe()).isEqualTo("expiry: 0 checked, 200 excused by skew");
        assertThat(twice.excused().get(0).scopes()).hasSize(5);
    }

    private void add(String anomaly, long time) {
        collector.add(Anomaly.of(anomaly), anomaly, List.of(at(time)), Map.of());
    }

    private CheckResult result() {
        return collector.result(Map.of(), null, "fine");
    }

    private static Operation at(long time) {
        return new Operation(time, time, 0, Operation.Type.OK, "read", null, null, null);
    }

    private static CheckResult check(Checker checker, String history) {
        return checker.check(Lines.history(history), Budget.ofDefaults());
    }
}
