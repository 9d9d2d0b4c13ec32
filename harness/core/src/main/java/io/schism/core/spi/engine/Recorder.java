package io.schism.core.spi.engine;

import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Records the history, assigning each operation its index and time. A short history also stays in memory. Once it is
 * split into {@link Segments}, operations are forgotten as soon as they are written. Thread-safe.
 *
 * <p>A writer thread hands operations to the operating system within 50 ms, so killing this process loses at most the
 * last 100 ms. Recording blocks if the disk is too slow. If the disk fails, the history continues in memory and
 * {@link #problem} reports the error.
 */
public final class Recorder implements HistoryArchive, AutoCloseable {
    /** The maximum number of unwritten operations. Writing this many takes well below 100 ms. */
    private static final int BACKLOG_LIMIT = 32_768;
    /** The number of unwritten operations that triggers an immediate write. */
    private static final int BATCH = 4_096;
    /** The maximum wait for a full batch, in milliseconds. */
    private static final long LINGER_MILLIS = 20;
    /** The timeout for the final flush, in milliseconds. */
    private static final long CLOSE_MILLIS = 10_000;

    private final Clock clock;
    private final OperationFile file;
    private final IntFunction<String> nodeOf;
    private final Thread writer;
    private final Object lock = new Object();

    private final @Nullable Segments segments;
    private final Consumer<Operation> listener;
    /** The operations from index {@link #forgotten} onwards. */
    private List<Operation> operations = new ArrayList<>();

    private long forgotten;
    private long written;
    private boolean closed;
    private boolean writerFailed;
    private final CompletableFuture<String> writeFailure = new CompletableFuture<>();
    private @Nullable String problem;

    private Recorder(
            Clock clock,
            OperationFile file,
            IntFunction<String> nodeOf,
            @Nullable Segments segments,
            Consumer<Operation> listener) {
        this.nodeOf = nodeOf;
        this.clock = clock;
        this.file = file;
        this.segments = segments;
        this.listener = listener;
        this.writer = DaemonThread.of("schism-recorder", this::write);
    }

    /**
     * Creates a history file whose operations name their node.
     *
     * @param nodeOf returns the node that a process is connected to, or an empty string if that is unknown
     * @param segments splits the history when it gets long, or null to keep one file
     * @param listener receives each operation in order, while recording is locked; must not block
     * @throws IOException if the file cannot be created
     */
    public static Recorder open(
            Path path,
            Clock clock,
            IntFunction<String> nodeOf,
            @Nullable Segments segments,
            Consumer<Operation> listener)
            throws IOException {
        Recorder recorder = new Recorder(clock, OperationFile.create(path), nodeOf, segments, listener);
        recorder.writer.start();
        return recorder;
    }

    /** Returns the clock that timestamps the operations. */
    Clock clock() {
        return clock;
    }

    /**
     * Records one operation now.
     *
     * @return the operation with its index and time
     * @throws IllegalStateException after {@link #close}
     */
    public Operation record(
            int process,
            Operation.Type type,
            String f,
            @Nullable Object key,
            @Nullable Object value,
            @Nullable Object error) {
        return record(process, type, f, key, value, error, null);
    }

    /** Records a completion with the kind of its error. */
    Operation record(
            int process,
            Operation.Type type,
            String f,
            @Nullable Object key,
            @Nullable Object value,
            @Nullable Object error,
            @Nullable ErrorKind errorKind) {
        // Reports shorten an error, which could cut a secret in two.
        Object masked = error instanceof String text ? Secrets.blankProse(Secrets.mask(text)) : error;
        synchronized (lock) {
            if (unwritten() >= BACKLOG_LIMIT) {
                awaitCapacity();
            }
            if (closed) {
                throw new IllegalStateException("the history is closed; cannot record " + f);
            }
            String node = nodeOf.apply(process);
            Operation operation = new Operation(
                    size(),
                    clock.nanos(),
                    process,
                    type,
                    f,
                    key,
                    value,
                    masked,
                    node.isEmpty() ? null : node,
                    errorKind);
            operations.add(operation);
            listener.accept(operation);
            long waiting = unwritten();
            if (waiting == 1 || waiting == BATCH) {
                lock.notifyAll();
            }
            return operation;
        }
    }

    /** Records a nemesis event. If {@code f} is a fault, {@code value} holds its ID, phase, name and targets. */
    public Operation recordNemesis(String f, @Nullable Object value) {
        return record(Operation.NEMESIS, Operation.Type.INFO, f, null, value, null);
    }

    /** Returns the number of operations recorded so far. */
    public long size() {
        synchronized (lock) {
            return forgotten + operations.size();
        }
    }

    private long unwritten() {
        return forgotten + operations.size() - written;
    }

    /** Returns whether the whole history is in memory. */
    public boolean inMemory() {
        synchronized (lock) {
            return forgotten == 0;
        }
    }

    /** Returns the history recorded so far. Unless it is {@linkplain #inMemory in memory}, it may not fit there. */
    public History history() {
        List<Operation> all = new ArrayList<>();
        read(0, Long.MAX_VALUE, all::add);
        return History.of(all);
    }

    @Override
    public void read(long from, long to, Consumer<Operation> consumer) {
        long onDisk;
        List<Operation> recent;
        synchronized (lock) {
            onDisk = forgotten;
            int end = (int) Math.max(0, Math.min(to - forgotten, operations.size()));
            recent = List.copyOf(operations.subList((int) Math.max(0, Math.min(from - forgotten, end)), end));
        }
        if (segments != null && from < onDisk) {
            segments.files().read(Math.max(0, from), Math.min(to, onDisk), consumer);
        }
        recent.forEach(consumer);
    }

    @Override
    public boolean deleted(long index) {
        return segments != null && segments.deleted(index);
    }

    /** Returns the error in writing the file, if any. Operations that could not be written stay in memory. */
    public Optional<String> problem() {
        synchronized (lock) {
            return Optional.ofNullable(problem).or(() -> segments == null ? Optional.empty() : segments.problem());
        }
    }

    /** Calls a listener, on any thread, as soon as the file can no longer be written. */
    public void onWriteFailure(Consumer<String> listener) {
        var _ = writeFailure.thenAccept(listener);
    }

    /** Returns why the file lacks the end of the history, if writing it has failed. */
    public Optional<String> writeFailure() {
        return Optional.ofNullable(writeFailure.getNow(null));
    }

    /** Flushes the remaining operations and stops the writer. Idempotent. */
    @Override
    public void close() {
        synchronized (lock) {
            closed = true;
            lock.notifyAll();
        }
        try {
            writer.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (segments != null) {
            segments.close();
        }
        synchronized (lock) {
            if (writer.isAlive() && problem == null) {
                problem = "writing the history timed out after " + CLOSE_MILLIS / 1_000
                        + " s; the file is missing the last " + Formats.count(unwritten(), "operation");
            }
        }
    }

    private void write() {
        try (file) {
            boolean split = false;
            List<Operation> batch = nextBatch();
            while (!batch.isEmpty()) {
                // Roll before appending, so that the newest segment is never empty for long.
                split |= segments != null
                        && file.rollIfFull(segments, batch.get(0).index());
                file.append(batch);
                synchronized (lock) {
                    written += batch.size();
                    if (split) {
                        operations =
                                new ArrayList<>(operations.subList((int) (written - forgotten), operations.size()));
                        forgotten = written;
                    }
                    problem = problem == null ? file.problem() : problem;
                    lock.notifyAll();
                }
                batch = nextBatch();
            }
        } catch (IOException | InterruptedException | OutOfMemoryError e) {
            String message;
            synchronized (lock) {
                writerFailed = true;
                message = "the history could not be written: " + e.getMessage()
                        + "; the file is incomplete from operation " + written + " onwards";
                problem = message;
                lock.notifyAll();
            }
            writeFailure.complete(message);
        }
    }

    /**
     * Waits for the next batch of unwritten operations. Returns an empty list once the recorder is closed and all are
     * written.
     */
    private List<Operation> nextBatch() throws InterruptedException {
        synchronized (lock) {
            while (unwritten() == 0 && !closed) {
                lock.wait();
            }
            long remainingMillis = LINGER_MILLIS;
            Deadline end = Deadline.after(Duration.ofMillis(LINGER_MILLIS));
            while (unwritten() < BATCH && !closed && remainingMillis > 0) {
                lock.wait(remainingMillis);
                remainingMillis = end.remaining().toMillis();
            }
            return new ArrayList<>(operations.subList((int) (written - forgotten), operations.size()));
        }
    }

    /**
     * Waits until the backlog of unwritten operations has room. Ignores interrupts, because an operation that happened
     * must be recorded; restores the interrupt flag afterwards.
     */
    private void awaitCapacity() {
        boolean interrupted = false;
        while (unwritten() >= BACKLOG_LIMIT && !writerFailed && !closed) {
            try {
                lock.wait();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
