package io.schism.checkers.history;

import java.io.IOException;
import java.io.Reader;
import java.util.Arrays;

/** A character buffer that tracks line and column and grows to hold any whole token. Not thread-safe. */
abstract class EdnCharacters {
    /** Returned by {@link EdnParser#peek} at the end of the input. */
    static final int END = -1;

    static final int LONGEST = 1 << 26;
    static final String TOO_LONG = "longer than 67 million characters; is this a history?";
    static final String BRACKETS = "()[]{}";

    final String name;
    private final Reader reader;
    final Interner interner;
    char[] buffer;
    int position;
    int limit;

    long line = 1;
    /** The number of characters that precede the buffer. */
    long before;
    /** The number of characters that precede the current line. */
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
        return before + position - lineStart + 1;
    }

    /** Consumes the character that {@link EdnParser#peek} returned. */
    void take() {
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

    MalformedHistoryException broken(String why) {
        return MalformedHistoryException.at(
                name,
                line,
                column(),
                "invalid EDN: " + why
                        + (operationLine == 0
                                ? ""
                                : "; the malformed operation begins at line " + operationLine + ", column "
                                        + operationColumn));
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
                int length = end - position;
                if (length >= LONGEST) {
                    throw broken("a value is " + TOO_LONG);
                }
                if (!fill(position)) {
                    return length;
                }
                end = position + length;
            }
            if (ends(buffer[end])) {
                return end - position;
            }
            end++;
        }
    }

    static boolean ends(char next) {
        return next <= ' '
                || next == ','
                || next == '"'
                || next == ';'
                || BRACKETS.indexOf(next) >= 0
                || (next > 127 && Character.isWhitespace(next));
    }

    static boolean digit(char next) {
        return next >= '0' && next <= '9';
    }

    char next(String inside) throws IOException {
        if (position == limit && !fill(position)) {
            throw broken("unexpected end of input inside " + inside);
        }
        char next = buffer[position++];
        if (next == '\n') {
            newLine();
        }
        return next;
    }

    int ahead(int places) throws IOException {
        return position + places < limit || (fill(position) && position + places < limit)
                ? buffer[position + places]
                : END;
    }

    void skipLine() throws IOException {
        while (position < limit || fill(position)) {
            if (buffer[position++] == '\n') {
                newLine();
                return;
            }
        }
    }

    void newLine() {
        line++;
        lineStart = before + position;
    }

    /**
     * Refills the buffer, moving the characters from the given offset onward to its start and resetting the position.
     * Returns false at the end of the input.
     */
    boolean fill(int from) throws IOException {
        int kept = limit - from;
        if (kept == buffer.length) {
            buffer = Arrays.copyOf(buffer, kept * 2);
        } else {
            System.arraycopy(buffer, from, buffer, 0, kept);
        }
        before += from;
        position = 0;
        limit = kept;
        int count = reader.read(buffer, kept, buffer.length - kept);
        limit += Math.max(count, 0);
        return count > 0;
    }
}
