package io.schism.nemesis.spi.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.schism.nemesis.family.Controls;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.spi.Coverage;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.plan.Plan;
import io.schism.nemesis.spi.run.ScenarioChooser.Attempt;
import io.schism.nemesis.spi.run.ScenarioChooser.Timing;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class ScenarioChooserTest {
    private static final Duration RUN = Duration.ofSeconds(30);
    private static final Duration LONG_RUN = Duration.ofHours(1);
    private final FaultCatalog catalog = FaultCatalog.standard();
    private final SimulatedCluster cluster = new SimulatedCluster(3);

    private record FixedFeedback(Set<Coverage> missing, boolean nearMiss) implements FaultSource.Feedback {
        static final FixedFeedback ALL = new FixedFeedback(Set.of(), false);

        @Override
        public boolean nearMissSince(Duration time) {
            return nearMiss;
        }

        @Override
        public boolean wroteSince(Duration time) {
            return true;
        }

        @Override
        public long successes() {
            return 0;
        }
    }

    private static final String TWO = """
            - scenario: a
              coverage: stale-leader
              plan:
                - {fault: pause@leader, hold: 2T+1s}
            - scenario: b
              plan:
                - {fault: kill@leader, hold: 1T, until: {event: role}}
            """;

    @Test
    void repeatsScenarioOnceAfterNearMiss() throws IOException {
        ScenarioChooser chooser = chooser(TWO, 1000);
        FixedFeedback nearMiss = new FixedFeedback(Set.of(), true);

        assertThat(List.of(1, 2, 3))
                .map(i -> next(chooser, 0, nearMiss).get(0).hold().toSeconds())
                .containsExactly(3L, 6L, 1L);
    }

    @Test
    void doesNotRepeatASlowScenarioAfterNearMiss() throws IOException {
        ScenarioChooser chooser = chooser(TWO, 1000);
        FixedFeedback nearMiss = new FixedFeedback(Set.of(), true);

        assertThat(List.of(0, 10))
                .map(now -> next(chooser, now, nearMiss).get(0).fault())
                .containsExactly("pause", "kill");
    }

    @Test
    void prefersTheCheaperOfTwoScenariosThatPromiseTheSame() throws IOException {
        ScenarioChooser chooser =
                chooser(TWO.replace("coverage: stale-leader", "").replace("1T", "20T"), 1000);

        assertThat(round(chooser, 2)).extracting(PlannedFault::fault).containsExactly("pause", "kill");
    }

    @Test
    void prefersADearScenarioThatProvokesACondition() throws IOException {
        ScenarioChooser chooser = chooser(TWO.replace("2T+1s", "20T"), 1000);

        assertThat(round(chooser, 2)).extracting(PlannedFault::fault).containsExactly("pause", "kill");
    }

    @Test
    void drawsDurationsFromARangeByTheSeed() throws IOException {
        Scenarios scenarios = new Scenarios(ScenarioParser.parse("test", TWO.replace("2T+1s", "2T..3T+50ms"), catalog));
        List<Long> holds = LongStream.range(0, 100)
                .mapToObj(
                        seed -> new ScenarioChooser(scenarios, catalog, cluster.allControls(), timing(RUN, 100), seed))
                .map(chooser -> round(chooser, 1).get(0).hold().toMillis())
                .toList();

        assertThat(holds).allMatch(millis -> millis >= 200 && millis <= 350);
        assertThat(holds).anyMatch(millis -> millis < 220).anyMatch(millis -> millis > 330);
    }

    @ParameterizedTest
    @ValueSource(longs = {100, 3000})
    void scalesOnlyTheElectionTimeoutsInATime(long millis) throws IOException {
        assertThat(round(chooser(TWO, millis), 1).get(0).hold()).hasMillis(2 * millis + 1000);
    }

    @Test
    void fallsBackToTheHoldTimeWithoutRoles() throws IOException {
        assertThat(round(chooser(TWO, 1000), 2).get(1).until()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, 3 6 9 12", "false, 3 3 3 3"})
    void lengthensTheFaultsOfAScenarioWhileItsConditionIsMissing(boolean missing, String seconds) throws IOException {
        ScenarioChooser chooser = chooser(TWO, 1000);
        FixedFeedback feedback = new FixedFeedback(missing ? Set.of(Coverage.STALE_LEADER) : Set.of(), false);

        assertThat(IntStream.range(0, 12)
                        .mapToObj(i -> next(chooser, 10L * i, feedback).get(0))
                        .filter(fault -> fault.fault().equals("pause"))
                        .map(fault -> String.valueOf(fault.hold().toSeconds())))
                .startsWith(seconds.split(" "));
    }

    @Test
    void repeatsAQuickScenarioForItsTime() throws IOException {
        ScenarioChooser chooser = chooser(TWO.replace("scenario: a", "scenario: a\n  repeat-for: 2s"), 1000);

        assertThat(List.of(0, 1, 2))
                .map(now -> next(chooser, now, FixedFeedback.ALL).get(0).fault())
                .containsExactly("pause", "pause", "kill");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            role}        | rol}                 | test: line 7: event (rol) is not known; use one of role, log, file
            role}        | role, count: [1, 0]} | test: line 7: condition count (0)
            until        | on                   | add within
            until        | untill               | test: line 7: untill is not a known key; did you mean until?
            2T+1s        | 2T+1                 | test: line 4: hold (2T+1) is not a duration
            2T+1s        | 1T..soon             | test: line 4: hold (1T..soon) is not a duration
            coverage     | from-round           | test: line 2: from-round is not a known key
            role}        | role]                | test: line 7: invalid YAML
            stale-leader | stale                | test: line 2: coverage (stale) must be one of
            """)
    void rejectsInvalidScenarioWithItsLine(String valid, String invalid, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> chooser(TWO.replace(valid, invalid), 1000))
                .withMessageContaining(message);
    }

    @Test
    void usesEveryFamilyThatAClusterShouldSurvive() {
        List<PlannedFault> faults = spaced(chooser(cluster.allControls(), LONG_RUN, 1), 45);

        faults.forEach(fault -> catalog.check(new Plan(List.of(fault)), cluster.allControls()));
        assertThat(labels(faults))
                .contains(
                        "clock:bump",
                        "membership:grow",
                        "membership:shrink",
                        "maintenance:defragment",
                        "power@one",
                        "leadership:transfer",
                        "partition:majorities-ring");
    }

    /** Each scenario takes as long as its holds and its triggers allow, and each recovery takes 3 s. */
    @Test
    @Tag("slow")
    void provokesEveryConditionWithinTwoMinutesForAnySeed() {
        Controls controls = cluster.allControls();
        Scenarios scenarios = Scenarios.forCluster(catalog);
        for (long seed = 0; seed < 50; seed++) {
            ScenarioChooser chooser =
                    new ScenarioChooser(scenarios, catalog, controls, timing(Duration.ofMinutes(2), 250), seed);
            List<String> names = new ArrayList<>();
            Duration now = Duration.ZERO;
            while (now.toSeconds() < 90) {
                Duration start = now;
                Attempt attempt = chooser.next(() -> start, FixedFeedback.ALL).orElseThrow();
                names.add(attempt.scenario().name());
                now = new Plan(attempt.steps().stream()
                                .map(FaultScenario.Step::fault)
                                .toList())
                        .faults().stream()
                                .map(PlannedFault::end)
                                .max(Duration::compareTo)
                                .orElse(Duration.ZERO)
                                .plusSeconds(3);
            }

            assertThat(names)
                    .as("seed %d", seed)
                    .contains(
                            "isolated-leader",
                            "paused-leader",
                            "node-left-behind",
                            "stalled-leader",
                            "skewed-leader",
                            "killed-leader",
                            "power-failure",
                            "learner");
        }
    }

    @Test
    void killsAllNodesWhenPowerFailureIsUnsupported() {
        ScenarioChooser chooser = chooser(cluster.controls(), LONG_RUN, 1);

        assertThat(chooser.describeSkipped()).anyMatch(line -> line.contains("power-failure"));
        assertThat(labels(spaced(chooser, 7))).contains("kill@all");
    }

    @Test
    void leavesFollowerBehindBeforePowerFailureOnlyIfNoSnapshotWasInstalledAndThereIsTime() {
        FixedFeedback noSnapshot = new FixedFeedback(Set.of(Coverage.SNAPSHOT_INSTALLED), false);

        List<PlannedFault> faults = next(only("power-failure"), 10, noSnapshot);

        assertThat(labels(faults)).containsExactly("partition:one-link", "power@all");
        assertThat(faults.get(1).at())
                .isStrictlyBetween(faults.get(0).at(), faults.get(0).end());
        assertThat(labels(next(only("power-failure"), 10, FixedFeedback.ALL))).containsExactly("power@all");
        assertThat(labels(next(only("power-failure"), 29, noSnapshot))).containsExactly("power@all");
    }

    @Test
    void usesTheLastSecondsOnlyForAScenarioThatHasNotRun() {
        ScenarioChooser chooser = only("power-failure");

        assertThat(next(chooser, 29, FixedFeedback.ALL)).isNotEmpty();
        assertThat(next(chooser, 29, FixedFeedback.ALL)).isEmpty();
    }

    @Test
    void theSeedDecidesTheOrder() {
        List<PlannedFault> first = round(chooser(cluster.allControls(), RUN, 1), 6);

        assertThat(round(chooser(cluster.allControls(), RUN, 1), 6)).isEqualTo(first);
        assertThat(labels(round(chooser(cluster.allControls(), RUN, 2), 6))).isNotEqualTo(labels(first));
    }

    @Test
    void schedulesNothingThatOutlastsRun() {
        assertThat(next(chooser(cluster.allControls(), RUN, 1), 30, FixedFeedback.ALL))
                .isEmpty();
    }

    @Test
    void waitsForAQuietPeriodWhenOneIsDue() {
        ScenarioChooser chooser = new ScenarioChooser(
                Scenarios.forCluster(catalog),
                catalog,
                cluster.allControls(),
                new Timing(LONG_RUN, Duration.ofSeconds(1), Duration.ofSeconds(30)),
                1);

        assertThat(List.of(260, 270, 310))
                .map(now -> next(chooser, now, FixedFeedback.ALL).get(0).at().toSeconds())
                .containsExactly(260L, 300L, 310L);
    }

    @Test
    void choosesAScenarioOnlyFromItsTimeOn() throws IOException {
        ScenarioChooser chooser = chooser("""
                - scenario: late
                  not-before: 60s
                  plan:
                    - {fault: kill@leader, hold: 1T}
                """, 1000);

        assertThat(next(chooser, 59, FixedFeedback.ALL)).isEmpty();
        assertThat(next(chooser, 60, FixedFeedback.ALL)).hasSize(1);
    }

    @Test
    void reportsAnOptionalScenarioAsSkippedOnlyIfTheUserNamedIt() throws IOException {
        FaultScenario scenario = ScenarioParser.parse("test", """
                - scenario: own
                  optional: true
                  plan:
                    - {fault: retune:revert, hold: 1T}
                """, catalog).get(0);

        assertThat(List.of(scenario, scenario.required()))
                .map(each -> new ScenarioChooser(
                                new Scenarios(List.of(each)), catalog, cluster.controls(), timing(RUN, 1000), 1)
                        .describeSkipped()
                        .size())
                .containsExactly(0, 1);
    }

    private ScenarioChooser only(String name) {
        Scenarios scenarios = Scenarios.forCluster(catalog).only(List.of(name));
        return new ScenarioChooser(scenarios, catalog, cluster.allControls(), timing(RUN, 1000), 1);
    }

    private ScenarioChooser chooser(Controls controls, Duration timeLimit, long seed) {
        return new ScenarioChooser(Scenarios.forCluster(catalog), catalog, controls, timing(timeLimit, 1000), seed);
    }

    private ScenarioChooser chooser(String text, long timeoutMillis) throws IOException {
        Scenarios scenarios = new Scenarios(ScenarioParser.parse("test", text, catalog));
        return new ScenarioChooser(scenarios, catalog, cluster.allControls(), timing(LONG_RUN, timeoutMillis), 1);
    }

    private static Timing timing(Duration timeLimit, long timeoutMillis) {
        return new Timing(timeLimit, Duration.ofMillis(timeoutMillis), Duration.ZERO);
    }

    private static List<PlannedFault> next(ScenarioChooser chooser, long second, FixedFeedback feedback) {
        return chooser.next(() -> Duration.ofSeconds(second), feedback).stream()
                .flatMap(attempt -> attempt.steps().stream())
                .map(FaultScenario.Step::fault)
                .toList();
    }

    private static List<PlannedFault> round(ScenarioChooser chooser, int scenarios) {
        return IntStream.range(0, scenarios)
                .boxed()
                .flatMap(i -> next(chooser, 0, FixedFeedback.ALL).stream())
                .toList();
    }

    /** Returns the faults of scenarios that start so far apart that none is repeated. */
    private static List<PlannedFault> spaced(ScenarioChooser chooser, int scenarios) {
        return IntStream.range(0, scenarios)
                .boxed()
                .flatMap(i -> next(chooser, 10L * i, FixedFeedback.ALL).stream())
                .toList();
    }

    private static List<String> labels(List<PlannedFault> faults) {
        return faults.stream().map(PlannedFault::label).toList();
    }
}
