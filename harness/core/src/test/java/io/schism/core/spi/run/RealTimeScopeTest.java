package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.environment.Environment;
import io.schism.api.spi.verdict.Judge;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Guarantee;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.spi.availability.AvailabilityMetrics;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.stats.StatisticsMetrics;
import io.schism.checkers.spi.stats.UnexpectedErrors;
import io.schism.core.internal.event.EventBus;
import io.schism.core.internal.faults.FaultPlanning;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.ClusterView;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.MessageControl;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.Coverage;
import io.schism.nemesis.spi.run.FaultSource;
import io.schism.nemesis.spi.run.FaultSource.Missing;
import io.schism.nemesis.spi.run.Nemesis;
import io.schism.nemesis.spi.run.NemesisSummary;
import io.schism.results.spi.CoverageSummary;
import io.schism.results.spi.result.CheckKind;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.ScopeHint;
import io.schism.results.spi.result.ScopeText;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.spec.TestKey;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RealTimeScopeTest {
    private static final ProtocolReport CHECKED =
            new ProtocolReport(342, 9, 1, 0, Map.of(), 0, List.of(), List.of(), List.of(), Optional.empty());

    private Optional<String> noDisks = Optional.empty();
    private Optional<String> noMessages = Optional.empty();
    private Optional<String> noRoles = Optional.empty();
    private Optional<Missing> missing = Optional.empty();
    private List<Checker> checkers = List.of();
    private String fault = "kill";

    @Test
    void rulesOutNothingOnACapableMachine() {
        Result result = conclude(run(), CHECKED.result(ProtocolMode.AUTO));

        assertThat(result.verdict()).isEqualTo(Verdict.VALID);
        assertThat(result.scope().ruledOut()).isEmpty();
    }

    @Test
    void namesWhatTheMachineAndTheTargetRuleOutAndStaysValid() {
        noDisks = Optional.of("no FUSE");
        noMessages = Optional.of("encrypted");

        Result result = conclude(run(), ProtocolReport.notChecked("encrypted").result(ProtocolMode.AUTO));

        assertThat(result.verdict()).isEqualTo(Verdict.VALID);
        assertThat(ScopeText.without(result.scope())).isEqualTo("without disk faults, message faults and Raft's rules");
    }

    @Test
    void listsWhatTheUserTurnedOffOnlyAsGaps() {
        noDisks = Optional.of("no FUSE");
        noMessages = Optional.of("not decoded");

        Result result = conclude(run().faults("none").with(TestKey.PROTOCOL, "off"), calls(100, 0, 0, 0));

        assertThat(result.scope().ruledOut()).isEmpty();
        assertThat(String.join("; ", ScopeText.gaps(result.scope()))).contains("disk faults", "Raft's rules");
    }

    @Test
    void doesNotCountACheckOfRaftsRulesThatBrokeOff() {
        CheckResult protocol = CHECKED.withGap("the buffer was full").result(ProtocolMode.AUTO);

        assertThat(conclude(run(), protocol).scope().ruledOut()).containsExactly(CheckKind.RAFT_RULES);
        assertThat(Observed.of(CheckResult.compose("run", List.of(protocol)))
                        .scope()
                        .ruledOut())
                .containsExactly(CheckKind.RAFT_RULES);
    }

    @ParameterizedTest
    @CsvSource({
        "41, 2, 415, 0.9, --call-timeout",
        "300, 0, 2700, 0.9, --call-timeout",
        "41, 417, 0, 0.9, also without a fault",
        "3, 0, 0, 0, --time-limit",
        "12, 3, 9, 0,",
        "200, 9000, 80, 0.1,",
        "5000, 0, 50000, 0.5,"
    })
    void needsEnoughWork(long ok, long failed, long indeterminate, double errorsWithoutFault, String advice) {
        Result result = conclude(run(), calls(ok, failed, indeterminate, errorsWithoutFault));

        assertThat(result.verdict()).isEqualTo(advice == null ? Verdict.VALID : Verdict.UNKNOWN);
        assertThat(result.reason()).contains(advice == null ? "" : advice);
    }

    @ParameterizedTest
    @CsvSource({"kill", "terminate", "memory", "power", "restart", "upgrade", "retune"})
    void needsACheckedCaseOfWhatARequestedFaultExistsToTest(String restarting) {
        fault = restarting;
        CheckResult excused = CheckResult.valid("state-machine", "fine")
                .withGuarantees(List.of(
                        Guarantee.of("same-state", 3),
                        Guarantee.skipped("same-state-after-restart", new ExemptionRule("log-replay", ""))));

        assertThat(conclude(run().faults(fault), excused).reason())
                .isEqualTo("not checked: guarantee same-state-after-restart (log-replay)");
        assertThat(conclude(run(), excused).verdict()).isEqualTo(Verdict.VALID);
        for (String other : List.of("pause", "wipe")) {
            fault = other;
            assertThat(conclude(run().faults(fault), excused).verdict()).isEqualTo(Verdict.VALID);
        }
    }

    @Test
    void needsANamedFaultEvenIfOthersOfItsFamilyWereExercised() {
        missing = Optional.of(new Missing.Named("kill", "never injected: no luck"));

        Result result = conclude(run(), calls(100, 0, 0, 0));

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason()).isEqualTo("not checked: fault kill (never injected: no luck)");
        assertThat(result.observed().obstacles()).containsExactly("scope/kill");
    }

    @Test
    void needsOneOfTheOptionalFaults() {
        missing = Optional.of(Missing.anyFault("no luck"));

        Result result = conclude(run(), calls(100, 0, 0, 0));

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.observed().obstacles()).containsExactly("scope/too-few-faults");
    }

    @ParameterizedTest
    @CsvSource({"0, UNKNOWN", "1, VALID"})
    void needsACaseOfTheWorkloadThatWasNotExcused(long checked, Verdict verdict) {
        CheckResult leases = CheckResult.valid("leases", "fine")
                .withGuarantees(List.of(
                        Guarantee.of("order", checked),
                        Guarantee.skipped("expiry", new ExemptionRule("clock-skew", ""))));
        checkers = List.of((Checker) Proxy.newProxyInstance(
                Checker.class.getClassLoader(), new Class<?>[] {Checker.class}, (proxy, method, none) -> "leases"));

        Result result = conclude(run(), leases);

        assertThat(result.verdict()).isEqualTo(verdict);
        assertThat(result.reason()).contains(checked == 0 ? "every case was excused by clock-skew" : "fine");
    }

    @Test
    void advisesNoFaultThatIsRuledOut() {
        CheckResult coverage =
                CoverageSummary.result(Map.of(Coverage.STALE_LEADER_READ, 0L, Coverage.WRITE_BEFORE_POWER_FAILURE, 0L));
        assertThat(hint(coverage)).endsWith("--faults pause@leader,power@all");

        noDisks = Optional.of("no FUSE");
        assertThat(hint(coverage)).endsWith("--faults pause@leader");

        noRoles = Optional.of("no leader is reported");
        assertThat(hint(coverage)).doesNotContain("--faults");
    }

    @Test
    void skewsAnyClockByDefaultIfNoLeaderIsReported(@TempDir Path directory) {
        noRoles = Optional.of("no leader is reported");
        FaultPlanning planning =
                planning(run().timeLimit(Duration.ofSeconds(30)).build());
        planning.prepare(controls(), directory, line -> {});
        List<PlannedFault> planned = new CopyOnWriteArrayList<>();

        try (Nemesis nemesis = new Nemesis(
                run().build().plugins().faults(),
                controls(),
                () -> -Long.MAX_VALUE / 2,
                event -> planned.add(event.planned()))) {
            planning.start(nemesis, answering(FaultSource.Feedback.class, Optional.empty()));
        }

        assertThat(planned).anyMatch(fault -> fault.fault().equals("clock")).noneMatch(PlannedFault::namesRole);
    }

    private String hint(CheckResult part) {
        return ScopeHint.of(
                        conclude(run(), part).scope(),
                        ScriptedRun.INFO.repeatedBy(List.of("schism", "test"), Map.of()),
                        List.of())
                .orElse("");
    }

    private static RunOptions run() {
        return ScriptedRun.options().commandLine(List.of("schism", "test"));
    }

    private static FaultPlanning planning(RunConfiguration configuration) {
        return new FaultPlanning(configuration, new EventBus(Duration.ZERO), false);
    }

    /** Returns the result of a run with one verified fault. */
    private Result conclude(RunOptions options, CheckResult part) {
        RunConfiguration configuration = options.build();
        Environment environment = answering(Environment.class, Optional.of(answering(DiskControl.class, noDisks)));
        RealTimeScope scope = new RealTimeScope(configuration);
        scope.started(planning(configuration).capabilities(environment, controls()));
        PlannedFault planned = new PlannedFault(1, Duration.ZERO, Duration.ZERO, fault, "one", 1, Map.of());
        scope.healed(new NemesisSummary(1, 1, 1, 1, List.of(), List.of(planned), List.of(), Map.of()), true);
        missing.ifPresent(scope::missed);
        CheckResult checks = CheckResult.compose("run", part.parts().isEmpty() ? List.of(part) : part.parts());
        return Judge.run(scope.addTo(Observed.of(checks), checkers), TestTarget.ofHistory("history.jsonl"));
    }

    private Controls controls() {
        ClusterView view = new ClusterView() {
            @Override
            public List<Node> nodes() {
                return List.of(new Node("n1"), new Node("n2"), new Node("n3"));
            }

            @Override
            public Optional<Node> leader() {
                return Optional.empty();
            }

            @Override
            public Optional<String> rolesUnsupportedReason() {
                return noRoles;
            }
        };
        return Controls.builder(
                        view,
                        answering(ProcessControl.class, Optional.empty()),
                        answering(NetworkControl.class, Optional.empty()))
                .add(ClockControl.class, answering(ClockControl.class, Optional.empty()))
                .add(DiskControl.class, answering(DiskControl.class, noDisks))
                .add(MessageControl.class, answering(MessageControl.class, noMessages))
                .build();
    }

    /** Returns an implementation whose methods all return one value. */
    private static <T> T answering(Class<T> type, Optional<?> answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> answer));
    }

    private static CheckResult calls(long ok, long failed, long indeterminate, double errorsWithoutFault) {
        StatisticsMetrics statistics = new StatisticsMetrics(
                ok + failed + indeterminate,
                0,
                1,
                null,
                new StatisticsMetrics.Outcomes(ok, failed, indeterminate, 0, null),
                Map.of(),
                new UnexpectedErrors.Summary(0, List.of()),
                Optional.empty());
        AvailabilityMetrics availability = new AvailabilityMetrics(
                null, null, null, Optional.empty(), Optional.empty(), errorsWithoutFault, 0, Map.of(), List.of());
        return CheckResult.compose(
                "run",
                List.of(
                        CheckResult.of("statistics", Verdict.VALID, "", statistics),
                        CheckResult.of("availability", Verdict.VALID, "", availability)));
    }
}
