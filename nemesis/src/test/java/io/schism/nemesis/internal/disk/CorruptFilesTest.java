package io.schism.nemesis.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Damage;
import io.schism.nemesis.control.Damage.Kind;
import io.schism.nemesis.control.Damage.Part;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.spi.PartialInjectionException;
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

    @Test
    void isSkippedWhenFileDoesNotExist() {
        cluster.disks().failDamage(new FaultSkippedException("there is no log yet"));

        assertThatThrownBy(this::inject).isInstanceOf(FaultSkippedException.class);
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void isPartialInjectionWhenWriteFails() {
        cluster.disks().failDamage(new FaultException("input/output error"));

        assertThatThrownBy(this::inject)
                .isInstanceOf(PartialInjectionException.class)
                .hasMessage("input/output error");
    }

    @Test
    void reportsFailedRestartAsFailedRollback() {
        cluster.disks().failDamage(new FaultSkippedException("there is no log yet"));
        cluster.processes().failStarts(Integer.MAX_VALUE);

        assertThatThrownBy(this::inject).matches(failure -> !FaultException.rolledBack(failure));
    }

    private ActiveFault inject() {
        return new CorruptFiles(victim, new Damage(Part.WAL, Kind.FLIP, 3), 7, cluster.allControls()).inject();
    }
}
