package io.schism.maelstrom.internal.bus;

import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.LineSplitter;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import shaded.schism.tools.jackson.core.JacksonException;

/** Splits a node's standard output into messages. One thread reads; any may call {@link #unterminatedMessage}. */
final class NodeOutput {
    private final LineSplitter lines;
    private long lastOutputNanos;

    /** Creates a reader that drops a line beyond {@link InputLimit#MESSAGE_LENGTH}, and passes on its start. */
    NodeOutput(Consumer<String> tooLong) {
        lines = new LineSplitter(InputLimit.MESSAGE_LENGTH, tooLong::accept);
    }

    /** Passes on every complete, non-blank line. Ignores a final partial line, which a killed node may leave behind. */
    void read(Reader output, Consumer<String> consumer) throws IOException {
        for (String piece = LineSplitter.nextPiece(output); piece != null; piece = LineSplitter.nextPiece(output)) {
            add(piece).forEach(consumer);
        }
    }

    private synchronized List<String> add(String piece) throws IOException {
        List<String> complete = new ArrayList<>();
        lines.append(piece, (line, number, end) -> complete.add(line));
        lastOutputNanos = System.nanoTime();
        complete.removeIf(String::isBlank);
        return complete;
    }

    /** Returns the buffered text if it is a complete message that has lacked its newline for at least {@code nanos}. */
    synchronized Optional<String> unterminatedMessage(long nanos) {
        if (System.nanoTime() - lastOutputNanos < nanos) {
            return Optional.empty();
        }
        String line = lines.unfinished();
        try {
            return line.isEmpty() || Envelope.parse(line).body() == null ? Optional.empty() : Optional.of(line);
        } catch (JacksonException half) {
            return Optional.empty();
        }
    }
}
