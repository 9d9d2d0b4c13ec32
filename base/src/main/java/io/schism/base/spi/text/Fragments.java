package io.schism.base.spi.text;

import java.util.List;

/** A long list of fragments, prepared for finding those that an {@link IndexedText} contains. Immutable. */
public final class Fragments {
    private final List<String> fragments;
    private final int[] firstBits;
    private final int[] lastBits;

    public Fragments(List<String> fragments) {
        this.fragments = List.copyOf(fragments);
        firstBits = fragments.stream().mapToInt(IndexedText::firstBit).toArray();
        lastBits = fragments.stream().mapToInt(IndexedText::lastBit).toArray();
    }

    /** Returns the lowest position in the list, at or after {@code from}, whose fragment a text contains; or -1. */
    public int nextIn(IndexedText text, int from) {
        for (int i = from; i < firstBits.length; i++) {
            if (text.hasBoth(firstBits[i], lastBits[i]) && text.text().contains(fragments.get(i))) {
                return i;
            }
        }
        return -1;
    }
}
