package io.schism.checkers.history;

import org.jspecify.annotations.Nullable;

/**
 * Interns recently seen strings and integers, so that ten million occurrences of {@code "append"} share one object.
 * Uses two direct-mapped tables in which a new value evicts the previous one, so memory is bounded. Not thread-safe.
 */
final class Interner {
    private static final int LONGEST = 64;
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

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

    String string(char[] characters, int offset, int length) {
        if (length > LONGEST) {
            return new String(characters, offset, length);
        }
        int hash = length;
        for (int i = 0; i < length; i++) {
            hash = 31 * hash + characters[offset + i];
        }
        int slot = (hash ^ (hash >>> 16)) & (strings.length - 1);
        String before = strings[slot];
        if (before != null && same(before, characters, offset, length)) {
            return before;
        }
        String fresh = new String(characters, offset, length);
        strings[slot] = fresh;
        return fresh;
    }

    String string(String text) {
        if (text.length() > LONGEST) {
            return text;
        }
        int hash = text.hashCode();
        int slot = (hash ^ (hash >>> 16)) & (strings.length - 1);
        String before = strings[slot];
        if (text.equals(before)) {
            return before;
        }
        strings[slot] = text;
        return text;
    }

    Long integer(long value) {
        int slot = (int) ((value * GOLDEN) >>> 48) & (integers.length - 1);
        Long before = integers[slot];
        if (before != null && before == value) {
            return before;
        }
        Long fresh = value;
        integers[slot] = fresh;
        return fresh;
    }

    private static boolean same(String text, char[] characters, int offset, int length) {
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
