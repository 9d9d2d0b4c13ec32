package io.schism.core.spi.configuration;

import io.schism.checkers.UsageException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits shell text into commands and words. Removes quotes and comments, but expands nothing. */
final class ShellWords {
    private static final String QUOTED = "'(?<single>[^']*+)'|\"(?<double>(?:[^\"\\\\]++|\\\\.)*+)\"";
    private static final String PLACEHOLDER = "\\{\\{.*?}}|\\{%.*?%}|\\$\\{[^}]*+}|\\$\\([^)]*+\\)|`[^`]*+`";
    private static final Pattern TOKEN = Pattern.compile(
            "(?<space>(?:[ \\t]|\\\\\\n|(?<!\\S)#[^\\n]*+)++)|(?<end>[\\n;&|])|" + QUOTED + "|\\\\(?<escaped>.)|"
                    + PLACEHOLDER + "|[^'\"]",
            Pattern.DOTALL);

    private static final Pattern ARRAY = Pattern.compile("\\w++\\+?=");
    private static final Pattern WHOLE_ARRAY = Pattern.compile("\\$\\{(\\w++)\\[@]}");

    /** The start of a here-document whose word has no quotes, so that the shell removes backslashes from it. */
    private static final Pattern HERE_DOCUMENT = Pattern.compile("(?<!<)<<-? *+(\\w++)");

    private ShellWords() {}

    /**
     * Returns the words of each command. An array becomes a variable with its items, which is split where it is used.
     *
     * @throws UsageException if a quote is not closed
     */
    static List<List<String>> commands(String text) {
        List<List<String>> commands = new ArrayList<>();
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        String script = text + "\n\n";
        Matcher token = TOKEN.matcher(script);
        boolean inArray = false;
        for (int start = 0; start < script.length(); start = token.end()) {
            if (!token.region(start, script.length()).useTransparentBounds(true).lookingAt()) {
                throw new UsageException("has a quote that is not closed in line "
                        + script.substring(0, start + 1).lines().count());
            }
            boolean separates = token.group("space") != null || token.group("end") != null;
            if (inArray) {
                inArray = !token.group().equals(")");
                // An item with spaces keeps its quotes for the next split.
                String item = unquoted(token).contains(" ") ? token.group() : unquoted(token);
                word.append(separates ? " " : inArray ? item : "");
                continue;
            }
            if (token.group().equals("(") && ARRAY.matcher(word).matches()) {
                inArray = true;
                word.append(' ');
                continue;
            }
            if (!separates) {
                word.append(unquoted(token));
                continue;
            }
            if (!word.isEmpty()) {
                words.add(WHOLE_ARRAY.matcher(word).replaceAll("\\${$1}"));
                word.setLength(0);
            }
            if (token.group("end") != null && !words.isEmpty()) {
                commands.add(List.copyOf(words));
                words.clear();
            }
        }
        if (inArray) {
            throw new UsageException("has an array that is not closed");
        }
        return commands;
    }

    /** Returns a text in which each here-document reads as the file that the shell writes from it. */
    static String withHereDocumentsUnescaped(String text) {
        StringBuilder result = new StringBuilder();
        String end = "";
        for (String line : text.lines().toList()) {
            result.append(end.isEmpty() ? line : line.replaceAll("\\\\([\\\\$`])", "$1"))
                    .append('\n');
            Matcher start = HERE_DOCUMENT.matcher(line);
            if (end.isEmpty() && !line.strip().matches("[#;].*|\\w+=.*") && start.find()) {
                end = start.group(1);
            } else if (line.strip().equals(end)) {
                end = "";
            }
        }
        return result.toString();
    }

    /** Returns the words of text that no shell runs, in which a line break is only a space. */
    static List<String> words(String text) {
        return commands(text).stream().flatMap(List::stream).toList();
    }

    private static String unquoted(Matcher token) {
        if (token.group("double") != null) {
            return token.group("double").replace("\\\n", "").replace("\\\"", "\"");
        }
        if (token.group("single") != null) {
            return token.group("single");
        }
        return token.group("escaped") != null ? token.group("escaped") : token.group();
    }
}
