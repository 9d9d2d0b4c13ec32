package io.schism.ratis.spi.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.schism.api.spi.application.ReplicaEvent;
import io.schism.ratis.Ratis;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls the wrapper of a failing state machine directly. No server runs. */
class StateMachineWrapperTest {
    private final List<String> reported = new ArrayList<>();
    private StateMachineWrapper wrapper;

    private static final class Failing extends BaseStateMachine {
        @Override
        public LifeCycle.State getLifeCycleState() {
            return LifeCycle.State.PAUSED;
        }

        @Override
        public long takeSnapshot() throws IOException {
            throw new IOException("cannot write");
        }

        @Override
        public void reinitialize() throws IOException {
            throw new IOException("cannot read");
        }
    }

    @BeforeEach
    void wrap(@TempDir Path directory) throws IOException {
        wrapper = StateMachineWrapper.recording(
                Ratis.application(unused -> new Failing()), ReplicatedStoreTest.unguarded(directory), this::record);
    }

    private void record(ReplicaEvent event) {
        if (event instanceof ReplicaEvent.ContractBroken broken) {
            reported.add(broken.rule());
        } else if (event instanceof ReplicaEvent.Disturbed disturbed) {
            reported.add(disturbed.cause().name());
        }
    }

    @Test
    void reportsFailuresWithoutExcuseWhenNothingOverlaps() {
        assertThatIOException().isThrownBy(wrapper::takeSnapshot);
        wrapper.pause();
        assertThatIOException().isThrownBy(wrapper::reinitialize);

        assertThat(reported).containsExactly("snapshot-failed", "stopped-server");
        assertThat(wrapper.probe().hasViolation()).isTrue();
    }

    @Test
    void reportsInstallThatOverlapsFailedSnapshot() {
        wrapper.pause();
        assertThatIOException().isThrownBy(wrapper::takeSnapshot);

        assertThat(reported).containsExactly("OVERLAPPING_INSTALL", "snapshot-failed");
    }

    @Test
    void reportsInstallThatOverlapsFailedLoad() {
        wrapper.pause();
        wrapper.pause();
        assertThatIOException().isThrownBy(wrapper::reinitialize);

        assertThat(reported).containsExactly("OVERLAPPING_INSTALL", "stopped-server");
        assertThat(wrapper.probe().hasViolation()).isFalse();
    }

    @Test
    void reportsEntryOutOfOrderAndItsRejection() {
        wrapper.notifyTermIndexUpdated(1, 2);
        assertThatIllegalStateException().isThrownBy(() -> wrapper.notifyTermIndexUpdated(1, 1));

        assertThat(reported).containsExactly("OUT_OF_ORDER_DELIVERY", "stopped-server");
    }

    @Test
    void diskErrorDoesNotHideALaterCrash() {
        wrapper.probe().snapshotFailed(new IOException("No space left on device"), false);

        assertThat(reported).containsExactly("snapshot-failed");
        assertThat(wrapper.probe().hasViolation()).isFalse();
    }
}
