package io.schism.base.spi.text;

/**
 * A short text, such as a line of a log, that is searched for many fragments of which it has few. One pass builds a
 * Bloom filter of its substrings of four chars, which rules out most absent fragments without a search. The results are
 * exactly those of {@link String}. Immutable.
 */
public final class IndexedText {
    private static final int GRAM_LENGTH = Integer.BYTES;
    private static final int HASH_BITS = 12;

    private final String text;
    private final long[] filter;

    public IndexedText(String text) {
        this(text, new long[(1 << HASH_BITS) / Long.SIZE]);
        filter[0] = 1; // the bit of a fragment that is too short for the filter
        int gram = 0;
        for (int i = 0; i < text.length(); i++) {
            gram = shift(gram, text.charAt(i));
            int bit = hash(gram);
            filter[bit >>> 6] |= 1L << bit;
        }
    }

    private IndexedText(String text, long[] filter) {
        this.text = text;
        this.filter = filter;
    }

    /** Indexes another text. That takes no pass if this text ends with it, as a line does with its message. */
    public IndexedText derive(String other) {
        return text.equals(other)
                ? this
                : text.endsWith(other) ? new IndexedText(other, filter) : new IndexedText(other);
    }

    public String text() {
        return text;
    }

    public boolean contains(String fragment) {
        return indexOf(fragment) >= 0;
    }

    public boolean containsAny(String... fragments) {
        for (String fragment : fragments) {
            if (contains(fragment)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the index at which the earliest of the fragments starts, or -1 if none occurs. */
    public int indexOfAny(String... fragments) {
        int earliest = -1;
        for (String fragment : fragments) {
            int index = indexOf(fragment);
            if (index >= 0 && (earliest < 0 || index < earliest)) {
                earliest = index;
            }
        }
        return earliest;
    }

    /** Returns the index at which a fragment first occurs, or -1. */
    public int indexOf(String fragment) {
        return hasBoth(firstBit(fragment), lastBit(fragment)) ? text.indexOf(fragment) : -1;
    }

    boolean hasBoth(int bit, int other) {
        return ((filter[bit >>> 6] >>> bit) & (filter[other >>> 6] >>> other) & 1) != 0;
    }

    static int firstBit(String fragment) {
        return fragment.length() < GRAM_LENGTH ? 0 : bitAt(fragment, 0);
    }

    static int lastBit(String fragment) {
        return fragment.length() < GRAM_LENGTH ? 0 : bitAt(fragment, fragment.length() - GRAM_LENGTH);
    }

    private static int bitAt(String fragment, int start) {
        int half = shift(fragment.charAt(start), fragment.charAt(start + 1));
        return hash(shift(shift(half, fragment.charAt(start + 2)), fragment.charAt(start + 3)));
    }

    /** Adds a char to the last four, and so drops the oldest. */
    private static int shift(int gram, char next) {
        return (gram << Byte.SIZE) + next;
    }

    /** Fibonacci hashing. */
    private static int hash(int gram) {
        return (gram * 0x9E3779B1) >>> (Integer.SIZE - HASH_BITS);
    }
}
