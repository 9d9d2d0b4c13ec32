package io.schism.harness.system.raft;

import io.schism.checkers.replay.StoreAnswer;
import io.schism.checkers.replay.StoreAnswer.Told;
import io.schism.checkers.replay.StoreRequest;
import io.schism.checkers.replay.StoreRequest.Append;
import io.schism.checkers.replay.StoreRequest.Changes;
import io.schism.checkers.replay.StoreRequest.Delete;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.checkers.replay.StoreRequest.Txn;
import io.schism.harness.system.AbilitySession;
import io.schism.harness.system.channel.PinnedChannel;
import io.schism.harness.system.raft.store.NodeReport;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.Locks;
import io.schism.workloads.client.PositionedKeyValue;
import io.schism.workloads.client.PositionedStore;
import io.schism.workloads.client.Ranges;
import io.schism.workloads.client.Replica;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import io.schism.workloads.client.Transactions;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Creates client sessions for a node of the Ratis store. */
final class RaftSession {
    static final Set<Class<?>> ABILITIES =
            Set.of(KeyValue.class, Ranges.class, Transactions.class, Locks.class, PositionedStore.class, Replica.class);

    private RaftSession() {}

    /**
     * Returns a session that owns the channel and closes it.
     *
     * @param repeats whether to retry a write once after a timeout
     */
    static Session over(PinnedChannel channel, boolean repeats) {
        PositionedStore store = new RaftStore(channel, repeats);
        PositionedKeyValue keys = new PositionedKeyValue(store);
        return new AbilitySession(channel::close, keys, new Locks(keys), store, new RaftReplica(channel));
    }

    /** Passes requests to the node unchanged. Revisions are Raft log indices. */
    private static final class RaftStore implements PositionedStore {
        private static final long BETWEEN_QUESTIONS_MS = 10;

        private final PinnedChannel channel;
        private final boolean repeats;

        RaftStore(PinnedChannel channel, boolean repeats) {
            this.channel = channel;
            this.repeats = repeats;
        }

        @Override
        public boolean appends() {
            return true;
        }

        @Override
        public StoreAnswer answer(StoreRequest request) {
            if (!applies(request, true)) {
                throw new StoreException(
                        Kind.INVALID_REQUEST, "ratis does not support " + request.f() + " " + request.json(), null);
            }
            try {
                return NodeCall.ask(channel, request);
            } catch (StoreException unanswered) {
                if (repeats && unanswered.kind() == Kind.TIMEOUT && !request.readOnly()) {
                    return StoreException.halfway(() -> NodeCall.ask(channel, request));
                }
                throw unanswered;
            }
        }

        /**
         * Returns whether every node can apply the request deterministically. This must be checked before the request
         * enters the log: a node that fails to apply an entry stops, and fails again on every restart. Historical reads
         * are not allowed in writing transactions, because a node loses old revisions when it loads a snapshot.
         */
        private static boolean applies(StoreRequest request, boolean old) {
            if (request instanceof Txn txn) {
                return Stream.concat(txn.then().stream(), txn.otherwise().stream())
                        .allMatch(step -> applies(step, old && txn.readOnly()));
            }
            return (request instanceof Put put && put.lease() == 0)
                    || request instanceof Append
                    || request instanceof Delete
                    || (request instanceof Get get && (old || get.at() == 0));
        }

        /** Emulates a watch by polling, because the node does not support watches. */
        @Override
        public Feed changes(long from) {
            return new Feed() {
                private long next = from;

                @Override
                public Optional<Told> next(Duration within) {
                    long until = System.nanoTime() + within.toNanos();
                    while (true) {
                        Told told = (Told) NodeCall.ask(channel, new Changes(next, false));
                        if (told.position() >= next) {
                            next = told.position() + 1;
                            return Optional.of(told);
                        }
                        if (System.nanoTime() >= until) {
                            return Optional.empty();
                        }
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(BETWEEN_QUESTIONS_MS));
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
    private static final class RaftReplica implements Replica {
        private final PinnedChannel channel;

        RaftReplica(PinnedChannel channel) {
            this.channel = channel;
        }

        @Override
        public Standing standing() {
            NodeReport report = NodeCall.inspect(channel, 0);
            return new Standing(
                    report.node(),
                    true,
                    report.role().equals("LEADER"),
                    report.term(),
                    named(report.vote()),
                    named(report.leader()),
                    report.commitIndex(),
                    report.appliedIndex(),
                    report.appliedIndex());
        }

        @Override
        public Optional<Digest> digest(long position) {
            NodeReport report = NodeCall.inspect(channel, position);
            return report.known()
                    ? Optional.of(new Digest(report.digestIndex(), 0, report.digest()))
                    : Optional.empty();
        }

        private static Optional<String> named(String name) {
            return name.isEmpty() ? Optional.empty() : Optional.of(name);
        }
    }
}
