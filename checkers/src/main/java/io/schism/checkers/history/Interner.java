package io.schism.checkers.history;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Interns recently seen strings and integers, so that ten million occurrences of {@code "append"} share one object.
 * Uses two direct-mapped tables in which a new value evicts the previous one, so memory is bounded. Not thread-safe.
 */
final class Interner {
    private static final int MAX_LENGTH = 64;
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    /** The numbers that most keys and values are. All interners share them, so that equal ones are identical. */
    private static final Long[] SMALL = new Long[1 << 13];

    static {
        for (int i = 0; i < SMALL.length; i++) {
            SMALL[i] = (long) i;
        }
    }

    private final @Nullable String[] strings;
    private final @Nullable Long[] integers;

    /** Creates an interner sized for a whole history. */
    Interner() {
        this(1 << 12, 1 << 16);
    }

    private Interner(int strings, int integers) {
        this.strings = new @Nullable String[strings];
        this.integers = new @Nullable Long[integers];
    }

    /** Creates a small interner for a single value, where allocating full-size tables would cost more than parsing. */
    static Interner ofOneValue() {
        return new Interner(8, 8);
    }

    /** Creates an interner for one of the several blocks of a file that are parsed at the same time. */
    static Interner ofBlock() {
        return new Interner(1 << 11, 1 << 11);
    }

    /** Returns the string of some ASCII bytes, given its {@link String#hashCode}. */
    String ascii(byte[] bytes, int offset, int length, int hash) {
        int slot = (hash ^ (hash >>> 16)) & (strings.length - 1);
        String cachedValue = strings[slot];
        if (cachedValue != null && cachedValue.length() == length) {
            int same = 0;
            while (same < length && cachedValue.charAt(same) == bytes[offset + same]) {
                same++;
            }
            if (same == length) {
                return cachedValue;
            }
        }
        String newValue = new String(bytes, offset, length, StandardCharsets.ISO_8859_1);
        strings[slot] = newValue;
        return newValue;
    }

    String string(char[] characters, int offset, int length) {
        if (length > MAX_LENGTH) {
            return new String(characters, offset, length);
        }
        int hash = length;
        for (int i = 0; i < length; i++) {
            hash = 31 * hash + characters[offset + i];
        }
        int slot = (hash ^ (hash >>> 16)) & (strings.length - 1);
        String cachedValue = strings[slot];
        if (cachedValue != null && contentEquals(cachedValue, characters, offset, length)) {
            return cachedValue;
        }
        String newValue = new String(characters, offset, length);
        strings[slot] = newValue;
        return newValue;
    }

    String string(String text) {
        if (text.length() > MAX_LENGTH) {
            return text;
        }
        int hash = text.hashCode();
        int slot = (hash ^ (hash >>> 16)) & (strings.length - 1);
        String cachedValue = strings[slot];
        if (text.equals(cachedValue)) {
            return cachedValue;
        }
        strings[slot] = text;
        return text;
    }

    Long integer(long value) {
        return value >= 0 && value < SMALL.length ? SMALL[(int) value] : large(value);
    }

    private Long large(long value) {
        int slot = (int) ((value * GOLDEN_RATIO) >>> 48) & (integers.length - 1);
        Long cachedValue = integers[slot];
        if (cachedValue != null && cachedValue == value) {
            return cachedValue;
        }
        Long newValue = value;
        integers[slot] = newValue;
        return newValue;
    }

    private static boolean contentEquals(String text, char[] characters, int offset, int length) {
        if (text.length() != length) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (text.charAt(i) != characters[offset + i]) {
                return false;
            }
        }
        return true;
    }
}
