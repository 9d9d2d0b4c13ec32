package io.schism.workloads.memory;

import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.TxnResult;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.workloads.client.RevisionedStore.LeaseStore;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.client.WatchableStore.WatchStream;

/** One node, which serves transactions, range reads and watches from the {@link MemoryStore}. */
final class MemoryMember implements Transactions, LeaseStore {

    private final MemoryCluster cluster;
    private final int node;
    private final boolean appends;

    MemoryMember(MemoryCluster cluster, int node, boolean appends) {
        this.cluster = cluster;
        this.node = node;
        this.appends = appends;
    }

    @Override
    public TxnResult run(Txn transaction) {
        return cluster.call(() -> cluster.store.run(transaction, node));
    }

    @Override
    public boolean supportsAppend() {
        return appends;
    }

    @Override
    public GetResult prefix(String prefix) {
        return cluster.call(() -> cluster.store.prefix(prefix, node));
    }

    @Override
    public StoreResponse execute(StoreRequest request) {
        return run(Txn.of(request)).responses().get(0);
    }

    @Override
    public WatchStream watch(long from) {
        return new MemoryWatch(
                cluster, from, next -> new WatchResponse(cluster.store.revision(), cluster.store.events(next)));
    }
}
