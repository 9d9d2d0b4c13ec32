package io.schism.nemesis.internal.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.IndeterminateException;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.AdminControl;
import io.schism.nemesis.control.AdminControl.Action;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.spi.PartialInjectionException;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MaintenanceTest {
    private static final FaultException REJECTED = new FaultException("connection refused");
    private static final FaultException TIMED_OUT = new IndeterminateException("no response", true, new IOException());
    private static final FaultException BROKEN = new IndeterminateException("reset", false, new IOException());

    private final SimulatedCluster cluster = new SimulatedCluster(3);

    @ParameterizedTest
    @EnumSource
    void isSkippedWhenActionDefinitelyRanNowhere(Action action) {
        assertThatThrownBy(() -> inject(action, 1, REJECTED))
                .isInstanceOf(FaultSkippedException.class)
                .hasMessage("connection refused");
    }

    @ParameterizedTest
    @EnumSource
    void isInjectedWhenLaterNodeRejectsAction(Action action) {
        Verification verification = inject(action, 2, REJECTED);

        assertThat(verification.verified()).isTrue();
        assertThat(verification.message()).isEqualTo("n1: done; n2: connection refused");
    }

    @ParameterizedTest
    @EnumSource
    void isUnverifiedWhenConnectionBreaks(Action action) {
        Verification verification = inject(action, 1, BROKEN);

        assertThat(verification.verified()).isFalse();
        assertThat(verification.message()).isEqualTo("n1: outcome unknown: reset");
    }

    @ParameterizedTest
    @EnumSource(names = {"COMPACT", "SNAPSHOT"})
    void isUnverifiedWhenNonBlockingActionTimesOut(Action action) {
        assertThat(inject(action, 1, TIMED_OUT).verified()).isFalse();
    }

    @Test
    void isPartiallyInjectedWhenDefragmentationTimesOut() {
        assertThatThrownBy(() -> inject(Action.DEFRAGMENT, 2, TIMED_OUT))
                .isInstanceOf(PartialInjectionException.class)
                .hasMessageContaining("--preload");
    }

    /** Runs the action on all nodes, of which one fails. */
    private Verification inject(Action action, int failing, FaultException failure) {
        AdminControl admin = new AdminControl() {
            @Override
            public Optional<String> unsupportedReason(Action any) {
                return Optional.empty();
            }

            @Override
            public String perform(Action any, Node node) {
                if (node.equals(cluster.node(failing))) {
                    throw failure;
                }
                return "done";
            }

            @Override
            public void transferLeadership(Node to) {
                throw new AssertionError("maintenance does not transfer leadership");
            }
        };
        return new Maintenance(
                        action, cluster.nodes(), admin, cluster.allControls().processes())
                .inject()
                .verify();
    }
}
