package io.schism.api.spi.event;

import java.util.function.Consumer;

/**
 * The events of one run, on one clock. Sources and subscribers do not know each other. A subscriber receives the events
 * of its type and of all subtypes. Thread-safe.
 */
public interface EventStream {
    /** Returns the nanoseconds since the history started, or 0 while the cluster is starting. Never decreases. */
    long nanos();

    /** Queues an event and calls its direct subscribers. Their exceptions do not reach the caller. */
    void publish(RunEvent event);

    /** Adds one sentence to the notes of the verdict. */
    default void note(String message) {
        publish(new RunEvent.Noted(nanos(), message));
    }

    /**
     * Adds a subscriber that does not affect the verdict. If it throws, it is removed and a note says so.
     *
     * <p>Such subscribers and all checkers share one thread, and see events in the order of publication, so a cause
     * precedes its effects even if their times do not show it. A slow one slows the load down, but delays no source. A
     * call that exceeds {@code --check-budget} is interrupted.
     */
    <E extends RunEvent> Subscription subscribe(Class<E> type, Consumer<? super E> subscriber);

    /**
     * Adds a subscriber that runs on the source's thread before {@link #publish} returns, however far behind the
     * checkers are. It must be thread-safe, and holds up the source for as long as it runs: for operations, that is
     * every client. If it throws, the run cannot be valid.
     */
    <E extends RunEvent> Subscription subscribeDirect(Class<E> type, Consumer<? super E> subscriber);

    /**
     * Adds a subscriber whose result is part of the verdict. It is called like those of {@link #subscribe}. If it
     * throws, it gets no more events, and its result is the violation that it has found so far, or else unknown.
     */
    <E extends RunEvent> void addChecker(Class<E> type, EventChecker<? super E> checker);

    /** A subscription, which lasts for the whole run unless it is closed. */
    interface Subscription extends AutoCloseable {
        /** Removes the subscriber, which may still receive an event that is being delivered. Idempotent. */
        @Override
        void close();
    }
}
