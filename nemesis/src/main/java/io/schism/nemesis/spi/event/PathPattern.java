package io.schism.nemesis.spi.event;

import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Patterns of paths, in which {@code *} matches any text, and {@code #} a number, a hexadecimal ID or a series of them.
 */
public final class PathPattern {
    /** A UUID, a hexadecimal ID or a number, but not the digit in a word such as {@code md5}. */
    private static final Pattern VARIABLE = Pattern.compile("\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}"
            + "|(?<![a-zA-Z])\\p{XDigit}{8,}|\\d{2,}|(?<![a-zA-Z])\\d");

    private static final Pattern SERIES = Pattern.compile("#(?:[-_]?#)+");
    private static final Pattern UNUSUAL = Pattern.compile("[^\\w./-]+");

    private PathPattern() {}

    /** Returns the pattern of a path and of those that differ from it only in their numbers. */
    public static String of(String path) {
        String plain = UNUSUAL.matcher(path).replaceAll("*");
        return SERIES.matcher(VARIABLE.matcher(plain).replaceAll("#")).replaceAll("#");
    }

    /** Returns a test of whether a whole path matches the pattern. */
    public static Predicate<String> matcher(String pattern) {
        String expression = pattern.codePoints()
                .mapToObj(character -> switch (character) {
                    case '*' -> ".*";
                    case '#' -> "[-_\\p{XDigit}]+";
                    default -> Pattern.quote(Character.toString(character));
                })
                .collect(Collectors.joining());
        return Pattern.compile(expression).asMatchPredicate();
    }
}
