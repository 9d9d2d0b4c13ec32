package io.schism.checkers.history;

import io.schism.base.spi.text.InputLimit;
import java.io.BufferedReader;
import java.io.FilterReader;
import java.io.IOException;
import java.io.Reader;
import org.jspecify.annotations.Nullable;

/** Reads numbered lines of bounded length. Not thread-safe. */
final class Lines {
    private final String name;
    private final BufferedReader in;
    private long number;

    /** The number of characters buffered since the last line was returned. */
    private long pending;

    Lines(String name, Reader source) {
        this.name = name;
        Reader bounded = new FilterReader(source) {
            @Override
            public int read(char[] buffer, int offset, int length) throws IOException {
                requireWithinLimit(pending);
                int count = super.read(buffer, offset, length);
                pending += count;
                return count;
            }
        };
        this.in = new BufferedReader(bounded, 1 << 16);
    }

    /**
     * Returns the next line, or null after the last.
     *
     * @throws MalformedHistoryException if the line is too long
     */
    @Nullable String next() throws IOException {
        String line = in.readLine();
        pending = 0;
        if (line == null) {
            return null;
        }
        requireWithinLimit(line.length());
        number++;
        return line;
    }

    private void requireWithinLimit(long length) {
        if (length > InputLimit.LINE_LENGTH.value()) {
            throw MalformedHistoryException.at(
                    name,
                    number + 1,
                    1,
                    InputLimit.LINE_LENGTH.exceededBy("the line") + MalformedHistoryException.LIMIT_HINT);
        }
    }

    /** Returns the 1-based number of the last line read. */
    long number() {
        return number;
    }
}
