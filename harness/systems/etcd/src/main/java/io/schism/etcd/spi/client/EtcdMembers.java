package io.schism.etcd.spi.client;

import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.admin.NodePoll;
import io.schism.api.spi.admin.OperatorClient;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.control.Node;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import shaded.schism.com.google.protobuf.ByteString;
import shaded.schism.io.etcd.jetcd.api.ClusterGrpc;
import shaded.schism.io.etcd.jetcd.api.HashRequest;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.etcd.jetcd.api.MaintenanceGrpc;
import shaded.schism.io.etcd.jetcd.api.Member;
import shaded.schism.io.etcd.jetcd.api.MemberListRequest;
import shaded.schism.io.etcd.jetcd.api.RangeRequest;
import shaded.schism.io.etcd.jetcd.api.ResponseHeader;
import shaded.schism.io.etcd.jetcd.api.StatusRequest;
import shaded.schism.io.etcd.jetcd.api.StatusResponse;

/** Common queries to an etcd member. */
public final class EtcdMembers {
    private static final RangeRequest PROBE =
            RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("health")).build();

    private EtcdMembers() {}

    /** Returns the current revision from a linearizable read, which succeeds only if the member can reach a quorum. */
    public static long revision(PinnedChannel channel) {
        return readHeader(channel).getRevision();
    }

    /** Returns the header of a linearizable read. */
    static ResponseHeader readHeader(PinnedChannel channel) {
        return channel.call(KVGrpc.getRangeMethod(), PROBE).getHeader();
    }

    /** Returns whether the member serves a linearizable read. */
    public static boolean servesLinearizableReads(PinnedChannel channel) {
        return revision(channel) > 0;
    }

    /** Returns whether the member is a learner that serves serializable reads. Learners reject linearizable reads. */
    public static boolean servesAsLearner(PinnedChannel channel) {
        RangeRequest serializableRead = PROBE.toBuilder().setSerializable(true).build();
        return channel.call(KVGrpc.getRangeMethod(), serializableRead)
                                .getHeader()
                                .getRevision()
                        > 0
                && status(channel).getIsLearner();
    }

    /** Returns whether the member has no key at a revision, or at its latest for 0. */
    public static boolean isEmpty(PinnedChannel channel, long revision) {
        ByteString everything = ByteString.copyFrom(new byte[1]);
        RangeRequest count = RangeRequest.newBuilder()
                .setKey(everything)
                .setRangeEnd(everything)
                .setRevision(revision)
                .setCountOnly(true)
                .setSerializable(true)
                .build();
        return channel.call(KVGrpc.getRangeMethod(), count).getCount() == 0;
    }

    /** Commits the member's backend, which is a side effect of the Hash call, and returns its revision. */
    public static long commitBackend(PinnedChannel channel) {
        return channel.call(MaintenanceGrpc.getHashMethod(), HashRequest.getDefaultInstance())
                .getHeader()
                .getRevision();
    }

    /** Returns the member's status. */
    public static StatusResponse status(PinnedChannel channel) {
        return channel.call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    }

    /** Returns the member's local view of the member list. */
    public static List<Member> list(PinnedChannel channel) {
        return channel.call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
                .getMembersList();
    }

    /** Finds a member by its peer URL, because a member that was added but never started has no name yet. */
    public static Optional<Member> findByPeerUrl(NodeConfig site, List<Member> members) {
        return members.stream()
                .filter(member -> member.getPeerURLsList().stream()
                        .anyMatch(url -> url.endsWith("://" + site.advertisedPeerAddress())))
                // A rejected update may have given the URL to a second member as well.
                .min(Comparator.comparingInt(Member::getPeerURLsCount));
    }

    /**
     * Finds a node that has just served a linearizable read, and therefore reaches a quorum and knows the current
     * members.
     */
    public static final class ReadQuorumFinder implements OperatorClient.QuorumFinder<PinnedChannel> {
        @Override
        public Optional<Node> find(OperatorClient<PinnedChannel> operator, Node avoided) {
            Map<Node, Boolean> candidates = NodePoll.query(
                    operator.environment().nodes(),
                    node -> operator.query(node, EtcdMembers::servesLinearizableReads)
                            .filter(yes -> yes));
            return candidates.keySet().stream()
                    .filter(node -> !node.equals(avoided))
                    .findFirst()
                    .or(() -> candidates.keySet().stream().findFirst());
        }

        @Override
        public String noQuorumMessage() {
            return "no node can reach a quorum";
        }
    }
}
