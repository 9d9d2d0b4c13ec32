package io.schism.workloads.memory;

import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.TxnResult;
import io.schism.workloads.client.Leases.Lease;
import io.schism.workloads.spi.RequestInterpreter;
import io.schism.workloads.spi.RequestInterpreter.Keyspace;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** An etcd-like store of keys, revisions, leases and events, with a seeded {@link Bug}. Not thread-safe. */
final class MemoryStore implements Keyspace {
    private static final int BUG_PERIOD = 10;
    private static final int STALENESS = 20;
    private static final int BUGGY_NODE = 0;

    /** More than a register receives: an indeterminate write can explain an older value, but not a lost key. */
    private static final int UNSYNCED_WRITES = 100;

    /** The bugs that expose an earlier state. Only these pay for a copy of the store at each write. */
    private static final Set<Bug> NEED_PAST_STATES =
            EnumSet.of(Bug.STALE_READS, Bug.WRITES_LOST, Bug.POWER_LOST, Bug.OLD_KEYS_LOST);

    private final Bug bug;
    private final Deque<TreeMap<String, Entry>> past = new ArrayDeque<>();
    /** The expiry time of each active lease, in nanoseconds. */
    private final Map<Long, Long> leases = new TreeMap<>();

    private final List<Entry> events = new ArrayList<>();

    private TreeMap<String, Entry> entries = new TreeMap<>();
    /** The entries after the current transaction's first write, which are all that {@link Bug#TORN} keeps. */
    private @Nullable TreeMap<String, Entry> afterFirst;

    private long revision = 1;
    private int writes;

    MemoryStore(Bug bug) {
        this.bug = bug;
    }

    // Keys

    @Override
    public List<Entry> range(KeyRange keys) {
        return scan(entries, keys.first(), keys::contains);
    }

    /** Returns the entries from a key on, while they match. A stream of a tail map would first count all of it. */
    static List<Entry> scan(TreeMap<String, Entry> entries, String first, Predicate<String> matches) {
        List<Entry> found = new ArrayList<>();
        for (Entry entry : entries.tailMap(first).values()) {
            if (!matches.test(entry.key())) {
                break;
            }
            found.add(entry);
        }
        return found;
    }

    @Override
    public Optional<List<Entry>> rangeAt(KeyRange keys, long atRevision) {
        return Optional.empty();
    }

    @Override
    public void change(Entry change) {
        entries.compute(change.key(), (key, before) -> change.deleted() ? null : change);
        events.add(change);
        afterFirst = bug == Bug.TORN && afterFirst == null ? new TreeMap<>(entries) : afterFirst;
    }

    GetResult prefix(String prefix, int node) {
        TreeMap<String, Entry> seen = stale(node) ? past.getFirst() : entries;
        List<Entry> found = scan(seen, prefix, key -> key.startsWith(prefix));
        return new GetResult(revision, found.size(), false, found);
    }

    /** Returns the index of the first event at or after a revision, which is usually a recent one. */
    private int firstEventFrom(long from) {
        int first = events.size();
        while (first > 0 && events.get(first - 1).modRevision() >= from) {
            first--;
        }
        return first;
    }

    Bug bug() {
        return bug;
    }

    private boolean stale(int node) {
        return bug == Bug.STALE_READS
                && node == BUGGY_NODE
                && past.size() == (bug == Bug.POWER_LOST ? UNSYNCED_WRITES : STALENESS);
    }

    private boolean lostDisk(int node) {
        return bug == Bug.DISK_LOST && node == BUGGY_NODE;
    }

    TxnResult run(Txn transaction, int node) {
        if (transaction.readOnly()) {
            TreeMap<String, Entry> now = entries;
            entries = stale(node) ? past.getFirst() : lostDisk(node) ? new TreeMap<>() : entries;
            TxnResult read = apply(transaction, holds(transaction), false);
            entries = now;
            return read;
        }
        boolean bugStrikes = ++writes % BUG_PERIOD == 0;
        TreeMap<String, Entry> before = entries;
        entries = lostDisk(node) ? new TreeMap<>() : entries;
        boolean holds = holds(transaction);
        entries = NEED_PAST_STATES.contains(bug) ? new TreeMap<>(before) : before;
        TxnResult response = apply(transaction, holds, bugStrikes && bug == Bug.TORN);
        if (bugStrikes && bug == Bug.WRITES_LOST) {
            entries = before;
        }
        if (bugStrikes && bug == Bug.WRITES_DOUBLED) {
            apply(transaction, holds, false);
        }
        past.addLast(before);
        if (past.size() > (bug == Bug.POWER_LOST ? UNSYNCED_WRITES : STALENESS)) {
            past.removeFirst();
        }
        return bug == Bug.REVISIONS_REUSED && node == BUGGY_NODE
                ? new TxnResult(response.revision() - 1, response.succeeded(), response.responses())
                : response;
    }

    private boolean holds(Txn transaction) {
        return bug == Bug.GUARDS_IGNORED || transaction.comparisons().stream().allMatch(this::holds);
    }

    private boolean holds(Comparison comparison) {
        return (bug == Bug.CREATED_TWICE && comparison.operand().equals(0L))
                || comparison.holds(entries.get(comparison.key()));
    }

    private TxnResult apply(Txn transaction, boolean holds, boolean firstWriteOnly) {
        Txn branch = new Txn(List.of(), holds ? transaction.then() : transaction.otherwise());
        revision += branch.readOnly() ? 0 : 1;
        afterFirst = null;
        TxnResult result = (TxnResult) RequestInterpreter.run(branch, this, revision);
        if (firstWriteOnly && afterFirst != null) {
            entries = afterFirst;
        }
        return new TxnResult(revision, holds, result.responses());
    }

    /** Triggers the bugs that strike at the end of the main phase. */
    void end() {
        if (bug == Bug.POWER_LOST) {
            entries = new TreeMap<>(past.getFirst());
        }
        if (bug == Bug.OLD_KEYS_LOST) {
            TreeMap<String, Entry> before = past.getFirst();
            entries.entrySet().removeIf(entry -> entry.getValue().equals(before.get(entry.getKey())));
        }
    }

    // Leases

    /** Revokes the leases that have expired by the given time. */
    void expire(long now) {
        if (bug != Bug.LEASES_NEVER_END) {
            leases.entrySet().stream()
                    .filter(lease -> lease.getValue() <= now)
                    .map(Map.Entry::getKey)
                    .toList()
                    .forEach(this::revoke);
        }
    }

    Lease grant(Duration timeToLive, long now) {
        long lease = 1_000 + ++writes;
        renew(lease, timeToLive, now);
        return new Lease(lease, timeToLive);
    }

    void renew(long lease, Duration timeToLive, long now) {
        leases.put(lease, now + timeToLive.toNanos() / (bug == Bug.LEASES_END_EARLY ? 2 : 1));
    }

    boolean revoke(long lease) {
        List<Entry> keys = entries.values().stream()
                .filter(entry -> entry.lease() == lease)
                .toList();
        keys.forEach(entry -> apply(Txn.of(new Delete(entry.key())), true, false));
        return leases.remove(lease) != null;
    }

    boolean alive(long lease) {
        return leases.containsKey(lease);
    }

    // Watches

    long revision() {
        return revision;
    }

    /** Returns the events from a revision on. */
    List<Entry> events(long from) {
        return IntStream.range(firstEventFrom(from), events.size())
                .filter(i -> bug != Bug.EVENTS_LOST || i % BUG_PERIOD != BUG_PERIOD - 1)
                .mapToObj(events::get)
                .toList();
    }
}
