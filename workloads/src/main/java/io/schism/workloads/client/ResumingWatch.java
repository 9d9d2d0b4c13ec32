package io.schism.workloads.client;

import io.schism.workloads.client.Watches.Batch;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A watch that spans several operations. After a disconnect it resumes at the revision after the highest one seen,
 * never at revision 0 ("from now on"), which would skip events. Not thread-safe, except for {@link #close}.
 */
public final class ResumingWatch implements AutoCloseable {
    private static final Duration IDLE_TIMEOUT = Duration.ofMillis(300);
    private static final int MAX_BATCHES = 50;
    private static final int MAX_IDLE_POLLS = 4;
    /**
     * The time limit of one {@link #follow} or {@link #catchUp} call. It is below the harness's operation timeout,
     * because the events of an operation that times out are not recorded.
     */
    private static final Duration OPERATION_TIME_LIMIT = Duration.ofMillis(1_500);

    private final Watches watches;
    private final String prefix;
    private final boolean withPrevious;
    private volatile Watches.@Nullable Watch stream;
    private long next;

    /**
     * Creates a watch that has no start revision yet.
     *
     * @param prefix the key prefix to watch
     * @param withPrevious whether events include prev_kv
     */
    public ResumingWatch(Watches watches, String prefix, boolean withPrevious) {
        this.watches = watches;
        this.prefix = prefix;
        this.withPrevious = withPrevious;
    }

    /** Returns whether the watch has a revision to resume from. */
    public boolean started() {
        return next > 0;
    }

    /** Returns the next expected revision, or 0 if the watch has not started. */
    public long next() {
        return next;
    }

    /** Closes the stream, so that the next call starts at the given revision. */
    public void startAt(long revision) {
        close();
        next = revision;
    }

    /** Closes the stream and clears the start revision. */
    public void reset() {
        startAt(0);
    }

    /**
     * Passes responses to the consumer until the stream goes idle, up to 50 responses or 1.5 s.
     *
     * @throws StoreException if the stream has ended; earlier responses have been passed on
     */
    public void follow(Consumer<Batch> consumer) {
        long deadline = System.nanoTime() + OPERATION_TIME_LIMIT.toNanos();
        Watches.Watch open = open();
        try {
            for (int batches = 0; batches < MAX_BATCHES && System.nanoTime() < deadline; batches++) {
                Optional<Batch> batch = open.next(IDLE_TIMEOUT);
                if (batch.isEmpty()) {
                    return;
                }
                deliver(batch.get(), consumer);
            }
        } catch (StoreException e) {
            close();
            throw e;
        }
    }

    /**
     * Passes responses to the consumer until the watch reaches the revision, the stream stays idle despite progress
     * requests, or 1.5 s have passed.
     *
     * @return whether the watch reached the revision
     * @throws StoreException if the stream has ended; earlier responses have been passed on
     */
    public boolean catchUp(long revision, Consumer<Batch> consumer) {
        if (next > revision) {
            return true;
        }
        long deadline = System.nanoTime() + OPERATION_TIME_LIMIT.toNanos();
        Watches.Watch open = open();
        try {
            int idlePolls = 0;
            // Poll at least once, even if opening the stream used up the time.
            do {
                Optional<Batch> batch = open.next(IDLE_TIMEOUT);
                if (batch.isPresent()) {
                    idlePolls = 0;
                    deliver(batch.get(), consumer);
                } else {
                    idlePolls++;
                    // The watch may already be up to date, if the remaining revisions changed only other keys.
                    open.requestProgress();
                }
            } while (next <= revision && idlePolls < MAX_IDLE_POLLS && System.nanoTime() < deadline);
        } catch (StoreException e) {
            close();
            throw e;
        }
        return next > revision;
    }

    private Watches.Watch open() {
        Watches.Watch open = stream;
        if (open == null) {
            open = watches.watch(prefix, next, withPrevious);
            stream = open;
        }
        return open;
    }

    private void deliver(Batch batch, Consumer<Batch> consumer) {
        if (batch.progress()) {
            next = Math.max(next, batch.revision() + 1);
        }
        batch.events().forEach(event -> next = Math.max(next, event.revision() + 1));
        consumer.accept(batch);
    }

    @Override
    public void close() {
        Watches.Watch open = stream;
        stream = null;
        if (open != null) {
            open.close();
        }
    }
}
