package io.schism.nemesis.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.Coverage;
import io.schism.nemesis.Polling;
import io.schism.nemesis.catalog.FaultCatalog;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.schedule.Plan;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.nemesis.simulated.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class AimingTest {
    private static final Duration RUN = Duration.ofSeconds(30);
    private final FaultCatalog catalog = FaultCatalog.standard();
    private final SimulatedCluster cluster = new SimulatedCluster(3);

    private record Shown(Set<Coverage> missing, boolean nearMiss) implements Aiming.Seen {
        static final Shown ALL = new Shown(Set.of(), false);

        @Override
        public boolean nearMissSince(Duration time) {
            return nearMiss;
        }
    }

    @Test
    void goesThereAgainAfterANearMissButOnlyOnceInARound() {
        Aiming aiming = new Aiming(catalog, cluster.allControls(), RUN, 1);
        Shown nearMiss = new Shown(Set.of(), true);
        List<PlannedFault> first = aiming.next(() -> Duration.ZERO, nearMiss).faults();

        List<PlannedFault> second = aiming.next(() -> Duration.ZERO, nearMiss).faults();
        List<PlannedFault> third = aiming.next(() -> Duration.ZERO, nearMiss).faults();

        assertThat(labels(second)).isEqualTo(labels(first));
        assertThat(second.get(0).hold()).isEqualTo(first.get(0).hold().multipliedBy(2));
        assertThat(labels(third)).isNotEqualTo(labels(first));
    }

    @Test
    void theSecondRoundBeginsWithTheSlowAims() {
        Aiming aiming = new Aiming(catalog, cluster.allControls(), RUN.multipliedBy(3), 1);
        round(aiming, 6);

        List<PlannedFault> next = round(aiming, 2);

        catalog.check(new Plan(next), cluster.allControls());
        assertThat(labels(next)).contains("partition:leader-drop-outbound", "partition:leader-in-minority");
    }

    private static List<String> labels(List<PlannedFault> faults) {
        return faults.stream().map(PlannedFault::label).toList();
    }

    @Test
    void takesEveryAimOnceAndStopsAllNodesLast() {
        List<PlannedFault> round = round(new Aiming(catalog, cluster.allControls(), RUN, 1), 6);

        catalog.check(new Plan(round), cluster.allControls());
        assertThat(round)
                .extracting(PlannedFault::label)
                .containsOnlyOnce("pause@leader", "kill@leader", "partition@one")
                .doesNotContain("kill@all", "partition:leader-in-minority")
                .endsWith("power@all");
    }

    @Test
    void killsAllNodesWhereThePowerCannotFail() {
        Aiming aiming = new Aiming(catalog, cluster.controls(), RUN, 1);

        assertThat(aiming.leftOutInWords()).singleElement().asString().startsWith("disk, power: ");
        assertThat(round(aiming, 5)).extracting(PlannedFault::label).endsWith("kill@all");
    }

    @Test
    void aNodeThatStartsSlowlyDoesNotCostThePowerFailure() {
        Aiming aiming = new Aiming(catalog, cluster.allControls(), RUN, 1);

        assertThat(labels(round(aiming, 5))).contains("kill@leader");
        Duration latest = aiming.waitsUntil(RUN).plusSeconds(1);
        assertThat(aiming.next(() -> latest, Shown.ALL).faults())
                .extracting(PlannedFault::label)
                .endsWith("power@all");
    }

    @Test
    void waitsLongerForANodeThatStartsThanForOneThatIsBehind() {
        Aiming aiming = new Aiming(catalog, cluster.allControls(), RUN, 1);
        round(aiming, 4);
        Duration afterOthers = aiming.waitsUntil(Duration.ZERO);

        assertThat(labels(round(aiming, 1))).contains("kill@leader");
        assertThat(aiming.waitsUntil(Duration.ZERO)).isGreaterThan(afterOthers);
    }

    @Test
    void stopsAllNodesNotTwiceInARow() {
        Aiming aiming = new Aiming(catalog, cluster.allControls(), RUN, 1);
        round(aiming, 6);

        assertThat(aiming.next(() -> RUN.minusSeconds(3), Shown.ALL)).isEqualTo(Plan.NONE);
    }

    @Test
    void theLastSecondsBelongToTheStopOfAllNodes() {
        assertThat(new Aiming(catalog, cluster.allControls(), RUN, 1)
                        .next(() -> RUN.minusSeconds(3), Shown.ALL)
                        .faults())
                .extracting(PlannedFault::label)
                .endsWith("power@all");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aShortRunBeginsWithADeposedLeader(long seed) {
        Aiming aiming = new Aiming(catalog, cluster.allControls(), Duration.ofSeconds(12), seed);

        assertThat(labels(round(aiming, 1))).containsExactly("packet:delay", "partition@leader");
    }

    @Test
    void theSeedDecidesTheOrder() {
        List<PlannedFault> first = round(new Aiming(catalog, cluster.allControls(), RUN, 1), 6);

        assertThat(round(new Aiming(catalog, cluster.allControls(), RUN, 1), 6)).isEqualTo(first);
        assertThat(round(new Aiming(catalog, cluster.allControls(), RUN, 2), 6))
                .extracting(PlannedFault::label)
                .isNotEqualTo(first.stream().map(PlannedFault::label).toList());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void triesAMissedSituationFirstAndForLonger(long seed) {
        Aiming aiming = new Aiming(catalog, cluster.allControls(), RUN, seed);
        PlannedFault first = round(aiming, 6).stream()
                .filter(fault -> fault.fault().equals("pause"))
                .findFirst()
                .orElseThrow();

        PlannedFault again = aiming.next(() -> Duration.ZERO, new Shown(Set.of(Aim.PAUSED_LEADER.coverage()), false))
                .faults()
                .get(3);

        assertThat(again.label()).isEqualTo("pause@leader");
        assertThat(again.hold()).isEqualTo(first.hold().multipliedBy(2));
    }

    @Test
    void beginsNothingThatWouldLastIntoTheEndOfTheRun() {
        assertThat(new Aiming(catalog, cluster.allControls(), RUN, 1).next(() -> RUN.minusMillis(200), Shown.ALL))
                .isEqualTo(Plan.NONE);
    }

    @Test
    void theNemesisPlansEachFaultOnlyWhenTheOneBeforeIsInForce() {
        List<FaultEvent> events = new CopyOnWriteArrayList<>();
        Controls controls = cluster.allControls();
        long start = System.nanoTime();
        try (Nemesis nemesis = new Nemesis(
                catalog, controls, NemesisOptions.ofDefaults(), () -> System.nanoTime() - start, events::add)) {
            nemesis.start(new Aiming(catalog, controls, RUN, 1), Shown.ALL);
            int begun =
                    Polling.until(count -> count >= 4, () -> nemesis.summary().begun(), Duration.ofMillis(20), RUN);
            assertThat(begun).isGreaterThanOrEqualTo(4);
        }

        assertThat(events.stream()
                        .filter(event -> Set.of("planned", "begun").contains(event.event()))
                        .map(event -> event.event() + " " + event.planned().id()))
                .startsWith(
                        "planned 1", "begun 1", "planned 2", "begun 2", "planned 3", "begun 3", "planned 4", "begun 4");
        assertThat(cluster.healthy()).isTrue();
    }

    private static List<PlannedFault> round(Aiming aiming, int aims) {
        List<PlannedFault> faults = new ArrayList<>();
        for (int i = 0; i < aims; i++) {
            faults.addAll(aiming.next(() -> Duration.ZERO, Shown.ALL).faults());
        }
        return faults;
    }
}
