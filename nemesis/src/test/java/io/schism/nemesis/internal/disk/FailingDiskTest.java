package io.schism.nemesis.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Hazard;
import io.schism.nemesis.control.DiskImpairment;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.simulated.SimulatedCluster;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailingDiskTest {
    @Test
    void staysVerifiedWhenRestartedNodeHasNotWrittenYet() {
        SimulatedCluster cluster = new SimulatedCluster(3);
        cluster.disks().leaveUnused(cluster.node(1));
        try (ActiveFault slow = new FailingDisk(
                        new DiskImpairment.SlowSync(Duration.ofSeconds(1)),
                        false,
                        cluster.nodes(),
                        cluster.allControls())
                .inject()) {
            assertThat(slow.verify().verified()).isFalse();
            cluster.processes().kill(cluster.node(1));
            assertThat(slow.verify().verified()).isTrue();

            cluster.processes().start(cluster.node(1));

            assertThat(slow.verify().verified()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "disk, full, IO_ERROR",
        "disk, read-only, IO_ERROR",
        "disk, hung, IO_STALL",
        "disk, slow-fsync,",
        "disk, throttled,",
        "power, all,"
    })
    void onlyFailedOrBlockedDiskOperationsAllowANodeToStop(String family, String variant, Hazard hazard) {
        Controls controls = new SimulatedCluster(3).allControls();
        FaultFamily faults = family.equals("disk") ? FailingDisk.family() : PowerFailure.family();
        PlannedFault planned = new PlannedFault(1, Duration.ZERO, Duration.ZERO, family, variant, 1, Map.of());

        assertThat(faults.variants())
                .filteredOn(candidate -> candidate.name().equals(variant))
                .singleElement()
                .matches(found ->
                        found.create(planned, controls, new Random(1)).hazard().orElse(null) == hazard);
    }
}
