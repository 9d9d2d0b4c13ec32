package io.schism.nemesis.internal.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.SharedProcesses;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.simulated.SimulatedCluster;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class StopFaultsTest {
    private final SimulatedCluster cluster = new SimulatedCluster(3);
    private final SharedProcesses holds = new SharedProcesses(cluster.processes(), Optional.empty());

    @Test
    void killsAndRestarts() {
        List<Node> nodes = List.of(cluster.node(1), cluster.node(3));

        ActiveFault activeFault = new KillProcess(false, nodes, holds).inject();

        assertThat(activeFault.verify().verified()).isTrue();
        assertThat(activeFault.verify().message()).isEqualTo("pid 1000 of n1 is gone; pid 1002 of n3 is gone");
        activeFault.close();
        assertThat(cluster.healthy()).isTrue();
        assertThat(cluster.processes().pid(cluster.node(1))).isPresent().isNotEqualTo(Optional.of(1000L));
    }

    @Test
    void verifiesOnlyNodesThatWereAlive() {
        Node replaced = cluster.node(1);
        cluster.processes().kill(replaced);
        ActiveFault activeFault = new KillProcess(false, List.of(replaced, cluster.node(2)), holds).inject();
        cluster.processes().start(replaced);

        assertThat(activeFault.verify())
                .isEqualTo(new Verification(true, "pid 1001 of n2 is gone", Map.of("n2", "dead")));
    }

    @Test
    void terminatesGracefully() {
        ActiveFault activeFault = new KillProcess(true, List.of(cluster.node(2)), holds).inject();

        assertThat(activeFault.verify().verified()).isTrue();
        assertThat(cluster.processes().calls()).containsExactly("terminate n2");
        activeFault.close();
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void pausesAndResumes() {
        ActiveFault activeFault = new PauseProcess(List.of(cluster.node(2)), holds).inject();

        assertThat(activeFault.verify()).isEqualTo(new Verification(true, "n2 is paused", Map.of("n2", "paused")));
        activeFault.close();
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    @Timeout(30)
    void restartsFirstNodeWhenKillIsInterruptedAtSecond() throws InterruptedException {
        Node second = cluster.node(2);
        CountDownLatch busy = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        Thread other = started(() -> holds.exclusively(second, () -> {
            busy.countDown();
            await(release);
        }));
        busy.await();
        FutureTask<ActiveFault> injection =
                new FutureTask<>(() -> new KillProcess(false, List.of(cluster.node(1), second), holds).inject());
        Thread injecting = started(injection);
        while (holds.state(cluster.node(1)) != State.DEAD) {
            Thread.onSpinWait();
        }

        injecting.interrupt();

        assertThatThrownBy(injection::get)
                .cause()
                .hasMessage("interrupted while waiting for another fault to release n2")
                .hasNoSuppressedExceptions();
        assertThat(holds.state(cluster.node(1))).isEqualTo(State.RUNNING);
        release.countDown();
        other.join();
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    @Timeout(30)
    void restartsNodeWhenWipeIsInterruptedDuringRemoval() {
        MembershipControl stuck = (MembershipControl) Proxy.newProxyInstance(
                MembershipControl.class.getClassLoader(),
                new Class<?>[] {MembershipControl.class},
                (proxy, method, arguments) -> {
                    Thread.currentThread().interrupt();
                    throw new FaultException("interrupted in " + method.getName());
                });

        assertThatThrownBy(() -> new WipeNode(cluster.node(1), cluster.allControls(), stuck).inject())
                .isInstanceOf(FaultSkippedException.class)
                .hasMessageContaining("interrupted in remove");

        assertThat(Thread.interrupted()).isTrue();
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void killIsNotVerifiedWhenNodeRestarted() {
        ActiveFault activeFault = new KillProcess(false, List.of(cluster.node(2)), holds).inject();

        cluster.processes().start(cluster.node(2));

        assertThat(activeFault.verify().verified()).isFalse();
        assertThat(activeFault.verify().message()).isEqualTo("pid 1001 of n2 is still running or was restarted");
    }

    @Test
    void pauseIsNotVerifiedWhenNodeRuns() {
        ActiveFault activeFault = new PauseProcess(List.of(cluster.node(2)), holds).inject();

        cluster.processes().resume(cluster.node(2));

        assertThat(activeFault.verify().verified()).isFalse();
    }

    @Test
    void undoesTheFirstWhenTheSecondCannotBeKilled() {
        ProcessControl unkillable = new UnkillableNode(cluster.processes(), cluster.node(2));
        Fault fault = new KillProcess(false, cluster.nodes(), new SharedProcesses(unkillable, Optional.empty()));

        assertThat(org.assertj.core.api.Assertions.catchThrowable(fault::inject))
                .hasMessage("node n2 should be DEAD but is RUNNING; see its log in the run directory");

        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void targetsNodesNamedByVariant() {
        cluster.lead(cluster.node(2));
        for (FaultFamily family : List.of(KillProcess.killing(), KillProcess.terminating(), PauseProcess.family())) {
            assertThat(fault(family, "leader").impact().targets()).containsExactly(cluster.node(2));
            assertThat(fault(family, "all").impact().targets()).isEqualTo(cluster.nodes());
            assertThat(fault(family, "follower").impact().down()).hasSize(1).doesNotContain(cluster.node(2));
            assertThat(fault(family, "leader").name()).isEqualTo(family.name() + " n2");
        }
    }

    private Fault fault(FaultFamily family, String variant) {
        PlannedFault planned = new PlannedFault(1, Duration.ZERO, Duration.ZERO, family.name(), variant, 3, Map.of());
        return family.variant(variant).orElseThrow().create(planned, cluster.controls(), new Random(3));
    }

    /** A process control in which one node survives SIGKILL. */
    private record UnkillableNode(ProcessControl others, Node node) implements ProcessControl {
        @Override
        public State state(Node target) {
            return others.state(target);
        }

        @Override
        public Optional<Long> pid(Node target) {
            return others.pid(target);
        }

        @Override
        public void kill(Node target) {
            if (!target.equals(node)) {
                others.kill(target);
            }
        }

        @Override
        public void terminate(Node target) {
            others.terminate(target);
        }

        @Override
        public void start(Node target) {
            others.start(target);
        }

        @Override
        public void pause(Node target) {
            others.pause(target);
        }

        @Override
        public void resume(Node target) {
            others.resume(target);
        }
    }

    private static Thread started(Runnable work) {
        Thread thread = new Thread(work, "under test");
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
