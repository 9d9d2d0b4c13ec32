package io.schism.workloads.memory;

import io.schism.checkers.history.Operation;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** One process of a {@link SimulatedRun}. It has its own thread, which runs only while the scheduler waits for it. */
final class SimulatedProcess implements Runnable {
    private final Semaphore resumed = new Semaphore(0);
    private final Semaphore yielded = new Semaphore(0);
    private volatile @Nullable Operation task;
    private volatile @Nullable Outcome outcome;
    private volatile Client client;

    SimulatedProcess(Client client) {
        this.client = client;
    }

    // Called by the scheduler.

    void begin(Operation operation) {
        outcome = null;
        task = operation;
    }

    /**
     * Runs the process until its next store call (returning null) or the end of its operation (returning the outcome).
     */
    @Nullable Outcome advance() {
        resumed.release();
        yielded.acquireUninterruptibly();
        return outcome;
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

    // Called on the process's own thread.

    @Override
    public void run() {
        while (true) {
            resumed.acquireUninterruptibly();
            Operation operation = Objects.requireNonNull(task, "task");
            outcome = perform(operation);
            yielded.release();
        }
    }

    /** Invokes the operation and maps exceptions to outcomes, like the real engine. */
    private Outcome perform(Operation operation) {
        try {
            return client.invoke(operation);
        } catch (RuntimeException e) {
            return Outcome.of(e, client.readOnly(operation));
        }
    }

    /** Yields to the scheduler. */
    void pause() {
        yielded.release();
        resumed.acquireUninterruptibly();
    }
}
