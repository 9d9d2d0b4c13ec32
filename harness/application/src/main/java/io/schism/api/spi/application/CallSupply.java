package io.schism.api.spi.application;

import io.schism.api.application.Application;
import io.schism.base.InputException;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.UsageException;
import io.schism.statemachine.Route;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Task;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Generates a few calls ahead on a thread of its own, because a {@link Generator} must not wait for user code.
 * Thread-safe.
 */
final class CallSupply implements AutoCloseable {
    private static final int CALLS_AHEAD = 4;
    private static final Duration RETRY_DELAY = Duration.ofMillis(20);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final TrailingReplica follower;
    private final Map<Route, Queue<ApplicationCall>> ready = new EnumMap<>(Route.class);
    private final Thread thread = DaemonThread.of("application-generator", this::run);
    private volatile long seed;
    private volatile boolean closed;
    private volatile @Nullable InputException mistake;

    CallSupply(Application<?> application) {
        follower = new TrailingReplica(application);
        for (Route route : Route.values()) {
            ready.put(route, new ConcurrentLinkedQueue<>());
        }
    }

    void seed(long value) {
        seed = value;
    }

    /** Starts generating. Idempotent. */
    synchronized void start() {
        if (thread.getState() == Thread.State.NEW) {
            thread.start();
        }
    }

    private void run() {
        SplittableRandom random = new SplittableRandom(seed);
        try (follower) {
            while (!closed) {
                ready.forEach((route, calls) -> {
                    for (int missing = CALLS_AHEAD - calls.size(); missing > 0; missing--) {
                        follower.generate(route, random.nextLong()).ifPresent(calls::add);
                    }
                });
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
        } catch (InputException e) {
            mistake = e;
        }
    }

    /** Returns a generator that offers the same call until it has been {@linkplain #sent sent}. */
    Generator calls(Route route) {
        return new Generator() {
            @Override
            public Next next(Context context) {
                ApplicationCall call = queue(route).peek();
                int free = context.randomFreeThread();
                return call == null || free < 0
                        ? new Pending(this)
                        : new Emit(context.invocation(free, Task.of(call.f(), call.json())), this);
            }
        };
    }

    private Queue<ApplicationCall> queue(Route route) {
        return Objects.requireNonNull(ready.get(route));
    }

    void sent(ApplicationCall call) {
        queue(call.route()).remove(call);
        LockSupport.unpark(thread);
    }

    void observed(ReplicaEvent event) {
        follower.accept(event);
    }

    /** Returns why calls ran out early, unless a generator threw. */
    Optional<String> problem() {
        return follower.failure();
    }

    boolean failed() {
        return mistake != null;
    }

    /** Stops generating, and throws the {@link UsageException} of a generator that has failed. */
    @Override
    public void close() {
        closed = true;
        try {
            thread.join(CLOSE_TIMEOUT.toMillis());
            // A call that is still blocked becomes the problem.
            thread.interrupt();
            thread.join(CLOSE_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            thread.interrupt();
            Thread.currentThread().interrupt();
        }
        InputException thrown = mistake;
        if (thrown != null) {
            throw thrown;
        }
    }
}
