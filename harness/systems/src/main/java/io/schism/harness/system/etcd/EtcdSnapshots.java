package io.schism.harness.system.etcd;

import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.api.SnapshotResponse;
import io.schism.harness.environment.Provisioning;
import io.schism.harness.environment.Site;
import io.schism.harness.system.OperatorClient;
import io.schism.harness.system.SavedFile;
import io.schism.harness.system.channel.PinnedChannel;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.SnapshotControl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Saves etcd snapshots and restores them with {@code etcdutl} or {@code etcdctl}, as an operator would. */
final class EtcdSnapshots implements SnapshotControl {
    private static final Duration LOOK = Duration.ofSeconds(5);

    private final OperatorClient<PinnedChannel> operator;
    private final EtcdRoster roster;
    private final String founders;
    private final Function<Site, String> peerUrl;

    /**
     * Creates the control for one cluster.
     *
     * @param founders the {@code --initial-cluster} value of the original members
     * @param peerUrl returns the peer URL that a node advertises
     */
    EtcdSnapshots(
            OperatorClient<PinnedChannel> operator,
            EtcdRoster roster,
            String founders,
            Function<Site, String> peerUrl) {
        this.operator = operator;
        this.roster = roster;
        this.founders = founders;
        this.peerUrl = peerUrl;
    }

    @Override
    public Optional<String> refusal() {
        if (operator.environment().provisioning().isEmpty()) {
            return Optional.of("this environment has no access to node data; use --env local or docker");
        }
        return operator.sites().stream()
                .map(site -> roster.release(site.node()))
                .filter(release -> release.restorer().isEmpty())
                .findFirst()
                .map(EtcdRelease::withoutRestorer);
    }

    @Override
    public Optional<String> aheadRefusal() {
        return refusal()
                .or(() -> operator.sites().stream()
                        .map(site -> roster.release(site.node()))
                        .filter(release -> release.restorer()
                                .filter(tool -> tool.endsWith("etcdutl"))
                                .isEmpty())
                        .findFirst()
                        .map(release -> "restoring with --bump-revision needs etcdutl next to " + release.program()
                                + "; use --binary 3.5 or later from .ci/fetch-etcd"));
    }

    @Override
    public long position() {
        return operator.agree("report its revision", LOOK, EtcdMembers::revision);
    }

    @Override
    public Saved save() {
        return operator.agree("save a snapshot", LOOK, channel -> {
            long revision = EtcdMembers.revision(channel);
            List<SnapshotResponse> parts =
                    channel.collect(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance());
            return SavedFile.of(revision, out -> {
                for (SnapshotResponse part : parts) {
                    part.getBlob().writeTo(out);
                }
            });
        });
    }

    @Override
    public void stage(Saved saved, Node node, long ahead) {
        SavedFile file = (SavedFile) saved;
        Site site = operator.site(node);
        var unused = provisioning().run(node, file.path(), snapshot -> {
            List<String> command = new ArrayList<>(List.of(
                    roster.release(node).restorer().orElseThrow(),
                    "snapshot",
                    "restore",
                    snapshot,
                    "--name=" + node.name(),
                    "--initial-cluster=" + founders,
                    "--initial-cluster-token=" + EtcdFlags.TOKEN,
                    "--initial-advertise-peer-urls=" + peerUrl.apply(site),
                    "--data-dir=" + site.dataDirectory() + "/" + file.name()));
            if (ahead > 0) {
                command.addAll(List.of("--bump-revision=" + ahead, "--mark-compacted"));
            }
            return command;
        });
    }

    @Override
    public void putBack(Saved saved, Node dead, long ahead) {
        ((SavedFile) saved).replaceData(provisioning(), dead, () -> stage(saved, dead, ahead));
        roster.founded(dead);
    }

    private Provisioning provisioning() {
        return operator.environment()
                .provisioning()
                .orElseThrow(() -> new FaultException(refusal().orElseThrow()));
    }
}
