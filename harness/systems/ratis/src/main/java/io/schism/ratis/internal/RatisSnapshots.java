package io.schism.ratis.internal;

import io.schism.api.environment.Provisioning;
import io.schism.api.spi.admin.OperatorClient;
import io.schism.api.spi.admin.SnapshotFile;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.SnapshotControl;
import io.schism.ratis.spi.node.NodeOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Backs up and restores the keys of a Ratis cluster. As in etcd, restored nodes bootstrap a new cluster. Revisions are
 * Raft log indices.
 */
final class RatisSnapshots implements SnapshotControl {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final OperatorClient<PinnedChannel> operator;
    private final Set<Node> joining;
    private final boolean keyValueStore;

    /**
     * Creates the snapshot control for one cluster.
     *
     * @param joining the nodes that join an existing cluster on their next start; restoring a node removes it from this
     *     set
     */
    RatisSnapshots(OperatorClient<PinnedChannel> operator, Set<Node> joining, boolean keyValueStore) {
        this.keyValueStore = keyValueStore;
        this.operator = operator;
        this.joining = joining;
    }

    @Override
    public Optional<String> unsupportedReason() {
        if (!keyValueStore) {
            return Optional.of(
                    "Schism cannot back up your own state machine; use maintenance:snapshot and kill instead");
        }
        return operator.environment().provisioning().isPresent()
                ? Optional.empty()
                : Optional.of(Provisioning.UNSUPPORTED_REASON);
    }

    @Override
    public long revision() {
        return operator.callWithQuorum(
                "report its log index",
                TIMEOUT,
                channel -> NodeRpc.inspect(channel, 0).appliedIndex());
    }

    @Override
    public SavedSnapshot save() {
        return operator.callWithQuorum("save a snapshot", TIMEOUT, channel -> {
            long applied = NodeRpc.inspect(channel, 0).appliedIndex();
            byte[] state = NodeRpc.state(channel);
            return SnapshotFile.of(applied, out -> out.write(state));
        });
    }

    @Override
    public void stage(SavedSnapshot saved, Node node, long ahead) {
        SnapshotFile file = (SnapshotFile) saved;
        provisioning().put(node, file.path(), file.name(), NodeOptions.RESTORE_FILE);
    }

    @Override
    public void restoreFrom(SavedSnapshot saved, Node stoppedNode, long ahead) {
        ((SnapshotFile) saved).replaceData(provisioning(), stoppedNode, () -> stage(saved, stoppedNode, ahead));
        joining.remove(stoppedNode);
    }

    private Provisioning provisioning() {
        return operator.environment()
                .provisioning()
                .orElseThrow(() -> new FaultException(unsupportedReason().orElseThrow()));
    }
}
