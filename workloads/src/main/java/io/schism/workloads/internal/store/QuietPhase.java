package io.schism.workloads.internal.store;

import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.workloads.Workload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.generate.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A short pause of all writers, in which one client writes some keys, deletes them, and compacts at the revision of
 * that delete. The newest revision then has no key left, so a node that restarts cannot derive it from its keys.
 *
 * <p>A scheduled phase has one such round, with a physical compaction. While a fault {@linkplain
 * Workload#QUIET_COMPACTION waits} for a compaction, further rounds follow, which pad the history to a multiple of
 * {@value #BATCH} changes. A store that compacts in batches then removes the delete at the very end of a batch. The
 * first round that no other write has disturbed ends with an asynchronous compaction, and the fault lands while the
 * nodes carry it out. Immutable.
 *
 * @param node the node whose {@link ClientRole#AUDITOR} sends the requests
 * @param requested whether a fault waits for this phase
 * @param deadline when the phase ends at the latest, or when the last one ended, in nanoseconds
 * @param round the current round, or null between phases
 */
record QuietPhase(
        int node,
        boolean requested,
        long deadline,
        @Nullable Round round) {
    static final QuietPhase NONE = new QuietPhase(0, false, 0, null);

    private static final String PREFIX = "pad";
    private static final KeyRange ALL = new KeyRange("!", "~");
    private static final int BATCH = 1_000;
    private static final int MAX_STEPS = 125;

    /** Every period of this length has one scheduled phase in its second half. */
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(24);

    private static final long SCHEDULED_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REQUESTED_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(8);

    /** For how long writers stay paused after the last compaction, and run before the next phase. */
    private static final long HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** For how long no other compaction follows a requested phase, so that restarted nodes are read at its revision. */
    private static final long AFTERMATH_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * The length of the alternating periods with and without compaction. The periods without compaction let a
     * disconnected watch build up a backlog of events.
     */
    private static final long COMPACTION_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(8);

    private enum Stage {
        COUNT,
        PUT,
        DELETE,
        COMPACT,
        HOLD
    }

    /**
     * The progress of one round.
     *
     * @param changes the number of puts and deletions to make
     * @param puts the number of puts made so far
     * @param revision the revision of the last write, or of the previous compaction
     * @param aligned whether the keys were counted, and no other write has been applied since
     * @param sent the request in flight, or null
     */
    record Round(
            Stage stage,
            int changes,
            int puts,
            long revision,
            boolean aligned,
            @Nullable StoreRequest sent) {
        private static final Round FIRST = new Round(Stage.PUT, 2, 0, 0, false, null);

        private int keys() {
            return changes / 2;
        }

        private Round sending(StoreRequest request) {
            return new Round(stage, changes, puts, revision, aligned, request);
        }

        private Round wrote(Stage next, int newPuts, long at) {
            return new Round(next, changes, puts + newPuts, at, aligned && at == revision + 1, null);
        }
    }

    boolean active() {
        return round != null;
    }

    boolean ledBy(int candidate) {
        return active() && node == candidate;
    }

    /** Returns whether other clients may compact now. */
    boolean allowsCompaction(long time, WorkloadOptions options) {
        return options.extras().contains(Feature.COMPACTION)
                && time / COMPACTION_PERIOD_NANOS % 2 == 0
                && !(requested && time < deadline + AFTERMATH_NANOS);
    }

    /** Starts or ends a phase if it is time to. */
    QuietPhase at(Context context, KnownState known, WorkloadOptions options) {
        long time = context.time();
        if (round != null) {
            boolean abandoned = requested && round.stage != Stage.HOLD && !context.lacks(Workload.QUIET_COMPACTION);
            return time < deadline && !abandoned ? this : new QuietPhase(node, requested, time, null);
        }
        if (!options.extras().contains(Feature.QUIET_COMPACTION) || time < deadline + HOLD_NANOS) {
            return this;
        }
        if (context.lacks(Workload.QUIET_COMPACTION)) {
            return new QuietPhase(lastWriter(known), true, time + REQUESTED_TIMEOUT_NANOS, Round.FIRST);
        }
        long period = time / INTERVAL_NANOS;
        long start = (period + 1) * INTERVAL_NANOS
                - new SplittableRandom(options.seed() + period).nextLong(1, INTERVAL_NANOS / 2);
        return options.extras().contains(Feature.COMPACTION) && deadline < start && start <= time
                ? new QuietPhase(lastWriter(known), false, time + SCHEDULED_TIMEOUT_NANOS, Round.FIRST)
                : this;
    }

    private static int lastWriter(KnownState known) {
        int last = 0;
        for (int node = 1; node < known.lastWriteTime.length; node++) {
            last = known.lastWriteTime[node] > known.lastWriteTime[last] ? node : last;
        }
        return last;
    }

    /**
     * Returns whether the next request may be sent. A compaction waits until a watch has delivered its revision. If
     * watches must avoid the compaction revision, it waits for those of all nodes.
     */
    boolean ready(KnownState known, WorkloadOptions options) {
        long delivered =
                options.extras().contains(Feature.COMPACTION) ? known.delivered() : known.deliveredEverywhere();
        return round != null
                && round.stage != Stage.HOLD
                && (round.stage != Stage.COMPACT || delivered >= round.revision);
    }

    /** Returns the next request of a phase that is {@link #ready}, and records it. */
    static StoreRequest request(KnownState after) {
        QuietPhase phase = after.quiet;
        Round round = Objects.requireNonNull(phase.round);
        StoreRequest request = switch (round.stage) {
            case COUNT -> new Get(ALL, round.revision, 0, null, Part.COUNT, false);
            case PUT -> pad(round, after);
            case DELETE -> new Delete(KeyRange.prefix(PREFIX), false);
            case COMPACT, HOLD -> new Compact(round.revision, !round.aligned);
        };
        if (request instanceof Compact compact) {
            after.compacted = Math.max(after.compacted, compact.at());
        }
        after.quiet = phase.with(round.sending(request));
        return request;
    }

    /** Puts each key once, and the first one again if the number of changes is odd. */
    private static Txn pad(Round round, KnownState after) {
        List<StoreRequest> puts = new ArrayList<>();
        int steps = Math.min(Math.min(MAX_STEPS, round.keys()), round.changes - round.keys() - round.puts);
        for (int i = 0; i < steps; i++) {
            puts.add(new Put(PREFIX + (round.puts + i) % round.keys(), after.value()));
        }
        return new Txn(List.of(), puts);
    }

    /** Returns the phase after any client's request has succeeded. */
    QuietPhase succeeded(StoreRequest request, StoreResponse response, long time) {
        if (round == null || !request.equals(round.sent)) {
            return this;
        }
        if (response instanceof GetResult found) {
            int changes = BATCH - (int) (found.count() % BATCH);
            return with(new Round(Stage.PUT, changes < 2 ? changes + BATCH : changes, 0, round.revision, true, null));
        }
        if (request instanceof Txn txn) {
            int puts = txn.then().size();
            boolean done = round.puts + puts == round.changes - round.keys();
            return with(round.wrote(done ? Stage.DELETE : Stage.PUT, puts, response.revision()));
        }
        if (request instanceof Delete) {
            return with(round.wrote(Stage.COMPACT, 0, response.revision()));
        }
        return requested && !round.aligned
                ? with(new Round(Stage.COUNT, 0, 0, round.revision, false, null))
                : new QuietPhase(node, requested, time + HOLD_NANOS, round.wrote(Stage.HOLD, 0, round.revision));
    }

    /** Returns the phase after any client's request has failed or was given up. It ends if the request was its own. */
    QuietPhase failed(StoreRequest request) {
        return round != null && request.equals(round.sent) ? new QuietPhase(node, requested, 0, round) : this;
    }

    private QuietPhase with(Round next) {
        return new QuietPhase(node, requested, deadline, next);
    }
}
