package io.schism.workloads.memory;

import io.schism.checkers.replay.StoreRequest.Txn;
import io.schism.checkers.replay.StoreResponse.TxnResult;
import io.schism.workloads.client.Pages;
import io.schism.workloads.client.Ranges;
import io.schism.workloads.client.StreamedRanges;
import io.schism.workloads.client.Transactions;
import java.util.ArrayList;
import java.util.List;

/** One node, which serves transactions and range reads. */
final class MemoryMember implements Transactions, Ranges, Pages, StreamedRanges {
    /** The number of keys in the first chunk of a stream. */
    private static final int CHUNK_SIZE = 5;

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
    public View prefix(String prefix) {
        return cluster.call(() -> cluster.store.prefix(prefix, node));
    }

    @Override
    public View stream(String prefix) {
        Page first = page(prefix, "", CHUNK_SIZE, 0);
        List<Entry> entries = new ArrayList<>(first.view().entries());
        if (first.more()) {
            long revision =
                    cluster.store.bug() == Bug.STREAMS_MIXED ? 0 : first.view().revision();
            String last = entries.get(CHUNK_SIZE - 1).key();
            entries.addAll(
                    page(prefix, last, Integer.MAX_VALUE, revision).view().entries());
        }
        return new View(first.view().revision(), entries);
    }

    @Override
    public Page page(String prefix, String after, int limit, long revision) {
        return cluster.call(() -> {
            boolean latest = revision == 0 || cluster.store.bug() == Bug.PAGES_MIXED;
            View all = latest ? cluster.store.prefix(prefix, node) : cluster.store.prefixAt(prefix, revision);
            List<Entry> rest = all.entries().stream()
                    .filter(entry -> entry.key().compareTo(after) > 0)
                    .toList();
            return new Page(
                    new View(all.revision(), rest.subList(0, Math.min(limit, rest.size()))), rest.size() > limit);
        });
    }
}
