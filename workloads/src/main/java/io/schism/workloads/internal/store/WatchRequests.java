package io.schism.workloads.internal.store;

import io.schism.checkers.store.EventFilter;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.WatchOptions;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.internal.store.Swarm.Trait;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Builds the next poll of each kind of watch, and records in the {@link KnownState} where it starts. */
record WatchRequests(KnownState known, RandomGenerator random, WorkloadOptions options, ScaleParameters sizes) {
    private static final long SLOW_WATCH_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(6);

    /** For how long a slow watch is polled after its pause, in which it must not skip what has piled up. */
    private static final long CATCH_UP_MILLIS = 1_200;

    /** Continues the node's watch of all keys. One that is far behind skips events that other nodes have delivered. */
    Changes all(int node) {
        if (known.from[node] < known.oldestWatchable()) {
            known.from[node] = known.delivered() - KnownState.MAX_LOOKBACK / 2;
        }
        return new Changes(known.from[node], false);
    }

    /**
     * Continues the client's filtered watch, or occasionally starts a new one on other keys, from a revision that the
     * node has already reached or from its next one.
     */
    Changes filtered(int client) {
        Changes next = known.clients[client].watch();
        boolean longLived = known.store.mix() != RequestMix.EVERYTHING;
        if (next != null && (longLived || random.nextInt(20) > 0) && next.from() >= known.oldestWatchable()) {
            return next;
        }
        long from = behind(client, random.nextInt(50));
        WatchOptions watched = new RandomRequests(known, random, options, sizes).watched();
        boolean current = !longLived
                && watched.script().isEmpty()
                && options.extras().contains(Feature.CURRENT_WATCHES)
                && random.nextInt(3) == 0;
        return new Changes(current ? 0 : from, watched);
    }

    /** Returns whether the client has a slow watch to poll, or should open the next one. */
    static boolean slowWatchDue(KnownState known, int client, long time) {
        long age = time - known.slowWatchStart[client % known.from.length];
        return catchesUp(known, client, age)
                || (age > SLOW_WATCH_INTERVAL_NANOS && known.swarm.has(Trait.SLOW_WATCHES));
    }

    private static boolean catchesUp(KnownState known, int client, long age) {
        Changes next = known.clients[client].watch();
        return next != null
                && next.watched() != null
                && age < TimeUnit.MILLISECONDS.toNanos(next.watched().pauseMillis() + CATCH_UP_MILLIS);
    }

    /**
     * Continues the client's slow watch, or starts a new one, sometimes with a backlog of more than one batch. It never
     * asks for prev_kv, which a compaction by the nemesis could remove during the pause.
     */
    Changes slow(int client, long time) {
        int node = client % options.nodes();
        Changes next = known.clients[client].watch();
        if (next != null && catchesUp(known, client, time - known.slowWatchStart[node])) {
            return next;
        }
        known.slowWatchStart[node] = time;
        return new Changes(
                behind(client, random.nextInt(3) == 0 ? random.nextInt(2_000) : 0),
                new WatchOptions(KeyRange.prefix("k"), false, 0, EventFilter.ALL, false, random.nextLong(600, 2_000)));
    }

    /** Returns a revision shortly before the last one that the client's node has delivered. */
    private long behind(int client, int revisions) {
        return Math.max(
                Math.max(1 + known.compacted, known.oldestWatchable()),
                known.from[client % options.nodes()] - 1 - revisions);
    }

    /** Rewatches past events, either recent ones or all since the last compaction. */
    Changes past() {
        boolean all = known.compacted > 0 && options.extras().contains(Feature.COMPACTION) && random.nextBoolean();
        return new Changes(
                all
                        ? Math.max(known.compacted, known.oldestWatchable())
                        : Math.max(1 + known.compacted, known.delivered() - random.nextInt(300)),
                true);
    }

    /** Watches from a future revision, and picks a new one once the store has reached it. */
    Changes future(int node) {
        if (known.ahead[node] <= known.revision) {
            known.ahead[node] = known.revision + 1 + random.nextInt(2_000);
        }
        return new Changes(known.ahead[node], false);
    }
}
