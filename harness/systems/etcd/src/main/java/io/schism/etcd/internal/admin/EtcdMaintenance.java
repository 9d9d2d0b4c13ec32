package io.schism.etcd.internal.admin;

import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.admin.OperatorClient;
import io.schism.base.spi.thread.Deadline;
import io.schism.etcd.spi.client.Bytes;
import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.AdminControl;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import shaded.schism.io.etcd.jetcd.api.ClusterGrpc;
import shaded.schism.io.etcd.jetcd.api.CompactionRequest;
import shaded.schism.io.etcd.jetcd.api.DefragmentRequest;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.etcd.jetcd.api.MaintenanceGrpc;
import shaded.schism.io.etcd.jetcd.api.Member;
import shaded.schism.io.etcd.jetcd.api.MemberUpdateRequest;
import shaded.schism.io.etcd.jetcd.api.MoveLeaderRequest;
import shaded.schism.io.etcd.jetcd.api.PutRequest;
import shaded.schism.io.etcd.jetcd.api.RangeRequest;
import shaded.schism.io.etcd.jetcd.api.RangeResponse;
import shaded.schism.io.etcd.jetcd.api.RequestOp;
import shaded.schism.io.etcd.jetcd.api.SnapshotRequest;
import shaded.schism.io.etcd.jetcd.api.StatusResponse;
import shaded.schism.io.etcd.jetcd.api.TxnRequest;

/** Maintenance operations on etcd members: compaction, defragmentation, snapshots and leadership transfer. */
public final class EtcdMaintenance implements AdminControl {
    /** Long enough for a large database, and shorter than the nemesis's timeout for an injection. */
    private static final Duration DEFRAGMENT_TIMEOUT = Duration.ofSeconds(25);

    /** The size of a WAL segment, which etcd has no flag for. */
    private static final int SEGMENT_BYTES = 64_000_000;

    private static final int FILLER_BYTES = 1_000_000;
    private static final int FILLERS_IN_FLIGHT = 8;
    private static final Duration FILL_TIMEOUT = Duration.ofSeconds(20);

    private final OperatorClient<PinnedChannel> operator;

    /**
     * etcd silently abandons a slow transfer or an overlapping membership change, so its call waits until the deadline.
     */
    private final Duration abandonTimeout;

    private final BooleanSupplier confined;

    /** Creates the control; {@code confined} tells whether the run keeps to a prefix, and so lacks the root role. */
    public EtcdMaintenance(OperatorClient<PinnedChannel> operator, Duration electionTimeout, BooleanSupplier confined) {
        this.confined = confined;
        this.operator = operator;
        this.abandonTimeout = electionTimeout.multipliedBy(3).plusSeconds(1);
    }

    @Override
    public Optional<String> unsupportedReason(Action action) {
        return transferUnsupportedReason();
    }

    @Override
    public Optional<String> transferUnsupportedReason() {
        return confined.getAsBoolean()
                ? Optional.of("it needs etcd's root role; name such a user in ETCDCTL_*, and set no prefix")
                : Optional.empty();
    }

    @Override
    public String perform(Action action, Node node) {
        return switch (action) {
            case COMPACT -> operator.call(node, action.id(), channel -> compact(channel));
            case DEFRAGMENT -> operator.call(node, action.id(), DEFRAGMENT_TIMEOUT, channel -> defragment(channel));
            case SNAPSHOT -> operator.call(node, action.id(), channel -> snapshot(channel));
            case ROLL_LOG -> operator.call(node, action.id(), channel -> fillSegment(channel));
            case RECONFIGURE ->
                operator.call(node, action.id(), abandonTimeout, channel -> reconfigure(operator.site(node), channel));
        };
    }

    /** Compacts to the current revision, and verifies that reading the previous revision now fails as compacted. */
    private static String compact(PinnedChannel channel) {
        long revision = StoreException.beforeWrite(() -> EtcdMembers.revision(channel));
        try {
            var _ = channel.call(
                    KVGrpc.getCompactMethod(),
                    CompactionRequest.newBuilder().setRevision(revision).build());
        } catch (StoreException e) {
            if (e.kind() != Kind.COMPACTED) {
                throw e;
            }
            return "was already compacted beyond revision " + revision;
        }
        try {
            if (revision > 1) {
                var _ = StoreException.afterWrite(() -> read(channel, revision - 1));
                throw new FaultException(
                        "compacted up to revision " + revision + " but still serves reads of the previous revision");
            }
        } catch (StoreException e) {
            if (e.kind() != Kind.COMPACTED) {
                throw e;
            }
        }
        return "compacted up to revision " + revision;
    }

    private static RangeResponse read(PinnedChannel channel, long revision) {
        return channel.call(
                KVGrpc.getRangeMethod(),
                RangeRequest.newBuilder()
                        .setKey(Bytes.of("health"))
                        .setRevision(revision)
                        .build());
    }

    private static String defragment(PinnedChannel channel) {
        long before =
                StoreException.beforeWrite(() -> EtcdMembers.status(channel)).getDbSize();
        var _ = channel.call(MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance());
        try {
            long after = EtcdMembers.status(channel).getDbSize();
            return String.format(Locale.ROOT, "defragmented from %,d to %,d bytes", before, after);
        } catch (StoreException e) {
            return String.format(Locale.ROOT, "defragmented from %,d bytes", before); // another fault has struck since
        }
    }

    /** Commits transactions whose only write is in the branch that is not taken, so that only the WAL grows. */
    private static String fillSegment(PinnedChannel channel) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(Bytes.of("health"))
                .setValue(Bytes.of("x".repeat(FILLER_BYTES)))
                .build();
        TxnRequest filler = TxnRequest.newBuilder()
                .addFailure(RequestOp.newBuilder().setRequestPut(put))
                .build();
        Deadline deadline = Deadline.after(FILL_TIMEOUT);
        for (int bytes = 0; bytes < SEGMENT_BYTES; bytes += FILLER_BYTES * FILLERS_IN_FLIGHT) {
            if (deadline.passed()) {
                throw new FaultException(
                        "the WAL segment was not full after " + FILL_TIMEOUT.toSeconds() + " s; lower --rate");
            }
            var _ = channel.callAll(KVGrpc.getTxnMethod(), Collections.nCopies(FILLERS_IN_FLIGHT, filler), error -> {
                throw error;
            });
        }
        return String.format(Locale.ROOT, "committed %,d bytes", SEGMENT_BYTES);
    }

    /** Sets the member's peer URLs to their current value, which the strict reconfiguration check always allows. */
    private static String reconfigure(NodeConfig site, PinnedChannel channel) {
        Member member = EtcdMembers.findByPeerUrl(site, StoreException.beforeWrite(() -> EtcdMembers.list(channel)))
                .orElseThrow(() -> new FaultException(site.node() + " is not a member"));
        var _ = channel.call(
                ClusterGrpc.getMemberUpdateMethod(),
                MemberUpdateRequest.newBuilder()
                        .setID(member.getID())
                        .addAllPeerURLs(member.getPeerURLsList())
                        .build());
        return "updated its peer URLs";
    }

    private static String snapshot(PinnedChannel channel) {
        long revision = StoreException.beforeWrite(() -> EtcdMembers.status(channel))
                .getHeader()
                .getRevision();
        long bytes = channel.collect(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance()).stream()
                .mapToLong(part -> part.getBlob().size())
                .sum();
        return String.format(Locale.ROOT, "streamed a snapshot of %,d bytes at revision %,d", bytes, revision);
    }

    /** Sends MoveLeader to the current leader, the only member that accepts it. */
    @Override
    public void transferLeadership(Node to) {
        Map<Node, StatusResponse> statuses = operator.queryAll(EtcdMembers::status);
        StatusResponse target = statuses.get(to);
        if (target == null) {
            throw new FaultException("cannot transfer leadership to " + to + ": it does not respond");
        }
        Map<Long, Node> byId = statuses.entrySet().stream()
                .collect(
                        Collectors.toMap(status -> status.getValue().getHeader().getMemberId(), Map.Entry::getKey));
        Node leader = byId.get(target.getLeader());
        if (leader == null) {
            throw new FaultException("cannot transfer leadership to " + to + ": it knows no reachable leader");
        }
        if (leader.equals(to)) {
            throw new FaultException(to + " is already the leader");
        }
        var _ = operator.call(
                leader,
                "transfer leadership to " + to,
                abandonTimeout,
                channel -> channel.call(
                        MaintenanceGrpc.getMoveLeaderMethod(),
                        MoveLeaderRequest.newBuilder()
                                .setTargetID(target.getHeader().getMemberId())
                                .build()));
    }
}
