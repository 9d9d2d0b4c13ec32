package io.schism.checkers.store;

import io.schism.checkers.store.StoreRequest.Acquire;
import io.schism.checkers.store.StoreRequest.Append;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Release;
import io.schism.checkers.store.StoreRequest.Txn;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.carrotsearch.hppc.LongHashSet;

/**
 * The requests that can explain a change in the log. Those in the {@link Retention} are kept whole. Of older
 * indeterminate requests, a summary remains that tells whether one of them {@linkplain #forgottenMayExplain may
 * explain} a change. Not thread-safe.
 */
final class Writes {
    private static final long BYTES_PER_CALL = 800;
    private static final long BYTES_PER_KEY = 150;

    private final Retention window;

    /** The writes in flight, in the order of their invocations. */
    private final Set<StoreCall> inFlight = new LinkedHashSet<>();

    /** The writes that succeeded or failed, in the order of their completions. */
    private final Deque<StoreCall> determinate = new ArrayDeque<>();

    /** The indeterminate writes, by the index of their invocations. */
    private final NavigableMap<Long, Attempt> attempts = new TreeMap<>();

    /** Maps each value to the requests that tried to put it. */
    private final Map<String, List<StoreCall>> byValue = new HashMap<>();

    /** Maps each revision to the first write that was acknowledged at it. */
    private final NavigableMap<Long, StoreCall> acknowledged = new TreeMap<>();

    private final Map<String, LockKey> lockKeys = new HashMap<>();

    private boolean forgotCalls;
    private final LongHashSet forgottenValues = new LongHashSet();
    private final LongHashSet forgottenLockKeys = new LongHashSet();
    private final Set<KeyRange> forgottenDeletes = new HashSet<>();
    /** The keys of forgotten writes whose value depends on the previous one. */
    private final Set<String> forgottenAppends = new HashSet<>();

    /** An indeterminate write. */
    static final class Attempt {
        final StoreCall call;

        /** The revision at which one of its values appears, or null. */
        @Nullable Revision applied;

        /** The revision that it has been chosen to explain although no value identifies it, or null. */
        @Nullable Match match;

        private Attempt(StoreCall call) {
            this.call = call;
        }
    }

    /** A revision that no value identifies, and the indeterminate writes that can have made it. */
    static final class Match {
        final Revision revision;

        /** Null once the chosen write has been forgotten, which keeps matches from chaining into the past. */
        @Nullable List<Attempt> candidates;

        Match(Revision revision, List<Attempt> candidates) {
            this.revision = revision;
            this.candidates = candidates;
        }
    }

    /** The requests that can change the key of a lock or an election. */
    private static final class LockKey {
        /** The history index of the first invocation that can create it. */
        long create = Long.MAX_VALUE;

        /** The requests that can still delete it: releases that did not fail, and acquires that did not succeed. */
        final List<StoreCall> deleters = new ArrayList<>();

        long lastUse;
    }

    Writes(Retention window) {
        this.window = window;
    }

    long bytes() {
        return (inFlight.size() + determinate.size() + attempts.size()) * BYTES_PER_CALL
                + (acknowledged.size() + lockKeys.size() + forgottenDeletes.size() + forgottenAppends.size())
                        * BYTES_PER_KEY
                + (long) Long.BYTES * (forgottenValues.keys.length + forgottenLockKeys.keys.length);
    }

    // ---- recording

    void invoked(StoreCall call) {
        StoreRequest request = call.request();
        long index = call.invocation().index();
        if (request instanceof Acquire acquire) {
            LockKey key = lockKey(acquire.key(), index);
            key.create = Math.min(key.create, index);
            inFlight.add(call);
        } else if (request instanceof Release release) {
            lockKey(release.key(), index);
            inFlight.add(call);
        } else if (writesKeys(request)) {
            inFlight.add(call);
            values(request)
                    .forEach(value -> byValue.computeIfAbsent(value, each -> new ArrayList<>(1))
                            .add(call));
        }
    }

    /** Records the outcome of a call, whose response is null unless it succeeded. */
    void completed(StoreCall call, @Nullable StoreResponse response) {
        if (response != null && response.changed()) {
            acknowledged.putIfAbsent(response.revision(), call);
        }
        if (inFlight.remove(call)) {
            ended(call, response != null);
        }
    }

    /** Treats the writes in flight that were sent up to a history index as indeterminate. */
    void giveUpOnCallsBefore(long index) {
        while (inFlightBefore(index)) {
            StoreCall call = inFlight.iterator().next();
            inFlight.remove(call);
            call.markIndeterminate();
            ended(call, false);
        }
    }

    private void ended(StoreCall call, boolean succeeded) {
        long index = call.invocation().index();
        if (call.request() instanceof Acquire acquire) {
            if (!succeeded) {
                lockKey(acquire.key(), index).deleters.add(call);
            }
        } else if (call.request() instanceof Release release) {
            if (!call.failed()) {
                lockKey(release.key(), index).deleters.add(call);
            }
        } else if (call.indeterminate()) {
            attempts.put(index, new Attempt(call));
        } else {
            determinate.add(call);
        }
    }

    private LockKey lockKey(String name, long index) {
        LockKey key = lockKeys.computeIfAbsent(name, each -> new LockKey());
        key.lastUse = Math.max(key.lastUse, index);
        return key;
    }

    private static boolean writesKeys(StoreRequest request) {
        return request.type().effect == StoreRequest.Type.Effect.KEYS && !request.readOnly();
    }

    /** Returns the distinct values that a request can put. */
    static Stream<String> values(StoreRequest request) {
        return steps(request)
                .filter(step -> step instanceof Put && !keepsValue(step))
                .map(put -> ((Put) put).value())
                .distinct();
    }

    /** Returns whether a request has a put without a value of its own, so that no value identifies that change. */
    static boolean keepsValue(StoreRequest request) {
        return steps(request).anyMatch(step -> step instanceof Put put && put.keep() == Keep.VALUE);
    }

    /** Returns whether a request may delete a lock's key. A resign does so only if the key has its create_revision. */
    static boolean mayRelease(StoreRequest request, @Nullable Entry key) {
        if (key != null && request instanceof Release resign && resign.election() && resign.created() != 0) {
            return key.createRevision() == resign.created();
        }
        return true;
    }

    private static Stream<StoreRequest> steps(StoreRequest request) {
        return request instanceof Txn txn
                ? Stream.concat(txn.then().stream(), txn.otherwise().stream()).flatMap(Writes::steps)
                : Stream.of(request);
    }

    // ---- queries

    /** Returns whether a write that was sent before a history index is still in flight. */
    boolean inFlightBefore(long index) {
        return !inFlight.isEmpty() && inFlight.iterator().next().invocation().index() < index;
    }

    @Nullable StoreCall acknowledgedAt(long revision) {
        return acknowledged.get(revision);
    }

    /** Returns a time before which a revision did not exist: when its write, or an earlier one, was sent. */
    long notCreatedBefore(long revision) {
        Map.Entry<Long, StoreCall> write = acknowledged.floorEntry(revision);
        return write == null ? 0 : write.getValue().invocation().time();
    }

    /** Returns the request that certainly made a revision, because it was acknowledged at it or wrote its value. */
    @Nullable StoreCall identifiedWriter(Revision revision) {
        StoreCall call = acknowledged.get(revision.number());
        if (call != null) {
            return call;
        }
        StoreCall writer = revision.writer();
        return writer != null
                        && values(writer.request())
                                .anyMatch(value ->
                                        revision.changes().stream().anyMatch(change -> value.equals(change.value())))
                ? writer
                : null;
    }

    /** Returns the requests in the window that tried to put a value, in the order of their invocations. */
    List<StoreCall> writersOf(String value) {
        return byValue.getOrDefault(value, List.of());
    }

    /** Returns the attempt of an indeterminate write in the window, or null for any other call. */
    @Nullable Attempt attemptOf(StoreCall call) {
        return attempts.get(call.invocation().index());
    }

    /** Returns the indeterminate writes in the window that were sent before a history index, oldest first. */
    Collection<Attempt> attemptsBefore(long index) {
        return attempts.headMap(index).values();
    }

    /**
     * Returns whether a lock or election request that was sent before a history index accounts for a put. The store
     * creates a key for each waiting client.
     */
    boolean putByLocks(Entry change, long index) {
        LockKey key = lockKeys.get(change.key());
        return key != null && !change.deleted() && key.create < index;
    }

    /**
     * Returns the lock or election request, sent before a history index, that accounts for a deletion, or null. The
     * store deletes a client's key when the client releases the lock or gives up. An acknowledged release accounts for
     * no revision after its own, and each request for only one. Call in the order of revisions.
     *
     * @param deleted the key as it was before the change
     */
    @Nullable StoreCall lockRequestThatDeleted(Entry change, @Nullable Entry deleted, long index) {
        LockKey key = lockKeys.get(change.key());
        if (key == null || !change.deleted()) {
            return null;
        }
        key.deleters.removeIf(call -> call.revision() > 0 && call.revision() < change.modRevision());
        Optional<StoreCall> deleter = key.deleters.stream()
                .filter(call -> call.invocation().index() < index && call.known() < change.modRevision())
                .filter(call -> mayRelease(call.request(), deleted))
                .min(Comparator.comparingLong(call -> call.revision() > 0 ? call.revision() : Long.MAX_VALUE));
        deleter.ifPresent(key.deleters::remove);
        return deleter.orElse(null);
    }

    /** Returns whether any write has left the window. */
    boolean forgotCalls() {
        return forgotCalls;
    }

    /** Returns whether a change concerns a lock key whose requests have left the window. */
    boolean forgottenLockKey(Entry change) {
        return forgottenLockKeys.contains(hash(change.key()));
    }

    /** Returns false if no indeterminate write that has left the window can have made these changes. */
    boolean forgottenMayExplain(List<Entry> changes) {
        return changes.stream()
                .allMatch(change -> change.deleted()
                        ? forgottenDeletes.stream().anyMatch(range -> range.contains(change.key()))
                        : forgottenAppends.contains(change.key()) || forgottenValue(change));
    }

    /** Returns false if no indeterminate put that has left the window unapplied can have sent a change's value. */
    boolean forgottenValue(Entry change) {
        return change.value() != null && forgottenValues.contains(hash(change.value()));
    }

    // ---- forgetting

    /** Forgets the requests that ended before a history index, and whatever lies before the floor of the log. */
    void forget(long horizon, ChangeLog log) {
        acknowledged.headMap(log.floor(), true).clear();
        while (!determinate.isEmpty() && determinate.element().completion().index() < horizon) {
            forgetValues(determinate.remove());
        }
        while (!attempts.isEmpty() && attempts.firstKey() < horizon) {
            forgetOldestAttempt();
        }
        lockKeys.entrySet().removeIf(key -> {
            boolean unused = key.getValue().lastUse < horizon && !log.holds(key.getKey());
            if (unused) {
                forgottenLockKeys.add(hash(key.getKey()));
            }
            return unused;
        });
    }

    /** Bounds the number of old requests, which would otherwise pile up while the store makes no progress. */
    void forgetExcess(long now) {
        while (determinate.size() > 2 * window.revisions()
                && window.elapsed(determinate.element().completion().time(), now)) {
            forgetValues(determinate.remove());
        }
        while (attempts.size() > 2 * window.revisions()
                && window.elapsed(
                        attempts.firstEntry().getValue().call.invocation().time(), now)) {
            forgetOldestAttempt();
        }
    }

    private void forgetOldestAttempt() {
        Attempt attempt = attempts.pollFirstEntry().getValue();
        forgetValues(attempt.call);
        if (attempt.match != null) {
            attempt.match.candidates = null;
        }
        if (attempt.applied != null) {
            return;
        }
        steps(attempt.call.request()).forEach(step -> {
            if (step instanceof Put put && keepsValue(put)) {
                forgottenAppends.add(put.key());
            } else if (step instanceof Put put) {
                forgottenValues.add(hash(put.value()));
            } else if (step instanceof Delete delete) {
                forgottenDeletes.add(delete.keys());
            } else if (step instanceof Append append) {
                forgottenAppends.add(append.key());
            }
        });
    }

    private void forgetValues(StoreCall call) {
        forgotCalls = true;
        values(call.request())
                .forEach(value -> byValue.computeIfPresent(value, (each, calls) -> {
                    calls.remove(call);
                    return calls.isEmpty() ? null : calls;
                }));
    }

    /** Returns a 64-bit FNV-1a hash. */
    private static long hash(String text) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }
        return hash;
    }
}
