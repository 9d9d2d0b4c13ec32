package io.schism.checkers.store;

import io.schism.base.spi.json.Fields;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The response to a {@link StoreRequest}, with the revision of the store (in etcd, the revision in the response
 * header). {@link #json} is the value of the {@code ok} completion in a history, and {@link #of} parses it. Immutable.
 */
public sealed interface StoreResponse {
    /** The types of responses, for exhaustive switches. */
    enum Type {
        PUT,
        GET,
        DELETE,
        TXN,
        LEASE,
        LEASE_LIST,
        ACQUIRE,
        WATCH,
        EMPTY
    }

    /** Returns the type, which determines the class of this response. */
    Type type();

    /** Returns the revision of the store, or 0 for a step of a transaction if the store does not report it. */
    long revision();

    /** Returns the representation of this response in a history. */
    default Map<String, Object> json() {
        return StoreJson.write(this).build();
    }

    /** Returns whether the request changed the store, and therefore created this revision. */
    default boolean changed() {
        return false;
    }

    /**
     * Parses the response to a request.
     *
     * @throws IllegalArgumentException if the value is not a response to this request
     */
    static StoreResponse of(StoreRequest request, @Nullable Object json) {
        return StoreJson.response(request, Fields.of(json));
    }

    /**
     * The response to a put or an append.
     *
     * @param previous the prev_kv, or null if it was not requested or the key did not exist
     */
    record PutResult(long revision, @Nullable Entry previous) implements StoreResponse {

        @Override
        public boolean changed() {
            return true;
        }

        @Override
        public Type type() {
            return Type.PUT;
        }
    }

    /**
     * The response to a get.
     *
     * @param count the number of keys in the range, regardless of the limit
     * @param more whether the limit excluded some keys
     */
    record GetResult(long revision, long count, boolean more, List<Entry> entries) implements StoreResponse {
        @Override
        public Type type() {
            return Type.GET;
        }
    }

    /**
     * The response to a delete.
     *
     * @param count the number of deleted keys, possibly 0
     * @param previous the prev_kvs, if they were requested
     */
    record DeleteResult(long revision, long count, List<Entry> previous) implements StoreResponse {

        @Override
        public boolean changed() {
            return count > 0;
        }

        @Override
        public Type type() {
            return Type.DELETE;
        }
    }

    /**
     * The response to a transaction.
     *
     * @param succeeded whether all comparisons held
     * @param responses one response for each step of the branch that ran
     */
    record TxnResult(long revision, boolean succeeded, List<StoreResponse> responses) implements StoreResponse {

        @Override
        public boolean changed() {
            return responses.stream().anyMatch(StoreResponse::changed);
        }

        @Override
        public Type type() {
            return Type.TXN;
        }
    }

    /**
     * The response to a lease grant or keep-alive.
     *
     * @param seconds the TTL in seconds, counted from when the request was sent
     * @param term the leader's term, set only for stores in which a former leader may revoke the lease without knowing
     *     of a keep-alive (etcd-io/etcd#15247); otherwise 0
     * @param leader also the leader's term, set only for stores in which a stale leader may acknowledge a keep-alive
     *     that has no effect (etcd-io/etcd#18428); otherwise 0
     */
    record LeaseResponse(long revision, long lease, long seconds, long term, long leader) implements StoreResponse {
        /**
         * Creates a response with {@code leader} set to 0, for stores whose stale leaders cannot acknowledge
         * keep-alives.
         */
        public LeaseResponse(long revision, long lease, long seconds, long term) {
            this(revision, lease, seconds, term, 0);
        }

        @Override
        public Type type() {
            return Type.LEASE;
        }
    }

    /**
     * The leases in a node's memory, which belong to no single revision. The node read them between two linearizable
     * reads, so only keys that did not change in between can be checked.
     *
     * @param revision the revision of the second read
     * @param since the revision of the first read
     * @param leases the IDs of all leases
     * @param keys the keys of the requested lease, or null if the node cannot report them
     */
    record LeaseList(
            long revision,
            long since,
            List<Long> leases,
            @Nullable List<String> keys) implements StoreResponse {
        @Override
        public Type type() {
            return Type.LEASE_LIST;
        }
    }

    /**
     * The response to a successful lock or campaign request.
     *
     * @param key the key that represents ownership
     * @param created the create_revision of that key, or 0 if the store does not report it
     * @param exists whether the store guarantees that the key exists at the revision
     */
    record AcquireResponse(long revision, String key, long created, boolean exists) implements StoreResponse {

        @Override
        public Type type() {
            return Type.ACQUIRE;
        }
    }

    /** A response that carries only the revision. */
    record EmptyResponse(long revision) implements StoreResponse {
        @Override
        public Type type() {
            return Type.EMPTY;
        }
    }

    /**
     * A batch of watch events.
     *
     * @param revision the end of the covered range: the batch claims to hold every event from the requested start
     *     revision up to this one
     * @param changes the events, in order
     * @param previous the prev_kv of each event in the same order, if requested; omitted for keys that did not exist
     */
    record WatchResponse(long revision, List<Entry> changes, List<Entry> previous) implements StoreResponse {
        /** Creates a response without prev_kv. */
        public WatchResponse(long revision, List<Entry> changes) {
            this(revision, changes, List.of());
        }

        @Override
        public Type type() {
            return Type.WATCH;
        }
    }
}
