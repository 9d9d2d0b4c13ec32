package io.schism.etcd.internal.admin;

import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import io.schism.workloads.spi.client.Replica;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.net.ssl.SSLSocketFactory;
import shaded.schism.io.etcd.jetcd.api.HashKVRequest;
import shaded.schism.io.etcd.jetcd.api.HashKVResponse;
import shaded.schism.io.etcd.jetcd.api.MaintenanceGrpc;
import shaded.schism.io.etcd.jetcd.api.Member;
import shaded.schism.io.etcd.jetcd.api.StatusResponse;

/** Inspects one member through Status, {@code /debug/vars}, HashKV and MemberList. Not thread-safe. */
public final class EtcdReplica implements Replica {
    private static final int MAX_ATTEMPTS = 3;

    private final PinnedChannel channel;
    private final InetSocketAddress address;
    private final Optional<SSLSocketFactory> socketFactory;
    private final Consumer<StatusResponse> statuses;
    private final Map<Long, String> names = new HashMap<>();

    /** Creates the inspector; {@code statuses} receives each response to {@link #status}. */
    public EtcdReplica(
            PinnedChannel channel,
            InetSocketAddress address,
            Optional<SSLSocketFactory> socketFactory,
            Consumer<StatusResponse> statuses) {
        this.statuses = statuses;
        this.channel = channel;
        this.address = address;
        this.socketFactory = socketFactory;
    }

    /** Returns the term in which a member considers itself the leader, if it does. Needs no user. */
    public static Optional<Long> termLed(
            InetSocketAddress address, Optional<SSLSocketFactory> socketFactory, Duration timeout) {
        return EtcdRaftStatus.of(address, socketFactory, timeout)
                .filter(EtcdRaftStatus::isLeader)
                .map(EtcdRaftStatus::term);
    }

    /** Reads Status before the Raft state, so that the applied index cannot exceed the commit index. */
    @Override
    public NodeStatus status() {
        StatusResponse status = EtcdMembers.status(channel);
        statuses.accept(status);
        long self = status.getHeader().getMemberId();
        Optional<EtcdRaftStatus> raft = EtcdRaftStatus.of(address, socketFactory, channel.timeout());
        long leader = raft.map(EtcdRaftStatus::lead).orElse(status.getLeader());
        return new NodeStatus(
                name(self).orElse(Long.toHexString(self)),
                raft.isPresent(),
                raft.map(EtcdRaftStatus::isLeader).orElse(leader == self),
                raft.map(EtcdRaftStatus::term).orElse(status.getRaftTerm()),
                raft.flatMap(state -> name(state.vote())),
                name(leader),
                raft.map(EtcdRaftStatus::commit).orElse(status.getRaftIndex()),
                status.getRaftAppliedIndex(),
                status.getHeader().getRevision());
    }

    /**
     * Returns the member's applied index and the store revision that results from applying the log up to exactly that
     * index.
     *
     * <p>Starts with a linearizable read, which waits for log replay: after a restart, the store can be ahead of its
     * applied index. Then polls Status until two consecutive responses have the same applied index, and the commit
     * index of the second equals that index. etcd reads revision, commit index and applied index in that order, so the
     * revision in the second response belongs to that applied index.
     */
    @Override
    public Optional<AppliedState> appliedState() {
        EtcdMembers.servesLinearizableReads(channel);
        StatusResponse before = EtcdMembers.status(channel);
        for (int i = 0; i < MAX_ATTEMPTS; i++) {
            StatusResponse after = EtcdMembers.status(channel);
            long applied = after.getRaftAppliedIndex();
            if (before.getRaftAppliedIndex() == applied && after.getRaftIndex() == applied) {
                return Optional.of(new AppliedState(applied, after.getHeader().getRevision()));
            }
            before = after;
        }
        return Optional.empty();
    }

    /** MemberList has no linearizable mode in etcd 3.4, so a linearizable read precedes it. */
    @Override
    public Optional<Membership> membership(boolean linearizable) {
        if (linearizable) {
            EtcdMembers.servesLinearizableReads(channel);
        }
        Map<Boolean, Set<String>> ids = EtcdMembers.list(channel).stream()
                .collect(Collectors.partitioningBy(
                        Member::getIsLearner,
                        Collectors.mapping(member -> Long.toHexString(member.getID()), Collectors.toSet())));
        return Optional.of(new Membership(ids.getOrDefault(false, Set.of()), ids.getOrDefault(true, Set.of())));
    }

    private Optional<String> name(long member) {
        if (member == 0) {
            return Optional.empty();
        }
        if (!names.containsKey(member)) {
            EtcdMembers.list(channel).forEach(peer -> names.put(peer.getID(), peer.getName()));
        }
        return Optional.of(names.getOrDefault(member, Long.toHexString(member)));
    }

    @Override
    public Optional<Digest> digest(long revision) {
        return digest(channel, revision);
    }

    /**
     * Returns the member's hash at a revision. That of a revision without keys covers whatever a compaction has yet to
     * delete, so it changes over time and is replaced by 0.
     */
    public static Optional<Digest> digest(PinnedChannel channel, long revision) {
        HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
        try {
            HashKVResponse response = channel.call(MaintenanceGrpc.getHashKVMethod(), request);
            long compacted = response.getCompactRevision();
            boolean unstable = compacted > 0 && EtcdMembers.isEmpty(channel, revision);
            return Optional.of(new Digest(revision, compacted, unstable ? 0 : response.getHash()));
        } catch (StoreException e) {
            // The revision is compacted, or this member has not reached it yet.
            if (e.kind() == Kind.COMPACTED || e.kind() == Kind.INVALID_REQUEST) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
