package io.schism.checkers.history;

import io.schism.base.spi.json.JsonLimits;
import io.schism.base.spi.json.JsonStreams;
import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.history.HistoryReader.OperationSource;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.core.JsonParser;
import shaded.schism.tools.jackson.core.JsonToken;
import shaded.schism.tools.jackson.core.ObjectReadContext;
import shaded.schism.tools.jackson.core.StreamReadFeature;
import shaded.schism.tools.jackson.core.TokenStreamLocation;
import shaded.schism.tools.jackson.core.exc.JacksonIOException;
import shaded.schism.tools.jackson.core.exc.StreamConstraintsException;
import shaded.schism.tools.jackson.core.exc.UnexpectedEndOfInputException;
import shaded.schism.tools.jackson.core.json.JsonFactory;
import shaded.schism.tools.jackson.core.json.JsonReadFeature;

/** Reads operations from JSON objects, either in sequence ({@code .jsonl}) or in one array (elle-cli). */
final class JsonSource implements OperationSource {
    static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            .streamReadConstraints(new JsonLimits())
            .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
            // Python's json module writes NaN and Infinity, although they are not valid JSON.
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .build();

    private final String name;
    private final HistoryOptions options;
    private final TailTracker in;
    private final JsonParser parser;
    private final OperationJson.Values values;
    private final OperationFields fields;
    private boolean started;
    private boolean inArray;
    private boolean inOperation;
    private boolean ended;
    private long nextIndex;
    private @Nullable String dropped;

    JsonSource(String name, InputStream in, HistoryOptions options, OperationFields fields) {
        this.name = name;
        this.options = options;
        this.values = new OperationJson.Values(new Interner(), options.keepsDoubles());
        this.in = new TailTracker(in);
        this.parser = JSON.createParser(ObjectReadContext.empty(), this.in);
        this.fields = fields;
    }

    @Override
    public Optional<String> dropped() {
        return Optional.ofNullable(dropped);
    }

    @Override
    public @Nullable Operation next() throws IOException {
        if (ended) {
            return null;
        }
        TokenStreamLocation start = parser.currentLocation();
        inOperation = false;
        long index = nextIndex;
        try {
            JsonToken token = firstToken();
            if (token == null) {
                return null;
            }
            start = parser.currentTokenLocation();
            if (token != JsonToken.START_OBJECT) {
                throw new MalformedHistoryException("expected an operation object such as {\"process\": 0, "
                        + "\"type\": \"invoke\", \"f\": \"read\"}, but found " + token.asString());
            }
            inOperation = true;
            return fields.read(parser, values, nextIndex++);
        } catch (JacksonIOException e) {
            throw e.getCause();
        } catch (StreamConstraintsException e) {
            TokenStreamLocation value = parser.currentTokenLocation();
            throw MalformedHistoryException.at(name, value.getLineNr(), value.getColumnNr(), describe(e));
        } catch (JacksonException e) {
            return malformed(start, e);
        } catch (MalformedHistoryException e) {
            throw MalformedHistoryException.at(
                    name, start.getLineNr(), start.getColumnNr(), e.getMessage() + Format.hintAt(index));
        }
    }

    private @Nullable JsonToken firstToken() {
        JsonToken token = parser.nextToken();
        if (!started) {
            started = true;
            if (token == JsonToken.START_ARRAY) {
                inArray = true;
                token = parser.nextToken();
            }
        }
        if (inArray && token == JsonToken.END_ARRAY) {
            ended = true;
            JsonToken after = parser.nextToken();
            if (after != null) {
                throw new MalformedHistoryException("unexpected content after the array of operations; remove it");
            }
            token = null;
        }
        ended = token == null;
        return token;
    }

    /**
     * Handles a parse error. Ends the input if the error is in an unterminated last line and the options tolerate such
     * a line, and throws otherwise.
     */
    private @Nullable Operation malformed(TokenStreamLocation start, JacksonException e) throws IOException {
        long lastLine = in.drain();
        boolean torn = !inArray && lastLine < in.length() && start.getByteOffset() >= lastLine;
        if (torn && options.tolerateTornEnd()) {
            ended = true;
            dropped = describeTorn(in.length() - lastLine, start.getLineNr());
            return null;
        }
        TokenStreamLocation location = e.getLocation() == null ? start : e.getLocation();
        if (!inOperation && !(e instanceof UnexpectedEndOfInputException)) {
            throw MalformedHistoryException.at(
                    name,
                    location.getLineNr(),
                    location.getColumnNr(),
                    (inArray && !ended ? describe(e) : "invalid JSON: this is not an operation")
                            + "; each operation must be one JSON object, so remove any other text"
                            + Format.hintAt(nextIndex));
        }
        if (isUndecodable(e)) {
            throw MalformedHistoryException.at(name, location.getLineNr(), location.getColumnNr(), describe(e));
        }
        String hint = torn
                ? "; the last line is incomplete, probably because its writer was killed: remove it, or pass the run directory"
                : "; each operation must be one JSON object"
                        + (location.getLineNr() > start.getLineNr()
                                ? ", and this one begins at line " + start.getLineNr()
                                : "");
        throw MalformedHistoryException.at(name, location.getLineNr(), location.getColumnNr(), describe(e) + hint);
    }

    /** Describes a partially written last line, for {@link RecordedHistory#dropped}. */
    static String describeTorn(long bytes, long line) {
        return bytes + " bytes of a partially written operation at line " + line;
    }

    /** Describes a parser's error in one line. */
    static String describe(JacksonException e) {
        String message = JsonStreams.problem(e);
        if (e instanceof StreamConstraintsException) {
            return message + MalformedHistoryException.LIMIT_HINT;
        }
        return isUndecodable(e)
                ? TextFiles.undecodable("the line", StandardCharsets.UTF_8)
                : "invalid JSON: " + message.lines().findFirst().orElse("");
    }

    /** Jackson has no type of exception for this. */
    private static boolean isUndecodable(JacksonException e) {
        return String.valueOf(e.getOriginalMessage()).startsWith("Invalid UTF-8");
    }

    /**
     * Tracks the start of a stream's last line, to distinguish a torn last line from other malformed lines. Not
     * thread-safe.
     */
    static final class TailTracker extends FilterInputStream {
        private static final int CHUNK = 1 << 16;

        private long read;
        private long lastLineStart;

        TailTracker(InputStream in) {
            super(in);
        }

        /**
         * Drains the stream and returns the byte offset of its last line, or {@link #length} if it ends with a newline.
         */
        long drain() throws IOException {
            byte[] rest = new byte[CHUNK];
            int count = read(rest, 0, rest.length);
            while (count >= 0) {
                count = read(rest, 0, rest.length);
            }
            return lastLineStart;
        }

        /** Returns the number of bytes read so far. */
        long length() {
            return read;
        }

        @Override
        public int read() throws IOException {
            int nextByte = super.read();
            if (nextByte >= 0) {
                read++;
                if (nextByte == '\n') {
                    lastLineStart = read;
                }
            }
            return nextByte;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            int count = super.read(buffer, offset, length);
            for (int i = offset + count - 1; i >= offset; i--) {
                if (buffer[i] == '\n') {
                    lastLineStart = read + (i - offset) + 1;
                    break;
                }
            }
            read += Math.max(count, 0);
            return count;
        }
    }
}
