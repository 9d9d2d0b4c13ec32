package io.schism.nemesis.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Verification;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.target.Damage;
import io.schism.nemesis.target.Damage.Kind;
import io.schism.nemesis.target.Damage.Part;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProcessControl.State;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class CorruptFilesTest {
    private final SimulatedCluster cluster = new SimulatedCluster(3);
    private final Node victim = cluster.node(2);

    @Test
    void defersStartUntilFirstVerification() {
        ActiveFault activeFault = inject();

        assertThat(cluster.processes().state(victim)).isEqualTo(State.DEAD);
        assertThat(activeFault.verify().message()).endsWith("; n2 is running but unhealthy after the corruption");
        assertThat(cluster.processes().state(victim)).isEqualTo(State.RUNNING);
    }

    @Test
    void reportsAndReplacesNodeThatFailsToStart() {
        ActiveFault activeFault = inject();
        cluster.processes().failStarts(1);

        assertThat(activeFault.verify().verified()).isTrue();
        assertThat(activeFault.verify().message()).endsWith("; n2 is down after the corruption");
        activeFault.close();

        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void reportsSlowStartEvenWhenVerificationIsInterrupted() throws InterruptedException {
        CountDownLatch started = new CountDownLatch(1);
        cluster.processes().slowStarts(started);
        ActiveFault activeFault = inject();
        FutureTask<Verification> verification = new FutureTask<>(activeFault::verify);
        Thread verifier = new Thread(verification, "verifier");
        verifier.start();
        verifier.interrupt();
        verifier.join();

        assertThat(activeFault.verify().message()).endsWith("; n2 is still starting after the corruption");

        started.countDown();
        assertThat(activeFault.verify().message()).endsWith("; n2 is running but unhealthy after the corruption");
        activeFault.close();
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void replacesNodeWhenHealedWithoutVerification() {
        inject().close();

        assertThat(cluster.healthy()).isTrue();
    }

    private ActiveFault inject() {
        return new CorruptFiles(victim, new Damage(Part.WAL, Kind.FLIP, 3), 7, cluster.allControls()).inject();
    }
}
