package io.schism.checkers.replay;

import io.schism.checkers.Amounts;
import io.schism.checkers.replay.StoreRequest.Acquire;
import io.schism.checkers.replay.StoreRequest.Append;
import io.schism.checkers.replay.StoreRequest.Changes;
import io.schism.checkers.replay.StoreRequest.Delete;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Grant;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.checkers.replay.StoreRequest.Renew;
import io.schism.checkers.replay.StoreRequest.Txn;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The response to a {@link StoreRequest}, with the revision of the store (in etcd, the revision in the response
 * header). {@link #json} is the value of the {@code ok} completion in a history, and {@link #of} parses it. Immutable.
 */
public sealed interface StoreAnswer {
    /** Returns the revision of the store, or 0 for a step of a transaction if the store does not report it. */
    long position();

    /** Returns the representation of this response in a history. */
    Map<String, Object> json();

    /** Returns whether the request changed the store, and therefore created this revision. */
    default boolean changed() {
        return false;
    }

    /**
     * Parses the response to a request.
     *
     * @throws IllegalArgumentException if the value is not a response to this request
     */
    static StoreAnswer of(StoreRequest request, @Nullable Object json) {
        Fields fields = Fields.of(json);
        long position = fields.number("at", 0);
        if (position < 0) {
            throw new IllegalArgumentException("revision (" + position + ") must not be negative");
        }
        if (request instanceof Put || request instanceof Append) {
            return new Written(position, fields.get("previous") == null ? null : Entry.of(fields.get("previous")));
        }
        if (request instanceof Get) {
            return new Found(
                    position, fields.number("count"), fields.flag("more"), Entry.listOf(fields.list("entries")));
        }
        if (request instanceof Delete) {
            return new Deleted(position, fields.number("deleted"), Entry.listOf(fields.list("previous")));
        }
        if (request instanceof Txn txn) {
            return Decided.of(txn, position, fields);
        }
        if (request instanceof Grant || request instanceof Renew) {
            return new Leased(
                    position,
                    fields.number("lease"),
                    fields.number("seconds"),
                    fields.number("term", 0),
                    fields.number("leader", 0));
        }
        if (request instanceof Acquire) {
            return new Acquired(position, fields.text("key"), fields.number("created", 0));
        }
        if (request instanceof Changes) {
            return new Told(position, Entry.listOf(fields.list("changes")), Entry.listOf(fields.list("previous")));
        }
        return new Done(position);
    }

    private static Fields.Builder json(long position) {
        return new Fields.Builder().unless(0L, "at", position);
    }

    private static List<Object> json(List<Entry> entries) {
        return entries.stream().<Object>map(Entry::json).toList();
    }

    /**
     * The response to a put or an append.
     *
     * @param previous the prev_kv, or null if it was not requested or the key did not exist
     */
    record Written(long position, @Nullable Entry previous) implements StoreAnswer {
        @Override
        public Map<String, Object> json() {
            return StoreAnswer.json(position)
                    .unless("", "previous", previous == null ? null : previous.json())
                    .build();
        }

        @Override
        public boolean changed() {
            return true;
        }
    }

    /**
     * The response to a get.
     *
     * @param count the number of keys in the range, regardless of the limit
     * @param more whether the limit excluded some keys
     */
    record Found(long position, long count, boolean more, List<Entry> entries) implements StoreAnswer {
        @Override
        public Map<String, Object> json() {
            return StoreAnswer.json(position)
                    .put("count", count)
                    .unless(false, "more", more)
                    .unless(List.of(), "entries", StoreAnswer.json(entries))
                    .build();
        }
    }

    /**
     * The response to a delete.
     *
     * @param count the number of deleted keys, possibly 0
     * @param previous the prev_kvs, if they were requested
     */
    record Deleted(long position, long count, List<Entry> previous) implements StoreAnswer {
        @Override
        public Map<String, Object> json() {
            return StoreAnswer.json(position)
                    .put("deleted", count)
                    .unless(List.of(), "previous", StoreAnswer.json(previous))
                    .build();
        }

        @Override
        public boolean changed() {
            return count > 0;
        }
    }

    /**
     * The response to a transaction.
     *
     * @param succeeded whether all comparisons held
     * @param answers one response for each step of the branch that ran
     */
    record Decided(long position, boolean succeeded, List<StoreAnswer> answers) implements StoreAnswer {
        private static Decided of(Txn txn, long position, Fields fields) {
            boolean succeeded = fields.flag("succeeded");
            List<StoreRequest> steps = succeeded ? txn.then() : txn.otherwise();
            List<?> json = fields.list("answers");
            if (json.size() != steps.size()) {
                throw new IllegalArgumentException("the transaction has " + Amounts.count(steps.size(), "step")
                        + " but " + Amounts.count(json.size(), "response"));
            }
            List<StoreAnswer> answers = new ArrayList<>(steps.size());
            for (int i = 0; i < steps.size(); i++) {
                answers.add(StoreAnswer.of(steps.get(i), json.get(i)));
            }
            return new Decided(position, succeeded, answers);
        }

        @Override
        public Map<String, Object> json() {
            return StoreAnswer.json(position)
                    .put("succeeded", succeeded)
                    .unless(
                            List.of(),
                            "answers",
                            answers.stream().<Object>map(StoreAnswer::json).toList())
                    .build();
        }

        @Override
        public boolean changed() {
            return answers.stream().anyMatch(StoreAnswer::changed);
        }
    }

    /**
     * The response to a lease grant or keep-alive.
     *
     * @param seconds the TTL in seconds, counted from when the request was sent
     * @param term the leader's term, if a former leader may revoke the lease without knowing of a keep-alive
     *     (etcd-io/etcd#15247); otherwise 0
     * @param leader the leader's term, if a stale leader may acknowledge a keep-alive that has no effect
     *     (etcd-io/etcd#18428); otherwise 0
     */
    record Leased(long position, long lease, long seconds, long term, long leader) implements StoreAnswer {
        /** Creates a response of a store in which a stale leader cannot acknowledge keep-alives. */
        public Leased(long position, long lease, long seconds, long term) {
            this(position, lease, seconds, term, 0);
        }

        @Override
        public Map<String, Object> json() {
            return StoreAnswer.json(position)
                    .put("lease", lease)
                    .put("seconds", seconds)
                    .unless(0L, "term", term)
                    .unless(0L, "leader", leader)
                    .build();
        }
    }

    /**
     * The response to a successful lock or campaign request.
     *
     * @param key the key that represents ownership
     * @param created the create_revision of that key, or 0 if the store does not report it
     */
    record Acquired(long position, String key, long created) implements StoreAnswer {
        @Override
        public Map<String, Object> json() {
            return StoreAnswer.json(position)
                    .put("key", key)
                    .unless(0L, "created", created)
                    .build();
        }
    }

    /** A response that carries only the revision. */
    record Done(long position) implements StoreAnswer {
        @Override
        public Map<String, Object> json() {
            return StoreAnswer.json(position).build();
        }
    }

    /**
     * A batch of watch events.
     *
     * @param position the revision up to which the events are complete, from the requested start revision
     * @param changes the events, in order
     * @param previous the prev_kv of each event in the same order, if requested; omitted for keys that did not exist
     */
    record Told(long position, List<Entry> changes, List<Entry> previous) implements StoreAnswer {
        /** Creates a response without prev_kv. */
        public Told(long position, List<Entry> changes) {
            this(position, changes, List.of());
        }

        @Override
        public Map<String, Object> json() {
            return StoreAnswer.json(position)
                    .unless(List.of(), "changes", StoreAnswer.json(changes))
                    .unless(List.of(), "previous", StoreAnswer.json(previous))
                    .build();
        }
    }
}
