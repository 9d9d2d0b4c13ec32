package io.schism.core.internal.event;

import io.schism.api.spi.event.EventChecker;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.CheckResult;
import io.schism.core.internal.event.Subscribers.Subscriber;
import io.schism.core.spi.engine.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link EventStream} of a run. Feeds checkers and subscribers on a thread of its own, so that they never delay
 * recording. The queue between the two is bounded by slowing the load down: see {@link #behind}. Thread-safe.
 */
public final class EventBus implements EventStream, ResultSource, AutoCloseable {
    /** The number of undelivered events at which the load is held back. */
    public static final int BACKLOG_LIMIT = 16_384;

    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The shortest total slowdown that is reported. */
    private static final long MIN_REPORTED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Duration stepLimit;
    private final Subscribers direct = new Subscribers();
    private final Subscribers queued = new Subscribers();
    private final List<GuardedChecker<?>> checkers = new CopyOnWriteArrayList<>();
    private final List<Runnable> polls = new CopyOnWriteArrayList<>();
    private final List<BooleanSupplier> backlogs = new CopyOnWriteArrayList<>();
    private final Queue<RunEvent> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong published = new AtomicLong();
    private final AtomicLong delivered = new AtomicLong();
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
    private final Thread thread = DaemonThread.of("schism-checker", this::run);
    private volatile Clock clock = () -> 0;
    private volatile boolean closed;

    /** Guards {@link #inStep} and {@link #stepStart}, so that only a subscriber is ever interrupted. */
    private final Object step = new Object();

    private boolean inStep;
    private long stepStart;
    private @Nullable Long behindSince;
    private long behindNanos;

    /**
     * Creates a stream. Events wait in its queue until {@link #start}.
     *
     * @param stepLimit how long the subscribers may take for one event before they are interrupted
     */
    public EventBus(Duration stepLimit) {
        this.stepLimit = stepLimit;
    }

    /** Starts delivering queued events. */
    public void start() {
        thread.start();
    }

    /** Sets the clock, which reads 0 until then. */
    public void useClock(Clock started) {
        clock = started;
    }

    @Override
    public long nanos() {
        return clock.nanos();
    }

    @Override
    public void publish(RunEvent event) {
        // Queue it first, so that it precedes the events that its direct subscribers cause.
        if (!closed || thread.equals(Thread.currentThread())) {
            published.incrementAndGet();
            queue.add(event);
        }
        for (Subscriber<?> subscriber : direct.to(event)) {
            Throwable thrown = subscriber.attempt(event);
            if (thrown != null) {
                fail(subscriber + " failed: " + thrown);
            }
        }
    }

    @Override
    public <E extends RunEvent> Subscription subscribe(Class<E> type, Consumer<? super E> subscriber) {
        return queued.add(new Subscriber<>(type, subscriber, false));
    }

    @Override
    public <E extends RunEvent> Subscription subscribeDirect(Class<E> type, Consumer<? super E> subscriber) {
        return direct.add(new Subscriber<>(type, subscriber, false));
    }

    @Override
    public <E extends RunEvent> void addChecker(Class<E> type, EventChecker<? super E> checker) {
        GuardedChecker<E> guarded = new GuardedChecker<>(checker);
        checkers.add(guarded);
        subscribe(type, guarded::accept);
        addPoll(guarded::poll);
    }

    /** Like {@link #subscribe}, but if the subscriber throws, the run cannot be valid. */
    public <E extends RunEvent> void subscribeRequired(Class<E> type, Consumer<? super E> subscriber) {
        queued.add(new Subscriber<>(type, subscriber, true));
    }

    /** Runs a task between events, at most twice per second. If it throws, the run cannot be valid. */
    public void addPoll(Runnable task) {
        polls.add(task);
    }

    /** Adds a checker that has a queue of its own. The stream is {@link #behind} while the condition holds. */
    public void addBacklog(BooleanSupplier behind) {
        backlogs.add(behind);
    }

    @Override
    public List<CheckResult> alarms() {
        return checkers.stream().flatMap(checker -> checker.alarm().stream()).toList();
    }

    /** Returns the results of the added checkers. Call this after {@link #close}. */
    @Override
    public List<CheckResult> results() {
        return checkers.stream().map(GuardedChecker::result).toList();
    }

    /** Returns the first reason why an event may be missing from the verdict, if any. */
    public Optional<String> failure() {
        return Optional.ofNullable(failure.get());
    }

    private void fail(String reason) {
        failure.compareAndSet(null, reason);
    }

    /**
     * Returns whether the checkers are so far behind that no operation should be invoked now. The load then runs at the
     * pace of the checkers.
     */
    public synchronized boolean behind() {
        boolean behind = published.get() - delivered.get() >= BACKLOG_LIMIT;
        for (BooleanSupplier backlog : backlogs) {
            behind = behind || backlog.getAsBoolean();
        }
        if (behindSince != null || behind) {
            long now = System.nanoTime();
            // A long pause between two calls means that the engine had nothing to invoke.
            behindNanos += behindSince == null ? 0 : Math.min(now - behindSince, POLL_NANOS);
            behindSince = behind ? now : null;
            interruptIfStuck();
        }
        return behind;
    }

    /** Returns a note if the load was slowed down. */
    public synchronized Optional<String> describeSlowdown() {
        return behindNanos < MIN_REPORTED_NANOS
                ? Optional.empty()
                : Optional.of("checking fell behind, so new operations were held back for "
                        + Formats.duration(behindNanos)
                        + " in total; throughput and unavailability include that time");
    }

    /** Waits until all events that were published so far have been delivered. Ignores interrupts. */
    public void catchUp() {
        long target = published.get();
        while (delivered.get() < target && thread.isAlive()) {
            awaitStep();
        }
    }

    /**
     * Delivers the remaining events, finishes the added checkers and stops the thread. Afterwards the caller may use
     * the subscribers' state, and events reach only direct subscribers. Idempotent.
     */
    @Override
    public void close() {
        long target = closed ? 0 : published.get();
        catchUp();
        closed = true;
        while (thread.isAlive()) {
            awaitStep();
        }
        if (delivered.get() < target) {
            fail("checking ended before the history did");
        }
    }

    private void awaitStep() {
        boolean interrupted = Thread.interrupted();
        LockSupport.unpark(thread);
        LockSupport.parkNanos(IDLE_NANOS / 5);
        interruptIfStuck();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        long nextPoll = System.nanoTime();
        while (true) {
            long start = System.nanoTime();
            if (start - nextPoll >= 0) {
                polls.forEach(poll -> limited(() -> attempt(poll, thrown -> fail("checking failed: " + thrown))));
                long end = System.nanoTime();
                // Polling makes checkers catch up on deferred work; give it at most a fifth of the time.
                nextPoll = end + Math.max(POLL_NANOS, 4 * (end - start));
                start = end;
            }
            boolean last = closed;
            RunEvent event = queue.poll();
            if (event != null) {
                deliver(event, start);
                delivered.incrementAndGet();
            } else if (last) {
                checkers.forEach(checker -> limited(checker::finish));
                return;
            } else {
                LockSupport.parkNanos(IDLE_NANOS);
            }
        }
    }

    private void deliver(RunEvent event, long now) {
        beginStep(now);
        try {
            for (Subscriber<?> subscriber : queued.to(event)) {
                Throwable thrown = subscriber.attempt(event);
                if (thrown != null && subscriber.required()) {
                    fail("checking failed: " + thrown);
                } else if (thrown != null) {
                    queued.remove(subscriber);
                    note(subscriber + " failed and was removed: " + thrown);
                }
                Thread.interrupted(); // an interrupt is meant for one subscriber
            }
        } finally {
            endStep();
        }
    }

    private void limited(Runnable work) {
        beginStep(System.nanoTime());
        try {
            work.run();
        } finally {
            endStep();
        }
    }

    private void beginStep(long now) {
        synchronized (step) {
            inStep = true;
            stepStart = now;
        }
    }

    private void endStep() {
        synchronized (step) {
            inStep = false;
            Thread.interrupted();
        }
    }

    /** Interrupts a subscriber that holds up the run. A checker's result then becomes unknown. */
    private void interruptIfStuck() {
        synchronized (step) {
            if (inStep && System.nanoTime() - stepStart > stepLimit.toNanos()) {
                stepStart = System.nanoTime();
                thread.interrupt();
            }
        }
    }

    /** Calls a subscriber, and handles the failures that leave the JVM usable. */
    static void attempt(Runnable call, Consumer<Throwable> onFailure) {
        Throwable thrown = Subscribers.failureOf(Runnable::run, call);
        if (thrown != null) {
            onFailure.accept(thrown);
        }
    }
}
