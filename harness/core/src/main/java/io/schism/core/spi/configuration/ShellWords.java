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

    private ShellWords() {}

    /**
     * Returns the words of each command.
     *
     * @throws UsageException if a quote is not closed
     */
    static List<List<String>> commands(String text) {
        List<List<String>> commands = new ArrayList<>();
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        String script = text + "\n\n";
        Matcher token = TOKEN.matcher(script);
        for (int start = 0; start < script.length(); start = token.end()) {
            if (!token.region(start, script.length()).useTransparentBounds(true).lookingAt()) {
                throw new UsageException("has a quote that is not closed in line "
                        + script.substring(0, start + 1).lines().count());
            }
            if (token.group("space") == null && token.group("end") == null) {
                word.append(unquoted(token));
                continue;
            }
            if (!word.isEmpty()) {
                words.add(word.toString());
                word.setLength(0);
            }
            if (token.group("end") != null && !words.isEmpty()) {
                commands.add(List.copyOf(words));
                words.clear();
            }
        }
        return commands;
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
