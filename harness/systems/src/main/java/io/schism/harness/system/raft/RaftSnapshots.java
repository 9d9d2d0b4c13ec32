package io.schism.harness.system.raft;

import io.schism.harness.environment.Provisioning;
import io.schism.harness.system.OperatorClient;
import io.schism.harness.system.SavedFile;
import io.schism.harness.system.channel.PinnedChannel;
import io.schism.harness.system.raft.node.NodeOptions;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.SnapshotControl;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Backs up and restores the keys of a Ratis cluster. As in etcd, restored nodes bootstrap a new cluster. Revisions are
 * Raft log indices.
 */
final class RaftSnapshots implements SnapshotControl {
    private static final Duration LOOK = Duration.ofSeconds(5);

    private final OperatorClient<PinnedChannel> operator;
    private final Set<Node> joining;

    /**
     * Creates the control.
     *
     * @param joining the nodes that join an existing cluster on their next start; restoring a node removes it from this
     *     set
     */
    RaftSnapshots(OperatorClient<PinnedChannel> operator, Set<Node> joining) {
        this.operator = operator;
        this.joining = joining;
    }

    @Override
    public Optional<String> refusal() {
        return operator.environment().provisioning().isPresent()
                ? Optional.empty()
                : Optional.of(
                        "this environment gives no access to the nodes' data directories; use --env local or docker");
    }

    @Override
    public long position() {
        return operator.agree(
                "report its log index",
                LOOK,
                channel -> NodeCall.inspect(channel, 0).appliedIndex());
    }

    @Override
    public Saved save() {
        return operator.agree("save a snapshot", LOOK, channel -> {
            long applied = NodeCall.inspect(channel, 0).appliedIndex();
            byte[] state = NodeCall.state(channel);
            return SavedFile.of(applied, out -> out.write(state));
        });
    }

    @Override
    public void stage(Saved saved, Node node, long ahead) {
        SavedFile file = (SavedFile) saved;
        provisioning().put(node, file.path(), file.name(), NodeOptions.RESTORED);
    }

    @Override
    public void putBack(Saved saved, Node dead, long ahead) {
        ((SavedFile) saved).replaceData(provisioning(), dead, () -> stage(saved, dead, ahead));
        joining.remove(dead);
    }

    private Provisioning provisioning() {
        return operator.environment()
                .provisioning()
                .orElseThrow(() -> new FaultException(refusal().orElseThrow()));
    }
}
