package io.schism.nemesis.internal.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.simulated.NoOpPorts;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class GrowClusterTest {
    private final Controls controls = new NoOpPorts(3).controls();

    @Test
    void skipsAnAdditionDuringAnother() {
        assertThatThrownBy(() -> add(() -> add(() -> "n5")))
                .isInstanceOf(FaultSkippedException.class)
                .hasMessage("another member is being added");
    }

    @Test
    void admitsTheNextAdditionAfterOneHasFailed() {
        assertThatThrownBy(() -> add(() -> {
                    throw new FaultException("no quorum");
                }))
                .hasMessage("no quorum");

        assertThat(add(() -> "n4")).isEqualTo("n4");
    }

    @Test
    void isSkippedWhenAFailedAdditionWasRolledBack() {
        assertThatThrownBy(() -> failToAdd(() -> {})).isInstanceOf(FaultSkippedException.class);
    }

    @Test
    void leavesAFailedRollbackToTheNemesis() {
        assertThatThrownBy(() -> failToAdd(() -> {
                    throw new FaultException("no quorum");
                }))
                .isNotInstanceOf(FaultSkippedException.class)
                .matches(failure -> FaultException.pendingRollback(failure).isPresent());
    }

    private void failToAdd(Runnable rollback) {
        var unused = GrowCluster.inject(controls, () -> {
            FaultException failure = new FaultException("failed to add n4");
            FaultException.rollBackWithRetry(failure, rollback);
            throw failure;
        });
    }

    private String add(Supplier<String> addition) {
        return controls.addAlone(Duration.ZERO, addition);
    }
}
