package io.schism.core.spi.configuration;

import io.schism.checkers.UsageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits values and files of variables as systemd does, which differs from a shell. See systemd.syntax(7). */
final class UnitWords {
    private static final String QUOTED = "\"(?<double>(?:[^\"\\\\]++|\\\\.)*+)\"";
    private static final Pattern WORD_PART = Pattern.compile(
            "(?<space>\\s++)|" + QUOTED
                    + "|'(?<single>(?:[^'\\\\]++|\\\\.)*+)'|\\{\\{.*?}}|\\\\(?:x\\p{XDigit}{2}|.)|[^'\"]",
            Pattern.DOTALL);
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:x(\\p{XDigit}{2})|([nts\\\\'\"]))");

    private static final Pattern NAME = Pattern.compile("(?md)^[ \\t]*+([^#;=\\s][^=\\n]*+)=");

    /** Quotes count only before the first character that has none. */
    private static final Pattern QUOTED_PART =
            Pattern.compile("[ \\t]*+(?:" + QUOTED + "|'(?<single>[^']*+)')", Pattern.DOTALL);

    private static final Pattern PLAIN_PART = Pattern.compile("[ \\t]*+(?!['\"])((?:[^\\\\\\n]++|\\\\(?s:.))*+)");

    private UnitWords() {}

    /**
     * Returns the words of a value, without quotes and escapes.
     *
     * @param key names the value in an error
     * @throws UsageException if a quote is not closed
     */
    static List<String> split(String key, String value) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        String text = value + "  ";
        Matcher part = WORD_PART.matcher(text);
        for (int start = 0; start < text.length(); start = part.end()) {
            if (!part.region(start, text.length()).lookingAt()) {
                throw unclosed(key);
            }
            if (part.group("space") == null) {
                String quoted = part.group("double") != null ? part.group("double") : part.group("single");
                word.append(ESCAPE.matcher(quoted != null ? quoted : part.group())
                        .replaceAll(escape -> Matcher.quoteReplacement(unescaped(escape))));
            } else if (start > 0) {
                words.add(word.toString());
                word.setLength(0);
            }
        }
        return words;
    }

    private static String unescaped(MatchResult escape) {
        return escape.group(1) != null
                ? Character.toString(Integer.parseInt(escape.group(1), 16))
                : escape.group().translateEscapes();
    }

    /**
     * Returns the assignments of an {@code EnvironmentFile} in order, also those with a name that systemd rejects, such
     * as {@code export A}. Nothing is expanded, and a comment needs a line of its own.
     *
     * @throws UsageException if a quote is not closed
     */
    static List<Map.Entry<String, String>> assignments(String file, String content) {
        List<Map.Entry<String, String>> assignments = new ArrayList<>();
        String text = String.join("\n", content.lines().toList()) + "\n";
        Matcher name = NAME.matcher(text);
        Matcher quoted = QUOTED_PART.matcher(text);
        Matcher plain = PLAIN_PART.matcher(text);
        for (int next = 0; name.find(next); next = plain.end()) {
            StringBuilder value = new StringBuilder();
            int start = name.end();
            for (; quoted.region(start, text.length()).lookingAt(); start = quoted.end()) {
                value.append(
                        quoted.group("single") != null
                                ? quoted.group("single")
                                : quoted.group("double").replaceAll("\\\\(?:\\n|([\"\\\\`$]))", "$1"));
            }
            if (!plain.region(start, text.length()).lookingAt()) {
                throw unclosed(name.group(1).strip() + " of " + file);
            }
            value.append(plain.group(1).replaceAll("\\\\(?:\\n|(.))", "$1").stripTrailing());
            assignments.add(Map.entry(name.group(1).strip(), value.toString()));
        }
        return assignments;
    }

    private static UsageException unclosed(String place) {
        return new UsageException("has a quote that is not closed in " + place);
    }
}
