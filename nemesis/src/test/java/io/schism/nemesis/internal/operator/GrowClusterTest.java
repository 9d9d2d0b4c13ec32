package io.schism.nemesis.internal.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.simulated.NoOpPorts;
import org.junit.jupiter.api.Test;

class GrowClusterTest {
    private boolean quorum;
    private boolean removed;

    @Test
    void isSkippedWhenAFailedAdditionWasRolledBack() {
        quorum = true;

        assertThatThrownBy(this::inject).isInstanceOf(FaultSkippedException.class);
        assertThat(removed).isTrue();
    }

    @Test
    void retriesAFailedRollbackAsHealingAndIsNeverVerified() {
        ActiveFault fault = inject();
        assertThat(fault.verify().verified()).isFalse();
        assertThat(fault.verify().message()).isEqualTo("failed to add n4");
        assertThatThrownBy(fault::close).hasMessage("failed to remove n4");

        quorum = true;
        fault.close();

        assertThat(removed).isTrue();
    }

    private ActiveFault inject() {
        return GrowCluster.inject(new NoOpPorts(3).controls().get(Control.MEMBERSHIP), this::failToAdd);
    }

    private Node failToAdd() {
        FaultException failure = new FaultException("failed to add n4");
        FaultException.rollBack(failure, this::remove);
        throw failure;
    }

    private void remove() {
        if (!quorum) {
            throw new FaultException("failed to remove n4");
        }
        removed = true;
    }
}
