package io.schism.workloads.store;

import io.schism.checkers.replay.Entry;
import io.schism.checkers.replay.StoreAnswer;
import io.schism.checkers.replay.StoreAnswer.Acquired;
import io.schism.checkers.replay.StoreAnswer.Decided;
import io.schism.checkers.replay.StoreAnswer.Found;
import io.schism.checkers.replay.StoreAnswer.Told;
import io.schism.checkers.replay.StoreRequest;
import io.schism.checkers.replay.StoreRequest.Changes;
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

    /** By node: the position that was known when the client that only reads last asked it. */
    final long[] askedFor;
    /** By node: the shared keys that were written on another one and are to be read there, a bit each. */
    final int[] unread;

    /** When the last burst began, in nanoseconds. */
    long burstBegan;
    /** How many transactions of it are still to be sent. */
    int burstLeft;

    final ClientState[] clients;
    /** By client: the leases that it keeps alive. */
    final Herd[] herds;

    /**
     * What one client is at.
     *
     * @param thread through which it sends
     * @param asked what it has sent and has no answer to, or null
     * @param sent when it sent its last request, in nanoseconds
     * @param lease its lease, or 0
     * @param granted when it got that, in nanoseconds
     * @param held the lock or leadership it has, or null
     * @param watch how its watch of some keys goes on, or null
     */
    record ClientState(
            int thread,
            @Nullable StoreRequest asked,
            long sent,
            long lease,
            long granted,
            @Nullable Acquired held,
            @Nullable Changes watch) {
        static ClientState on(int thread) {
            return new ClientState(thread, null, Long.MIN_VALUE, 0, 0, null, null);
        }

        ClientState movedTo(int other) {
            return new ClientState(other, asked, sent, lease, granted, held, watch);
        }

        ClientState asking(StoreRequest request, long time) {
            return new ClientState(thread, request, time, lease, granted, held, null);
        }

        ClientState answered() {
            return holding(held);
        }

        ClientState withLease(long id, long time) {
            return new ClientState(thread, null, sent, id, time, null, null);
        }

        ClientState holding(@Nullable Acquired won) {
            return new ClientState(thread, null, sent, lease, granted, won, null);
        }

        ClientState watching(Changes next) {
            return new ClientState(thread, null, sent, lease, granted, held, next);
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

    KnownState(int count, int nodes) {
        newest = new Entry[KEYS];
        from = new long[nodes];
        ahead = new long[nodes];
        askedFor = new long[nodes];
        unread = new int[nodes];
        clients = new ClientState[count];
        herds = new Herd[count];
        Arrays.fill(herds, Herd.NONE);
        Arrays.fill(from, 1);
        Arrays.setAll(clients, ClientState::on);
    }

    private KnownState(KnownState other) {
        position = other.position;
        values = other.values;
        newest = other.newest.clone();
        from = other.from.clone();
        compacted = other.compacted;
        burstBegan = other.burstBegan;
        burstLeft = other.burstLeft;
        ahead = other.ahead.clone();
        askedFor = other.askedFor.clone();
        unread = other.unread.clone();
        clients = other.clients.clone();
        herds = other.herds.clone();
    }

    KnownState copy() {
        return new KnownState(this);
    }

    static String key(int number) {
        return (number < 10 ? "k0" : "k") + number;
    }

    /** The client that sends through this thread, or -1. */
    int clientOn(int thread) {
        for (int client = 0; client < clients.length; client++) {
            if (clients[client].thread() == thread) {
                return client;
            }
        }
        return -1;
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
