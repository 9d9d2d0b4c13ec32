package io.schism.base.spi.text;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps text from a history, a node or a client from acting on a terminal or on the CI server that reads the console.
 * Whatever would act is shown as a JSON escape, so JSON keeps its meaning. Idempotent and stateless.
 */
public final class ConsoleText {
    /** GitHub Actions obeys {@code ::} after any indentation, and {@code ##[} anywhere; Azure obeys {@code ##vso[}. */
    private static final Pattern CI_COMMAND = Pattern.compile("(?m)^(\\h*+):(?=:)|#(?=#(?:vso)?\\[)");

    /** The lines that are kept at each end of a message's details. The cause of an exception is at the far end. */
    private static final int DETAILS_AT_END = 40;

    private ConsoleText() {}

    /**
     * Splits an error message into {@linkplain #line lines}. Those after the first, such as a stack trace or the tail
     * of a log, are indented, and lose their middle if they are many.
     */
    public static List<String> message(String text) {
        String[] parts = text.stripTrailing().split("\\R", 2);
        List<String> lines = new ArrayList<>(List.of(parts[0]));
        if (parts.length > 1) {
            parts[1].lines().forEach(detail -> lines.add("  " + detail));
        }
        if (lines.size() > 2 * DETAILS_AT_END + 2) {
            List<String> middle = lines.subList(1 + DETAILS_AT_END, lines.size() - DETAILS_AT_END);
            String omitted = "  … " + Formats.count(middle.size(), "more line");
            middle.clear();
            middle.add(omitted);
        }
        return lines.stream().map(ConsoleText::line).toList();
    }

    /** Returns a text as one {@linkplain #escape escaped} line of {@linkplain Texts#abridge bounded} length. */
    public static String line(String text) {
        return withoutCommands(
                Texts.abridge(escapeControls(text.replace("\r", "\\r").replace("\n", "\\n"))));
    }

    /** Joins texts, each as one {@link #line}. */
    public static String lines(Stream<String> lines) {
        return lines.map(ConsoleText::line).collect(Collectors.joining(System.lineSeparator()));
    }

    /**
     * Escapes the commands of CI servers, lone surrogates, and the characters that control a terminal or the direction
     * of text. Keeps line feeds and tabs, and cuts nothing.
     */
    public static String escape(String text) {
        return withoutCommands(escapeControls(text));
    }

    /** Escapes only the commands of CI servers, for text that has Schism's own color codes. */
    public static String withoutCommands(String text) {
        if (!text.contains("::") && !text.contains("##")) {
            return text;
        }
        return CI_COMMAND.matcher(text).replaceAll(found -> found.group(1) == null ? "\\\\u0023" : "$1\\\\u003a");
    }

    private static String escapeControls(String text) {
        return Texts.escape(text.replace("\r\n", "\n"), ConsoleText::acts);
    }

    private static boolean acts(int character) {
        boolean separatesOrTurns =
                (character >= 0x2028 && character <= 0x202e) || (character >= 0x2066 && character <= 0x2069);
        return separatesOrTurns || (Character.isISOControl(character) && character != '\n' && character != '\t');
    }
}
