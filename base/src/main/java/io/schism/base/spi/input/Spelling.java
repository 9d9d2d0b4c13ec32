package io.schism.base.spi.input;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Suggests corrections for misspelled names. */
public final class Spelling {
    private static final int MAX_NAMES_AFTER_MATCH = 10;
    private static final int MAX_SLIPS = 2;

    private Spelling() {}

    /**
     * Returns a suffix for an "unknown name" error: the closest match, if there is a plausible one, and all valid
     * names. If there is a match and the list of names is long, the list is omitted.
     */
    public static String hint(String input, Collection<String> names) {
        String all = String.join(", ", names);
        return nearest(input, names)
                .filter(name -> editDistance(input, name) <= 1 + input.length() / 3)
                .map(name -> "; did you mean " + name + "?"
                        + (names.size() > MAX_NAMES_AFTER_MATCH ? "" : " Choose one of " + all))
                .orElse("; choose one of " + all);
    }

    /** Returns the name of which an input is almost certainly a misspelling, where other names are valid too. */
    public static Optional<String> intended(String input, Collection<String> names) {
        return nearest(input, names).filter(name -> editDistance(input, name) <= MAX_SLIPS);
    }

    /** Returns the name with the smallest edit distance, or empty if there are no names. */
    public static Optional<String> nearest(String input, Collection<String> names) {
        return names.stream().min(Comparator.comparingInt(name -> editDistance(input, name)));
    }

    /** Returns the Levenshtein distance, computed with the two-row Wagner-Fischer algorithm. */
    static int editDistance(String left, String right) {
        int[] previousRow = new int[right.length() + 1];
        for (int j = 0; j <= right.length(); j++) {
            previousRow[j] = j;
        }
        for (int i = 1; i <= left.length(); i++) {
            int[] row = new int[right.length() + 1];
            row[0] = i;
            for (int j = 1; j <= right.length(); j++) {
                int replaced = previousRow[j - 1] + (left.charAt(i - 1) == right.charAt(j - 1) ? 0 : 1);
                row[j] = Math.min(replaced, Math.min(previousRow[j], row[j - 1]) + 1);
            }
            previousRow = row;
        }
        return previousRow[right.length()];
    }
}
