package io.schism.harness.system.ratis;

import io.schism.checkers.replay.StoreRequest;
import io.schism.checkers.replay.StoreRequest.Append;
import io.schism.checkers.replay.StoreRequest.Changes;
import io.schism.checkers.replay.StoreRequest.Delete;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.checkers.replay.StoreRequest.Txn;
import io.schism.checkers.replay.StoreResponse;
import io.schism.checkers.replay.StoreResponse.WatchResponse;
import io.schism.harness.system.CompositeSession;
import io.schism.harness.system.channel.PinnedChannel;
import io.schism.harness.system.ratis.store.NodeReport;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.Locks;
import io.schism.workloads.client.MultiVersionStore;
import io.schism.workloads.client.RangeStore;
import io.schism.workloads.client.Ranges;
import io.schism.workloads.client.Replica;
import io.schism.workloads.client.RevisionedKeyValue;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import io.schism.workloads.client.TransactionalStore;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.client.WatchableStore;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Creates client sessions for a node of the Ratis store. */
final class RatisSession {
    static final Set<Class<?>> CAPABILITIES = Set.of(
            KeyValue.class,
            Ranges.class,
            Transactions.class,
            Locks.class,
            RevisionedStore.class,
            RangeStore.class,
            TransactionalStore.class,
            MultiVersionStore.class,
            WatchableStore.class,
            Replica.class);

    private RatisSession() {}

    /**
     * Returns a session that owns the channel and closes it.
     *
     * @param retryWrites whether to retry a write once after a timeout
     */
    static Session create(PinnedChannel channel, boolean retryWrites) {
        RevisionedStore store = new RatisStore(channel, retryWrites);
        RevisionedKeyValue keys = new RevisionedKeyValue(store);
        return new CompositeSession(channel::close, keys, new Locks(keys), store, new RatisReplica(channel));
    }

    /** Passes requests to the node unchanged. Revisions are Raft log indices. */
    private static final class RatisStore implements RangeStore, TransactionalStore, MultiVersionStore, WatchableStore {
        private static final long POLL_INTERVAL_MS = 10;

        private final PinnedChannel channel;
        private final boolean retryWrites;

        RatisStore(PinnedChannel channel, boolean retryWrites) {
            this.channel = channel;
            this.retryWrites = retryWrites;
        }

        @Override
        public boolean supportsAppend() {
            return true;
        }

        @Override
        public StoreResponse execute(StoreRequest request) {
            if (!isSupported(request, true)) {
                throw new StoreException(
                        Kind.INVALID_REQUEST, "ratis does not support " + request.f() + " " + request.json(), null);
            }
            try {
                return NodeRpc.execute(channel, request);
            } catch (StoreException failure) {
                if (retryWrites && failure.kind() == Kind.TIMEOUT && !request.readOnly()) {
                    return StoreException.afterWrite(() -> NodeRpc.execute(channel, request));
                }
                throw failure;
            }
        }

        /**
         * Returns whether every node can apply the request deterministically. This must be checked before the request
         * enters the log: a node that fails to apply an entry stops, and fails again on every restart. Historical reads
         * are not allowed in writing transactions, because a node loses old revisions when it loads a snapshot.
         */
        private static boolean isSupported(StoreRequest request, boolean allowHistoricalReads) {
            if (request instanceof Txn txn) {
                return Stream.concat(txn.then().stream(), txn.otherwise().stream())
                        .allMatch(step -> isSupported(step, allowHistoricalReads && txn.readOnly()));
            }
            return (request instanceof Put put && put.lease() == 0)
                    || request instanceof Append
                    || request instanceof Delete
                    || (request instanceof Get get && (allowHistoricalReads || get.at() == 0));
        }

        /** Emulates a watch by polling, because the node does not support watches. */
        @Override
        public WatchStream watch(long from) {
            return new WatchStream() {
                private long next = from;

                @Override
                public Optional<WatchResponse> next(Duration timeout) {
                    long deadline = System.nanoTime() + timeout.toNanos();
                    while (true) {
                        WatchResponse response = (WatchResponse) NodeRpc.execute(channel, new Changes(next, false));
                        if (response.revision() >= next) {
                            next = response.revision() + 1;
                            return Optional.of(response);
                        }
                        if (System.nanoTime() >= deadline) {
                            return Optional.empty();
                        }
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_INTERVAL_MS));
                    }
                }

                @Override
                public void close() {
                    // Polling holds no resources.
                }
            };
        }
    }

    /** Exposes a node's Raft status and state digests. Revisions are Raft log indices. */
    private static final class RatisReplica implements Replica {
        private final PinnedChannel channel;

        RatisReplica(PinnedChannel channel) {
            this.channel = channel;
        }

        @Override
        public NodeStatus status() {
            NodeReport report = NodeRpc.inspect(channel, 0);
            return new NodeStatus(
                    report.node(),
                    true,
                    report.role().equals("LEADER"),
                    report.term(),
                    nonEmpty(report.vote()),
                    nonEmpty(report.leader()),
                    report.commitIndex(),
                    report.appliedIndex(),
                    report.appliedIndex());
        }

        @Override
        public Optional<Digest> digest(long revision) {
            NodeReport report = NodeRpc.inspect(channel, revision);
            return report.hasDigest()
                    ? Optional.of(new Digest(report.digestIndex(), 0, report.digest()))
                    : Optional.empty();
        }

        private static Optional<String> nonEmpty(String name) {
            return name.isEmpty() ? Optional.empty() : Optional.of(name);
        }
    }
}
