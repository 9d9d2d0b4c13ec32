package io.schism.workloads.internal.store;

import io.schism.checkers.history.Operation;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreChecker;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreResponse;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import io.schism.workloads.spi.FinalReads;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Generates the final phase of the {@code store} workload. Writes a sentinel key, watches the last
 * {@link KnownState#MAX_LOOKBACK} revisions up to the sentinel's on each node, and then reads all keys from each node
 * at that revision. If a node has compacted, its watch resumes after the last revision that any watch has delivered.
 * While a watch is idle, reads between its polls show the checker whether the node is responsive.
 */
final class FinalWatchGenerator implements Generator {
    private static final KeyRange ALL = new KeyRange("!", "~");
    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final int MAX_ATTEMPTS = 20;
    private static final int ATTEMPTS_BEFORE_READS = 3;

    /** How many attempts a rejected read uses up. Unlike a timeout, it shows that the node lacks the revision. */
    private static final int COST_OF_REJECTED_READ = 6;

    /** How long an idle watch is polled at least: longer than the checker tolerates. */
    private static final long IDLE_TIMEOUT_NANOS =
            StoreChecker.EVENT_TIMEOUT.plusSeconds(2).toNanos();

    private final int nodes;
    private final StoreCapabilities store;
    /** The revision up to which watches have delivered every event. */
    private final long observedRevision;
    /** The revision of the sentinel write, or 0 until it succeeds. */
    private final long sentinelRevision;
    /** The process that is writing the sentinel, or -1. */
    private final int writer;

    private final int writes;
    private final WatchProgress[] progressByNode;
    private final long notBefore;

    /**
     * The progress of one node's watch.
     *
     * @param from the next revision to request
     * @param process the process with a request in flight, or -1
     * @param failures the number of consecutive failures
     * @param notBefore the earliest time of the next request
     * @param idleSince the time of the first of those failures
     * @param reads whether the next request, or the one in flight, is a read instead of a poll
     */
    private record WatchProgress(long from, int process, int failures, long notBefore, long idleSince, boolean reads) {
        static WatchProgress at(long from) {
            return new WatchProgress(from, -1, 0, 0, 0, false);
        }

        WatchProgress sentBy(int sender) {
            return new WatchProgress(from, sender, failures, 0, idleSince, reads);
        }

        WatchProgress afterRead(boolean served) {
            return new WatchProgress(from, -1, served ? failures : failures + 1, 0, idleSince, false);
        }

        /** A node that rejects the sentinel's revision does not have it, so waiting for its event is futile. */
        WatchProgress afterRejectedRead(long time) {
            return new WatchProgress(from, -1, failures + COST_OF_REJECTED_READ, 0, time - IDLE_TIMEOUT_NANOS, false);
        }

        WatchProgress afterIdlePoll(long time, long delay) {
            return new WatchProgress(
                    from,
                    -1,
                    failures + 1,
                    time + delay,
                    failures == 0 ? time : idleSince,
                    failures >= ATTEMPTS_BEFORE_READS);
        }

        boolean givesUp(long time) {
            return failures >= MAX_ATTEMPTS && time - idleSince > IDLE_TIMEOUT_NANOS;
        }
    }

    private FinalWatchGenerator(int nodes, StoreCapabilities store, long observedRevision) {
        this(nodes, store, observedRevision, 0, -1, 0, new WatchProgress[nodes], 0);
        Arrays.fill(progressByNode, WatchProgress.at(Math.max(1, observedRevision - KnownState.MAX_LOOKBACK)));
    }

    private FinalWatchGenerator(
            int nodes,
            StoreCapabilities store,
            long observedRevision,
            long sentinelRevision,
            int writer,
            int writes,
            WatchProgress[] progressByNode,
            long notBefore) {
        this.nodes = nodes;
        this.store = store;
        this.observedRevision = observedRevision;
        this.sentinelRevision = sentinelRevision;
        this.writer = writer;
        this.writes = writes;
        this.progressByNode = progressByNode;
        this.notBefore = notBefore;
    }

    /** Runs the earlier parts of the final phase, keeping track of what their watches deliver, and then this one. */
    record After(Generator earlier, DeliveredEvents delivered, int nodes, StoreCapabilities store)
            implements Generator {
        @Override
        public Next next(Context context) {
            Next next = earlier.next(context);
            return next instanceof Exhausted
                    ? Generators.synchronize(new FinalWatchGenerator(nodes, store, delivered.revision()))
                            .next(context)
                    : next.withRest(rest -> new After(rest, delivered, nodes, store));
        }

        @Override
        public Generator update(Context context, Operation event) {
            return new After(earlier.update(context, event), delivered.after(event), nodes, store);
        }
    }

    @Override
    public Next next(Context context) {
        if (sentinelRevision == 0) {
            return write(context);
        }
        boolean busy = false;
        // With fewer threads than nodes, the last nodes have no client.
        for (int node = 0; node < Math.min(nodes, context.threads()); node++) {
            WatchProgress progress = progressByNode[node];
            if (progress.from() > sentinelRevision || progress.givesUp(context.time())) {
                continue;
            }
            busy = true;
            int thread = progress.process() < 0 && progress.notBefore() <= context.time()
                    ? context.freeThreadOn(node, nodes)
                    : -1;
            if (thread >= 0) {
                StoreRequest request =
                        progress.reads() ? probe() : new Changes(progress.from(), false, sentinelRevision, node, null);
                Operation invocation = context.invocation(thread, task(request));
                return new Emit(invocation, with(node, progress.sentBy(invocation.process())));
            }
        }
        return busy ? new Pending(this) : reads().next(context);
    }

    private Next write(Context context) {
        int thread = context.randomFreeThread();
        if (writer >= 0 || thread < 0 || notBefore > context.time()) {
            return new Pending(this);
        }
        Operation last = context.invocation(thread, task(new Put(store.mix().prefix + "end", "end" + writes)));
        return new Emit(
                last,
                new FinalWatchGenerator(
                        nodes, store, observedRevision, 0, last.process(), writes + 1, progressByNode, 0));
    }

    /** Returns a linearizable read that, if possible, can be checked without the events after the sentinel. */
    private Get probe() {
        return new Get(
                KeyRange.one(KnownState.key(0)), store.history() ? sentinelRevision : 0, 0, null, Part.ENTRIES, false);
    }

    private Generator reads() {
        if (store.mix() != RequestMix.EVERYTHING) {
            return Generators.nothing();
        }
        return store.history()
                ? read(nodes, store, keys -> new Get(keys, sentinelRevision, 0, null, Part.ENTRIES, true))
                : readLatest(nodes, store);
    }

    /** Reads all keys from each node at the latest revision. */
    static Generator readLatest(int nodes, StoreCapabilities store) {
        return read(nodes, store, Get::new);
    }

    private static Generator read(int nodes, StoreCapabilities store, Function<KeyRange, Get> get) {
        Stream<KeyRange> keys = store.ranges()
                ? Stream.of(ALL)
                : IntStream.range(0, KnownState.KEYS).mapToObj(key -> KeyRange.one(KnownState.key(key)));
        return FinalReads.onEveryNode(keys.map(range -> task(get.apply(range))).toList(), nodes);
    }

    private static Task task(StoreRequest request) {
        return Task.of(request.f(), request.json());
    }

    private FinalWatchGenerator with(int node, WatchProgress progress) {
        WatchProgress[] after = progressByNode.clone();
        after[node] = progress;
        // No watch starts beyond the observed revision, so none leaves a gap.
        long observed = Math.max(observedRevision, progress.from() - 1);
        return new FinalWatchGenerator(nodes, store, observed, sentinelRevision, writer, writes, after, notBefore);
    }

    @Override
    public Generator update(Context context, Operation event) {
        if (event.type() == Operation.Type.INVOKE) {
            return this;
        }
        if (event.process() == writer) {
            long revision = event.type() == Operation.Type.OK
                    ? StoreResponse.of(new Put("end", ""), event.value()).revision()
                    : 0;
            return new FinalWatchGenerator(
                    nodes,
                    store,
                    observedRevision,
                    revision,
                    -1,
                    writes,
                    progressByNode,
                    context.time() + RETRY_DELAY_NANOS);
        }
        for (int node = 0; node < nodes; node++) {
            WatchProgress progress = progressByNode[node];
            if (progress.process() == event.process()) {
                return with(node, after(progress, event, context.time()));
            }
        }
        return this;
    }

    private WatchProgress after(WatchProgress progress, Operation completion, long time) {
        boolean ok = completion.type() == Operation.Type.OK;
        if (progress.reads()) {
            return Outcome.failedWith(StoreException.Kind.INVALID_REQUEST, completion)
                    ? progress.afterRejectedRead(time)
                    : progress.afterRead(ok);
        }
        long next = progress.from();
        if (ok) {
            next = StoreResponse.of(new Changes(next, false), completion.value())
                            .revision()
                    + 1;
        } else if (Outcome.failedWith(StoreException.Kind.COMPACTED, completion)) {
            next = Math.min(observedRevision + 1, sentinelRevision);
        }
        return next > progress.from()
                ? WatchProgress.at(next)
                : progress.afterIdlePoll(time, ok ? 0 : RETRY_DELAY_NANOS);
    }
}
