package io.schism.checkers.history;

import io.schism.base.InputException;
import io.schism.base.spi.json.JsonStreams;
import io.schism.base.spi.json.ValueWriter;
import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.Texts;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.core.JsonGenerator;
import shaded.schism.tools.jackson.core.JsonParser;
import shaded.schism.tools.jackson.core.JsonToken;
import shaded.schism.tools.jackson.core.ObjectReadContext;
import shaded.schism.tools.jackson.core.TokenStreamLocation;
import shaded.schism.tools.jackson.core.exc.JacksonIOException;

/** Reads and writes the keys, values and errors of operations as JSON text. Stateless. */
public final class OperationJson {

    /** The length of a decimal fraction up to which it becomes a Double without a check for lost precision. */
    private static final int MAX_EXACT_LENGTH = 17;

    private OperationJson() {}

    /**
     * Returns a history value as JSON text: null, Boolean, Long, finite Double, String, List, or Map with String keys.
     *
     * @throws IllegalArgumentException if the value or a nested value has another type
     */
    public static String text(@Nullable Object value) {
        StringWriter text = new StringWriter();
        try (JsonGenerator generator = JsonStreams.generator(text)) {
            ValueWriter.write(generator, value);
        }
        return Texts.encodable(text.toString());
    }

    /**
     * Reads one value that {@link #text} wrote. A whole Double stays a Double.
     *
     * @throws MalformedHistoryException if the text is not exactly one JSON value, or has a duplicate map key
     */
    public static @Nullable Object readValue(String text) {
        return readValue(text, true);
    }

    /**
     * Reads one value that a user wrote, in which {@code 2.0} equals {@code 2}.
     *
     * @throws MalformedHistoryException as {@link #readValue(String)} does
     */
    public static @Nullable Object readUserValue(String text) {
        return readValue(text, false);
    }

    /**
     * Returns the one value of all spellings of a decimal number: a Long if it is whole, and otherwise a Double. If
     * neither represents it exactly, returns a canonical string.
     *
     * @throws NumberFormatException if the text is not a number
     */
    public static Object number(String text) {
        double approximate = Double.parseDouble(text);
        if (text.length() <= MAX_EXACT_LENGTH && approximate != Math.rint(approximate)) {
            return approximate;
        }
        BigDecimal number;
        try {
            number = new BigDecimal(text).stripTrailingZeros();
        } catch (NumberFormatException | ArithmeticException exponentBeyond32Bits) {
            return text;
        }
        if (Math.abs((long) number.scale()) > InputLimit.NUMBER_LENGTH.value()) {
            return number.toString();
        }
        if (number.scale() <= 0) {
            return Values.exact(number.toBigInteger());
        }
        return Double.isFinite(approximate) && number.compareTo(BigDecimal.valueOf(approximate)) == 0
                ? (Object) approximate
                : number.toPlainString();
    }

    private static @Nullable Object readValue(String text, boolean keepsDoubles) {
        try (JsonParser parser = JsonStreams.parser(text)) {
            if (parser.nextToken() == null) {
                throw new MalformedHistoryException("an empty string is not JSON; write null for no value");
            }
            Values values = new Values(Interner.ofOneValue(), keepsDoubles);
            Object value = values.read(parser);
            if (parser.nextToken() != null) {
                throw new MalformedHistoryException(
                        "'" + text + "' contains more than one JSON value; pass exactly one");
            }
            String parseProblem = values.problem();
            if (parseProblem != null) {
                throw new MalformedHistoryException(parseProblem);
            }
            return value;
        } catch (JacksonException e) {
            throw new MalformedHistoryException(
                    "'" + text + "' is not JSON; put strings in double quotes, as in \"free\"");
        }
    }

    /**
     * Reads a sequence of JSON values, each on one or more lines. Leaves the stream open.
     *
     * @param name the name of the stream in error messages
     * @param consumer receives each value, and may reject it by throwing an {@link IllegalArgumentException}
     * @throws MalformedHistoryException if a value is invalid JSON or was rejected; the message names the line
     */
    public static void readValues(InputStream in, String name, Consumer<@Nullable Object> consumer) throws IOException {
        Values values = new Values(new Interner(), false);
        try (JsonParser parser =
                JsonSource.JSON.createParser(ObjectReadContext.empty(), HistoryReader.open(in, name))) {
            while (parser.nextToken() != null) {
                TokenStreamLocation start = parser.currentTokenLocation();
                Object value = values.read(parser);
                try {
                    consumer.accept(value);
                } catch (IllegalArgumentException e) {
                    throw MalformedHistoryException.at(name, start.getLineNr(), start.getColumnNr(), e.getMessage());
                }
            }
        } catch (JacksonIOException e) {
            throw e.getCause();
        } catch (JacksonException e) {
            TokenStreamLocation location = e.getLocation();
            throw MalformedHistoryException.at(
                    name,
                    location == null ? 1 : location.getLineNr(),
                    location == null ? 1 : location.getColumnNr(),
                    JsonSource.describe(e));
        } catch (InputException e) {
            throw new MalformedHistoryException(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Reads history values: null, Boolean, Long, Double, String, List and Map. A number that neither Long
     * nor Double represents exactly becomes a canonical string, so equal numbers stay equal. Reading uses an interner
     * and is not thread-safe.
     */
    static final class Values {
        private final boolean keepsDoubles;
        private final Interner interner;
        private @Nullable String problem;

        /** Creates a reader. See {@link HistoryOptions#keepsDoubles}. */
        Values(Interner interner, boolean keepsDoubles) {
            this.interner = interner;
            this.keepsDoubles = keepsDoubles;
        }

        /**
         * Returns and clears the description of a duplicate map key in the values read since the last call. Returns
         * null if there was none.
         */
        @Nullable String problem() {
            String pendingProblem = problem;
            problem = null;
            return pendingProblem;
        }

        /** Returns the integer as a Long, or as a string if it exceeds 64 bits. */
        static Object exact(BigInteger number) {
            return number.bitLength() <= 63 ? (Object) number.longValue() : number.toString();
        }

        private Object decimal(String text) {
            if (keepsDoubles) {
                double recorded = Double.parseDouble(text);
                if (Double.toString(recorded).equals(text)) {
                    return recorded;
                }
            }
            return number(text);
        }

        /** Reads the value at the parser's current token and leaves the parser on the value's last token. */
        @Nullable Object read(JsonParser parser) {
            JsonToken token = parser.currentToken();
            return switch (token) {
                case VALUE_NULL -> null;
                case VALUE_TRUE -> true;
                case VALUE_FALSE -> false;
                case VALUE_NUMBER_INT -> integer(parser);
                case VALUE_NUMBER_FLOAT -> parser.isNaN() ? parser.getString() : decimal(parser.getString());
                case VALUE_STRING ->
                    interner.string(parser.getStringCharacters(), parser.getStringOffset(), parser.getStringLength());
                case START_ARRAY -> list(parser);
                case START_OBJECT -> map(parser);
                default -> throw new MalformedHistoryException("expected a value, but found " + token.asString());
            };
        }

        private Object integer(JsonParser parser) {
            return parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                    ? exact(parser.getBigIntegerValue())
                    : interner.integer(parser.getLongValue());
        }

        private List<@Nullable Object> list(JsonParser parser) {
            @Nullable Object[] elements = new @Nullable Object[4];
            int size = 0;
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                if (size == elements.length) {
                    elements = Arrays.copyOf(elements, size * 2);
                }
                elements[size++] = read(parser);
            }
            return new FixedList(size == elements.length ? elements : Arrays.copyOf(elements, size));
        }

        private Map<String, @Nullable Object> map(JsonParser parser) {
            Map<String, @Nullable Object> map = new LinkedHashMap<>();
            while (parser.nextToken() != JsonToken.END_OBJECT) {
                String name = interner.string(parser.currentName());
                parser.nextToken();
                Object value = read(parser);
                if (map.containsKey(name) && problem == null) {
                    problem = "duplicate map key " + MalformedHistoryException.abbreviate(name)
                            + "; remove one of the entries";
                }
                map.put(name, value);
            }
            return Collections.unmodifiableMap(map);
        }
    }
}
