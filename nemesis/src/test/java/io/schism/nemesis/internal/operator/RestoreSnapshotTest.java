package io.schism.nemesis.internal.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.control.SnapshotControl;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.spi.PartialInjectionException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RestoreSnapshotTest {
    private final SimulatedCluster cluster = new SimulatedCluster(3);
    private final Set<Node> unreadable = ConcurrentHashMap.newKeySet();
    private final Set<Node> broken = ConcurrentHashMap.newKeySet();
    private final Set<Node> replaced = ConcurrentHashMap.newKeySet();

    @Test
    void restoresAllNodesWhenStagingSucceeds() {
        assertThat(restore().inject().verify().verified()).isTrue();

        assertThat(replaced).containsExactlyInAnyOrderElementsOf(cluster.nodes());
    }

    @Test
    void isSkippedWhenStagingFails() {
        unreadable.add(cluster.node(2));

        assertThatThrownBy(() -> restore().inject())
                .isInstanceOf(FaultSkippedException.class)
                .hasMessage("n2 has no etcdutl");

        assertThat(replaced).isEmpty();
    }

    @Test
    void reportsPartialInjectionWhenRestoreFails() {
        broken.add(cluster.node(2));

        assertThatThrownBy(() -> restore().inject())
                .isInstanceOf(PartialInjectionException.class)
                .hasMessage("n2 has a read-only disk");

        assertThat(cluster.healthy()).isTrue();
    }

    private RestoreSnapshot restore() {
        return new RestoreSnapshot(Duration.ZERO, 0, cluster.allControls(), new Snapshots(cluster.operator()));
    }

    /** Wraps the simulated snapshot control so that chosen nodes fail to stage or restore. */
    private final class Snapshots implements SnapshotControl {
        private final SnapshotControl delegate;

        Snapshots(SnapshotControl delegate) {
            this.delegate = delegate;
        }

        @Override
        public Optional<String> unsupportedReason() {
            return delegate.unsupportedReason();
        }

        @Override
        public long revision() {
            return delegate.revision();
        }

        @Override
        public SavedSnapshot save() {
            return delegate.save();
        }

        @Override
        public void stage(SavedSnapshot saved, Node node, long ahead) {
            if (unreadable.contains(node)) {
                throw new FaultException(node + " has no etcdutl");
            }
            assertThat(cluster.processes().state(node)).isEqualTo(State.RUNNING);
            delegate.stage(saved, node, ahead);
        }

        @Override
        public void restoreFrom(SavedSnapshot saved, Node dead, long ahead) {
            replaced.add(dead);
            if (broken.contains(dead)) {
                throw new FaultException(dead + " has a read-only disk");
            }
            delegate.restoreFrom(saved, dead, ahead);
        }
    }
}
