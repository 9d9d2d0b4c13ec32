package io.schism.core.spi.protocol;

import io.schism.base.spi.file.Owned;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.Gap;
import io.schism.checkers.spi.raft.RaftTraceWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** Stores the beginning of a trace, because only a trace without gaps can be checked again. Not thread-safe. */
final class StoredTrace implements Consumer<RaftEvent>, AutoCloseable {
    private final Path file;
    private final AtomicLong budget;
    private final Consumer<String> notes;
    private @Nullable RaftTraceWriter writer;
    private Optional<Owned> written = Optional.empty();
    private boolean closed;

    private final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream out) throws IOException {
            super(out, 1 << 16);
            def.setLevel(Deflater.BEST_SPEED);
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
            budget.addAndGet(-length);
            super.write(bytes, offset, length);
        }
    }

    /**
     * Prepares a file, which the first event creates. An I/O error ends it with a note.
     *
     * @param budget about how many more bytes may be written before compression; several traces can share it
     */
    StoredTrace(Path file, AtomicLong budget, Consumer<String> notes) {
        this.file = file;
        this.budget = budget;
        this.notes = notes;
    }

    Path file() {
        return file;
    }

    @Override
    public void accept(RaftEvent event) {
        if (closed) {
            return;
        }
        try {
            if (writer == null) {
                written = Optional.of(Owned.reserve(file));
                writer = new RaftTraceWriter(new FastGzip(Files.newOutputStream(file)));
            }
            if (budget.get() > 0) {
                writer.write(event);
                return;
            }
            writer.write(new Gap(event.time(), "the stored trace reached its size limit"));
        } catch (IOException e) {
            note(e);
        }
        close();
    }

    @Override
    public void close() {
        try {
            if (writer != null) {
                writer.close();
            }
        } catch (IOException e) {
            note(e);
        }
        writer = null;
        closed = true;
    }

    /** Closes and deletes the file. */
    void delete() {
        close();
        try {
            if (written.isPresent()) {
                written.get().delete();
            }
        } catch (IOException e) {
            note(e);
        }
    }

    private void note(IOException failure) {
        notes.accept(file.getFileName() + " is incomplete: " + failure.getMessage());
    }
}
