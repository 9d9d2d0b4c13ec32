package io.schism.workloads.memory;

import io.schism.checkers.history.Operation;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** One process of a {@link SimulatedRun}. Not thread-safe: the run lets only one thread proceed at a time. */
final class SimulatedProcess {
    private final Semaphore resumed = new Semaphore(0);
    private @Nullable Operation task;
    private Client client;
    private boolean paused;

    SimulatedProcess(Client client) {
        this.client = client;
    }

    void begin(Operation operation) {
        task = operation;
    }

    /** Returns the operation in progress, or null. */
    @Nullable Operation operation() {
        return task;
    }

    void end() {
        task = null;
    }

    void replace(Client fresh) {
        client.close();
        client = fresh;
    }

    /** Invokes the operation and maps exceptions to outcomes, like the real engine. */
    Outcome perform() {
        Operation operation = Objects.requireNonNull(task, "task");
        try {
            return client.invoke(operation);
        } catch (RuntimeException e) {
            return Outcome.of(e, client.readOnly(operation));
        }
    }

    /** Lets another thread proceed by calling {@code handOver}, and blocks until this process is resumed. */
    void pause(Runnable handOver) {
        paused = true;
        handOver.run();
        resumed.acquireUninterruptibly();
    }

    /** Hands over to the thread on which this process is paused. Returns false if there is none. */
    boolean resumeIfPaused() {
        if (!paused) {
            return false;
        }
        paused = false;
        resumed.release();
        return true;
    }
}
