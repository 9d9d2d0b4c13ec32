package io.schism.etcd.internal.admin;

import io.schism.api.environment.NodeConfig;
import io.schism.api.environment.Provisioning;
import io.schism.api.spi.admin.OperatorClient;
import io.schism.api.spi.admin.SnapshotFile;
import io.schism.etcd.internal.release.EtcdRelease;
import io.schism.etcd.internal.release.EtcdReleases;
import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.etcd.spi.settings.EtcdFlags;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.SnapshotControl;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import shaded.schism.io.etcd.jetcd.api.MaintenanceGrpc;
import shaded.schism.io.etcd.jetcd.api.SnapshotRequest;
import shaded.schism.io.etcd.jetcd.api.SnapshotResponse;

/** Saves etcd snapshots and restores them with {@code etcdutl} or {@code etcdctl}, as an operator would. */
public final class EtcdSnapshots implements SnapshotControl {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    private final OperatorClient<PinnedChannel> operator;
    private final EtcdRoster roster;
    private final String initialCluster;
    private final Function<NodeConfig, String> peerUrl;

    /**
     * Creates the snapshot control for one cluster.
     *
     * @param initialCluster the {@code --initial-cluster} value of the original members
     * @param peerUrl returns the peer URL that a node advertises
     */
    public EtcdSnapshots(
            OperatorClient<PinnedChannel> operator,
            EtcdRoster roster,
            String initialCluster,
            Function<NodeConfig, String> peerUrl) {
        this.operator = operator;
        this.roster = roster;
        this.initialCluster = initialCluster;
        this.peerUrl = peerUrl;
    }

    @Override
    public Optional<String> unsupportedReason() {
        if (operator.environment().provisioning().isEmpty()) {
            return Optional.of(Provisioning.UNSUPPORTED_REASON);
        }
        return operator.sites().stream()
                .map(site -> roster.release(site.node()))
                .filter(release -> release.restoreTool().isEmpty())
                .findFirst()
                .map(EtcdRelease::missingRestoreToolMessage);
    }

    @Override
    public Optional<String> bumpUnsupportedReason() {
        return unsupportedReason()
                .or(() -> operator.sites().stream()
                        .map(site -> roster.release(site.node()))
                        .filter(release -> release.restoreTool()
                                .filter(tool -> tool.endsWith("etcdutl"))
                                .isEmpty())
                        .findFirst()
                        .map(release -> "restoring with --bump-revision needs etcdutl next to " + release.program()
                                + "; use --binary 3.5 or later from " + EtcdReleases.fetchCommand("3.5")));
    }

    @Override
    public long revision() {
        return operator.callWithQuorum("report its revision", READ_TIMEOUT, EtcdMembers::revision);
    }

    @Override
    public SavedSnapshot save() {
        return operator.callWithQuorum("save a snapshot", READ_TIMEOUT, channel -> {
            long revision = EtcdMembers.revision(channel);
            List<SnapshotResponse> chunks =
                    channel.collect(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance());
            return SnapshotFile.of(revision, out -> {
                for (SnapshotResponse chunk : chunks) {
                    chunk.getBlob().writeTo(out);
                }
            });
        });
    }

    @Override
    public void stage(SavedSnapshot saved, Node node, long revisionBump) {
        SnapshotFile file = (SnapshotFile) saved;
        stage(
                file.path(),
                node,
                file.name(),
                revisionBump > 0 ? List.of("--bump-revision=" + revisionBump, "--mark-compacted") : List.of());
    }

    /**
     * Makes a database without a checksum the data of all nodes, before any has started.
     *
     * @throws FaultException if the restore fails
     */
    public void seed(Path database) {
        List<Node> nodes = operator.environment().nodes();
        // The first replacement begins a new Raft trace, which must not take the tool's writes for a member's.
        nodes.forEach(node -> stage(database, node, "backup", List.of("--skip-hash-check")));
        for (Node node : nodes) {
            if (!provisioning().replaceData(node, "backup")) {
                throw new FaultException("the restore wrote no data for " + node);
            }
        }
    }

    /** Restores a file into a subdirectory of the node's data directory. */
    private void stage(Path file, Node node, String directory, List<String> flags) {
        NodeConfig site = operator.site(node);
        var _ = provisioning().run(node, file, snapshot -> {
            List<String> command = new ArrayList<>(List.of(
                    roster.release(node).restoreTool().orElseThrow(),
                    "snapshot",
                    "restore",
                    snapshot,
                    "--name=" + node.name(),
                    "--initial-cluster=" + initialCluster,
                    "--initial-cluster-token=" + EtcdFlags.TOKEN,
                    "--initial-advertise-peer-urls=" + peerUrl.apply(site),
                    "--data-dir=" + site.dataDirectory() + "/" + directory));
            command.addAll(flags);
            return command;
        });
    }

    @Override
    public void restoreFrom(SavedSnapshot saved, Node dead, long revisionBump) {
        ((SnapshotFile) saved).replaceData(provisioning(), dead, () -> stage(saved, dead, revisionBump));
        roster.markBootstrapped(dead);
    }

    private Provisioning provisioning() {
        return operator.environment()
                .provisioning()
                .orElseThrow(() -> new FaultException(unsupportedReason().orElseThrow()));
    }
}
