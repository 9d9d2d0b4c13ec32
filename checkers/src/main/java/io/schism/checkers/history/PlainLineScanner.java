package io.schism.checkers.history;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses the plain JSON lines that make up nearly all of a history, straight from their bytes. A line is plain if it is
 * a well-formed client operation with a numeric process, whose strings are ASCII without escapes and whose numbers are
 * integers of at most 18 digits. The scanner declines everything else, so Jackson and {@link OperationFields} alone
 * define the format and report its errors. With Jackson alone, checking a long history takes nearly half as much CPU
 * time again. Not thread-safe.
 */
final class PlainLineScanner {
    /** The number of bytes that the scanner may read past the byte that stops it. */
    static final int PADDING = 2 * Long.BYTES;

    private static final int MAX_DIGITS = 18;
    private static final int MAX_DEPTH = 32;
    private static final int MAX_STRING_LENGTH = 1 << 15;
    private static final int MAX_INTERNED_LENGTH = 64;

    // The fields of an operation, as indexes into NAMES.
    private static final int INDEX = 0;
    private static final int TIME = 1;
    private static final int PROCESS = 2;
    private static final int TYPE = 3;
    private static final int F = 4;
    private static final int KEY = 5;
    private static final int VALUE = 6;
    private static final int ERROR = 7;
    private static final int ERROR_KIND = 8;
    private static final int NODE = 9;
    private static final int FINAL = 10;
    private static final int UNKNOWN = 11;
    private static final int REQUIRED = 1 << PROCESS | 1 << TYPE | 1 << F;

    private static final Token[] NAMES = Token.all(
            "\"",
            "\":",
            "index",
            "time",
            "process",
            "type",
            "f",
            "key",
            "value",
            "error",
            "errorKind",
            "node",
            "final?");
    private static final Token[] TYPE_NAMES = Token.all("\"", "\"", "invoke", "ok", "fail", "info");
    private static final Operation.Type[] TYPES = Operation.Type.values();
    private static final Token NULL = new Token("null");
    private static final Token TRUE = new Token("true");
    private static final Token FALSE = new Token("false");

    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final Interner interner;
    private final Map<String, Object> extras = new LinkedHashMap<>();

    /**
     * For each field, the one that followed it last. Lines have their fields in the same order, so it is tried first.
     */
    private final int[] following = new int[UNKNOWN + 2];

    private byte[] bytes = new byte[0];
    private long[] numbers = new long[64];
    private int at;
    private boolean declined;

    /** The name of the last {@link #UNKNOWN} field. */
    private String unknownName = "";

    PlainLineScanner(Interner interner) {
        this.interner = interner;
    }

    /** Returns whether the first bytes of a file, as ISO 8859-1, begin with a plain invocation. */
    static boolean startsWithInvocation(String head) {
        byte[] bytes = Arrays.copyOf(head.getBytes(StandardCharsets.ISO_8859_1), head.length() + 1 + PADDING);
        Operation first = bytes[0] == '{' ? new PlainLineScanner(Interner.ofOneValue()).scan(bytes, 0, 0) : null;
        return first != null && first.type() == Operation.Type.INVOKE;
    }

    /** Returns the offset after the operation that {@link #scan} returned. */
    int end() {
        return at;
    }

    /**
     * Parses the object whose opening brace is at the offset. Returns null if it is not plain.
     *
     * @param input the bytes, which must have a newline or a zero byte after the offset to stop the scanner, followed
     *     by {@link #PADDING} bytes of any value
     * @param defaultIndex the index to use if the object has none
     */
    @Nullable Operation scan(byte[] input, int offset, long defaultIndex) {
        bytes = input;
        at = offset + 1;
        declined = false;
        extras.clear();
        long index = defaultIndex;
        long time = -1;
        long process = 0;
        int type = 0;
        String f = "";
        Object key = null;
        Object value = null;
        Object error = null;
        ErrorKind errorKind = null;
        String node = null;
        int present = 0;
        int field = UNKNOWN + 1;
        do {
            field = field(field);
            if (declined || (field != UNKNOWN && (present & 1 << field) != 0)) {
                return null;
            }
            present |= 1 << field;
            if (field <= PROCESS) {
                long number = digits();
                index = field == INDEX ? number : index;
                time = field == TIME ? number : time;
                process = field == PROCESS ? number : process;
            } else if (field == TYPE) {
                type = oneOf(TYPE_NAMES);
            } else {
                Object any = value(0);
                switch (field) {
                    case F -> f = any instanceof String name ? name : "";
                    case KEY -> key = any;
                    case VALUE -> value = any;
                    case ERROR -> error = any;
                    case ERROR_KIND -> errorKind = any instanceof String id ? ErrorKind.fromId(id) : null;
                    case NODE -> node = any instanceof String name && !name.isBlank() ? name : null;
                    case FINAL -> declined = true;
                    default -> {
                        if (any != null && !FieldNames.isDiagnostic(unknownName)) {
                            extras.put(unknownName, any);
                        }
                    }
                }
            }
        } while (hasMore('}'));
        if (declined
                || (present & REQUIRED) != REQUIRED
                || process > Integer.MAX_VALUE
                || type == TYPES.length
                || f.isEmpty()
                || ((present & 1 << VALUE) == 0 && AbsentResults.isResult(TYPES[type], f))) {
            return null;
        }
        return new Operation(index, time, (int) process, TYPES[type], f, key, value, error, node, errorKind, extras);
    }

    /** Reads a field name and its colon. */
    private int field(int previous) {
        skipSpaces();
        int field = following[previous];
        if (field == UNKNOWN || !skip(NAMES[field])) {
            field = unexpectedField();
            following[previous] = field;
        }
        skipSpaces();
        return field;
    }

    private int unexpectedField() {
        int field = oneOf(NAMES);
        if (field == UNKNOWN) {
            unknownName = string();
            colon();
        }
        return field;
    }

    /** Skips the token that comes next and returns its index, or returns the number of tokens if none comes next. */
    private int oneOf(Token[] tokens) {
        int found = 0;
        while (found < tokens.length && !skip(tokens[found])) {
            found++;
        }
        return found;
    }

    /** Skips the token if it comes next. */
    private boolean skip(Token token) {
        if ((word(at) & token.lowMask) != token.low
                || (token.highMask != 0 && (word(at + Long.BYTES) & token.highMask) != token.high)) {
            return false;
        }
        at += token.length;
        return true;
    }

    private long word(int offset) {
        return (long) WORDS.get(bytes, offset);
    }

    private void skipSpaces() {
        while (bytes[at] == ' ') {
            at++;
        }
    }

    private void colon() {
        if (bytes[at] == ':') {
            at++;
            skipSpaces();
        } else {
            declined = true;
        }
    }

    /** Skips a comma and returns true, or skips the closing bracket and returns false. */
    private boolean hasMore(char closing) {
        byte next = bytes[at];
        if (declined || (next != ',' && next != closing)) {
            declined = true;
            return false;
        }
        at++;
        return next == ',';
    }

    private long digits() {
        byte[] input = bytes;
        int start = at;
        int end = start;
        long number = 0;
        for (int digit = input[end] - '0'; digit >= 0 && digit <= 9; digit = input[++end] - '0') {
            number = number * 10 + digit;
        }
        declined |= !isPlainNumber(start, end);
        at = end;
        return number;
    }

    private boolean isPlainNumber(int start, int end) {
        return end > start && end - start <= MAX_DIGITS && (bytes[start] != '0' || end == start + 1);
    }

    private String string() {
        byte[] input = bytes;
        if (input[at] != '"') {
            declined = true;
            return "";
        }
        int start = at + 1;
        int end = start;
        int hash = 0;
        // Bytes outside ASCII are negative.
        for (byte next = input[end]; next >= ' ' && next != '"' && next != '\\'; next = input[++end]) {
            hash = 31 * hash + next;
        }
        if (input[end] != '"' || end - start > MAX_STRING_LENGTH) {
            declined = true;
            return "";
        }
        at = end + 1;
        return end - start > MAX_INTERNED_LENGTH
                ? new String(input, start, end - start, StandardCharsets.ISO_8859_1)
                : interner.ascii(input, start, end - start, hash);
    }

    private @Nullable Object value(int depth) {
        byte first = bytes[at];
        if (first == '"') {
            return string();
        }
        if (first == '[' || first == '{') {
            at++;
            declined |= depth == MAX_DEPTH;
            return declined ? null : first == '[' ? list(depth + 1) : map(depth + 1);
        }
        if (first > '9') {
            if (skip(NULL)) {
                return null;
            }
            boolean truth = skip(TRUE);
            declined |= !truth && !skip(FALSE);
            return truth;
        }
        at += first == '-' ? 1 : 0;
        long number = digits();
        return interner.integer(first == '-' ? -number : number);
    }

    private Object list(int depth) {
        if (bytes[at] == ']') {
            at++;
            return new FixedList(new Object[0]);
        }
        if (bytes[at] >= '0' && bytes[at] <= '9') {
            Object list = numbers();
            if (list != null) {
                return list;
            }
        }
        @Nullable Object[] elements = new @Nullable Object[3];
        int size = 0;
        do {
            skipSpaces();
            if (size == elements.length) {
                elements = Arrays.copyOf(elements, size * 2);
            }
            elements[size++] = value(depth);
        } while (hasMore(']'));
        return new FixedList(size == elements.length ? elements : Arrays.copyOf(elements, size));
    }

    /**
     * Reads the rest of a list of natural numbers, which make up most of a list-append or set history. Returns null,
     * and consumes nothing, if the list holds anything else.
     */
    private @Nullable Object numbers() {
        byte[] input = bytes;
        int end = at;
        int size = 0;
        do {
            end += input[end] == ' ' ? 1 : 0;
            int start = end;
            long number = 0;
            for (int digit = input[end] - '0'; digit >= 0 && digit <= 9; digit = input[++end] - '0') {
                number = number * 10 + digit;
            }
            if (!isPlainNumber(start, end)) {
                return null;
            }
            if (size == numbers.length) {
                numbers = Arrays.copyOf(numbers, size * 2);
            }
            numbers[size++] = number;
        } while (input[end++] == ',');
        if (input[end - 1] != ']') {
            return null;
        }
        at = end;
        Object[] elements = new Object[size];
        for (int i = 0; i < size; i++) {
            elements[i] = interner.integer(numbers[i]);
        }
        return new FixedList(elements);
    }

    private Object map(int depth) {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        if (bytes[at] == '}') {
            at++;
            return Collections.unmodifiableMap(map);
        }
        do {
            skipSpaces();
            String name = string();
            colon();
            int size = map.size();
            map.put(name, value(depth));
            declined |= map.size() == size;
        } while (hasMore('}'));
        return Collections.unmodifiableMap(map);
    }

    /** An ASCII text of at most 16 characters, as two little-endian words that are compared without a loop. */
    private static final class Token {
        final int length;
        final long low;
        final long lowMask;
        final long high;
        final long highMask;

        Token(String text) {
            long[] words = new long[2];
            long[] masks = new long[2];
            for (int i = 0; i < text.length(); i++) {
                int shift = i % Long.BYTES * Byte.SIZE;
                words[i / Long.BYTES] |= (long) text.charAt(i) << shift;
                masks[i / Long.BYTES] |= 0xFFL << shift;
            }
            length = text.length();
            low = words[0];
            lowMask = masks[0];
            high = words[1];
            highMask = masks[1];
        }

        static Token[] all(String prefix, String suffix, String... texts) {
            return Arrays.stream(texts)
                    .map(text -> new Token(prefix + text + suffix))
                    .toArray(Token[]::new);
        }
    }
}
