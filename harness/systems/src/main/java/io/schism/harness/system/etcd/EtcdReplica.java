package io.schism.harness.system.etcd;

import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.HashKVResponse;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.schism.harness.system.channel.PinnedChannel;
import io.schism.workloads.client.Replica;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;

/** Inspects one member through Status, {@code /debug/vars} and HashKV. Not thread-safe. */
final class EtcdReplica implements Replica {
    private static final int TRIES = 3;

    private final PinnedChannel channel;
    private final InetSocketAddress address;
    private final Optional<SSLSocketFactory> security;
    private final Map<Long, String> names = new HashMap<>();

    EtcdReplica(PinnedChannel channel, InetSocketAddress address, Optional<SSLSocketFactory> security) {
        this.channel = channel;
        this.address = address;
        this.security = security;
    }

    /** Reads Status before the Raft state, so that the applied index cannot exceed the commit index. */
    @Override
    public Standing standing() {
        StatusResponse status = EtcdMembers.status(channel);
        long self = status.getHeader().getMemberId();
        Optional<EtcdRaftStatus> raft = EtcdRaftStatus.of(address, security, channel.deadline());
        long leader = raft.map(EtcdRaftStatus::lead).orElse(status.getLeader());
        return new Standing(
                name(self).orElse(Long.toHexString(self)),
                raft.isPresent(),
                raft.map(EtcdRaftStatus::leads).orElse(leader == self),
                raft.map(EtcdRaftStatus::term).orElse(status.getRaftTerm()),
                raft.flatMap(said -> name(said.vote())),
                name(leader),
                raft.map(EtcdRaftStatus::commit).orElse(status.getRaftIndex()),
                status.getRaftAppliedIndex(),
                status.getHeader().getRevision());
    }

    /**
     * Returns an applied index together with the revision after exactly that entry.
     *
     * <p>Starts with a linearizable read, which waits for log replay: after a restart, the store can be ahead of its
     * applied index. Then two consecutive Status responses must have the same applied index, and the commit index of
     * the second must equal it. etcd reads revision, commit index and applied index in that order, so the revision
     * belongs to that index.
     */
    @Override
    public Optional<Place> place() {
        EtcdMembers.reads(channel);
        StatusResponse before = EtcdMembers.status(channel);
        for (int i = 0; i < TRIES; i++) {
            StatusResponse after = EtcdMembers.status(channel);
            long applied = after.getRaftAppliedIndex();
            if (before.getRaftAppliedIndex() == applied && after.getRaftIndex() == applied) {
                return Optional.of(new Place(applied, after.getHeader().getRevision()));
            }
            before = after;
        }
        return Optional.empty();
    }

    private Optional<String> name(long member) {
        if (member == 0) {
            return Optional.empty();
        }
        if (!names.containsKey(member)) {
            channel.call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
                    .getMembersList()
                    .forEach(each -> names.put(each.getID(), each.getName()));
        }
        return Optional.of(names.getOrDefault(member, Long.toHexString(member)));
    }

    @Override
    public Optional<Digest> digest(long position) {
        HashKVRequest request = HashKVRequest.newBuilder().setRevision(position).build();
        try {
            HashKVResponse response = channel.call(MaintenanceGrpc.getHashKVMethod(), request);
            return Optional.of(new Digest(position, response.getCompactRevision(), response.getHash()));
        } catch (StoreException e) {
            // The revision is compacted, or this member has not reached it yet.
            if (e.kind() == Kind.COMPACTED || e.kind() == Kind.INVALID_REQUEST) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
