package io.schism.core.spi.engine;

import io.schism.base.spi.linkage.Linkage;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.history.ErrorKind;
import io.schism.workloads.Workload;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.SessionFactory;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A thread that makes one client call at a time, for any process. */
final class Worker implements Runnable {
    private final Workers workers;
    private final Workload workload;
    private final SessionFactory stores;
    private final Completions completions;
    private final Thread thread;
    private final SpinBudget spinBudget = new SpinBudget();
    private volatile boolean woken;
    private volatile boolean retired;
    /** The call in progress; guarded by this. */
    private @Nullable PendingCall current;

    Worker(Workers workers, Workload workload, SessionFactory stores, Completions completions) {
        this.workers = workers;
        this.workload = workload;
        this.stores = stores;
        this.completions = completions;
        this.thread = DaemonThread.of("schism-worker", this);
    }

    void start() {
        thread.start();
    }

    void wake() {
        woken = true;
        LockSupport.unpark(thread);
    }

    boolean alive() {
        return thread.isAlive();
    }

    /** Ends the thread and interrupts its call. */
    void retire() {
        retired = true;
        thread.interrupt();
    }

    /** Ends the thread only if it is still executing the given call. The worker may have moved on to another call. */
    synchronized void retireFrom(PendingCall call) {
        if (current == call) {
            retire();
        }
    }

    @Override
    public void run() {
        while (true) {
            PendingCall call = nextCall();
            if (call == null) {
                workers.leave();
                return;
            }
            begin(call);
            call.outcome = perform(call);
            call.workerEnded = end();
            if (call.workerEnded) {
                completions.add(call);
                completions.wake();
                return;
            }
            // Register as polling for calls before the engine sees the completion. Otherwise the engine would wake
            // another worker for the call that this worker is about to take.
            workers.startPolling();
            completions.add(call);
            workers.help();
        }
    }

    private synchronized void begin(PendingCall call) {
        current = call;
        call.worker = this;
    }

    /** Clears the current call and returns whether this worker was retired during it. */
    private synchronized boolean end() {
        current = null;
        return retired;
    }

    private @Nullable PendingCall nextCall() {
        while (!retired && !workers.closed()) {
            PendingCall call = workers.poll();
            if (call != null) {
                return call;
            }
            for (int spin = spinBudget.spins(); spin > 0; spin--) {
                Thread.onSpinWait();
                call = workers.poll();
                if (call != null) {
                    spinBudget.found();
                    return call;
                }
            }
            sleep();
        }
        return null;
    }

    private void sleep() {
        if (!workers.sleep(this)) {
            return;
        }
        long start = System.nanoTime();
        while (!woken && !retired) {
            LockSupport.park(this);
        }
        woken = false;
        spinBudget.slept(System.nanoTime() - start);
    }

    /** Performs a call. Catches every throwable, because a client must not end the run. */
    private Outcome perform(PendingCall call) {
        Client client;
        try {
            client = call.process.client(workload, stores);
        } catch (Throwable thrown) {
            if (Linkage.caused(thrown)) {
                return Outcome.of(thrown, false);
            }
            ErrorKind kind = thrown instanceof AssertionError ? ErrorKind.ASSERTION_FAILED : ErrorKind.NOT_SENT;
            return Outcome.refused(kind, "not-sent: cannot open a client: " + thrown);
        }
        if (client == null) {
            return Outcome.refused(ErrorKind.NOT_SENT, "not-sent: the client was already closed");
        }
        boolean readOnly = false;
        try {
            readOnly = client.readOnly(call.invocation);
            return client.invoke(call.invocation);
        } catch (Throwable thrown) {
            return Outcome.of(thrown, readOnly);
        }
    }
}
