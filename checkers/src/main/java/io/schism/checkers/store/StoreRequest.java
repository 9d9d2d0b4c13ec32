package io.schism.checkers.store;

import io.schism.base.spi.json.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A request to a revisioned key-value store, modeled on etcd's API. {@link #f()} and {@link #json()} are the function
 * and the value of its invocation in a history, and {@link #of} parses them. Immutable.
 */
public sealed interface StoreRequest {
    /** The types of requests. Switch over them without a default, so that the compiler reports a missing one. */
    enum Type {
        PUT("put", Effect.KEYS),
        APPEND("append", Effect.KEYS),
        GET("get", Effect.NONE),
        DELETE("delete", Effect.KEYS),
        TXN("txn", Effect.KEYS),
        GRANT("grant", Effect.OTHER),
        KEEP_ALIVE("renew", Effect.OTHER),
        REVOKE("revoke", Effect.OTHER),
        LIST_LEASES("list-leases", Effect.NONE),
        COMPACT("compact", Effect.OTHER),
        LOCK("lock", Effect.OTHER),
        CAMPAIGN("campaign", Effect.OTHER),
        UNLOCK("unlock", Effect.OTHER),
        RESIGN("resign", Effect.OTHER),
        LEADER("get-leader", Effect.NONE),
        PROCLAIM("proclaim", Effect.OTHER),
        CHANGES("changes", Effect.NONE);

        final String f;
        final Effect effect;

        Type(String f, Effect effect) {
            this.f = f;
            this.effect = effect;
        }

        /** What a request can change. */
        enum Effect {
            NONE,
            /** Keys, exactly as {@link Execution} specifies. */
            KEYS,
            /** Leases, locks or the retained history. */
            OTHER
        }
    }

    /** Returns the type, which determines the class of this request. */
    Type type();

    /** Returns the {@code f} of this request's invocation, such as {@code put}, {@code get} or {@code txn}. */
    default String f() {
        return type().f;
    }

    /** Returns the {@code value} of this request's invocation. Fields that have their default value are omitted. */
    default Map<String, Object> json() {
        return StoreJson.write(this).build();
    }

    /** Returns whether this request can never change the store. */
    default boolean readOnly() {
        return type().effect == Type.Effect.NONE;
    }

    /**
     * Parses the request of an invocation.
     *
     * @throws IllegalArgumentException if the function is unknown or the value is malformed
     */
    static StoreRequest of(String f, @Nullable Object json) {
        return StoreJson.request(f, Fields.of(json));
    }

    /**
     * Writes a key.
     *
     * @param value the value, which must be unique among all requests
     * @param lease the ID of the lease to attach, or 0
     * @param previous whether to return prev_kv
     */
    record Put(String key, String value, long lease, boolean previous, Keep keep) implements StoreRequest {
        public Put {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(value, "value");
        }

        /** Creates a put that sets both the value and the lease. */
        public Put(String key, String value, long lease, boolean previous) {
            this(key, value, lease, previous, Keep.NOTHING);
        }

        /** Creates a put without a lease and without prev_kv. */
        public Put(String key, String value) {
            this(key, value, 0, false);
        }

        @Override
        public Type type() {
            return Type.PUT;
        }

        @Override
        public String toString() {
            return "put " + key + (keep == Keep.VALUE ? " (ignore_value)" : "=" + Entry.abbreviate(value));
        }
    }

    /**
     * Appends an element to a key's value, separated by one space from any existing value. Not all stores support it.
     */
    record Append(String key, String element) implements StoreRequest {
        @Override
        public Type type() {
            return Type.APPEND;
        }

        /** Returns the equivalent put, given the key's current entry (null if the key does not exist). */
        public Put after(@Nullable Entry before) {
            return before == null
                    ? new Put(key, element)
                    : new Put(key, before.value() + " " + element, before.lease(), false);
        }

        @Override
        public String toString() {
            return "append " + element + " to " + key;
        }
    }

    /**
     * Reads a key or a range.
     *
     * @param at the revision to read at; 0 or less for the latest
     * @param limit the maximum number of entries, or 0 for no limit
     * @param order the sort order, or null to sort by key
     * @param part what to return for each key
     * @param serializable whether the node may serve the read from its local, possibly stale, state
     * @param filter the bounds on the revisions of the returned entries, or null for none
     * @param streamed whether the store sends the response in chunks (etcd's RangeStream)
     */
    record Get(
            KeyRange keys,
            long at,
            long limit,
            @Nullable Order order,
            Part part,
            boolean serializable,
            @Nullable RevisionFilter filter,
            boolean streamed)
            implements StoreRequest {
        public Get {
            Objects.requireNonNull(keys, "keys");
            Objects.requireNonNull(part, "part");
        }

        /** Creates a read that has no revision filter and is not streamed. */
        public Get(KeyRange keys, long at, long limit, @Nullable Order order, Part part, boolean serializable) {
            this(keys, at, limit, order, part, serializable, null, false);
        }

        /** Creates a linearizable read of all entries in a range at the latest revision. */
        public Get(KeyRange keys) {
            this(keys, 0, 0, null, Part.ENTRIES, false);
        }

        /** Creates a linearizable read of one key at the latest revision. */
        public Get(String key) {
            this(KeyRange.one(key));
        }

        @Override
        public Type type() {
            return Type.GET;
        }

        @Override
        public String toString() {
            return "get " + keys + (at == 0 ? "" : " (revision=" + at + ")");
        }
    }

    /** The data that a {@link Get} returns. */
    enum Part {
        ENTRIES,
        /** Entries without their values (etcd's keys_only). */
        KEYS,
        /** Returns only the number of keys (etcd's count_only). */
        COUNT
    }

    /** Deletes a key or a range. Deleting a missing key does not create a revision. */
    record Delete(KeyRange keys, boolean previous) implements StoreRequest {
        /** Creates a delete of one key, without prev_kv. */
        public Delete(String key) {
            this(KeyRange.one(key), false);
        }

        @Override
        public Type type() {
            return Type.DELETE;
        }

        @Override
        public String toString() {
            return "delete " + keys;
        }
    }

    /**
     * Runs the {@code then} steps if all comparisons hold, and the {@code otherwise} steps if not, atomically in one
     * revision. All comparisons, including those of nested transactions, see the state before the first step.
     *
     * @param then the success branch: puts, appends, gets, deletes and transactions
     * @param otherwise the failure branch, with the same kinds of steps
     */
    record Txn(List<Comparison> comparisons, List<StoreRequest> then, List<StoreRequest> otherwise)
            implements StoreRequest {
        private static final int MAX_SHOWN = 12;

        public Txn {
            comparisons = List.copyOf(comparisons);
            then = List.copyOf(then);
            otherwise = List.copyOf(otherwise);
        }

        /** Creates a transaction with an empty failure branch. */
        public Txn(List<Comparison> comparisons, List<StoreRequest> then) {
            this(comparisons, then, List.of());
        }

        /** Returns an unconditional transaction. */
        public static Txn of(StoreRequest... steps) {
            return new Txn(List.of(), List.of(steps));
        }

        /** Returns a copy with one more comparison. */
        public Txn onlyIf(Comparison comparison) {
            List<Comparison> all = new ArrayList<>(comparisons);
            all.add(comparison);
            return new Txn(all, then, otherwise);
        }

        @Override
        public Type type() {
            return Type.TXN;
        }

        @Override
        public boolean readOnly() {
            return then.stream().allMatch(StoreRequest::readOnly)
                    && otherwise.stream().allMatch(StoreRequest::readOnly);
        }

        /** Returns whether the node may serve this transaction locally: it has steps, and all are serializable. */
        public boolean serializable() {
            return !(then.isEmpty() && otherwise.isEmpty())
                    && Stream.concat(then.stream(), otherwise.stream())
                            .allMatch(step -> step instanceof Get get && get.serializable());
        }

        @Override
        public String toString() {
            return "txn" + (comparisons.isEmpty() ? "" : " if " + join(comparisons, " && ") + " then") + " "
                    + join(then, "; ") + (otherwise.isEmpty() ? "" : " else " + join(otherwise, "; "));
        }

        private static String join(List<?> parts, String separator) {
            String end = parts.size() > MAX_SHOWN ? separator + (parts.size() - MAX_SHOWN) + " more}" : "}";
            return parts.stream()
                    .limit(MAX_SHOWN)
                    .map(Object::toString)
                    .collect(Collectors.joining(separator, "{", end));
        }
    }

    /**
     * Grants a lease with a TTL in seconds.
     *
     * @param lease the ID of the new lease, or 0 to let the store choose one. An ID that is in use must be rejected.
     */
    record Grant(long seconds, long lease) implements StoreRequest {
        /** Creates a grant whose ID the store chooses. */
        public Grant(long seconds) {
            this(seconds, 0);
        }

        @Override
        public Type type() {
            return Type.GRANT;
        }

        @Override
        public String toString() {
            return "grant (" + (lease == 0 ? "" : "ID=" + lease + ", ") + "TTL=" + seconds + " s)";
        }
    }

    /** Sends a keep-alive, which restarts the TTL of a lease. */
    record KeepAlive(long lease) implements StoreRequest {
        @Override
        public Type type() {
            return Type.KEEP_ALIVE;
        }

        @Override
        public String toString() {
            return "keep-alive of lease " + lease;
        }
    }

    /** Revokes a lease and deletes its keys in one revision. */
    record Revoke(long lease) implements StoreRequest {
        @Override
        public Type type() {
            return Type.REVOKE;
        }

        @Override
        public String toString() {
            return "revoke of lease " + lease;
        }
    }

    /** Lists the leases that the node knows, and the keys of one of them. See {@link StoreResponse.LeaseList}. */
    record ListLeases(long lease) implements StoreRequest {
        @Override
        public Type type() {
            return Type.LIST_LEASES;
        }

        @Override
        public String toString() {
            return "list of leases, with the keys of lease " + lease;
        }
    }

    /**
     * Discards the history before a revision. The state at that revision stays readable.
     *
     * @param physical whether the response waits until that history is gone; later reads of it must then fail
     */
    record Compact(long at, boolean physical) implements StoreRequest {
        public Compact(long at) {
            this(at, false);
        }

        @Override
        public Type type() {
            return Type.COMPACT;
        }

        @Override
        public String toString() {
            return "compact (revision=" + at + (physical ? ", physical)" : ")");
        }
    }

    /**
     * Waits for a lock ({@code lock}) or to win an election ({@code campaign}). The store creates the key
     * {@code NAME/LEASE}, with the lease ID in hexadecimal. The client with the oldest key under {@code NAME/} holds
     * the lock or is the leader.
     *
     * @param election true for {@code campaign}, false for {@code lock}
     * @param value the value of the key; empty for a lock
     */
    record Acquire(boolean election, String name, long lease, String value) implements StoreRequest {
        /** Returns the key that this request creates while it waits. */
        public String key() {
            return name + "/" + Long.toHexString(lease);
        }

        @Override
        public Type type() {
            return election ? Type.CAMPAIGN : Type.LOCK;
        }

        @Override
        public String toString() {
            return f() + " " + name;
        }
    }

    /**
     * Releases a lock ({@code unlock}) or leadership ({@code resign}).
     *
     * @param key the key that {@link Acquire} returned
     * @param created the create_revision of that key. Only elections need it, and a resign with another one has no
     *     effect.
     */
    record Release(boolean election, String name, String key, long created, long lease) implements StoreRequest {
        @Override
        public Type type() {
            return election ? Type.RESIGN : Type.UNLOCK;
        }

        @Override
        public String toString() {
            return f() + " " + key;
        }
    }

    /**
     * Reads the key of the current leader. The response is a {@link StoreResponse.GetResult} with one entry.
     *
     * @param observed whether to take the first response of a stream of leaders (etcd's Observe), which waits for one
     */
    record Leader(String name, boolean observed) implements StoreRequest {
        @Override
        public Type type() {
            return Type.LEADER;
        }

        @Override
        public String toString() {
            return (observed ? "observe " : "leader of ") + name;
        }
    }

    /**
     * Changes the value of a leader's key. Fails unless the key exists with the given create_revision.
     *
     * @param value the new value, which must be unique among all requests
     */
    record Proclaim(String name, String key, long created, long lease, String value) implements StoreRequest {

        @Override
        public Type type() {
            return Type.PROCLAIM;
        }

        @Override
        public String toString() {
            return "proclaim " + key + "=" + value + " (create_revision=" + created + ")";
        }
    }

    /**
     * Polls a watch for the events that the node can deliver now.
     *
     * @param from the start revision. A watch of some keys may have 0, for the node's next revision; that poll delivers
     *     nothing, and later ones continue it.
     * @param newWatch whether to open a new watch instead of continuing the previous one
     * @param until the revision that the node must eventually deliver, or 0 for no requirement
     * @param node the zero-based index of the node that must deliver {@code until}; unused if {@code until} is 0
     * @param watched the keys to watch, or null for all keys. Only watches on all keys contribute to the change log.
     */
    record Changes(
            long from,
            boolean newWatch,
            long until,
            long node,
            @Nullable WatchOptions watched) implements StoreRequest {
        /** Creates a poll of a watch on all keys, with no revision that the node is required to deliver. */
        public Changes(long from, boolean newWatch) {
            this(from, newWatch, 0, 0, null);
        }

        /** Creates a poll of a watch on one key or key range. */
        public Changes(long from, WatchOptions watched) {
            this(from, false, 0, 0, watched);
        }

        @Override
        public Type type() {
            return Type.CHANGES;
        }

        @Override
        public String toString() {
            return "watch " + (watched == null ? "all keys" : watched.keys()) + " from revision " + from
                    + (watched == null || watched.events() == EventFilter.ALL
                            ? ""
                            : " (only " + watched.events().id() + ")");
        }
    }
}
