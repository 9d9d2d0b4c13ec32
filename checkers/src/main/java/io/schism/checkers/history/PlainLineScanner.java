package io.schism.checkers.history;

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
 * define the format and report its errors. Not thread-safe.
 */
final class PlainLineScanner {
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

    private static final byte[][] NAMES =
            quoted("index", "time", "process", "type", "f", "key", "value", "error", "errorKind", "node", "final?");
    private static final byte[][] TYPE_NAMES = quoted("invoke", "ok", "fail", "info");
    private static final Operation.Type[] TYPES = Operation.Type.values();
    private static final byte[] NULL = "null".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] TRUE = "true".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] FALSE = "false".getBytes(StandardCharsets.US_ASCII);

    private final Interner interner;

    /** For each field, the one that followed it last. Lines have their fields in the same order, so it is tried first. */
    private final int[] following = new int[UNKNOWN + 2];

    private byte[] bytes = new byte[0];
    private int at;
    private boolean declined;

    PlainLineScanner(Interner interner) {
        this.interner = interner;
    }

    private static byte[][] quoted(String... texts) {
        byte[][] quoted = new byte[texts.length][];
        for (int i = 0; i < texts.length; i++) {
            quoted[i] = "\"".concat(texts[i]).concat("\"").getBytes(StandardCharsets.US_ASCII);
        }
        return quoted;
    }

    /** Returns the offset after the operation that {@link #scan} returned. */
    int end() {
        return at;
    }

    /**
     * Parses the object whose opening brace is at the offset. Returns null if it is not plain.
     *
     * @param input the bytes, which must have a newline or a zero byte after the offset to stop the scanner
     * @param defaultIndex the index to use if the object has none
     */
    @Nullable Operation scan(byte[] input, int offset, long defaultIndex) {
        bytes = input;
        at = offset + 1;
        declined = false;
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
                    default -> declined |= field == FINAL;
                }
            }
        } while (hasMore('}'));
        if (declined
                || (present & REQUIRED) != REQUIRED
                || process > Integer.MAX_VALUE
                || type == TYPES.length
                || f.isEmpty()) {
            return null;
        }
        return new Operation(index, time, (int) process, TYPES[type], f, key, value, error, node, errorKind);
    }

    /** Reads a field name and its colon. */
    private int field(int previous) {
        skipSpaces();
        int field = following[previous];
        if (field == UNKNOWN || !skip(NAMES[field])) {
            field = oneOf(NAMES);
            following[previous] = field;
            if (field == UNKNOWN) {
                string();
            }
        }
        colon();
        return field;
    }

    /** Skips the text that comes next and returns its index, or returns the number of texts if none comes next. */
    private int oneOf(byte[][] texts) {
        int found = 0;
        while (found < texts.length && !skip(texts[found])) {
            found++;
        }
        return found;
    }

    /** Skips the text if it comes next. */
    private boolean skip(byte[] text) {
        byte[] input = bytes;
        int start = at;
        for (int i = 0; i < text.length; i++) {
            if (input[start + i] != text[i]) {
                return false;
            }
        }
        at = start + text.length;
        return true;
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
        int length = end - start;
        declined |= length == 0 || length > MAX_DIGITS || (length > 1 && input[start] == '0');
        at = end;
        return number;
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
        @Nullable Object[] elements = new @Nullable Object[2];
        int size = 0;
        do {
            skipSpaces();
            if (size == elements.length) {
                elements = Arrays.copyOf(elements, size == 2 ? 3 : size * 2);
            }
            elements[size++] = value(depth);
        } while (hasMore(']'));
        return new FixedList(size == elements.length ? elements : Arrays.copyOf(elements, size));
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
}
