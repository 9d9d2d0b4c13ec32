package io.schism.workloads.memory;

import io.schism.checkers.replay.Entry;
import io.schism.checkers.replay.Keys;
import io.schism.checkers.replay.StoreAnswer;
import io.schism.checkers.replay.StoreAnswer.Done;
import io.schism.checkers.replay.StoreAnswer.Leased;
import io.schism.checkers.replay.StoreAnswer.Told;
import io.schism.checkers.replay.StoreRequest;
import io.schism.checkers.replay.StoreRequest.Compact;
import io.schism.checkers.replay.StoreRequest.Grant;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.checkers.replay.StoreRequest.Renew;
import io.schism.checkers.replay.StoreRequest.Revoke;
import io.schism.checkers.replay.StoreRequest.Txn;
import io.schism.checkers.replay.StoreRequest.Watched;
import io.schism.workloads.client.PositionedStore;
import io.schism.workloads.client.RequestInterpreter;
import io.schism.workloads.client.RequestInterpreter.Keyspace;
import io.schism.workloads.client.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An in-memory {@link PositionedStore} with a seeded {@link Bug}, independent of the same cluster's
 * {@link MemoryStore}. Not thread-safe.
 */
final class MemoryPositions implements Keyspace {
    private static final int EVERY = 10;
    private static final int AGE = 20;
    private static final Duration LEASE = Duration.ofSeconds(2);

    private final Bug bug;
    private final List<TreeMap<String, Entry>> states = new ArrayList<>(List.of(new TreeMap<>(), new TreeMap<>()));
    private final List<Entry> log = new ArrayList<>();
    private TreeMap<String, Entry> entries = new TreeMap<>();
    private List<Entry> changes = new ArrayList<>();
    /** The expiry time of each lease, in nanoseconds. */
    private final Map<Long, Long> leases = new TreeMap<>();

    private long granted;
    private int writes;

    MemoryPositions(Bug bug) {
        this.bug = bug;
    }

    private long position() {
        return states.size() - 1L;
    }

    /** Deletes the keys of expired leases, using one revision per lease. */
    private void expire(long now) {
        for (long lease : List.copyOf(leases.keySet())) {
            if (leases.getOrDefault(lease, 0L) > now || bug == Bug.LEASES_NEVER_END) {
                continue;
            }
            end(lease);
        }
    }

    private void end(long lease) {
        leases.remove(lease);
        entries = new TreeMap<>(states.get((int) position()));
        changes = new ArrayList<>();
        List.copyOf(entries.values()).stream()
                .filter(entry -> entry.lease() == lease)
                .forEach(entry -> change(Entry.deletion(entry.key(), position() + 1)));
        if (!changes.isEmpty()) {
            commit();
        }
    }

    private Leased prolong(long lease, long now) {
        leases.put(lease, now + LEASE.toNanos());
        return new Leased(position(), lease, LEASE.toSeconds(), 0, 1);
    }

    private long alive(long lease) {
        if (lease != 0 && !leases.containsKey(lease)) {
            throw new StoreException(StoreException.Kind.NOT_FOUND, "no such lease", null);
        }
        return lease;
    }

    private void needLeases(StoreRequest request) {
        if (request instanceof Put put) {
            alive(put.lease());
        } else if (request instanceof Txn txn) {
            txn.then().forEach(this::needLeases);
            txn.otherwise().forEach(this::needLeases);
        }
    }

    private StoreAnswer answer(StoreRequest request, int node, long now) {
        expire(now);
        needLeases(request);
        if (request instanceof Grant) {
            return prolong(++granted, now);
        }
        if (request instanceof Renew renew) {
            return prolong(alive(renew.lease()), now);
        }
        if (request instanceof Revoke revoke) {
            end(alive(revoke.lease()));
            return new Done(position());
        }
        if (request instanceof Compact) {
            return new Done(position()); // a store may retain more history than required
        }
        if (request.readOnly()) {
            boolean stale = bug == Bug.STALE_READS && node == 0 && position() > AGE;
            entries = states.get((int) position() - (stale ? AGE : 0));
            return RequestInterpreter.run(request, this, position());
        }
        entries = new TreeMap<>(states.get((int) position()));
        changes = new ArrayList<>();
        StoreAnswer answer = RequestInterpreter.run(request, this, position() + 1);
        boolean unlucky = ++writes % EVERY == 0;
        if (unlucky && bug == Bug.TORN && changes.size() > 1) {
            Entry first = changes.get(0);
            entries = new TreeMap<>(states.get((int) position()));
            changes = new ArrayList<>();
            change(first);
        }
        if (unlucky && bug == Bug.WRITES_LOST) {
            entries = states.get((int) position());
            changes = List.of();
        }
        commit();
        if (unlucky && bug == Bug.WRITES_DOUBLED) {
            entries = new TreeMap<>(entries);
            changes = new ArrayList<>();
            RequestInterpreter.run(request, this, position() + 1);
            commit();
        }
        return answer;
    }

    private void commit() {
        states.add(entries);
        log.addAll(changes);
    }

    @Override
    public List<Entry> range(Keys wanted) {
        return entries.values().stream()
                .filter(entry -> wanted.contains(entry.key()))
                .toList();
    }

    @Override
    public Optional<List<Entry>> rangeAt(Keys wanted, long position) {
        return Optional.of(states.get((int) position).values().stream()
                .filter(entry -> wanted.contains(entry.key()))
                .toList());
    }

    @Override
    public void change(Entry change) {
        if (change.deleted()) {
            entries.remove(change.key());
        } else {
            entries.put(change.key(), change);
        }
        changes.add(change);
    }

    private Told told(long from, Watched watched) {
        Keys keys = watched.keys();
        List<Entry> previous = new ArrayList<>();
        List<Entry> told = new ArrayList<>();
        for (int i = 0; i < log.size(); i++) {
            Entry change = log.get(i);
            boolean unlucky = i % EVERY == EVERY - 1 && from > 1;
            boolean lost = bug == Bug.EVENTS_LOST || (bug == Bug.EVENTS_OF_ONE_KEY_LOST && keys.end() == null);
            if (change.modified() >= from && keys.contains(change.key()) && !(unlucky && lost)) {
                told.add(change);
                int before = (int) change.modified() - (unlucky && bug == Bug.PREVIOUS_VALUES_OLD ? 2 : 1);
                Optional.ofNullable(states.get(before).get(change.key())).ifPresent(previous::add);
            }
        }
        return new Told(position(), told, watched.previous() ? previous : List.of());
    }

    /** Returns the store as seen by clients of the given node. */
    PositionedStore on(MemoryCluster cluster, int node) {
        return new PositionedStore() {
            @Override
            public StoreAnswer answer(StoreRequest request) {
                return cluster.call(() -> MemoryPositions.this.answer(request, node, cluster.now()));
            }

            @Override
            public Feed changes(long from) {
                return changes(from, new Watched(new Keys("!", "~"), false, 0));
            }

            @Override
            public Feed changes(long from, Watched watched) {
                return new Feed() {
                    private long next = from;

                    @Override
                    public Optional<Told> next(Duration within) {
                        Told told = cluster.call(() -> told(next, watched));
                        boolean more = told.position() >= next;
                        next = Math.max(next, told.position() + 1);
                        return more ? Optional.of(told) : Optional.empty();
                    }

                    @Override
                    public void close() {
                        // No stream stays open between calls.
                    }
                };
            }
        };
    }
}
