package io.schism.tune.internal.observation;

import io.schism.tune.internal.input.LogEnvelopes.Message;
import io.schism.tune.internal.observation.LineInterpreter.Reading;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Interprets the messages of a file on all cores, and passes the readings on in their order, on the thread that adds
 * them. Holds a few batches at most. Not thread-safe.
 */
final class ParallelInterpretation {
    /** The chars in a batch, which fits a core's cache. */
    private static final int BATCH_LENGTH = 1 << 17;

    /** The memory that a message takes apart from its text, in chars. */
    private static final int MESSAGE_OVERHEAD = 100;

    private static final int MAX_PENDING = 4 * (ForkJoinPool.getCommonPoolParallelism() + 1);

    /** A task that runs once, on the first thread that has time for it. */
    private record Batch(ForkJoinTask<List<Reading>> task, AtomicBoolean claimed) {
        void run() {
            if (claimed.compareAndSet(false, true)) {
                task.quietlyInvoke();
            }
        }
    }

    private final LineInterpreter interpreter;
    private final Consumer<Reading> consumer;
    private final Deque<Batch> pending = new ArrayDeque<>();
    private List<Message> messages = new ArrayList<>();
    private int length;

    ParallelInterpretation(LineInterpreter interpreter, Consumer<Reading> consumer) {
        this.interpreter = interpreter;
        this.consumer = consumer;
    }

    void add(Message message) {
        messages.add(message);
        length += MESSAGE_OVERHEAD
                + Math.max(message.text().length(), message.line().length());
        if (length >= BATCH_LENGTH) {
            ForkJoinPool.commonPool().execute(closeBatch()::run);
            deliver(MAX_PENDING);
        }
    }

    /** Passes on the readings of all messages that were added. */
    void flush() {
        closeBatch().run();
        deliver(0);
    }

    private Batch closeBatch() {
        List<Message> full = messages;
        messages = new ArrayList<>(full.size());
        length = 0;
        Batch batch = new Batch(
                ForkJoinTask.adapt(
                        () -> full.stream().map(interpreter::interpret).toList()),
                new AtomicBoolean());
        pending.add(batch);
        return batch;
    }

    /** Passes on the batches that are done, and helps with the others until at most {@code limit} remain. */
    private void deliver(int limit) {
        while (!pending.isEmpty()
                && (pending.size() > limit || pending.getFirst().task.isDone())) {
            for (Batch batch : pending) {
                if (!pending.getFirst().task.isDone()) {
                    batch.run();
                }
            }
            pending.removeFirst().task.join().forEach(consumer);
        }
    }
}
