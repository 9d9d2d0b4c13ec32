package io.schism.core.spi.protocol;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.Gap;
import io.schism.checkers.spi.raft.RaftTraceWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** Stores the beginning of a trace, because only a trace without gaps can be checked again. Not thread-safe. */
final class StoredTrace implements Consumer<RaftEvent>, AutoCloseable {
    private final Path file;
    private final long limit;
    private final Consumer<String> notes;
    private @Nullable Output output;

    private record Output(FastGzip gzip, RaftTraceWriter writer) {}

    private static final class FastGzip extends GZIPOutputStream {
        private long uncompressed;

        FastGzip(OutputStream out) throws IOException {
            super(out, 1 << 16);
            def.setLevel(Deflater.BEST_SPEED);
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
            uncompressed += length;
            super.write(bytes, offset, length);
        }
    }

    /** Creates the file, for about {@code limit} bytes before compression. An I/O error ends it with a note. */
    StoredTrace(Path file, long limit, Consumer<String> notes) {
        this.file = file;
        this.limit = limit;
        this.notes = notes;
        try {
            FastGzip gzip = new FastGzip(Files.newOutputStream(file));
            output = new Output(gzip, new RaftTraceWriter(gzip));
        } catch (IOException e) {
            note(e);
        }
    }

    @Override
    public void accept(RaftEvent event) {
        if (output == null) {
            return;
        }
        try {
            if (output.gzip().uncompressed < limit) {
                output.writer().write(event);
                return;
            }
            output.writer().write(new Gap(event.time(), "the stored trace reached its size limit"));
        } catch (IOException e) {
            note(e);
        }
        close();
    }

    @Override
    public void close() {
        try {
            if (output != null) {
                output.writer().close();
            }
        } catch (IOException e) {
            note(e);
        }
        output = null;
    }

    private void note(IOException failure) {
        notes.accept(file.getFileName() + " is incomplete: " + failure.getMessage());
    }
}
