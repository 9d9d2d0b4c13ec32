package io.schism.nemesis.spi.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.Target;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class PlanGeneratorTest {
    private static final FaultDistribution MEDIUM = FaultDistribution.of(Intensity.MEDIUM, Duration.ofSeconds(30), 1);
    private static final AvailableFaults THREE = new AvailableFaults(
            List.of(
                    family("partition", "halves", "leader", "one"),
                    family("kill", "one", "leader"),
                    new AvailableFaults.Family(
                            "clock",
                            List.of(new AvailableFaults.Variant(
                                    "bump", true, false, List.of(Target.ONE, Target.LEADER))))),
            List.of());

    @ParameterizedTest
    @ValueSource(longs = {0, 1, -7, Long.MAX_VALUE})
    void equalSeedsGiveEqualPlans(long seed) {
        Plan plan = PlanGenerator.plan(THREE, MEDIUM, seed, Duration.ZERO);

        assertThat(plan.faults()).isNotEmpty();
        assertThat(PlanGenerator.plan(THREE, MEDIUM, seed, Duration.ZERO)).isEqualTo(plan);
    }

    @Test
    void planForSeedIsStableAcrossVersions() {
        Plan plan = PlanGenerator.plan(THREE, MEDIUM, 42, Duration.ZERO);

        assertThat(plan.faults().stream().map(PlannedFault::label).toList())
                .containsExactly("clock:bump", "partition@one", "kill@one", "partition@leader");
        assertThat(plan.faults().get(0).seed()).isEqualTo(-5843495416241995736L);
    }

    @Test
    void leavesQuietPeriodsOnlyInLongRuns() {
        Duration quiet = Duration.ofSeconds(30);
        FaultDistribution hour = FaultDistribution.of(Intensity.HIGH, Duration.ofHours(1), 1);
        int periods = 0;
        long healed = 0;
        for (PlannedFault fault : PlanGenerator.plan(THREE, hour, 1, quiet).faults()) {
            periods += fault.at().toMillis() - healed >= quiet.toMillis() ? 1 : 0;
            healed = Math.max(healed, fault.end().toMillis());
        }

        assertThat(periods).isEqualTo(11);
        assertThat(PlanGenerator.plan(THREE, MEDIUM, 1, quiet))
                .isEqualTo(PlanGenerator.plan(THREE, MEDIUM, 1, Duration.ZERO));
    }

    @Test
    void otherSeedsGiveOtherPlans() {
        assertThat(PlanGenerator.plan(THREE, MEDIUM, 1, Duration.ZERO))
                .isNotEqualTo(PlanGenerator.plan(THREE, MEDIUM, 2, Duration.ZERO));
    }

    @ParameterizedTest
    @EnumSource(Intensity.class)
    void includesEveryFamilyAndStaysWithinRun(Intensity intensity) {
        for (long seed = 0; seed < 200; seed++) {
            FaultDistribution options = FaultDistribution.of(intensity, Duration.ofSeconds(60), 1);

            Plan plan = PlanGenerator.plan(THREE, options, seed, Duration.ZERO);

            Map<String, Long> counts =
                    plan.faults().stream().collect(Collectors.groupingBy(PlannedFault::fault, Collectors.counting()));
            assertThat(counts.keySet()).as("seed " + seed).containsExactlyInAnyOrder("partition", "kill", "clock");
            assertThat(PlanTest.end(plan)).isLessThanOrEqualTo(Duration.ofSeconds(55));
            assertThat(plan.faults().get(0).at()).isEqualTo(Duration.ofSeconds(3));
            assertThat(plan.faults())
                    .allSatisfy(fault -> assertThat(fault.hold()).isLessThanOrEqualTo(options.longestHold()));
        }
    }

    @Test
    void everySecondFaultOfAFamilyForcesElection() {
        AvailableFaults partitions = new AvailableFaults(
                List.of(family("partition", "halves", "ring", "one", "bridge", "leader", "star")), List.of());
        FaultDistribution minute = FaultDistribution.of(Intensity.MEDIUM, Duration.ofSeconds(60), 1);

        for (long seed = 0; seed < 50; seed++) {
            List<PlannedFault> faults =
                    PlanGenerator.plan(partitions, minute, seed, Duration.ZERO).faults();

            for (int i = 1; i < faults.size(); i++) {
                boolean previousTargetedLeader = faults.get(i - 1).variant().equals("leader");
                assertThat(faults.get(i).variant().equals("leader"))
                        .as("seed " + seed + ", fault " + (i + 1))
                        .isEqualTo(!previousTargetedLeader);
            }
        }
    }

    @Test
    void faultsFollowEachOtherWhenOverlapsAreOff() {
        FaultDistribution options = new FaultDistribution(
                Duration.ofMinutes(3),
                Duration.ofSeconds(2),
                Duration.ofSeconds(1),
                Duration.ofSeconds(6),
                Duration.ofSeconds(3),
                Duration.ofSeconds(5),
                false,
                false);

        List<PlannedFault> faults =
                PlanGenerator.plan(THREE, options, 9, Duration.ZERO).faults();

        for (int i = 1; i < faults.size(); i++) {
            assertThat(faults.get(i).at()).isGreaterThan(faults.get(i - 1).end());
        }
    }

    @Test
    void faultsOverlapAtHighIntensity() {
        FaultDistribution options = FaultDistribution.of(Intensity.HIGH, Duration.ofSeconds(30), 1);

        List<PlannedFault> faults =
                PlanGenerator.plan(THREE, options, 9, Duration.ZERO).faults();

        assertThat(faults)
                .anyMatch(one -> faults.stream()
                        .anyMatch(other ->
                                other.at().compareTo(one.at()) > 0 && other.at().compareTo(one.end()) < 0));
    }

    @Test
    void storesTargetAndKeepQuorumInPlan() {
        FaultDistribution options = MEDIUM.keepingQuorum();

        Plan plan = PlanGenerator.plan(THREE, options, 3, Duration.ZERO);

        assertThat(plan.faults()).allMatch(fault -> fault.get(PlannedFault.KEEP_QUORUM));
        assertThat(plan.faults())
                .filteredOn(fault -> fault.fault().equals("clock"))
                .isNotEmpty()
                .allSatisfy(
                        fault -> assertThat(fault.parameters().get("target")).isIn("one", "leader"))
                .allSatisfy(fault -> assertThat(fault.hold()).isZero());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5, 8})
    void shortRunHasAtLeastOneFault(int seconds) {
        FaultDistribution options = FaultDistribution.of(Intensity.MEDIUM, Duration.ofSeconds(seconds), 1);

        Plan plan = PlanGenerator.plan(THREE, options, 5, Duration.ZERO);

        assertThat(plan.faults()).isNotEmpty();
        assertThat(PlanTest.end(plan)).isLessThan(Duration.ofSeconds(seconds));
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 15, 20, 30})
    void shortRunFitsEveryRequestedFamily(int seconds) {
        FaultDistribution options = FaultDistribution.of(Intensity.MEDIUM, Duration.ofSeconds(seconds), 1)
                .withRoomFor(3);

        for (long seed = 0; seed < 200; seed++) {
            assertThat(PlanGenerator.plan(THREE, options, seed, Duration.ZERO).faults())
                    .as("seed " + seed)
                    .extracting(PlannedFault::fault)
                    .contains("partition", "kill", "clock");
        }
        assertThat(MEDIUM.withRoomFor(3)).isEqualTo(MEDIUM);
    }

    @Test
    void planIsEmptyWhenNoFaultIsAvailable() {
        assertThat(PlanGenerator.plan(new AvailableFaults(List.of(), List.of()), MEDIUM, 1, Duration.ZERO))
                .isEqualTo(Plan.NONE);
    }

    private static AvailableFaults.Family family(String name, String... variants) {
        return new AvailableFaults.Family(
                name,
                List.of(variants).stream()
                        .map(variant ->
                                new AvailableFaults.Variant(variant, false, variant.equals("leader"), List.of()))
                        .toList());
    }
}
