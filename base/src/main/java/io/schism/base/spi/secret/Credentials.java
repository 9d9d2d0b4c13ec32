package io.schism.base.spi.secret;

import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds credentials by their place in free text, without knowing their values. Not for data such as a history, in
 * which values that differ must remain different.
 */
final class Credentials {
    /** A reference hides its secret already, and commands need it. */
    private static final String NO_REFERENCE = "(?!\\$\\{)";

    /** The password before the host. A number and a delimiter are a port instead. */
    private static final Pattern IN_LOGIN = Pattern.compile(
            "://[^\\s/:\\[\"]{0,256}+:(?!\\d{1,5}[/,;?)\\]}>'\"\\\\])" + NO_REFERENCE + "((?:(?!://)\\S){1,512})@");

    private static final Pattern IN_QUERY =
            Pattern.compile("[?&;](?i:password|passwd|pwd)=" + NO_REFERENCE + "([^\\s&;'\"\\\\]++)");

    /** The header, however a library prints it. Only the end of the line is sure to end its value. */
    private static final Pattern AUTHORIZATION = Pattern.compile(
            "(?i:authorization)(?:[\\\\'\"\\]]*+ ?(?::|=>?)|[\\\\'\"]++,) *+" + NO_REFERENCE + "([^\\r\\n]++)");

    private Credentials() {}

    /** Replaces the password of each URL with a function of it. */
    static String replaceInUrls(String text, UnaryOperator<String> replacement) {
        if (!text.contains("://")) {
            return text;
        }
        // This sees all that the nodes log, which is full of URLs, so it avoids most searches with a pattern.
        String replaced = text.contains("@") ? replaceGroup(IN_LOGIN, text, replacement) : text;
        return text.contains("d=") || text.contains("D=") ? replaceGroup(IN_QUERY, replaced, replacement) : replaced;
    }

    /** Replaces the password of each URL, and what follows {@code Authorization}, with a function of it. */
    static String replaceAll(String text, UnaryOperator<String> replacement) {
        boolean hasHeader = text.contains("uthorization") || text.contains("UTHORIZATION");
        return replaceInUrls(hasHeader ? replaceGroup(AUTHORIZATION, text, replacement) : text, replacement);
    }

    /** Replaces the first group of each match with a function of it. */
    static String replaceGroup(Pattern place, String text, UnaryOperator<String> replacement) {
        return place.matcher(text)
                .replaceAll(match -> Matcher.quoteReplacement(text.substring(match.start(), match.start(1))
                        + replacement.apply(match.group(1))
                        + text.substring(match.end(1), match.end())));
    }
}
