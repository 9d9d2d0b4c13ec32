package io.schism.checkers.history;

import io.schism.base.spi.text.InputLimit;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses printed Clojure data into history values. Keywords, symbols, characters and map keys become strings. Vectors,
 * lists and sets become lists; sets are sorted so that equal sets compare equal. Tags and metadata are dropped.
 *
 * <p>Real histories contain much invalid EDN, mostly in fields that no checker uses: {@code :50ms}, {@code #object[…]},
 * lambda names. The parser therefore only requires balanced brackets and quotes. It reports other problems through
 * {@link #problem}, and the caller decides whether the value matters. Not thread-safe.
 */
final class EdnParser extends EdnCharacters {
    private static final int MAX_DEPTH = InputLimit.NESTING.value();

    /** Matches the output of the default {@code Object.toString}, such as {@code clojure.lang.LazySeq@1f}. */
    private static final Pattern OBJECT_REFERENCE = Pattern.compile("[\\w.$/\\[;-]+@[0-9a-f]+");

    private static final Map<String, String> CHARACTERS =
            Map.of("newline", "\n", "space", " ", "tab", "\t", "return", "\r", "backspace", "\b", "formfeed", "\f");

    private int depth;
    private @Nullable String problem;

    /**
     * Creates a parser.
     *
     * @param name the name of the input in error messages
     */
    EdnParser(String name, Reader reader) {
        this(name, reader, new Interner(), new char[1 << 16]);
    }

    private EdnParser(String name, Reader reader, Interner interner, char[] buffer) {
        super(name, reader, interner, buffer);
    }

    /**
     * Returns a new parser for {@code text}, a fragment of the input that starts at the given line and column. The two
     * parsers share their interned strings and numbers.
     */
    EdnParser of(String text, long startLine, long startColumn) {
        EdnParser part =
                new EdnParser(name, new StringReader(text), interner, new char[Math.max(16, text.length() + 1)]);
        part.line = startLine;
        part.lineStart = 1 - startColumn;
        return part;
    }

    /**
     * Returns and clears the description of a non-fatal parse error in the values read since the last call. Returns
     * null if there was none.
     */
    @Nullable String problem() {
        String pendingProblem = problem;
        problem = null;
        return pendingProblem;
    }

    /**
     * Skips whitespace, commas, comments and discarded values. Returns the next character without consuming it, or
     * {@link #END}.
     */
    int peek() throws IOException {
        while (true) {
            if (position == limit && !fill(position)) {
                return END;
            }
            char next = buffer[position];
            if (next == '\n') {
                position++;
                newLine();
            } else if (next <= ' ' || next == ',' || (next > 127 && Character.isWhitespace(next))) {
                position++;
            } else if (next == ';' || (next == '#' && lookAhead(1) == '!')) {
                skipLine();
            } else if (next == '#' && lookAhead(1) == '_') {
                position += 2;
                skip();
            } else {
                return next;
            }
        }
    }

    /** Behaves like {@link #peek}, but also skips tags and metadata. */
    int peekUntagged() throws IOException {
        int next = peek();
        while (next == '^' || (next == '#' && lookAhead(1) != '{')) {
            position++;
            if (next == '^') {
                skip();
            } else {
                token();
            }
            next = peek();
        }
        return next;
    }

    /** Skips a value and discards any non-fatal parse errors in it. */
    private void skip() throws IOException {
        String previousProblem = problem;
        value();
        problem = previousProblem;
    }

    /** Reads the next value, which must exist. */
    @Nullable Object value() throws IOException {
        if (++depth > MAX_DEPTH) {
            throw beyond(InputLimit.NESTING, "the nesting");
        }
        int first = peek();
        Object value = switch (first) {
            case END -> throw syntaxError("unexpected end of input, expected a value");
            case '"' -> text();
            case '[' -> list(']');
            case '(' -> list(')');
            case '{' -> map("");
            case ']', ')', '}' -> throw syntaxError("'" + (char) first + "' has no matching opening bracket");
            case '\\' -> character();
            case '#' -> readDispatchForm();
            case '^' -> {
                position++;
                skip(); // metadata
                yield value();
            }
            case '\'', '`', '~', '@' -> {
                position++;
                yield value();
            }
            default -> atom();
        };
        depth--;
        return value;
    }

    private @Nullable Object readDispatchForm() throws IOException {
        int second = lookAhead(1);
        position++;
        return switch (second) {
            case '{' -> set();
            case '"', '(', '^', '\'' -> { // regex, anonymous function, metadata or var quote
                position += second == '\'' ? 1 : 0;
                yield value();
            }
            case '<' -> readUnreadableForm();
            case '#' -> { // ##Inf, ##-Inf, ##NaN
                position++;
                yield token().replace("Inf", "Infinity");
            }
            case ':' -> {
                String namespace = token().substring(1);
                yield peek() == '{' ? map(namespace) : value();
            }
            default -> {
                String tag = token();
                Object value = value();
                yield tag.equals("object") && value instanceof List<?> parts && !parts.isEmpty()
                        ? checkObjectReference(String.valueOf(parts.getLast()))
                        : value;
            }
        };
    }

    /** Reads an object as printed by old Clojure versions: {@code #<Atom@1f: 7>}. */
    private String readUnreadableForm() throws IOException {
        StringBuilder text = new StringBuilder();
        int open = 0;
        do {
            char next = next("an object that begins with #<");
            open += next == '<' ? 1 : next == '>' ? -1 : 0;
            boundedLength(text.append(next).length());
        } while (open > 0);
        return checkObjectReference(text.substring(1, text.length() - 1));
    }

    private String checkObjectReference(String text) {
        if (OBJECT_REFERENCE.matcher(text).matches()) {
            recordProblem("the value was printed as the object reference " + MalformedHistoryException.abbreviate(text)
                    + "; record its contents instead");
        }
        return text;
    }

    private Object list(char end) throws IOException {
        position++;
        return new FixedList(elements(end).toArray());
    }

    private Object set() throws IOException {
        position++;
        List<@Nullable Object> elements = elements('}');
        elements.sort(EdnParser::compare);
        return new FixedList(elements.toArray());
    }

    private List<@Nullable Object> elements(char end) throws IOException {
        List<@Nullable Object> elements = new ArrayList<>(4);
        while (!consumeClosingBracket(end)) {
            elements.add(value());
        }
        return elements;
    }

    /** Consumes the closing bracket of a list, set or map if it comes next, and returns whether it did. */
    boolean consumeClosingBracket(char end) throws IOException {
        int next = peek();
        if (next == end) {
            position++;
            return true;
        }
        if (next == END) {
            throw syntaxError("unexpected end of input, expected '" + end + "'");
        }
        if (next == ']' || next == ')' || next == '}') {
            throw syntaxError("expected '" + end + "' but found '" + (char) next + "'");
        }
        return false;
    }

    private static int compare(@Nullable Object one, @Nullable Object other) {
        return one instanceof Long first && other instanceof Long second
                ? Long.compare(first, second)
                : one instanceof Long
                        ? -1
                        : other instanceof Long ? 1 : String.valueOf(one).compareTo(String.valueOf(other));
    }

    private Object map(String namespace) throws IOException {
        position++;
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        while (!consumeClosingBracket('}')) {
            String key = key();
            if (!namespace.isEmpty() && key.indexOf('/') < 0) {
                key = namespace + "/" + key;
            }
            Object value = valueOf(key);
            if (map.containsKey(key)) {
                recordProblem("duplicate map key " + MalformedHistoryException.abbreviate(key)
                        + "; remove one of the entries");
            }
            map.put(key, value);
        }
        return Collections.unmodifiableMap(map);
    }

    /** Reads a map key. */
    String key() throws IOException {
        Object key = value();
        return key instanceof String text ? text : interner.string(String.valueOf(key));
    }

    /** Reads the value of the given map key. */
    @Nullable Object valueOf(String key) throws IOException {
        if (peek() == '}') {
            throw syntaxError("map key " + MalformedHistoryException.abbreviate(key) + " has no value; add one");
        }
        return value();
    }

    private String text() throws IOException {
        int start = position + 1;
        int end = start;
        while (true) {
            if (end == limit) {
                position = start;
                int length = boundedLength(end - start);
                if (!fill(start)) {
                    throw syntaxError("unterminated string; add the closing quote");
                }
                start = position;
                end = start + length;
            }
            char next = buffer[end];
            if (next == '"') {
                break;
            }
            if (next == '\\') {
                return readEscapedString(start, end);
            }
            if (next == '\n') {
                line++;
                lineStart = bufferOffset + end + 1;
            }
            end++;
        }
        int length = boundedLength(end - start);
        position = end + 1;
        return interner.string(buffer, start, length);
    }

    /** Reads the rest of a string, starting at its first backslash. */
    private String readEscapedString(int start, int backslash) throws IOException {
        StringBuilder text = new StringBuilder().append(buffer, start, backslash - start);
        position = backslash;
        for (char next = next("a string"); next != '"'; next = next("a string")) {
            boundedLength(text.length());
            if (next != '\\') {
                text.append(next);
                continue;
            }
            char escape = next("a string");
            switch (escape) {
                case 'n' -> text.append('\n');
                case 't' -> text.append('\t');
                case 'r' -> text.append('\r');
                case 'b' -> text.append('\b');
                case 'f' -> text.append('\f');
                case '"', '\\', '/', '\'' -> text.append(escape);
                case 'u' -> text.append(unicode());
                default -> text.append('\\').append(escape); // a regular expression
            }
        }
        return interner.string(text.substring(0, boundedLength(text.length())));
    }

    private char unicode() throws IOException {
        int code = 0;
        for (int i = 0; i < 4; i++) {
            int digit = Character.digit(next("a string"), 16);
            if (digit < 0) {
                throw syntaxError("\\u needs four hexadecimal digits");
            }
            code = code * 16 + digit;
        }
        return (char) code;
    }

    private String character() throws IOException {
        position++;
        char first = next("a character");
        if ((position == limit && !fill(position)) || isDelimiter(buffer[position])) {
            return String.valueOf(first);
        }
        String name = first + token();
        if (name.matches("u[0-9a-fA-F]{4}")) {
            return String.valueOf((char) Integer.parseInt(name.substring(1), 16));
        }
        return CHARACTERS.getOrDefault(name, name);
    }

    private @Nullable Object atom() throws IOException {
        int length = scan();
        int start = position;
        position += length;
        char first = buffer[start];
        if (first == ':') {
            return interner.string(buffer, start + 1, length - 1);
        }
        boolean signed = length > 1 && (first == '-' || first == '+');
        if (isDigit(buffer[start + (signed ? 1 : 0)])) {
            return number(start, length, signed);
        }
        String symbol = interner.string(buffer, start, length);
        return switch (symbol) {
            case "nil" -> null;
            case "true" -> true;
            case "false" -> false;
            default -> symbol.indexOf('@') > 0 ? checkObjectReference(symbol) : symbol;
        };
    }

    private Object number(int start, int length, boolean signed) {
        int end = start + length;
        int cursor = signed ? start + 1 : start;
        if (end - cursor <= 18) {
            long number = 0;
            while (cursor < end && isDigit(buffer[cursor])) {
                number = number * 10 + (buffer[cursor++] - '0');
            }
            if (cursor == end || (cursor == end - 1 && buffer[cursor] == 'N')) {
                return interner.integer(buffer[start] == '-' ? -number : number);
            }
        }
        return number(new String(buffer, start, length));
    }

    private Object number(String text) {
        if (text.length() > InputLimit.NUMBER_LENGTH.value()) {
            recordProblem(InputLimit.NUMBER_LENGTH.exceededBy("a number") + "; record it as a string");
            return text;
        }
        if (text.matches("[+-]?\\d+N?")) {
            return OperationJson.Values.exact(
                    new BigInteger(text.replace("N", "").replace("+", "")));
        }
        if (text.matches("[+-]?0[xX][0-9a-fA-F]+")) {
            return OperationJson.Values.exact(
                    new BigInteger(text.replaceFirst("0[xX]", "").replace("+", ""), 16));
        }
        if (text.matches("[+-]?\\d+(\\.\\d*)?([eE][+-]?\\d+)?M?")) {
            return OperationJson.number(text.replace("M", ""));
        }
        if (!text.matches("[+-]?\\d+/\\d+")) {
            recordProblem("'" + MalformedHistoryException.abbreviate(text) + "' is not a number");
        }
        return interner.string(text);
    }

    private void recordProblem(String message) {
        if (problem == null) {
            problem = message;
        }
    }
}
