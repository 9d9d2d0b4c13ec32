package io.schism.results.spi.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Guarantee;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.ExemptionRule;
import io.schism.results.spi.Results;
import io.schism.results.spi.result.MeasuredLimits;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeText;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CheckerListTest {
    private static final CheckResult FINE = CheckResult.valid("set", "fine");
    private static final Observed EVERYTHING = new Observed(
            CheckResult.compose("run", List.of(CheckResult.unknown("nemesis", "not healed"), FINE)),
            List.of(
                    new Problem(Problem.Kind.HARNESS, "the proxy died"),
                    new Problem(Problem.Kind.RECOVERY, "no leader", Optional.of("nemesis")),
                    new Problem(Problem.Kind.STORAGE, "disk full")),
            Optional.of(new MeasuredLimits("slow", Map.of("p99", "slow"), false)),
            Optional.of(Scope.of(ScopeItem.leftOut(ScopeItem.Kind.FAULT, "kill", Omission.Cause.TARGET, "no agent")
                    .requested())),
            List.of(Guarantee.skipped("expiry", new ExemptionRule("avoided", "a known bug"))),
            true);

    @Test
    void listsEachProblemAfterWhatMayExplainIt() {
        assertThat(CheckerList.of(EVERYTHING))
                .map(entry -> entry.checker() + " " + entry.verdict().id())
                .containsExactly(
                        "harness unknown",
                        "nemesis unknown",
                        "recovery unknown",
                        "set valid",
                        "scope unknown",
                        "limits invalid",
                        "storage unknown");
    }

    @Test
    void readsBackWhatARunObserved(@TempDir Path path) {
        RunDirectory run = new RunDirectory(path);

        run.writeVerdict(Results.of(EVERYTHING), List.of());

        assertThat(run.readObserved()).hasValue(EVERYTHING);
    }

    @Test
    void keepsAStatedVerdictThatNoEntryExplains() {
        assertThat(read(FINE).checks().verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void takesNoReasonOfTheBaselineForThatOfACheckerBesideAnAcceptedLimit() {
        Observed run = Observed.of(CheckResult.compose("run", List.of(CheckResult.unknown("set", "no final read"))))
                .withLimits(new MeasuredLimits("slow", Map.of("p99", "slow"), false));
        CheckResult stated = CheckResult.unknown("run", "the baseline accepts every failure");

        assertThat(CheckerList.read(stated, CheckerList.of(run), false)).isEqualTo(run);
    }

    @Test
    void keepsACheckerThatHasTheNameOfAProblem() {
        CheckResult own = CheckResult.of("workload", Verdict.INVALID, "lost", Map.of());

        assertThat(read(own).checkers()).containsExactly(own);
    }

    @ParameterizedTest
    @ValueSource(strings = {"scope", "limits"})
    void keepsACheckerBesideTheEntryOfTheSameName(String name, @TempDir Path path) {
        RunDirectory directory = new RunDirectory(path);
        for (Verdict verdict : Verdict.values()) {
            CheckResult own = CheckResult.of(name, verdict, "mine", Map.of());
            Observed run = Observed.of(CheckResult.compose("run", List.of(FINE, own)))
                    .withScope(Scope.EMPTY)
                    .withLimits(new MeasuredLimits("fast", Map.of(), false));

            directory.writeVerdict(Results.of(run), List.of());

            assertThat(directory.readObserved()).hasValue(run);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"scope", "limits", "storage", "harness"})
    void keepsTheViolationOfACheckerWithTheNameOfAnEntry(String name) {
        CheckResult own = CheckResult.of(name, Verdict.INVALID, "mine", Map.of());

        assertThat(read(own).failed()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cutoff", "lock-step"})
    void holdsWhatEndedTheChecksAsAProblemAndListsItInItsPlace(String name, @TempDir Path path) {
        List<CheckResult> parts = List.of(FINE, CheckResult.unknown(name, "ended early"));
        CheckResult checks = CheckResult.compose("run", parts);
        RunDirectory directory = new RunDirectory(path);
        directory.writeVerdict(Results.of(checks), List.of());
        Observed stored = directory.readObserved().orElseThrow();

        for (Observed run : List.of(Observed.of(checks), stored, stored.withChecks(checks))) {
            assertThat(run.checkers()).containsExactly(FINE);
            assertThat(run.problems()).map(Problem::describe).containsExactly(name + ": ended early");
            assertThat(CheckerList.of(run)).isEqualTo(parts);
        }
    }

    @Test
    void readsAroundKindsAndCausesOfAnotherVersion() {
        Map<String, Object> counts = Map.of("needed", 0, "checked", 0, "excused", 0);
        List<Map<String, Object>> items = List.of(new HashMap<>(counts), new HashMap<>(counts));
        items.get(0).putAll(Map.of("kind", "galaxy", "id", "far"));
        items.get(1).putAll(Map.of("kind", "fault", "id", "kill", "leftOut", "weather", "reason", "rain"));

        Observed run =
                read(CheckResult.of(Scope.NAME, Verdict.UNKNOWN, "too far", Map.<String, Object>of("items", items)));

        assertThat(ScopeText.gaps(run.scope())).containsExactly("fault kill (rain)");
        assertThat(run.problems()).map(Problem::describe).containsExactly("too far");
    }

    private static Observed read(CheckResult entry) {
        return CheckerList.read(CheckResult.unknown("run", "stated"), List.of(entry), false);
    }
}
