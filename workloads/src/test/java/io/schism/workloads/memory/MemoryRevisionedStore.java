package io.schism.workloads.memory;

import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreRequest.ListLeases;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.EmptyResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.LeaseList;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.checkers.store.WatchOptions;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.RevisionedStore.StreamingStore;
import io.schism.workloads.client.RevisionedStore.TransactionalStore;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.spi.RequestInterpreter;
import io.schism.workloads.spi.RequestInterpreter.Keyspace;
import io.schism.workloads.spi.client.FilteredWatchStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * An in-memory {@link RevisionedStore} with a seeded {@link Bug}. It shares no data with the cluster's
 * {@link MemoryStore}. Not thread-safe.
 */
final class MemoryRevisionedStore implements Keyspace {
    private static final int BUG_PERIOD = 10;
    private static final int STALENESS = 20;
    private static final int CHUNK_SIZE = 5;
    private static final Duration LEASE = Duration.ofSeconds(2);

    private final Bug bug;
    private final List<TreeMap<String, Entry>> states = new ArrayList<>(List.of(new TreeMap<>(), new TreeMap<>()));
    private final List<Entry> log = new ArrayList<>();
    private TreeMap<String, Entry> entries = new TreeMap<>();
    private List<Entry> changes = new ArrayList<>();
    /** The expiry time of each lease, in nanoseconds. */
    private final Map<Long, Long> leases = new TreeMap<>();

    /** The leader's term. With {@link Bug#RENEWALS_LOST}, the first node always responds to keep-alives in term 1. */
    long term = 1;

    private final Set<Long> revoked = new HashSet<>();
    private long lastLeaseId = 100;
    private boolean fixedLeaseGranted;
    private long compacted;
    private int writes;

    MemoryRevisionedStore(Bug bug) {
        this.bug = bug;
    }

    private long revision() {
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
        entries = new TreeMap<>(states.get((int) revision()));
        changes = new ArrayList<>();
        List.copyOf(entries.values()).stream()
                .filter(entry -> entry.lease() == lease)
                .forEach(entry -> change(Entry.deletion(entry.key(), revision() + 1)));
        if (!changes.isEmpty()) {
            commit();
        }
    }

    private LeaseResponse extend(long lease, long now) {
        leases.put(lease, now + LEASE.toNanos() / (bug == Bug.LEASES_END_EARLY ? 2 : 1));
        return new LeaseResponse(revision(), lease, LEASE.toSeconds(), 0, term);
    }

    private long requireAlive(long lease) {
        if (lease != 0 && !leases.containsKey(lease)) {
            throw new StoreException(StoreException.Kind.NOT_FOUND, "no such lease", null);
        }
        return lease;
    }

    private void requireLeases(StoreRequest request) {
        if (request instanceof Put put) {
            requireAlive(put.lease());
        } else if (request instanceof Txn txn) {
            txn.then().forEach(this::requireLeases);
            txn.otherwise().forEach(this::requireLeases);
        }
    }

    /** The only transactions that put a cold key put it twice. */
    private static boolean putsColdKey(Txn txn) {
        return txn.then().stream()
                .anyMatch(step -> step instanceof Put put && put.key().startsWith("cold"));
    }

    private StoreResponse handleOnNode(StoreRequest request, int node, long now) {
        expire(now);
        requireLeases(request);
        if (request instanceof Grant grant && grant.lease() != 0) {
            if (fixedLeaseGranted && bug != Bug.LEASE_ID_REUSED) {
                throw new StoreException(StoreException.Kind.CONFLICT, "lease already exists", null);
            }
            fixedLeaseGranted = true;
            return new LeaseResponse(revision(), grant.lease(), grant.seconds(), 0, 1);
        }
        if (request instanceof ListLeases list) {
            List<String> keys = states.get((int) revision()).values().stream()
                    .filter(entry -> entry.lease() == list.lease())
                    .map(Entry::key)
                    .toList();
            return new LeaseList(revision(), revision(), List.copyOf(leases.keySet()), keys);
        }
        if (request instanceof Txn txn && bug != Bug.DUPLICATE_KEYS_ACCEPTED && putsColdKey(txn)) {
            throw new StoreException(StoreException.Kind.INVALID_REQUEST, "duplicate key", null);
        }
        if (request instanceof Grant) {
            return extend(++lastLeaseId, now);
        }
        if (request instanceof KeepAlive renew) {
            if (node == 0 && bug == Bug.RENEWALS_LOST) {
                // A stale leader does not know that a lease has ended.
                long lease = term == 1 ? requireAlive(renew.lease()) : renew.lease();
                return new LeaseResponse(revision(), lease, LEASE.toSeconds(), 0, 1);
            }
            if (node == 0 && bug == Bug.REVOKED_LEASES_RENEWED && revoked.contains(renew.lease())) {
                return new LeaseResponse(revision(), renew.lease(), LEASE.toSeconds(), 0, term);
            }
            return extend(requireAlive(renew.lease()), now);
        }
        if (request instanceof Revoke revoke) {
            if (bug == Bug.REVOKED_KEYS_STAY) {
                leases.remove(requireAlive(revoke.lease()));
            } else {
                end(requireAlive(revoke.lease()));
            }
            revoked.add(revoke.lease());
            return new EmptyResponse(revision());
        }
        if (request instanceof Compact compact) {
            // Unless the compaction is physical, a store may retain more history than required.
            compacted = compact.physical() ? Math.max(compacted, compact.at()) : compacted;
            boolean lost = bug == Bug.REVISION_LOST_IN_COMPACTION
                    && compact.at() == revision()
                    && log.get(log.size() - 1).deleted();
            return new EmptyResponse(revision() - (lost ? 1 : 0));
        }
        if (request instanceof Get get && get.at() > 0 && get.at() < compacted) {
            throw new StoreException(StoreException.Kind.COMPACTED, "compacted", null);
        }
        if (request.readOnly()) {
            boolean stale = bug == Bug.STALE_READS && node == 0 && revision() > STALENESS;
            entries = states.get((int) revision() - (stale ? STALENESS : 0));
            return RequestInterpreter.run(request, this, revision());
        }
        entries = new TreeMap<>(states.get((int) revision()));
        changes = new ArrayList<>();
        StoreResponse response = RequestInterpreter.run(request, this, revision() + 1);
        boolean bugStrikes = ++writes % BUG_PERIOD == 0;
        if (bugStrikes && bug == Bug.TORN && changes.size() > 1) {
            Entry first = changes.get(0);
            entries = new TreeMap<>(states.get((int) revision()));
            changes = new ArrayList<>();
            change(first);
        }
        if (bugStrikes && bug == Bug.WRITES_LOST) {
            entries = states.get((int) revision());
            changes = List.of();
        }
        commit();
        if (bugStrikes && bug == Bug.WRITES_DOUBLED) {
            entries = new TreeMap<>(entries);
            changes = new ArrayList<>();
            RequestInterpreter.run(request, this, revision() + 1);
            commit();
        }
        return response;
    }

    private void commit() {
        states.add(entries);
        log.addAll(changes);
    }

    @Override
    public List<Entry> range(KeyRange keys) {
        return MemoryStore.scan(entries, keys.first(), keys::contains).stream()
                .filter(entry -> bug != Bug.COLD_KEYS_HIDDEN
                        || entry.key().startsWith("k")
                        || revision() - entry.modRevision() < 1_500)
                .toList();
    }

    @Override
    public Optional<List<Entry>> rangeAt(KeyRange keys, long revision) {
        return Optional.of(MemoryStore.scan(states.get((int) revision), keys.first(), keys::contains));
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

    private WatchResponse delivered(long from, WatchOptions watched) {
        if (from == 0) {
            return new WatchResponse(revision(), List.of());
        }
        KeyRange keys = watched.keys();
        List<Entry> previous = new ArrayList<>();
        List<Entry> delivered = new ArrayList<>();
        int first = log.size();
        while (first > 0 && log.get(first - 1).modRevision() >= from) {
            first--;
        }
        for (int i = first; i < log.size(); i++) {
            Entry change = log.get(i);
            boolean bugStrikes = i % BUG_PERIOD == BUG_PERIOD - 1 && from > 1;
            boolean lost = bug == Bug.EVENTS_LOST || (bug == Bug.EVENTS_OF_ONE_KEY_LOST && keys.end() == null);
            if ((keys.contains(change.key()) || (bugStrikes && bug == Bug.EVENTS_OF_OTHER_KEYS))
                    && watched.events().accepts(change.deleted())
                    && !(bugStrikes && lost)) {
                deliver(change, bugStrikes ? bug : Bug.NONE, delivered);
                boolean stale = bugStrikes && bug == Bug.PREVIOUS_VALUES_OLD && change.version() != 1;
                Entry replaced = states.get((int) change.modRevision() - 1).get(change.key());
                int before = (int) (stale ? replaced : change).modRevision() - 1;
                Optional.ofNullable(states.get(before).get(change.key())).ifPresent(previous::add);
            }
        }
        return new WatchResponse(revision(), delivered, watched.previous() ? previous : List.of());
    }

    /** Returns the store as seen by clients of the given node. */
    FilteredWatchStore on(MemoryCluster cluster, int node) {
        return new Member(this, cluster, node);
    }

    private record Member(MemoryRevisionedStore store, MemoryCluster cluster, int node)
            implements FilteredWatchStore, TransactionalStore, RevisionedStore.MultiVersionStore, StreamingStore {
        @Override
        public StoreResponse execute(StoreRequest request) {
            return cluster.call(() -> store.handleOnNode(store.misread(request), node, cluster.now()));
        }

        @Override
        public GetResult stream(KeyRange keys) {
            GetResult first = (GetResult) execute(new Get(keys, 0, CHUNK_SIZE, null, Part.ENTRIES, false));
            List<Entry> all = new ArrayList<>(first.entries());
            if (first.more()) {
                KeyRange rest = new KeyRange(all.get(CHUNK_SIZE - 1).key() + '\0', keys.end());
                long at = store.bug == Bug.STREAMS_MIXED ? 0 : first.revision();
                all.addAll(((GetResult) execute(new Get(rest, at, 0, null, Part.ENTRIES, false))).entries());
            }
            return new GetResult(first.revision(), all.size(), false, all);
        }

        @Override
        public WatchStream watch(long from) {
            return watch(from, new WatchOptions(new KeyRange("!", "~"), false, 0));
        }

        @Override
        public WatchStream watch(long from, WatchOptions watched) {
            return new MemoryWatch(cluster, from, next -> store.delivered(next, watched));
        }
    }

    /** Returns the request that the bug makes of this one. */
    private StoreRequest misread(StoreRequest request) {
        if (request instanceof Get page && page.limit() > 0 && bug == Bug.PAGES_MIXED) {
            return new Get(page.keys(), 0, page.limit(), null, Part.ENTRIES, false);
        }
        if (request instanceof Txn txn
                && (bug == Bug.GUARDS_IGNORED
                        || (bug == Bug.CREATED_TWICE
                                && txn.comparisons().get(0).operand().equals(0L)))) {
            return new Txn(List.of(), txn.then());
        }
        return request;
    }

    private static void deliver(Entry change, Bug bug, List<Entry> delivered) {
        long at = change.modRevision();
        switch (change.deleted() ? Bug.NONE : bug) {
            case EVENTS_TWICE -> delivered.addAll(List.of(change, change));
            case EVENTS_REORDERED -> delivered.add(0, change);
            case EVENTS_INVENTED ->
                delivered.add(new Entry(change.key(), at, "invented", change.version(), change.createRevision(), 0));
            case EVENTS_CLAIM_CREATION ->
                delivered.add(new Entry(change.key(), at, change.value(), change.version(), at, 0));
            default -> delivered.add(change);
        }
    }
}
