package io.schism.statemachine.spi;

import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Append;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.statemachine.KeyValueStateMachine;
import io.schism.statemachine.Route;
import io.schism.statemachine.Transport;
import io.schism.statemachine.WireFormat;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.Locks;
import io.schism.workloads.client.Pipeline;
import io.schism.workloads.client.RevisionedKeyValue;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.RevisionedStore.MultiVersionStore;
import io.schism.workloads.client.RevisionedStore.RangeStore;
import io.schism.workloads.client.RevisionedStore.TransactionalStore;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.client.WatchableStore;
import io.schism.workloads.spi.client.Replica;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A session with one node that runs a {@link KeyValueStateMachine}. It turns a {@link Transport} into the
 * {@link #CAPABILITIES} that workloads use. Not thread-safe, except for {@link #close}.
 */
public final class StateMachineClient implements Session {
    /** The capabilities of every session. */
    public static final Set<Class<?>> CAPABILITIES = Set.of(
            KeyValue.class,
            Transactions.class,
            Locks.class,
            RevisionedStore.class,
            RangeStore.class,
            TransactionalStore.class,
            MultiVersionStore.class,
            WatchableStore.class,
            Replica.class);

    private static final Duration WATCH_POLL_INTERVAL = Duration.ofMillis(10);

    private final Transport transport;
    private final List<Object> capabilities = new ArrayList<>();

    /**
     * Creates a session that owns the transport and closes it.
     *
     * @param node the name of the node, such as {@code n1}
     */
    public StateMachineClient(String node, Transport transport) {
        this(transport, new StateMachineReplica(node, transport));
    }

    /**
     * Creates a session for a node that also reports its Raft status, such as its term and vote.
     *
     * @param replica returns that status, and {@link KeyValueStateMachine#digestAt} as its digest
     */
    public StateMachineClient(Transport transport, Replica replica) {
        this.transport = Objects.requireNonNull(transport, "transport");
        RevisionedStore store = new Store(transport);
        RevisionedKeyValue keys = new RevisionedKeyValue(store);
        capabilities.addAll(List.of(keys, new Locks(keys), store, replica));
        if (transport instanceof PipelinedTransport pipelined) {
            capabilities.add(new StorePipeline(pipelined));
        }
    }

    @Override
    public <T> Optional<T> capability(Class<T> type) {
        return capabilities.stream().filter(type::isInstance).findFirst().map(type::cast);
    }

    @Override
    public void close() {
        transport.close();
    }

    private static @Nullable Object call(Transport transport, Route route, String f, Object arguments) {
        try {
            return WireFormat.result(transport.send(WireFormat.request(route, f, arguments)));
        } catch (IOException e) {
            throw new StoreException(Kind.UNAVAILABLE, e.toString(), e);
        }
    }

    private record Store(Transport transport)
            implements RangeStore, TransactionalStore, MultiVersionStore, WatchableStore {
        @Override
        public boolean supportsAppend() {
            return true;
        }

        @Override
        public StoreResponse execute(StoreRequest request) {
            requireSupported(request);
            boolean serializable = request instanceof Get get && get.serializable();
            return send(serializable ? Route.LOCAL : request.readOnly() ? Route.READ : Route.WRITE, request);
        }

        private static void requireSupported(StoreRequest request) {
            if (!isSupported(request, true)) {
                throw new StoreException(
                        Kind.INVALID_REQUEST,
                        "the state machine does not support " + request.f() + " " + request.json(),
                        null);
            }
        }

        private StoreResponse send(Route route, StoreRequest request) {
            return StoreResponse.of(request, call(transport, route, request.f(), request.json()));
        }

        /**
         * Returns whether every node can apply the request deterministically. This must be checked before the request
         * enters the log. Historical reads are not allowed in writing transactions, because nodes retain different
         * revisions after loading a snapshot.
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

        /** Emulates a watch by polling, so that a transport needs no streams. */
        @Override
        public WatchStream watch(long from) {
            return new WatchStream() {
                private long next = from;

                @Override
                public Optional<WatchResponse> next(Duration timeout) {
                    long deadline = System.nanoTime() + timeout.toNanos();
                    while (true) {
                        WatchResponse response = (WatchResponse) send(Route.LOCAL, new Changes(next, false));
                        if (response.revision() >= next) {
                            next = response.revision() + 1;
                            return Optional.of(response);
                        }
                        if (System.nanoTime() >= deadline) {
                            return Optional.empty();
                        }
                        LockSupport.parkNanos(WATCH_POLL_INTERVAL.toNanos());
                    }
                }

                @Override
                public void close() {
                    // Polling holds no resources.
                }
            };
        }
    }

    private record StorePipeline(PipelinedTransport transport) implements Pipeline {
        @Override
        public Supplier<StoreResponse> send(StoreRequest request) {
            Store.requireSupported(request);
            Supplier<byte[]> response = transport.submit(WireFormat.request(Route.WRITE, request.f(), request.json()));
            return () -> StoreResponse.of(request, WireFormat.result(response.get()));
        }
    }

    /** Reports what the state machine itself knows: the applied index and its digests. */
    private record StateMachineReplica(String node, Transport transport) implements Replica {
        @Override
        public NodeStatus status() {
            return NodeStatus.ofRevision(node, (Long) inspect(0).get(0));
        }

        @Override
        public Optional<Digest> digest(long revision) {
            List<?> result = inspect(revision);
            return result.size() < 2 ? Optional.empty() : Optional.of(new Digest(revision, 0, (Long) result.get(1)));
        }

        private List<?> inspect(long index) {
            return (List<?>) Objects.requireNonNull(call(transport, Route.LOCAL, WireFormat.INSPECT, index));
        }
    }
}
