package io.schism.workloads.store;

import io.schism.checkers.history.Operation;
import io.schism.checkers.replay.KeyRange;
import io.schism.checkers.replay.StoreRequest;
import io.schism.checkers.replay.StoreRequest.Changes;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Part;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.checkers.replay.StoreResponse;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.FinalReads;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Task;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Generates the final phase of the {@code store} workload. Writes a sentinel key, watches the last
 * {@link KnownState#MAX_LOOKBACK} revisions up to the sentinel's on each node, and then reads all keys from each node
 * at that revision. If a node has compacted, its watch resumes after the last revision already observed.
 */
final class FinalWatchGenerator implements Generator {
    private static final KeyRange ALL = new KeyRange("!", "~");
    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final int MAX_ATTEMPTS = 20;

    private final int nodes;
    private final StoreCapabilities store;
    /** The revision up to which the main phase observed every event. */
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
     */
    private record WatchProgress(long from, int process, int failures, long notBefore) {}

    private FinalWatchGenerator(int nodes, StoreCapabilities store, long observedRevision) {
        this(nodes, store, observedRevision, 0, -1, 0, new WatchProgress[nodes], 0);
        Arrays.fill(
                progressByNode, new WatchProgress(Math.max(1, observedRevision - KnownState.MAX_LOOKBACK), -1, 0, 0));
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

    /** A final phase that tracks the revision up to which the main phase's watches delivered every event. */
    static final class Phase implements FinalPhase {
        private final int nodes;
        private final StoreCapabilities store;
        private final Map<Integer, Changes> polls = new HashMap<>();
        private long observedRevision;

        Phase(int nodes, StoreCapabilities store) {
            this.nodes = nodes;
            this.store = store;
        }

        long observedRevision() {
            return observedRevision;
        }

        @Override
        public void accept(Operation operation) {
            if (!operation.f().equals("changes")) {
                return;
            }
            if (operation.type() == Operation.Type.INVOKE) {
                polls.put(operation.process(), (Changes) StoreRequest.of(operation.f(), operation.value()));
                return;
            }
            Changes request = polls.remove(operation.process());
            if (request != null
                    && request.watched() == null
                    && request.from() <= observedRevision + 1
                    && operation.type() == Operation.Type.OK) {
                observedRevision = Math.max(
                        observedRevision,
                        StoreResponse.of(request, operation.value()).revision());
            }
        }

        @Override
        public Generator generator() {
            return new FinalWatchGenerator(nodes, store, observedRevision);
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
            if (progress.from() > sentinelRevision || progress.failures() >= MAX_ATTEMPTS) {
                continue;
            }
            busy = true;
            int thread =
                    progress.process() < 0 && progress.notBefore() <= context.time() ? freeThread(context, node) : -1;
            if (thread >= 0) {
                Operation invocation = context.invocation(
                        thread, task(new Changes(progress.from(), false, sentinelRevision, node, null)));
                return new Emit(
                        invocation,
                        with(node, new WatchProgress(progress.from(), invocation.process(), progress.failures(), 0)));
            }
        }
        return busy ? new Pending(this) : reads().next(context);
    }

    private Next write(Context context) {
        int thread = context.randomFreeThread();
        if (writer >= 0 || thread < 0 || notBefore > context.time()) {
            return new Pending(this);
        }
        Operation last = context.invocation(thread, task(new Put("end", "end" + writes)));
        return new Emit(
                last,
                new FinalWatchGenerator(
                        nodes, store, observedRevision, 0, last.process(), writes + 1, progressByNode, 0));
    }

    private Generator reads() {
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

    private int freeThread(Context context, int node) {
        for (int thread = context.firstThread(); thread < context.firstThread() + context.threads(); thread++) {
            if (thread % nodes == node && context.isFree(thread)) {
                return thread;
            }
        }
        return -1;
    }

    private FinalWatchGenerator with(int node, WatchProgress progress) {
        WatchProgress[] after = progressByNode.clone();
        after[node] = progress;
        return new FinalWatchGenerator(
                nodes, store, observedRevision, sentinelRevision, writer, writes, after, notBefore);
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
            if (progress.process() != event.process()) {
                continue;
            }
            if (Outcome.failedWith(StoreException.Kind.COMPACTED, event) && progress.from() <= observedRevision) {
                return with(node, new WatchProgress(observedRevision + 1, -1, 0, 0));
            }
            if (event.type() != Operation.Type.OK) {
                return with(
                        node,
                        new WatchProgress(
                                progress.from(), -1, progress.failures() + 1, context.time() + RETRY_DELAY_NANOS));
            }
            long deliveredRevision = StoreResponse.of(new Changes(progress.from(), false), event.value())
                    .revision();
            boolean advanced = deliveredRevision >= progress.from();
            return with(
                    node,
                    new WatchProgress(
                            Math.max(progress.from(), deliveredRevision + 1),
                            -1,
                            advanced ? 0 : progress.failures() + 1,
                            0));
        }
        return this;
    }
}
