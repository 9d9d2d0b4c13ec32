package io.schism.nemesis.internal.text;

import java.util.Locale;

/** Formats counts in messages. */
public final class Plurals {
    private Plurals() {}

    /** Formats a count and its noun, adding "s" for the plural: {@code 1 link}, {@code 1,204 bytes}. */
    public static String count(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    /** Formats a count whose unit is given as a regular plural, such as {@code packets}. */
    public static String countOf(long number, String plural) {
        return count(number, plural.replaceFirst("s$", ""));
    }
}
