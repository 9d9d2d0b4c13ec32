package io.schism.workloads.memory;

import io.schism.checkers.replay.StoreRequest.Watched;
import io.schism.checkers.replay.Entry;
import io.schism.checkers.replay.Keys;
import io.schism.checkers.replay.StoreAnswer;
import io.schism.checkers.replay.StoreAnswer.Done;
import io.schism.checkers.replay.StoreAnswer.Told;
import io.schism.checkers.replay.StoreRequest;
import io.schism.checkers.replay.StoreRequest.Compact;
import io.schism.workloads.client.PositionedStore;
import io.schism.workloads.client.RequestInterpreter;
import io.schism.workloads.client.RequestInterpreter.Keyspace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** A store that answers with positions, with a {@link Bug}; apart from the {@link MemoryStore} of the same cluster. For one thread. */
final class MemoryPositions implements Keyspace {
    private static final int EVERY = 10;
    private static final int AGE = 20;

    private final Bug bug;
    private final List<TreeMap<String, Entry>> states = new ArrayList<>(List.of(new TreeMap<>(), new TreeMap<>()));
    private final List<Entry> log = new ArrayList<>();
    private TreeMap<String, Entry> entries = new TreeMap<>();
    private List<Entry> changes = new ArrayList<>();
    private int writes;

    MemoryPositions(Bug bug) {
        this.bug = bug;
    }

    private long position() {
        return states.size() - 1L;
    }

    private StoreAnswer answer(StoreRequest request, int node) {
        if (request instanceof Compact) {
            return new Done(position()); // it may remember more than it must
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

    /** The store as clients of this node see it. */
    PositionedStore on(MemoryCluster cluster, int node) {
        return new PositionedStore() {
            @Override
            public StoreAnswer answer(StoreRequest request) {
                return cluster.call(() -> MemoryPositions.this.answer(request, node));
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
                        // nothing is open between two calls
                    }
                };
            }
        };
    }
}
