package io.schism.nemesis.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RehearsalFaultsTest {
    @Test
    void rollsBackOnceTheUpgradeIsDoneAndThenEndsTheRun() {
        List<PlannedFault> faults =
                prepared(Rehearsal.WITHOUT_FAULTS, true, 3).plan().faults();

        assertThat(faults).extracting(PlannedFault::label).containsExactly("upgrade:rolling", "upgrade:rolling");
        assertThat(faults)
                .filteredOn(fault -> fault.get(PlannedFault.ENDS_RUN))
                .singleElement()
                .satisfies(
                        last -> assertThat(last.on().orElseThrow().conditions()).containsEntry("step", "done"));
    }

    @Test
    void endsWithTheUpgradeIfThereIsNoWayBack() {
        assertThat(prepared(Rehearsal.WITHOUT_FAULTS, false, 3).plan().faults())
                .singleElement()
                .matches(fault -> fault.get(PlannedFault.ENDS_RUN));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void startsEachFaultOnAStepThatTheClusterTakes(int nodes) {
        assertThat(prepared(Rehearsal.UNDER_FAULTS, true, nodes).plan().faults())
                .filteredOn(fault -> !fault.fault().equals("upgrade"))
                .hasSize(4)
                .extracting(fault -> fault.on().orElseThrow())
                .allSatisfy(trigger -> {
                    assertThat(trigger.event()).isEqualTo("upgrade");
                    assertThat(trigger.get(PlannedFault.Trigger.COUNT)).isBetween(1, nodes);
                });
    }

    @Test
    void needsEachChangeAndEachFaultDuringIt() {
        RehearsalFaults source = prepared(Rehearsal.UNDER_FAULTS, true, 3);

        assertThat(missingWithout(source)).isEmpty();
        assertThat(missingWithout(source, 6)).contains("kill@one during the rollback");
        assertThat(missingWithout(source, 4)).contains("the rollback");
        assertThat(missingWithout(source, 2).orElseThrow()).endsWith("@leader during the upgrade");
    }

    private static Optional<String> missingWithout(RehearsalFaults source, Integer... ids) {
        List<PlannedFault> exercised = source.plan().faults().stream()
                .filter(fault -> !List.of(ids).contains(fault.id()))
                .toList();
        return source.missing(new NemesisSummary(0, 0, 0, 0, List.of(), exercised, List.of(), Map.of()))
                .map(missing -> ((FaultSource.Missing.Named) missing).name());
    }

    private static RehearsalFaults prepared(Rehearsal kind, boolean rollsBack, int nodes) {
        RehearsalFaults source = new RehearsalFaults(FaultCatalog.standard(), kind, rollsBack);
        source.prepare(new FaultSource.Context(
                new SimulatedCluster(nodes).allControls(),
                Duration.ofHours(1),
                Duration.ZERO,
                1,
                Path.of("unused"),
                line -> {},
                line -> {}));
        return source;
    }
}
