package io.schism.checkers.replay;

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
 * What a store answered, and at which position: the place in its one order of changes up to which its state had come (etcd: the revision in the
 * header). {@link #json} is the value of the {@code ok} completion in a history, {@link #of} reads it back. Immutable.
 */
public sealed interface StoreAnswer {
    /** Where the store stood; 0 inside a transaction when the store does not say. */
    long position();

    /** The value in a history. */
    Map<String, Object> json();

    /** Whether it says that something was changed, and so has its position to itself. */
    default boolean changed() {
        return false;
    }

    /**
     * Reads the answer to this request.
     *
     * @throws IllegalArgumentException when it is none; the message says what is wrong
     */
    static StoreAnswer of(StoreRequest request, @Nullable Object json) {
        Fields fields = Fields.of(json);
        long position = fields.number("at", 0);
        if (position < 0) {
            throw new IllegalArgumentException("position " + position + " must not be negative");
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
     * A key was written.
     *
     * @param previous what it had before, when that was asked for and there was something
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
     * Keys were read.
     *
     * @param count how many there are, whatever the limit
     * @param more whether the limit left some out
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
     * Keys were deleted, or there were none.
     *
     * @param count how many
     * @param previous what they had, when that was asked for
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
     * A transaction was run.
     *
     * @param succeeded whether its comparisons held
     * @param answers one for each step of the branch that was taken
     */
    record Decided(long position, boolean succeeded, List<StoreAnswer> answers) implements StoreAnswer {
        private static Decided of(Txn txn, long position, Fields fields) {
            boolean succeeded = fields.flag("succeeded");
            List<StoreRequest> steps = succeeded ? txn.then() : txn.otherwise();
            List<?> json = fields.list("answers");
            if (json.size() != steps.size()) {
                throw new IllegalArgumentException(
                        json.size() + " answers to " + steps.size() + " steps of a transaction");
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
     * A lease was granted or renewed.
     *
     * @param seconds the time it has from the sending of the request on
     * @param term the leader's term, when another leader may not know of a renewal (etcd-io/etcd#15247); 0 when every leader keeps to it
     * @param leader the leader's term, when only a leader that was cut off can have confirmed a renewal in vain (etcd-io/etcd#18428); 0 when none can
     */
    record Leased(long position, long lease, long seconds, long term, long leader) implements StoreAnswer {
        /** Of a store whose leaders are never cut off without knowing it. */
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
     * A lock or leadership was won.
     *
     * @param key the key that holds it
     * @param created where that key was created, or 0 when the store does not say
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

    /** It was done; there is nothing else to say. */
    record Done(long position) implements StoreAnswer {
        @Override
        public Map<String, Object> json() {
            return StoreAnswer.json(position).build();
        }
    }

    /**
     * Changes were told.
     *
     * @param position these are all changes from the position asked for up to here
     * @param changes in their order
     * @param previous what their keys had before, in the same order, when that was asked for; nothing for a key that was not there
     */
    record Told(long position, List<Entry> changes, List<Entry> previous) implements StoreAnswer {
        /** Without what the keys had before. */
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
