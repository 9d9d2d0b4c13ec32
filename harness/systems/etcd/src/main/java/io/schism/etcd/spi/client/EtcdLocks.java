package io.schism.etcd.spi.client;

import io.schism.checkers.store.StoreRequest.Acquire;
import io.schism.checkers.store.StoreRequest.Leader;
import io.schism.checkers.store.StoreRequest.Proclaim;
import io.schism.checkers.store.StoreRequest.Release;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.AcquireResponse;
import io.schism.checkers.store.StoreResponse.EmptyResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.grpc.spi.PinnedChannel;
import java.util.List;
import shaded.schism.io.etcd.jetcd.api.CampaignRequest;
import shaded.schism.io.etcd.jetcd.api.CampaignResponse;
import shaded.schism.io.etcd.jetcd.api.ElectionGrpc;
import shaded.schism.io.etcd.jetcd.api.LeaderKey;
import shaded.schism.io.etcd.jetcd.api.LeaderRequest;
import shaded.schism.io.etcd.jetcd.api.LeaderResponse;
import shaded.schism.io.etcd.jetcd.api.ProclaimRequest;
import shaded.schism.io.etcd.jetcd.api.ResignRequest;
import shaded.schism.io.etcd.jetcd.api.lock.LockGrpc;
import shaded.schism.io.etcd.jetcd.api.lock.LockRequest;
import shaded.schism.io.etcd.jetcd.api.lock.LockResponse;
import shaded.schism.io.etcd.jetcd.api.lock.UnlockRequest;

/** Translates store requests into RPCs of etcd's Lock and Election services. */
final class EtcdLocks {
    private final PinnedChannel channel;
    private final boolean keyExists;

    /**
     * Creates a client.
     *
     * @param keyExists whether a granted lock guarantees that the owner's key exists
     */
    EtcdLocks(PinnedChannel channel, boolean keyExists) {
        this.channel = channel;
        this.keyExists = keyExists;
    }

    StoreResponse lock(Acquire acquire) {
        LockResponse response = channel.call(
                LockGrpc.getLockMethod(),
                LockRequest.newBuilder()
                        .setName(Bytes.of(acquire.name()))
                        .setLease(acquire.lease())
                        .build());
        return new AcquireResponse(
                response.getHeader().getRevision(), response.getKey().toStringUtf8(), 0, keyExists);
    }

    long unlock(Release release) {
        return channel.call(
                        LockGrpc.getUnlockMethod(),
                        UnlockRequest.newBuilder()
                                .setKey(Bytes.of(release.key()))
                                .build())
                .getHeader()
                .getRevision();
    }

    StoreResponse campaign(Acquire acquire) {
        CampaignResponse response = channel.call(
                ElectionGrpc.getCampaignMethod(),
                CampaignRequest.newBuilder()
                        .setName(Bytes.of(acquire.name()))
                        .setLease(acquire.lease())
                        .setValue(Bytes.of(acquire.value()))
                        .build());
        return new AcquireResponse(
                response.getHeader().getRevision(),
                response.getLeader().getKey().toStringUtf8(),
                response.getLeader().getRev(),
                true);
    }

    long resign(Release release) {
        return channel.call(
                        ElectionGrpc.getResignMethod(),
                        ResignRequest.newBuilder()
                                .setLeader(leaderKey(release.name(), release.key(), release.created(), release.lease()))
                                .build())
                .getHeader()
                .getRevision();
    }

    StoreResponse proclaim(Proclaim proclaim) {
        ProclaimRequest request = ProclaimRequest.newBuilder()
                .setLeader(leaderKey(proclaim.name(), proclaim.key(), proclaim.created(), proclaim.lease()))
                .setValue(Bytes.of(proclaim.value()))
                .build();
        return new EmptyResponse(channel.call(ElectionGrpc.getProclaimMethod(), request)
                .getHeader()
                .getRevision());
    }

    StoreResponse leader(Leader leader) {
        LeaderRequest request =
                LeaderRequest.newBuilder().setName(Bytes.of(leader.name())).build();
        LeaderResponse response = leader.observed()
                ? channel.first(ElectionGrpc.getObserveMethod(), request)
                : channel.call(ElectionGrpc.getLeaderMethod(), request);
        return new GetResult(response.getHeader().getRevision(), 1, false, List.of(StoreRpcs.entry(response.getKv())));
    }

    private static LeaderKey.Builder leaderKey(String name, String key, long created, long lease) {
        return LeaderKey.newBuilder()
                .setName(Bytes.of(name))
                .setKey(Bytes.of(key))
                .setRev(created)
                .setLease(lease);
    }
}
