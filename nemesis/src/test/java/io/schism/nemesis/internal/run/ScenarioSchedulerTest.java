package io.schism.nemesis.internal.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.schism.nemesis.Coverage;
import io.schism.nemesis.Polling;
import io.schism.nemesis.catalog.FaultCatalog;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.internal.run.ScenarioScheduler.Timing;
import io.schism.nemesis.schedule.Plan;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.nemesis.simulated.SimulatedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class ScenarioSchedulerTest {
    private static final Duration RUN = Duration.ofSeconds(30);
    private static final Duration LONG_RUN = Duration.ofHours(1);
    private final FaultCatalog catalog = FaultCatalog.standard();
    private final SimulatedCluster cluster = new SimulatedCluster(3);

    private record FixedFeedback(Set<Coverage> missing, boolean nearMiss) implements ScenarioScheduler.Feedback {
        static final FixedFeedback ALL = new FixedFeedback(Set.of(), false);

        @Override
        public boolean nearMissSince(Duration time) {
            return nearMiss;
        }

        @Override
        public long successes() {
            return 0;
        }
    }

    private static final String TWO = """
            {"scenario": "a", "coverage": "stale-leader"}
            {"hold": "2T+1s", "fault": "pause", "variant": "leader"}
            {"scenario": "b", "position": "late"}
            {"hold": "1T", "fault": "kill", "variant": "leader", "until": {"event": "role"}}
            """;

    @Test
    void repeatsScenarioOncePerRoundAfterNearMiss() throws IOException {
        ScenarioScheduler scheduler = scheduler(TWO, 1000);
        FixedFeedback nearMiss = new FixedFeedback(Set.of(), true);

        assertThat(List.of(1, 2, 3))
                .map(i -> next(scheduler, 0, nearMiss).get(0).hold().toSeconds())
                .containsExactly(3L, 6L, 1L);
    }

    @Test
    void doesNotRepeatASlowScenarioAfterNearMiss() throws IOException {
        ScenarioScheduler scheduler = scheduler(TWO, 1000);
        FixedFeedback nearMiss = new FixedFeedback(Set.of(), true);

        assertThat(List.of(0, 10))
                .map(now -> next(scheduler, now, nearMiss).get(0).fault())
                .containsExactly("pause", "kill");
    }

    @ParameterizedTest
    @CsvSource({"59, pause kill pause kill", "60, kill pause pause kill"})
    void runsAScenarioFirstOnceItIsDue(long now, String expected) throws IOException {
        ScenarioScheduler scheduler = scheduler(TWO.replace("\"late\"", "\"late\", \"dueAt\": \"60s\""), 1000);

        assertThat(List.of(1, 2, 3, 4))
                .map(i -> next(scheduler, now, FixedFeedback.ALL).get(0).fault())
                .containsExactly(expected.split(" "));
    }

    @ParameterizedTest
    @ValueSource(longs = {100, 3000})
    void scalesOnlyTheElectionTimeoutsInATime(long millis) throws IOException {
        assertThat(round(scheduler(TWO, millis), 1).get(0).hold()).hasMillis(2 * millis + 1000);
    }

    @Test
    void fallsBackToTheHoldTimeWithoutRoles() throws IOException {
        assertThat(round(scheduler(TWO, 1000), 2).get(1).until()).isEmpty();
    }

    @Test
    void retriesUncoveredScenarioWithLongerHold() throws IOException {
        ScenarioScheduler scheduler = scheduler(TWO, 1000);
        round(scheduler, 2);

        assertThat(next(scheduler, 0, new FixedFeedback(Set.of(Coverage.STALE_LEADER), false))
                        .get(0)
                        .hold())
                .hasSeconds(6);
    }

    @Test
    void repeatsAQuickScenarioForItsTime() throws IOException {
        ScenarioScheduler scheduler = scheduler(TWO.replace("\"a\",", "\"a\", \"repeatFor\": \"2s\","), 1000);

        assertThat(List.of(0, 1, 2))
                .map(now -> next(scheduler, now, FixedFeedback.ALL).get(0).fault())
                .containsExactly("pause", "pause", "kill");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "role"}      | "rol"}                     | test:4: event (rol) is not known; use one of role, log, file
            "role"}      | "role", "count": [1, 0]}   | test:4: condition count (0)
            "until"      | "on"                       | add "within"
            "until"      | "till"                     | test:4: key (till) is not known
            2T+1s        | 2T+1                       | test:2: hold (2T+1) must be a duration
            "late"}      | late}                      | test:3: malformed JSON
            stale-leader | stale                      | test:1: coverage (stale) must be one of
            """)
    void rejectsInvalidScenarioWithItsLine(String valid, String invalid, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> scheduler(TWO.replace(valid, invalid), 1000))
                .withMessageContaining(message);
    }

    @Test
    void usesEveryFamilyThatAClusterShouldSurvive() {
        List<PlannedFault> faults = spaced(scheduler(cluster.allControls(), LONG_RUN, 1), 45);

        catalog.check(new Plan(faults), cluster.allControls());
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

    @Test
    void stopsAllNodesAtTheEndOfTheFirstRound() {
        assertThat(labels(spaced(scheduler(cluster.allControls(), LONG_RUN, 1), 7)))
                .containsOnlyOnce("pause@leader", "kill@leader", "partition@one", "clock:bump")
                .doesNotContain("kill@all", "partition:leader-in-minority")
                .endsWith("power@all");
    }

    @Test
    void killsAllNodesWhenPowerFailureIsUnsupported() {
        ScenarioScheduler scheduler = scheduler(cluster.controls(), RUN, 1);

        assertThat(scheduler.describeSkipped()).anyMatch(line -> line.contains("power-failure"));
        assertThat(labels(next(scheduler, 28, FixedFeedback.ALL))).containsExactly("kill@all");
    }

    @Test
    void leavesFollowerBehindBeforePowerFailureIfNoSnapshotWasInstalled() {
        ScenarioScheduler scheduler = scheduler(cluster.allControls(), LONG_RUN, 1);
        spaced(scheduler, 6);

        List<PlannedFault> faults = next(scheduler, 100, new FixedFeedback(Set.of(Coverage.SNAPSHOT_INSTALLED), false));

        assertThat(labels(faults)).containsExactly("partition:one-link", "power@all");
        assertThat(faults.get(1).at())
                .isStrictlyBetween(faults.get(0).at(), faults.get(0).end());
    }

    @Test
    void reservesEndOfRunForOneFullClusterStop() {
        ScenarioScheduler scheduler = scheduler(cluster.allControls(), RUN, 1);
        long latest = scheduler.recoveryDeadline(RUN, true).toSeconds() + 1;
        FixedFeedback noSnapshot = new FixedFeedback(Set.of(Coverage.SNAPSHOT_INSTALLED), false);

        assertThat(labels(next(scheduler, latest, noSnapshot))).containsExactly("power@all");
        assertThat(next(scheduler, latest, noSnapshot)).isEmpty();
    }

    @Test
    void waitsLongerForRestartThanForCatchUp() {
        ScenarioScheduler scheduler = scheduler(cluster.allControls(), RUN, 1);

        assertThat(scheduler.recoveryDeadline(Duration.ZERO, true))
                .isGreaterThan(scheduler.recoveryDeadline(Duration.ZERO, false));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shortRunStartsByIsolatingLeader(long seed) {
        assertThat(labels(round(scheduler(cluster.allControls(), Duration.ofSeconds(12), seed), 1)))
                .containsExactly("packet:delay", "partition@leader");
    }

    @Test
    void shortRunNeverReachesTheSecondRound() {
        ScenarioScheduler scheduler = scheduler(cluster.allControls(), Duration.ofSeconds(10), 1);

        assertThat(labels(next(scheduler, 8, FixedFeedback.ALL))).containsExactly("power@all");
        assertThat(labels(next(scheduler, 9, FixedFeedback.ALL))).isEmpty();
    }

    @Test
    void theSeedDecidesTheOrder() {
        List<PlannedFault> first = round(scheduler(cluster.allControls(), RUN, 1), 6);

        assertThat(round(scheduler(cluster.allControls(), RUN, 1), 6)).isEqualTo(first);
        assertThat(labels(round(scheduler(cluster.allControls(), RUN, 2), 6))).isNotEqualTo(labels(first));
    }

    @Test
    void schedulesNothingThatOutlastsRun() {
        assertThat(next(scheduler(cluster.allControls(), RUN, 1), 30, FixedFeedback.ALL))
                .isEmpty();
    }

    @Test
    void nemesisPlansEachFaultAfterPreviousIsActive() {
        List<FaultEvent> events = new CopyOnWriteArrayList<>();
        Controls controls = cluster.allControls();
        long start = System.nanoTime();
        try (Nemesis nemesis = new Nemesis(
                catalog, controls, NemesisOptions.ofDefaults(), () -> System.nanoTime() - start, events::add)) {
            nemesis.start(scheduler(controls, RUN, 1), FixedFeedback.ALL);
            int begun =
                    Polling.until(count -> count >= 4, () -> nemesis.summary().injected(), Duration.ofMillis(20), RUN);
            assertThat(begun).isGreaterThanOrEqualTo(4);
        }

        assertThat(events.stream()
                        .filter(event -> Set.of("planned", "begun").contains(event.event()))
                        .map(event -> event.event() + " " + event.planned().id()))
                .startsWith(
                        "planned 1", "begun 1", "planned 2", "begun 2", "planned 3", "begun 3", "planned 4", "begun 4");
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void runsEveryClientScenarioInTheFirstRoundForAClientLibrary() {
        List<PlannedFault> round =
                round(forClients(), Scenarios.named("clients", catalog).all().size());

        catalog.check(new Plan(round), cluster.allControls());
        assertThat(round)
                .extracting(fault -> fault.fault() + ":" + fault.variant())
                .contains(
                        "reset:clients",
                        "pause:follower",
                        "partition:client-node-drop-inbound",
                        "partition:client-node-drop-outbound",
                        "kill:leader",
                        "terminate:one")
                .doesNotContain("power:all", "kill:all");
    }

    @Test
    void resetsTheClientsOfThePausedNode() {
        List<FaultEvent> events = new CopyOnWriteArrayList<>();
        long start = System.nanoTime();
        try (Nemesis nemesis = new Nemesis(
                catalog,
                cluster.allControls(),
                NemesisOptions.ofDefaults(),
                () -> System.nanoTime() - start,
                events::add)) {
            Map<String, String> n2 = Map.of("nodes", "n2");
            nemesis.inject("pause", "one", n2);
            Polling.until(count -> count == 1, () -> nemesis.summary().injected(), Duration.ofMillis(10), RUN);
            nemesis.inject("reset", "clients", n2);

            assertThat(Polling.until(
                            count -> count == 2, () -> nemesis.summary().injected(), Duration.ofMillis(10), RUN))
                    .as("%s", events)
                    .isEqualTo(2);
        }
    }

    @Test
    void waitsForAQuietPeriodWhenOneIsDue() {
        ScenarioScheduler scheduler = new ScenarioScheduler(
                Scenarios.forCluster(catalog),
                catalog,
                cluster.allControls(),
                new Timing(LONG_RUN, Duration.ofSeconds(1), Duration.ofSeconds(30)),
                1);

        assertThat(List.of(260, 270, 310))
                .map(now -> next(scheduler, now, FixedFeedback.ALL).get(0).at().toSeconds())
                .containsExactly(260L, 300L, 310L);
    }

    private ScenarioScheduler forClients() {
        return new ScenarioScheduler(
                Scenarios.named("clients", catalog), catalog, cluster.allControls(), timing(RUN, 1000), 1);
    }

    private ScenarioScheduler scheduler(Controls controls, Duration timeLimit, long seed) {
        return new ScenarioScheduler(Scenarios.forCluster(catalog), catalog, controls, timing(timeLimit, 1000), seed);
    }

    private ScenarioScheduler scheduler(String text, long timeoutMillis) throws IOException {
        Scenarios scenarios = new Scenarios(ScenarioParser.parse("test", text, catalog));
        return new ScenarioScheduler(scenarios, catalog, cluster.allControls(), timing(LONG_RUN, timeoutMillis), 1);
    }

    private static Timing timing(Duration timeLimit, long timeoutMillis) {
        return new Timing(timeLimit, Duration.ofMillis(timeoutMillis), Duration.ZERO);
    }

    private static List<PlannedFault> next(ScenarioScheduler scheduler, long second, FixedFeedback feedback) {
        return scheduler.next(() -> Duration.ofSeconds(second), feedback).stream()
                .map(FaultScenario.Step::fault)
                .toList();
    }

    private static List<PlannedFault> round(ScenarioScheduler scheduler, int scenarios) {
        return IntStream.range(0, scenarios)
                .boxed()
                .flatMap(i -> next(scheduler, 0, FixedFeedback.ALL).stream())
                .toList();
    }

    /** Returns the faults of scenarios that start so far apart that none is repeated. */
    private static List<PlannedFault> spaced(ScenarioScheduler scheduler, int scenarios) {
        return IntStream.range(0, scenarios)
                .boxed()
                .flatMap(i -> next(scheduler, 10L * i, FixedFeedback.ALL).stream())
                .toList();
    }

    private static List<String> labels(List<PlannedFault> faults) {
        return faults.stream().map(PlannedFault::label).toList();
    }
}
