package io.schism.learn.internal.play;

import io.schism.checkers.history.Operation;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Task;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Generates the operations that the user asks for, and the background load. The first thread of each node serves the
 * user, so a request never waits for the load.
 *
 * <p>Unlike other generators, this one has mutable state, because its input arrives during the run. {@link #next} still
 * has no side effects: a request leaves its queue only when {@link #update} sees its invocation. Thread-safe.
 */
final class UserRequests implements Generator {
    static final int MAX_RATE = 200;

    private static final int MAX_QUEUED = 10;
    private static final int MAX_REMEMBERED = 30;

    /** The load moves on to a new key after this many operations, which bounds the cost of checking a key. */
    private static final int OPERATIONS_PER_KEY = 200;

    private final List<Deque<Task>> queues = new ArrayList<>();
    private final List<Call> calls = new ArrayList<>();
    private Load load;
    private long nextValue;
    private long loadOperations;
    private long lastLoadTime;
    private long uncheckedReads;
    private boolean initialized;
    private boolean finished;

    /**
     * The background load.
     *
     * @param rate operations per second; 0 for none
     * @param reads whether half of the operations are reads; otherwise all are writes
     */
    record Load(int rate, boolean reads) {
        /** The default, in which the logs hold only what the user wrote. */
        static final Load NONE = new Load(0, false);
    }

    /**
     * A request of the user.
     *
     * @param node the index of the node
     * @param time when it was invoked, in nanoseconds since the start of the run
     * @param completed when it completed, or -1
     * @param type {@code invoke} while it is pending, and then its outcome
     * @param unchecked whether it is a read that saw a write of another client
     */
    record Call(
            int node,
            long time,
            long completed,
            String f,
            @Nullable Object value,
            String type,
            String error,
            boolean unchecked) {}

    /** What the page shows. {@code calls} are the latest requests of the user, oldest first. */
    record State(Load load, long nextValue, List<Call> calls, long uncheckedReads) {}

    /**
     * Creates a generator that starts by writing until a write succeeds, or the user writes. An indeterminate write may
     * take effect at any later time, so reading its value could never be shown to be stale.
     */
    UserRequests(int nodes, Load load) {
        this.load = load;
        for (int node = 0; node < nodes; node++) {
            queues.add(new ArrayDeque<>());
        }
        enqueueWrite(0);
    }

    /** Queues a write of the next number. No value repeats, so each read identifies the write that it saw. */
    synchronized void write(int node) {
        initialized = true;
        enqueueWrite(node);
    }

    private void enqueueWrite(int node) {
        enqueue(node, new Task(PlayWorkload.WRITE, PlayWorkload.USER_KEY, nextValue));
        nextValue++;
    }

    /** Queues a read. */
    synchronized void read(int node) {
        enqueue(node, new Task(PlayWorkload.READ, PlayWorkload.USER_KEY, null));
    }

    private void enqueue(int node, Task task) {
        if (finished) {
            throw new IllegalStateException("the run is ending, so no request can be sent");
        }
        if (queues.get(node).size() >= MAX_QUEUED) {
            throw new IllegalStateException("too many requests are waiting for this node; try again when it responds");
        }
        queues.get(node).add(task);
    }

    synchronized void load(Load changed) {
        load = changed;
    }

    /** Ends the workload. Requests that are still queued are never sent. */
    synchronized void finish() {
        finished = true;
    }

    synchronized State state() {
        return new State(load, nextValue, List.copyOf(calls), uncheckedReads);
    }

    @Override
    public synchronized Next next(Context context) {
        if (finished) {
            return Next.exhausted();
        }
        for (int node = 0; node < queues.size(); node++) {
            Task task = queues.get(node).peek();
            if (task != null && context.isFree(node)) {
                return new Emit(context.invocation(node, task), this);
            }
        }
        if (load.rate() == 0
                || context.time() < lastLoadTime + Duration.ofSeconds(1).toNanos() / load.rate()) {
            return new Pending(this);
        }
        int thread = context.restrict(queues.size(), context.threads()).randomFreeThread();
        if (thread < 0) {
            return new Pending(this);
        }
        Long key = PlayWorkload.USER_KEY + 1 + loadOperations / OPERATIONS_PER_KEY;
        Task task = load.reads() && loadOperations % 2 == 1
                ? new Task(PlayWorkload.READ, key, null)
                : new Task(PlayWorkload.WRITE, key, loadOperations);
        return new Emit(context.invocation(thread, task), this);
    }

    @Override
    public synchronized Generator update(Context context, Operation event) {
        int thread = context.threadOf(event.process());
        boolean invoked = event.type() == Operation.Type.INVOKE;
        boolean unchecked = OutsideWrites.observedBy(event);
        uncheckedReads += unchecked ? 1 : 0;
        if (thread >= queues.size()) {
            if (invoked) {
                loadOperations++;
                lastLoadTime = event.time();
            }
        } else if (invoked) {
            queues.get(thread).remove();
            calls.add(new Call(
                    thread,
                    event.time(),
                    -1,
                    event.f(),
                    event.value(),
                    event.type().word(),
                    "",
                    false));
            if (calls.size() > MAX_REMEMBERED) {
                calls.remove(0);
            }
        } else {
            calls.replaceAll(call -> call.node() == thread && call.type().equals(Operation.Type.INVOKE.word())
                    ? new Call(
                            thread,
                            call.time(),
                            event.time(),
                            call.f(),
                            event.value(),
                            event.type().word(),
                            Objects.toString(event.error(), ""),
                            unchecked)
                    : call);
            if (!initialized && !finished && event.f().equals(PlayWorkload.WRITE)) {
                initialized = event.type() == Operation.Type.OK;
                if (!initialized && queues.get(thread).size() < MAX_QUEUED) {
                    enqueueWrite(thread);
                }
            }
        }
        return this;
    }
}
