package io.schism.maelstrom.internal.bus;

import io.schism.base.spi.json.JsonStreams;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.core.JsonParser;
import shaded.schism.tools.jackson.core.JsonToken;
import shaded.schism.tools.jackson.core.exc.StreamReadException;
import shaded.schism.tools.jackson.core.io.JsonStringEncoder;

/**
 * A message in flight.
 *
 * @param id sequence number of the message in this run, starting at 1
 * @param origin the actual sender; differs from {@code src} when a node forwards a request under the client's name
 * @param src the sender that the message declares
 * @param dest the recipient
 * @param body the JSON body, exactly as it was sent
 * @param sent the send time, from {@link System#nanoTime()}
 */
public record Envelope(long id, String origin, String src, String dest, String body, long sent) {

    /** Returns the JSON line to write to the recipient's standard input, without the newline. */
    public String line() {
        return "{\"id\":" + id + ",\"src\":" + quoted(src) + ",\"dest\":" + quoted(dest) + ",\"body\":" + body + "}";
    }

    /** Formats a name as a JSON string, with a fast path for names that need no escaping. */
    static String quoted(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c < '-' || c > 'z' || c == '\\') {
                return escapeAndQuote(name);
            }
        }
        return "\"" + name + "\"";
    }

    private static String escapeAndQuote(String name) {
        return "\"" + new String(JsonStringEncoder.getInstance().quoteAsCharArray(name)) + "\"";
    }

    /**
     * The fields of a message that a node wrote.
     *
     * @param src the declared sender, or null
     * @param dest the recipient, or null
     * @param body the body, or null if it is missing or not an object
     * @param unknownKey a top-level key that the protocol does not define, or null
     */
    record ParsedLine(
            @Nullable String src,
            @Nullable String dest,
            @Nullable String body,
            @Nullable String unknownKey) {}

    /**
     * Parses a line of node output. The body is validated but not deserialized, since most messages are only forwarded.
     *
     * @throws JacksonException if the line is not exactly one JSON object
     */
    static ParsedLine parse(String line) {
        try (JsonParser parser = JsonStreams.parser(line)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new StreamReadException(parser, "not a JSON object");
            }
            String src = null;
            String dest = null;
            String body = null;
            String unknownKey = null;
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = parser.currentName();
                JsonToken value = parser.nextToken();
                int begin = (int) parser.currentTokenLocation().getCharOffset();
                switch (name) {
                    case "src" -> src = value == JsonToken.VALUE_STRING ? parser.getString() : null;
                    case "dest" -> dest = value == JsonToken.VALUE_STRING ? parser.getString() : null;
                    case "id" -> parser.skipChildren();
                    case "body" -> {
                        parser.skipChildren();
                        int end = (int) parser.currentLocation().getCharOffset();
                        body = value == JsonToken.START_OBJECT ? line.substring(begin, end) : null;
                    }
                    default -> {
                        parser.skipChildren();
                        unknownKey = name;
                    }
                }
            }
            if (parser.nextToken() != null) {
                throw new StreamReadException(parser, "more than one JSON object");
            }
            return new ParsedLine(src, dest, body, unknownKey);
        }
    }
}
