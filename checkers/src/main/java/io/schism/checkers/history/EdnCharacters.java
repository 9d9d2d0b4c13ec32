package io.schism.checkers.history;

import io.schism.base.spi.text.InputLimit;
import java.io.IOException;
import java.io.Reader;
import java.util.Arrays;

/** A character buffer that tracks line and column and grows to hold any whole token. Not thread-safe. */
abstract class EdnCharacters {
    /** Returned by {@link EdnParser#peek} at the end of the input. */
    static final int END = -1;

    static final String BRACKETS = "()[]{}";

    final String name;
    private final Reader reader;
    final Interner interner;
    char[] buffer;
    int position;
    int limit;

    long line = 1;
    /** The offset of the buffer's first character in the input. */
    long bufferOffset;
    /** The offset of the current line's first character in the input. */
    long lineStart;

    /** The location at which the current operation begins; 0 before the first operation. */
    private long operationLine;

    private long operationColumn;

    EdnCharacters(String name, Reader reader, Interner interner, char[] buffer) {
        this.name = name;
        this.reader = reader;
        this.interner = interner;
        this.buffer = buffer;
    }

    long line() {
        return line;
    }

    /** Returns the 1-based column of the next character. */
    long column() {
        return bufferOffset + position - lineStart + 1;
    }

    /** Consumes the character that {@link EdnParser#peek} returned. */
    void consume() {
        position++;
    }

    /** Returns the remaining text verbatim. */
    String rest() throws IOException {
        StringBuilder rest = new StringBuilder();
        while (position < limit || fill(position)) {
            rest.append(buffer, position, limit - position);
            position = limit;
        }
        return rest.toString().strip();
    }

    /** Marks the start of an operation, for use in error messages. */
    void beginOperation() {
        operationLine = line;
        operationColumn = column();
    }

    MalformedHistoryException syntaxError(String problem) {
        return error("invalid EDN: " + problem);
    }

    MalformedHistoryException beyond(InputLimit inputLimit, String what) {
        return error(inputLimit.exceededBy(what) + MalformedHistoryException.LIMIT_HINT);
    }

    /** Returns the length of a string or a symbol, or of its start, and throws if that exceeds the limit. */
    int boundedLength(int length) {
        if (length > InputLimit.STRING_LENGTH.value()) {
            throw beyond(InputLimit.STRING_LENGTH, "a value");
        }
        return length;
    }

    private MalformedHistoryException error(String message) {
        String start = "; the malformed operation begins at line " + operationLine + ", column " + operationColumn;
        return MalformedHistoryException.at(name, line, column(), operationLine == 0 ? message : message + start);
    }

    String token() throws IOException {
        int length = scan();
        position += length;
        return interner.string(buffer, position - length, length);
    }

    /** Returns the length of the token at the current position, after loading all of it into the buffer. */
    int scan() throws IOException {
        int end = position;
        while (true) {
            if (end == limit) {
                int length = boundedLength(end - position);
                if (!fill(position)) {
                    return length;
                }
                end = position + length;
            }
            if (isDelimiter(buffer[end])) {
                return boundedLength(end - position);
            }
            end++;
        }
    }

    static boolean isDelimiter(char next) {
        return next <= ' '
                || next == ','
                || next == '"'
                || next == ';'
                || BRACKETS.indexOf(next) >= 0
                || (next > 127 && Character.isWhitespace(next));
    }

    static boolean isDigit(char next) {
        return next >= '0' && next <= '9';
    }

    char next(String context) throws IOException {
        if (position == limit && !fill(position)) {
            throw syntaxError("unexpected end of input inside " + context);
        }
        char next = buffer[position++];
        if (next == '\n') {
            newLine();
        }
        return next;
    }

    int lookAhead(int offset) throws IOException {
        return position + offset < limit || (fill(position) && position + offset < limit)
                ? buffer[position + offset]
                : END;
    }

    void skipLine() throws IOException {
        while (position < limit || fill(position)) {
            if (buffer[position] == '\n' || buffer[position] == '\r') {
                return;
            }
            position++;
        }
    }

    void newLine() {
        line++;
        lineStart = bufferOffset + position;
    }

    /**
     * Refills the buffer, moving the characters from the given offset onward to its start and resetting the position.
     * Returns false at the end of the input.
     */
    boolean fill(int from) throws IOException {
        int retainedLength = limit - from;
        if (retainedLength == buffer.length) {
            buffer = Arrays.copyOf(
                    buffer,
                    Math.min(retainedLength * 2, Math.max(retainedLength, InputLimit.STRING_LENGTH.value()) + 1));
        } else {
            System.arraycopy(buffer, from, buffer, 0, retainedLength);
        }
        bufferOffset += from;
        position = 0;
        limit = retainedLength;
        int count = reader.read(buffer, retainedLength, buffer.length - retainedLength);
        limit += Math.max(count, 0);
        return count > 0;
    }
}
