package io.schism.nemesis.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.target.DiskImpairment;
import java.time.Duration;
import org.junit.jupiter.api.Test;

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
}
