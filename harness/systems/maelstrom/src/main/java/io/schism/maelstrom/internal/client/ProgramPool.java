package io.schism.maelstrom.internal.client;

import io.schism.api.cluster.NotAppliedException;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.base.spi.thread.Deadline;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.StoreException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The processes of a client program for one node. They start on demand, one at a time. As Jepsen does with a crashed
 * client, the pool replaces a process whose request was not served, so that a broken connection or a late response on
 * it cannot affect another request. Thread-safe.
 */
final class ProgramPool {
    private static final long POLL_MILLIS = 50;

    /** The least time between starts while requests are not served. */
    private static final Duration RESTART_INTERVAL = Duration.ofMillis(250);

    /** What {@code init} tells a process about its node. */
    record Destination(Node node, InetSocketAddress address, Duration timeout) {}

    private record Call(ProgramRequest request, CompletableFuture<ProgramResponse> response) {}

    private final ClientProgram program;
    private final Destination destination;
    private final BlockingQueue<Call> calls = new SynchronousQueue<>(true);
    private final Set<Thread> workers = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean starting = new AtomicBoolean();
    private final CountDownLatch everInitialized = new CountDownLatch(1);
    private volatile boolean failing;
    private volatile boolean closed;

    ProgramPool(ClientProgram program, Destination destination) {
        this.program = program;
        this.destination = destination;
    }

    /**
     * Hands a request to an idle process. The future completes even if the program hangs.
     *
     * @param deadline when to stop waiting for a process
     */
    Future<ProgramResponse> submit(ProgramRequest request, Deadline deadline)
            throws NotAppliedException, InterruptedException {
        Call call = new Call(request, new CompletableFuture<>());
        boolean taken = calls.offer(call);
        while (!taken) {
            if (closed || deadline.passed()) {
                throw new NotAppliedException("no client process is connected to " + destination.node());
            }
            startProcess();
            taken = calls.offer(call, POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
        return call.response();
    }

    /** Waits until any process, at any time, has been initialized. Returns false if the deadline passes first. */
    boolean awaitInitialized(Deadline deadline) {
        try {
            while (everInitialized.getCount() > 0 && !closed && !deadline.passed()) {
                startProcess();
                var _ = everInitialized.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return everInitialized.getCount() == 0;
    }

    private void startProcess() {
        if (starting.compareAndSet(false, true)) {
            Thread worker = DaemonThread.of("schism-client-" + destination.node(), this::work);
            workers.add(worker);
            worker.start();
        }
    }

    private void work() {
        boolean initialized = false;
        try {
            Thread.sleep(failing ? RESTART_INTERVAL.toMillis() : 0);
            try (ProgramProcess process = program.start(destination.node())) {
                initialized = initialize(process);
                if (initialized) {
                    everInitialized.countDown();
                    starting.set(false);
                    serve(process);
                }
            }
        } catch (ProgramException e) {
            failing = true;
            program.failed(destination.node(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            if (!initialized) {
                starting.set(false);
            }
            workers.remove(Thread.currentThread());
        }
    }

    private boolean initialize(ProgramProcess process) throws InterruptedException {
        ProgramResponse response = exchange(process, ProgramRequest.init(program.workload(), destination));
        if (response instanceof ProgramResponse.Completed init && init.result() instanceof List<?> types) {
            program.declared(types);
        }
        return response.served();
    }

    private void serve(ProgramProcess process) throws InterruptedException {
        boolean usable = true;
        while (usable && !closed) {
            Call call = calls.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
            if (call != null) {
                ProgramResponse response = exchange(process, call.request());
                usable = response.served();
                if (usable) {
                    failing = false;
                    program.served();
                }
                call.response().complete(response);
            }
        }
    }

    private ProgramResponse exchange(ProgramProcess process, ProgramRequest request) throws InterruptedException {
        ProgramResponse response;
        try {
            response = process.exchange(request, destination.timeout().plus(program.grace()));
        } catch (ProgramException e) {
            program.failed(destination.node(), e);
            response = new ProgramResponse.Indeterminate(StoreException.Kind.OTHER, "the client " + e.getMessage());
        }
        if (!response.served()) {
            failing = true;
            program.log(destination.node(), request.type() + " was not served: " + response.reason());
        }
        return response;
    }

    /** Ends all processes. Waits for the pending requests, so that a hang at the end of a run is reported too. */
    void close() {
        closed = true;
        try {
            for (Thread worker : workers) {
                worker.join();
            }
        } catch (InterruptedException e) {
            workers.forEach(Thread::interrupt);
            Thread.currentThread().interrupt();
        }
    }
}
