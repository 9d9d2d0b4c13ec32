package io.schism.maelstrom.internal.bus;

import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.thread.DaemonThread;
import java.io.IOException;
import java.util.concurrent.DelayQueue;
import java.util.concurrent.Delayed;
import java.util.concurrent.TimeUnit;

/**
 * A delay queue that delivers messages to one recipient on a dedicated thread. Messages with the same delivery time are
 * delivered in the order they were sent. Thread-safe.
 */
public final class Mailbox implements MessageBus.Recipient, AutoCloseable {
    /** The memory that a waiting message takes besides its body. */
    private static final int MESSAGE_OVERHEAD = 256;

    private final DelayQueue<ScheduledMessage> queue = new DelayQueue<>();
    private final Handler handler;
    private final Thread thread;
    private long backlog;
    private boolean ended;

    /** Consumes delivered messages. Called only from the delivery thread. */
    public interface Handler {
        /**
         * Handles a message.
         *
         * @throws IOException if the recipient is gone; this stops delivery
         */
        void handle(Envelope message) throws IOException;

        /** Called when all due messages have been handled, before the delivery thread waits for the next one. */
        default void onIdle() throws IOException {}
    }

    /** Starts the delivery thread, which runs until the mailbox is closed or the handler throws. */
    public Mailbox(String name, Handler handler) {
        this.handler = handler;
        this.thread = DaemonThread.of("schism-mail-" + name, this::deliver);
        thread.start();
    }

    /** Schedules a message for delivery at {@code due}, a {@link System#nanoTime()} value. */
    @Override
    public synchronized void receive(Envelope message, long due) {
        if (!ended) {
            backlog += size(message);
            queue.put(new ScheduledMessage(message, due));
        }
    }

    @Override
    public synchronized boolean isFull() {
        return !ended && backlog > InputLimit.MESSAGE_BACKLOG.value();
    }

    private synchronized void taken(Envelope message) {
        backlog -= size(message);
    }

    private synchronized void end() {
        ended = true;
        queue.clear();
    }

    /** Returns the memory that a waiting message takes. */
    static int size(Envelope message) {
        return message.body().length() + MESSAGE_OVERHEAD;
    }

    private void deliver() {
        try {
            while (true) {
                ScheduledMessage scheduled = queue.poll();
                if (scheduled == null) {
                    handler.onIdle();
                    scheduled = queue.take();
                }
                taken(scheduled.message());
                handler.handle(scheduled.message());
            }
        } catch (IOException | InterruptedException gone) {
            end();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    private record ScheduledMessage(Envelope message, long due) implements Delayed {
        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(due - System.nanoTime(), TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            ScheduledMessage scheduled = (ScheduledMessage) other;
            int byTime = Long.signum(due - scheduled.due);
            return byTime != 0
                    ? byTime
                    : Long.compare(message.id(), scheduled.message().id());
        }
    }
}
