package io.schism.checkers.history;

import java.io.IOException;
import java.io.Reader;
import java.util.Arrays;

/** The characters of a text, with their places, in a buffer that holds any word as a whole. For one thread. */
abstract class EdnCharacters {
    /** Answer of {@link EdnParser#peek} after the last character. */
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
    /** Characters before the buffer. */
    long before;
    /** Characters before the current line. */
    long lineStart;

    /** Where the current operation begins; 0 before the first. */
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

    /** Of the next character, from 1. */
    long column() {
        return before + position - lineStart + 1;
    }

    /** Takes the character that {@link EdnParser#peek} showed. */
    void take() {
        position++;
    }

    /** The rest of the text as it stands. */
    String rest() throws IOException {
        StringBuilder rest = new StringBuilder();
        while (position < limit || fill(position)) {
            rest.append(buffer, position, limit - position);
            position = limit;
        }
        return rest.toString().strip();
    }

    /** Takes note that an operation begins here, for errors in it. */
    void beginOperation() {
        operationLine = line;
        operationColumn = column();
    }

    MalformedHistoryException broken(String why) {
        return MalformedHistoryException.at(
                name,
                line,
                column(),
                "not EDN: " + why
                        + (operationLine == 0
                                ? ""
                                : "; the operation that cannot be read begins in line " + operationLine + ", column "
                                        + operationColumn));
    }

    String token() throws IOException {
        int length = scan();
        position += length;
        return interner.string(buffer, position - length, length);
    }

    /** How many characters the word has that begins at the position; all of them are in the buffer then. */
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
            throw broken("the text ends inside " + inside);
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

    /** Reads on, and keeps what the buffer has from this place on, which becomes its beginning and the position; false at the end of the text. */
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
