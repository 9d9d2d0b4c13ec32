package io.schism.nemesis.internal.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.family.SharedProcesses;
import io.schism.nemesis.family.SharedProcesses.Hold;
import io.schism.nemesis.simulated.SimulatedCluster;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

class ReplaceContainerTest {
    private final SimulatedCluster cluster = new SimulatedCluster(3);
    private final SharedProcesses processes = cluster.allControls().processes();
    private final Node node = cluster.node(2);

    private ActiveFault inject() {
        return new ReplaceContainer(List.of(node), processes, cluster.containers()).inject();
    }

    private Verification verify() {
        try (ActiveFault fault = inject()) {
            return fault.verify();
        }
    }

    @Test
    void reportsContainerAddressAndLookup() {
        Verification verification = verify();

        assertThat(verification.verified()).isTrue();
        assertThat(verification.message())
                .isEqualTo("n2 was container c2 and is now c4, and has moved from 192.0.2.2 to 192.0.2.4,"
                        + " and n1 resolves store-n2 to 192.0.2.4");
        assertThat(cluster.processes().calls()).containsExactly("terminate n2", "start n2");
    }

    @Test
    void isNotVerifiedWhileNameHasOldAddress() {
        cluster.containers().freezeNames();

        Verification verification = verify();

        assertThat(verification.verified()).isFalse();
        assertThat(verification.message()).endsWith("but n1 resolves store-n2 to 192.0.2.2");
    }

    @Test
    void needsNoNewAddressIfThatIsFixed() {
        cluster.containers().fixAddresses();

        Verification verification = verify();

        assertThat(verification.verified()).isTrue();
        assertThat(verification.message()).endsWith("is now c4, at its fixed address");
    }

    @Test
    void staysVerifiedIfLaterLookupWouldFail() {
        try (ActiveFault fault = inject()) {
            Verification first = fault.verify();
            cluster.containers().freezeNames();
            processes
                    .replaceContainer(node, cluster.containers(), Optional.empty())
                    .close();

            assertThat(first.verified()).isTrue();
            assertThat(fault.verify()).isEqualTo(first);
        }
    }

    @Test
    void leavesNodeDeadWhileAnotherFaultHoldsIt() {
        Hold kill = processes.kill(node);

        assertThat(verify().verified()).isTrue();
        assertThat(processes.state(node)).isEqualTo(State.DEAD);
        kill.close();
        assertThat(processes.state(node)).isEqualTo(State.RUNNING);
    }

    @Test
    void restartsNodeIfReplacementFails() {
        cluster.containers().failReplacements();

        assertThatThrownBy(this::inject).isInstanceOf(FaultException.class).matches(FaultException::rolledBack);
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.MINUTES, threadMode = ThreadMode.SEPARATE_THREAD)
    void rollsBackForCallerThatHasTheNodesLock() {
        cluster.containers().failReplacements();

        assertThatThrownBy(() -> processes.settled(
                        node, () -> processes.replaceContainer(node, cluster.containers(), Optional.empty())))
                .isInstanceOf(FaultException.class);
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void excusesNoLostState() {
        assertThat(ReplaceContainer.family().variants())
                .allSatisfy(variant ->
                        assertThat(variant.effects()).contains(Effect.KILLS).noneMatch(Effect::erasesState));
    }
}
