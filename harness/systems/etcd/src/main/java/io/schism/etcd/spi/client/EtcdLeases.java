package io.schism.etcd.spi.client;

import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreResponse.LeaseList;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.workloads.client.Leases;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import shaded.schism.io.etcd.jetcd.api.ClusterGrpc;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.etcd.jetcd.api.LeaseGrantRequest;
import shaded.schism.io.etcd.jetcd.api.LeaseGrantResponse;
import shaded.schism.io.etcd.jetcd.api.LeaseGrpc;
import shaded.schism.io.etcd.jetcd.api.LeaseKeepAliveRequest;
import shaded.schism.io.etcd.jetcd.api.LeaseKeepAliveResponse;
import shaded.schism.io.etcd.jetcd.api.LeaseRevokeRequest;
import shaded.schism.io.etcd.jetcd.api.LeaseRevokeResponse;
import shaded.schism.io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import shaded.schism.io.etcd.jetcd.api.Member;
import shaded.schism.io.etcd.jetcd.api.MemberListRequest;
import shaded.schism.io.etcd.jetcd.api.MemberListResponse;
import shaded.schism.io.etcd.jetcd.api.ResponseHeader;
import shaded.schism.io.etcd.jetcd.api.StatusResponse;
import shaded.schism.io.grpc.MethodDescriptor;
import shaded.schism.io.grpc.stub.ClientCallStreamObserver;

/** Client for etcd's Lease API. Leases are never kept alive automatically. */
public final class EtcdLeases implements Leases {
    /** jetcd has no stub for LeaseLeases, whose messages are wire-compatible with those of MemberList. */
    public static final MethodDescriptor<MemberListRequest, MemberListResponse> LEASES =
            ClusterGrpc.getMemberListMethod().toBuilder()
                    .setFullMethodName(MethodDescriptor.generateFullMethodName(LeaseGrpc.SERVICE_NAME, "LeaseLeases"))
                    .build();

    private final PinnedChannel channel;

    private final Optional<Duration> idleTime;

    /** The stream of an earlier keep-alive, which is used again after the idle time. */
    private final AtomicReference<@Nullable KeepAliveStream> idle = new AtomicReference<>();

    public EtcdLeases(PinnedChannel channel) {
        this(channel, Optional.empty());
    }

    /**
     * Creates a client that also sends some keep-alives on old streams.
     *
     * @param idleTime for how long such a stream is not used, so that its token expires
     */
    public EtcdLeases(PinnedChannel channel, Optional<Duration> idleTime) {
        this.channel = channel;
        this.idleTime = idleTime;
    }

    @Override
    public Lease grant(Duration timeToLive) {
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setTTL(timeToLive.toSeconds()).build();
        LeaseGrantResponse response = channel.call(LeaseGrpc.getLeaseGrantMethod(), request);
        return new Lease(response.getID(), Duration.ofSeconds(response.getTTL()));
    }

    @Override
    public Duration keepAlive(long lease) {
        return Duration.ofSeconds(keepAliveOnce(lease).getTTL());
    }

    /** Sends one keep-alive, with the usual timeout. etcd only offers a stream, so this usually opens one for it. */
    LeaseKeepAliveResponse keepAliveOnce(long lease) {
        KeepAliveStream old = idle.get();
        if (old != null && old.rested.passed() && idle.compareAndSet(old, null)) {
            try (old) {
                if (!old.ended) {
                    return requireAlive(old.send(lease));
                }
            } catch (StoreException e) {
                if (!String.valueOf(e.getMessage()).endsWith("invalid auth token")) {
                    throw e;
                }
            }
        }
        KeepAliveStream stream = new KeepAliveStream();
        boolean kept = false;
        try {
            LeaseKeepAliveResponse response = stream.send(lease);
            kept = idleTime.isPresent() && idle.compareAndSet(null, stream);
            return requireAlive(response);
        } finally {
            if (!kept) {
                stream.close();
            }
        }
    }

    /** A stream with one keep-alive in flight at a time. */
    private final class KeepAliveStream implements AutoCloseable {
        private final Deadline rested = Deadline.after(idleTime.orElse(Duration.ZERO));
        private volatile CompletableFuture<LeaseKeepAliveResponse> response = new CompletableFuture<>();
        private volatile boolean ended;
        private final ClientCallStreamObserver<LeaseKeepAliveRequest> requests =
                channel.stream(LeaseGrpc.getLeaseKeepAliveMethod(), message -> response.complete(message), error -> {
                    ended = true;
                    response.completeExceptionally(error);
                });

        LeaseKeepAliveResponse send(long lease) {
            requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
            LeaseKeepAliveResponse received =
                    awaitResponse(response, channel.timeout().toNanos());
            response = new CompletableFuture<>();
            return received;
        }

        @Override
        public void close() {
            requests.cancel("keep-alive finished", null);
        }
    }

    /**
     * Lists the member's leases between two linearizable reads. Only a member that leads throughout reports the keys of
     * the given lease: any other forwards LeaseTimeToLive to a leader, which may have applied fewer entries.
     */
    LeaseList list(long lease) {
        ResponseHeader before = EtcdMembers.readHeader(channel);
        List<Long> leases = ids();
        StatusResponse status = EtcdMembers.status(channel);
        List<String> keys = status.getLeader() == status.getHeader().getMemberId() ? keys(lease) : null;
        ResponseHeader after = EtcdMembers.readHeader(channel);
        return new LeaseList(
                after.getRevision(),
                before.getRevision(),
                leases,
                before.getRaftTerm() == after.getRaftTerm() ? keys : null);
    }

    /** Returns the leases that the member has applied. */
    public List<Long> ids() {
        return channel.call(LEASES, MemberListRequest.getDefaultInstance()).getMembersList().stream()
                .map(Member::getID)
                .toList();
    }

    /** etcd reports a missing lease as a TTL of 0. */
    static LeaseKeepAliveResponse requireAlive(LeaseKeepAliveResponse response) {
        if (response.getTTL() <= 0) {
            throw new StoreException(
                    Kind.NOT_FOUND,
                    "lease " + Long.toHexString(response.getID()) + " has expired or was revoked",
                    null);
        }
        return response;
    }

    private List<String> keys(long lease) {
        var request =
                LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();
        return channel.call(LeaseGrpc.getLeaseTimeToLiveMethod(), request).getKeysList().stream()
                .map(Bytes::toKey)
                .toList();
    }

    private static <T> T awaitResponse(CompletableFuture<T> future, long nanos) {
        try {
            return future.get(Math.max(0, nanos), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof StoreException failure
                    ? failure
                    : new StoreException(Kind.OTHER, String.valueOf(e.getCause()), e);
        } catch (TimeoutException e) {
            throw new StoreException(Kind.TIMEOUT, "keep-alive timed out", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(Kind.TIMEOUT, "interrupted during a keep-alive", e);
        }
    }

    /** Revokes the leases concurrently, ignoring those that no longer exist. */
    public void revokeAll(List<Long> leases) {
        List<LeaseRevokeRequest> requests = leases.stream()
                .map(lease -> LeaseRevokeRequest.newBuilder().setID(lease).build())
                .toList();
        var _ = channel.callAll(LeaseGrpc.getLeaseRevokeMethod(), requests, EtcdLeases::ignoreNotFound);
    }

    private static LeaseRevokeResponse ignoreNotFound(StoreException failure) {
        if (failure.kind() == Kind.NOT_FOUND) {
            return LeaseRevokeResponse.getDefaultInstance();
        }
        // Other leases in the batch may have been revoked, so the outcome is indeterminate.
        throw new StoreException(Kind.OTHER, String.valueOf(failure.getMessage()), failure);
    }

    @Override
    public void put(String key, String value, long lease) {
        var _ = channel.call(KVGrpc.getPutMethod(), StoreRpcs.put(new Put(key, value, lease, false)));
    }
}
