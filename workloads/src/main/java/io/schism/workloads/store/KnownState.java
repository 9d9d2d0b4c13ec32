package io.schism.workloads.store;

import io.schism.checkers.replay.Entry;
import io.schism.checkers.replay.StoreAnswer;
import io.schism.checkers.replay.StoreAnswer.Acquired;
import io.schism.checkers.replay.StoreAnswer.Decided;
import io.schism.checkers.replay.StoreAnswer.Found;
import io.schism.checkers.replay.StoreAnswer.Told;
import io.schism.checkers.replay.StoreRequest;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the generator has learnt from answers: so most comparisons hold, old positions exist, and what was written on one node is read on the others. A
 * generator is immutable; each event changes a copy, which is some kilobytes.
 */
final class KnownState {
    /** Keys that all clients share. */
    static final int KEYS = 12;

    /** The highest position answered. */
    long position = 1;
    /** Number of the next value; each is written once. */
    long values;
    /** By key: its newest entry, a deletion perhaps. */
    final @Nullable Entry[] newest;
    /** By node: from where on its changes are wanted. */
    final long[] from;
    /** Up to where the store may have forgotten its history; 0 when nobody asked it to. */
    long compacted;
    /** By node: the position that is waited for ahead of all others. */
    final long[] ahead;

    /** By node: when one of the threads that only read has last asked it. */
    final long[] askedAt;

    /** By node: the position that was known then. */
    final long[] askedFor;
    /** By node: the shared keys that were written on another one and are to be read there, a bit each. */
    final int[] unread;

    final Seat[] seats;
    /** By node: the leases that one thread keeps alive there. */
    final Herd[] herds;

    /**
     * What one thread is at.
     *
     * @param asked what it has sent and has no answer to, or null
     * @param lease its lease, or 0
     * @param granted when it got that, in nanoseconds
     * @param held the lock or leadership it has, or null
     * @param rest not before this time
     */
    record Seat(
            @Nullable StoreRequest asked,
            long lease,
            long granted,
            @Nullable Acquired held,
            long rest) {
        static final Seat EMPTY = new Seat(null, 0, 0, null, 0);

        Seat asking(StoreRequest request, long until) {
            return new Seat(request, lease, granted, held, until);
        }

        Seat answered() {
            return new Seat(null, lease, granted, held, rest);
        }

        Seat withLease(long id, long time) {
            return new Seat(null, id, time, null, rest);
        }

        Seat holding(@Nullable Acquired won) {
            return new Seat(null, lease, granted, won, rest);
        }
    }

    /**
     * Leases that are renewed in turn. Each has a key, which goes with it.
     *
     * @param leases their numbers; not to be changed
     * @param next which of them is the next
     * @param fresh one that has no key yet, or 0
     */
    record Herd(long[] leases, int next, long fresh) {
        static final Herd NONE = new Herd(new long[0], 0, 0);

        Herd granted(long lease) {
            return new Herd(leases, next, lease);
        }

        /** The fresh one has its key. */
        Herd joined() {
            long[] more = Arrays.copyOf(leases, leases.length + 1);
            more[leases.length] = fresh;
            return new Herd(more, next, 0);
        }

        Herd renewed() {
            return new Herd(leases, (next + 1) % leases.length, fresh);
        }

        /** The one whose turn it was is gone. */
        Herd lost() {
            long[] fewer = Arrays.copyOf(leases, leases.length - 1);
            System.arraycopy(leases, next + 1, fewer, next, fewer.length - next);
            return new Herd(fewer, next == fewer.length ? 0 : next, fresh);
        }
    }

    KnownState(int threads, int nodes) {
        newest = new Entry[KEYS];
        from = new long[nodes];
        ahead = new long[nodes];
        askedAt = new long[nodes];
        askedFor = new long[nodes];
        unread = new int[nodes];
        seats = new Seat[threads];
        herds = new Herd[nodes];
        Arrays.fill(herds, Herd.NONE);
        Arrays.fill(from, 1);
        Arrays.fill(seats, Seat.EMPTY);
    }

    private KnownState(KnownState other) {
        position = other.position;
        values = other.values;
        newest = other.newest.clone();
        from = other.from.clone();
        compacted = other.compacted;
        ahead = other.ahead.clone();
        askedAt = other.askedAt.clone();
        askedFor = other.askedFor.clone();
        unread = other.unread.clone();
        seats = other.seats.clone();
        herds = other.herds.clone();
    }

    KnownState copy() {
        return new KnownState(this);
    }

    static String key(int number) {
        return (number < 10 ? "k0" : "k") + number;
    }

    /** Takes note of an answer. */
    void learn(StoreAnswer answer) {
        if (answer instanceof Told told) {
            learn(told.changes()); // its position may be a wish for the future
            return;
        }
        position = Math.max(position, answer.position());
        if (answer instanceof Found found) {
            learn(found.entries());
        } else if (answer instanceof Decided decided) {
            decided.answers().forEach(this::learn);
        }
    }

    private void learn(List<Entry> entries) {
        for (Entry entry : entries) {
            int number = number(entry.key());
            if (number < 0) {
                continue;
            }
            Entry before = newest[number];
            if (before == null || before.modified() < entry.modified()) {
                newest[number] = entry;
            }
        }
    }

    /** Up to here some node has told all changes. */
    long told() {
        return Arrays.stream(from).max().orElse(1) - 1;
    }

    /** Which shared key this is, or -1. */
    static int number(String key) {
        return key.length() == 3 && key.charAt(0) == 'k' ? Integer.parseInt(key.substring(1)) : -1;
    }
}
