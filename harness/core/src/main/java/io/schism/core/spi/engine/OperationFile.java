package io.schism.core.spi.engine;

import io.schism.base.spi.json.JsonStreams;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.OperationWriter;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.core.JsonGenerator;

/**
 * Writes the history to disk. Each batch has reached the operating system when {@link #append} returns. Not
 * thread-safe.
 */
final class OperationFile implements Closeable {

    private OutputStream file;
    private long bytes;
    private final Bytes lines = new Bytes();
    private @Nullable JsonGenerator generator;
    private @Nullable String problem;

    private OperationFile(OutputStream file) {
        this.file = file;
    }

    static OperationFile create(Path path) throws IOException {
        return new OperationFile(Files.newOutputStream(path));
    }

    /** Returns a message about the last operation that could not be serialized, or null. */
    @Nullable String problem() {
        return problem;
    }

    void append(List<Operation> operations) throws IOException {
        lines.reset();
        for (Operation operation : operations) {
            line(operation);
        }
        file.write(lines.array(), 0, lines.size());
        bytes += lines.size();
    }

    /** Continues in a new segment if the current one is full, and returns whether it did. */
    boolean rollIfFull(Segments segments, long nextIndex) throws IOException {
        if (!segments.isFull(bytes)) {
            return false;
        }
        file.close();
        file = segments.roll(nextIndex);
        bytes = 0;
        return true;
    }

    private void line(Operation operation) {
        if (generator == null) {
            generator = JsonStreams.generator(lines);
        }
        int start = lines.size();
        try {
            OperationWriter.write(generator, operation);
            generator.flush();
        } catch (IllegalArgumentException e) {
            // The value cannot be serialized. Write the operation without it, so that no operation is missing from the
            // file.
            problem =
                    "operation " + operation.index() + " (" + operation.f() + ") cannot be written: " + e.getMessage();
            generator = JsonStreams.generator(lines);
            lines.truncate(start);
            OperationWriter.write(
                    generator,
                    new Operation(
                            operation.index(),
                            operation.time(),
                            operation.process(),
                            operation.type(),
                            operation.f(),
                            null,
                            null,
                            problem,
                            operation.node(),
                            operation.declaredErrorKind()));
            generator.flush();
        }
        lines.write('\n');
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    /** A buffer that exposes its array to avoid a copy. */
    private static final class Bytes extends ByteArrayOutputStream {
        Bytes() {
            super(1 << 16);
        }

        byte[] array() {
            return buf;
        }

        void truncate(int size) {
            count = size;
        }
    }
}
