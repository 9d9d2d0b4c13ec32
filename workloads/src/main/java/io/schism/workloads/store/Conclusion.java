package io.schism.workloads.store;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.replay.Keys;
import io.schism.checkers.replay.StoreAnswer;
import io.schism.checkers.replay.StoreRequest;
import io.schism.checkers.replay.StoreRequest.Changes;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Part;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.workloads.FinalReads;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Task;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Generates the final phase of the {@code store} workload. Writes a sentinel key, watches each node from revision 1 up
 * to the sentinel's revision, and then reads all keys from each node at that revision. If a node has compacted, its
 * watch resumes after the last revision already observed.
 */
final class Conclusion implements Generator {
    private static final Keys ALL = new Keys("!", "~");
    private static final long PAUSE = TimeUnit.MILLISECONDS.toNanos(300);
    private static final int TRIES = 20;

    private final int nodes;
    /** The revision up to which the main phase observed every event. */
    private final long known;
    /** The revision of the sentinel write, or 0 until it succeeds. */
    private final long end;
    /** The process that is writing the sentinel, or -1. */
    private final int writer;

    private final int writes;
    private final Telling[] tellings;
    private final long rest;

    /**
     * The progress of one node's watch.
     *
     * @param from the next revision to request
     * @param process the process with a request in flight, or -1
     * @param failures the number of consecutive failures
     * @param rest the earliest time of the next request
     */
    private record Telling(long from, int process, int failures, long rest) {}

    Conclusion(int nodes, History before) {
        this(nodes, told(before), 0, -1, 0, new Telling[nodes], 0);
        Arrays.fill(tellings, new Telling(1, -1, 0, 0));
    }

    private Conclusion(int nodes, long known, long end, int writer, int writes, Telling[] tellings, long rest) {
        this.nodes = nodes;
        this.known = known;
        this.end = end;
        this.writer = writer;
        this.writes = writes;
        this.tellings = tellings;
        this.rest = rest;
    }

    /** Returns the revision up to which the history's watches delivered every event. */
    private static long told(History history) {
        long known = 0;
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            if (operation.type() != Operation.Type.OK || !operation.f().equals("changes")) {
                continue;
            }
            Changes asked = (Changes) StoreRequest.of(
                    operation.f(), history.get(history.pairOf(i)).value());
            if (asked.watched() == null && asked.from() <= known + 1) {
                known = Math.max(known, StoreAnswer.of(asked, operation.value()).position());
            }
        }
        return known;
    }

    @Override
    public Next next(Context context) {
        if (end == 0) {
            return write(context);
        }
        boolean busy = false;
        // With fewer threads than nodes, the last nodes have no client.
        for (int node = 0; node < Math.min(nodes, context.threads()); node++) {
            Telling telling = tellings[node];
            if (telling.from() > end || telling.failures() >= TRIES) {
                continue;
            }
            busy = true;
            int thread = telling.process() < 0 && telling.rest() <= context.time() ? freeThread(context, node) : -1;
            if (thread >= 0) {
                Operation asking =
                        context.invocation(thread, task(new Changes(telling.from(), false, end, node, null)));
                return new Emit(
                        asking, with(node, new Telling(telling.from(), asking.process(), telling.failures(), 0)));
            }
        }
        return busy ? new Pending(this) : reads().next(context);
    }

    private Next write(Context context) {
        int thread = context.someFreeThread();
        if (writer >= 0 || thread < 0 || rest > context.time()) {
            return new Pending(this);
        }
        Operation last = context.invocation(thread, task(new Put("end", "end" + writes)));
        return new Emit(last, new Conclusion(nodes, known, 0, last.process(), writes + 1, tellings, 0));
    }

    private Generator reads() {
        return FinalReads.everywhere(List.of(task(new Get(ALL, end, 0, null, Part.ENTRIES, true))), nodes);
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

    private Conclusion with(int node, Telling telling) {
        Telling[] after = tellings.clone();
        after[node] = telling;
        return new Conclusion(nodes, known, end, writer, writes, after, rest);
    }

    @Override
    public Generator update(Context context, Operation event) {
        if (event.type() == Operation.Type.INVOKE) {
            return this;
        }
        if (event.process() == writer) {
            long position = event.type() == Operation.Type.OK
                    ? StoreAnswer.of(new Put("end", ""), event.value()).position()
                    : 0;
            return new Conclusion(nodes, known, position, -1, writes, tellings, context.time() + PAUSE);
        }
        for (int node = 0; node < nodes; node++) {
            Telling telling = tellings[node];
            if (telling.process() != event.process()) {
                continue;
            }
            if (Outcome.failedWith(StoreException.Kind.COMPACTED, event) && telling.from() <= known) {
                return with(node, new Telling(known + 1, -1, 0, 0));
            }
            if (event.type() != Operation.Type.OK) {
                return with(node, new Telling(telling.from(), -1, telling.failures() + 1, context.time() + PAUSE));
            }
            long told = StoreAnswer.of(new Changes(telling.from(), false), event.value())
                    .position();
            boolean further = told >= telling.from();
            return with(
                    node, new Telling(Math.max(telling.from(), told + 1), -1, further ? 0 : telling.failures() + 1, 0));
        }
        return this;
    }
}
