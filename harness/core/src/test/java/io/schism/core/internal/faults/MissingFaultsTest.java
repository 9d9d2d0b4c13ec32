package io.schism.core.internal.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.schism.api.spi.event.RunEvent.FaultChanged;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.TestDefaults;
import io.schism.core.internal.event.EventBus;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.RunProblems;
import io.schism.core.spi.run.ScriptedRun;
import io.schism.nemesis.control.ClusterView;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.lifecycle.NemesisProblem;
import io.schism.nemesis.spi.run.FaultSource;
import io.schism.nemesis.spi.run.FaultSource.Missing;
import io.schism.nemesis.spi.run.Nemesis;
import io.schism.nemesis.spi.run.NemesisSummary;
import io.schism.nemesis.spi.run.NemesisSummary.Missed;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.spec.FaultPlan;
import io.schism.results.spi.spec.TestKey;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which faults a run must exercise, because it is unknown otherwise. */
class MissingFaultsTest {
    private static final String KILL =
            "{\"event\":\"planned\",\"id\":%d,\"at\":\"%ds\",\"hold\":\"1s\",\"fault\":\"kill\",\"variant\":\"one\",\"seed\":1%s}\n";

    private Optional<String> noRoles = Optional.empty();

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kill,pause           | pause       | pause (never injected: no luck)
            kill@leader,kill@all | kill@all    | kill@all (never injected: no luck)
            kill,pause           | nothing     |
            kill@leader,kill@all | nothing     |
            none                 | nothing     |
            """)
    void requiresEachNamedFault(String faults, String skipped, @Nullable String missing) {
        assertThat(missing(run().faults(faults), fault -> fault.label().startsWith(skipped)))
                .isEqualTo(Optional.ofNullable(missing));
    }

    @Test
    void requiresAnyOneOfOptionalFaults() {
        for (RunOptions options :
                List.of(run(), run().faults("all"), run().faults("kill,pause").with(TestKey.OPTIONAL_FAULTS, true))) {
            assertThat(missing(options, fault -> fault.id() > 1)).isEmpty();
            assertThat(missing(options, fault -> true)).hasValue("faults (no fault was injected: no luck)");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kill@leader,clock,pause | pause |
            kill@leader,clock       |       | faults (no fault was injected: none of the default faults is supported here; see the notes)
            partition,kill,pause    | kill  |
            """)
    void leavesOutTheDefaultsThatAClusterCannotTake(
            String defaults, @Nullable String injected, @Nullable String missing) {
        noRoles = Optional.of("no leader is reported");
        Set<String> planned = new HashSet<>();

        Optional<String> result = missing(run().system(new WithDefaults(defaults)), fault -> {
            planned.add(fault.fault());
            return false;
        });

        assertThat(result).isEqualTo(Optional.ofNullable(missing));
        assertThat(planned).containsAll(Stream.ofNullable(injected).toList()).doesNotContain("clock");
    }

    @Test
    void rejectsANamedFaultThatAClusterCannotTake() {
        noRoles = Optional.of("no leader is reported");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> missing(run().faults("kill@leader,pause"), fault -> false))
                .withMessageContaining("no leader is reported");
    }

    @Test
    void delaysNoFaultSoFarThatANamedOneMissesTheRun() {
        RandomFaults faults = prepared(run().faults("kill,pause,restart").seed(1));
        List<PlannedFault> plan = faults.plan().faults();

        assertThat(plan.subList(0, 3)).extracting(PlannedFault::fault).doesNotHaveDuplicates();
        assertThat(plan.subList(0, 3))
                .allSatisfy(fault -> assertThat(plan.get(2).at().plus(faults.longestDelay(fault)))
                        .isGreaterThan(plan.get(2).at())
                        .isLessThan(Duration.ofSeconds(30)));
        assertThat(faults.longestDelay(plan.get(3))).hasSeconds(30);
    }

    @Test
    void delaysNoFaultAtHighIntensity() {
        RandomFaults faults = prepared(run().faults("kill").with(TestKey.INTENSITY, "high"));

        assertThat(faults.plan().faults()).extracting(faults::longestDelay).containsOnly(Duration.ZERO);
    }

    private RandomFaults prepared(RunOptions options) {
        RunConfiguration configuration = options.build();
        RandomFaults faults = new RandomFaults(configuration);
        Controls controls = Controls.builder(new ThreeNodes(), idle(ProcessControl.class), idle(NetworkControl.class))
                .build();
        faults.prepare(new FaultSource.Context(
                controls, configuration.timeLimit(), Duration.ZERO, 1, directory, line -> {}, line -> {}));
        return faults;
    }

    @Test
    void requiresEachLineOfAPlan() throws IOException {
        RunOptions options = run().plan(plan(KILL.formatted(1, 5, "") + KILL.formatted(2, 9, "")));

        assertThat(missing(options, fault -> fault.id() == 2))
                .hasValue("kill@one of the plan (fault 2 was not exercised: no luck)");
        assertThat(missing(options, fault -> false)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {",\"optional\":true", ",\"time\":0"})
    void requiresOnlyTheFamilyOfAnOptionalOrRecordedLine(String key) throws IOException {
        RunOptions options = run().plan(plan(KILL.formatted(1, 5, key) + KILL.formatted(2, 9, key)));

        assertThat(missing(options, fault -> fault.id() == 2)).isEmpty();
        assertThat(missing(options, fault -> true)).isPresent();
    }

    @Test
    void reportsFaultScheduledAfterTimeLimit() throws IOException {
        Path plan = plan(KILL.formatted(1, 5, "") + KILL.formatted(2, 40, ""));

        assertThat(missing(run().plan(plan), fault -> fault.id() == 2))
                .hasValue("kill@one of the plan (scheduled at 40s, after the end of the run; increase --time-limit)");
        assertThat(missing(run().plan(plan).timeLimit(Duration.ofSeconds(50)), fault -> false))
                .isEmpty();
    }

    @Test
    void rejectsAnEmptyPlanUnlessARunHasRecordedIt() throws IOException {
        Path plan = Files.writeString(directory.resolve("faults.jsonl"), "");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> new PlanFile(
                        Plugins.installed(), new FaultPlan.Reference(plan.toString()), Duration.ofSeconds(1)))
                .withMessageEndingWith("has no faults; add one, or use --faults none");
        Files.writeString(directory.resolve("run.json"), "{}");
        assertThat(new PlanFile(Plugins.installed(), new FaultPlan.Reference(plan.toString()), Duration.ofSeconds(1))
                        .needs())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"event\":\"planed\",", ""})
    void rejectsALineThatIsNotPlanned(String event) throws IOException {
        Path plan = plan(KILL.formatted(1, 5, "") + KILL.formatted(2, 9, "").replace("\"event\":\"planned\",", event));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> new PlanFile(
                        Plugins.installed(), new FaultPlan.Reference(plan.toString()), Duration.ofMinutes(1)))
                .withMessageEndingWith("line 2: event must be planned");
    }

    @Test
    void identifiesAnObstacleByItsKindAndFaultFamily() {
        EventBus events = new EventBus(Duration.ZERO);
        RunProblems problems = new RunProblems(events);
        PlannedFault kill = new PlannedFault(7, Duration.ZERO, Duration.ZERO, "kill", "one", 1, Map.of());
        events.publish(new FaultChanged(new FaultEvent(kill, 0, "kill n2", List.of(), new FaultEvent.Planned())));
        List<NemesisSummary.Missed> missed = List.of(new NemesisSummary.Missed(kill, "kill n2", false, "no luck"));
        List<NemesisProblem> errors = List.of(new NemesisProblem(7, NemesisProblem.Kind.NOT_INJECTED, "n2 is gone"));

        problems.faults(new NemesisSummary(1, 0, 0, 0, missed, List.of(), errors, Map.of()));

        assertThat(problems.results())
                .map(Observed::of)
                .flatMap(Observed::obstacles)
                .containsExactly("nemesis/not-injected/kill");
    }

    private static RunOptions run() {
        return ScriptedRun.options().timeLimit(Duration.ofSeconds(30));
    }

    private Path plan(String lines) throws IOException {
        return Files.writeString(directory.resolve("plan.jsonl"), lines);
    }

    /** Returns an implementation that supports everything, for a run that ends before its first fault. */
    private static <T> T idle(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> Optional.empty()));
    }

    private record WithDefaults(String defaultFaults) implements DatabaseProvider, TestDefaults {
        @Override
        public String name() {
            return "product";
        }

        @Override
        public Database create(SystemOptions options) {
            throw new AssertionError("planning needs no system");
        }
    }

    private final class ThreeNodes implements ClusterView {
        @Override
        public Optional<String> rolesUnsupportedReason() {
            return noRoles;
        }

        @Override
        public List<Node> nodes() {
            return List.of(new Node("n1"), new Node("n2"), new Node("n3"));
        }

        @Override
        public Optional<Node> leader() {
            return Optional.empty();
        }
    }

    /** Returns what a run has missed if it skipped some of its planned faults and verified all others. */
    private Optional<String> missing(RunOptions options, Predicate<PlannedFault> skipped) {
        RunConfiguration configuration = options.build();
        FaultPlanning planning = new FaultPlanning(configuration, new EventBus(Duration.ZERO), false);
        Controls controls = Controls.builder(new ThreeNodes(), idle(ProcessControl.class), idle(NetworkControl.class))
                .build();
        planning.prepare(controls, directory, line -> {});
        List<PlannedFault> planned = new CopyOnWriteArrayList<>();
        try (Nemesis nemesis =
                new Nemesis(configuration.plugins().faults(), controls, () -> -Long.MAX_VALUE / 2, event -> {
                    if (event.what() instanceof FaultEvent.Planned) {
                        planned.add(event.planned());
                    }
                })) {
            planning.start(nemesis, idle(FaultSource.Feedback.class));
        }
        List<Missed> missed = planned.stream()
                .filter(skipped)
                .map(fault -> new Missed(fault, fault.label(), false, "no luck"))
                .toList();
        List<PlannedFault> exercised = planned.stream().filter(skipped.negate()).toList();
        return planning.missing(new NemesisSummary(0, 0, 0, 0, missed, exercised, List.of(), Map.of()))
                .map(MissingFaultsTest::describe);
    }

    private static String describe(Missing missing) {
        if (missing instanceof Missing.Named named) {
            return named.name() + " (" + named.reason() + ")";
        }
        Missing.Any any = (Missing.Any) missing;
        return any.noun() + " (" + any.reason() + ")";
    }
}
