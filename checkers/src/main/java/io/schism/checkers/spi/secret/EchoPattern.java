package io.schism.checkers.spi.secret;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds one secret in arbitrary text, as it is or escaped for JSON, a URL, HTML, Markdown or a shell. Immutable.
 *
 * <p>A value such as {@code 1234} or {@code postgres} also occurs in text that has nothing to do with the secret, and
 * replacing it there would corrupt a history or a verdict. It is found only where it is presented as a secret.
 */
final class EchoPattern {
    private static final Pattern ORDINARY =
            Pattern.compile(".{0,5}|[A-Z]{6,7}|(?=.{6,11}$)([A-Za-z][a-z._ -]*|[\\d.:-]+[a-z]{0,2})");

    private static final String QUOTE = "(?:\\\\*+(?:['\"]|&quot;|&#x27;|&#39;))";

    /** What presents a value as a secret. An unquoted JSON value is left alone, because only a number can be one. */
    private static final String ANNOUNCEMENT = "(?i:(?:" + SecretRule.NAME + "|(?<!\\S)-a)"
            + "(?:" + QUOTE + " ?: ?" + QUOTE + "|(?:=|&#x3D;|%3D|\\\\+u003D|:? )" + QUOTE + "?)"
            + "|(?:://|--user[ =]|-u )[^\\s/:@]{0,64}:)";

    private static final Pattern PATH_CHARACTER = Pattern.compile("[\\w./@+~-]");
    private static final int MAX_PATH_LENGTH = 4096;

    /** Ends a text that a report has shortened, perhaps in the middle of a secret. */
    private static final String CUT = "…";

    private static final int MIN_EXCERPT = 3;

    private final String value;
    private final Pattern pattern;

    /** The longest part that no escaping changes. Most text lacks it, and is not matched at all. */
    private final String literal;

    EchoPattern(String value) {
        this.value = value;
        List<String> characters =
                value.codePoints().mapToObj(EchoPattern::spellings).toList();
        String escaped = IntStream.range(0, characters.size())
                .mapToObj(i -> i < MIN_EXCERPT ? characters.get(i) : "(?:" + characters.get(i) + "|(?=" + CUT + "))")
                .collect(Collectors.joining());
        if (ORDINARY.matcher(value).matches()) {
            pattern = Pattern.compile(ANNOUNCEMENT + "(" + escaped + ")(?![A-Za-z0-9])");
        } else if (value.matches("\\p{XDigit}+")) {
            // It may be part of a number or a digest.
            pattern = Pattern.compile("(?<!\\p{XDigit})(" + escaped + ")(?!\\p{XDigit})");
        } else {
            pattern = Pattern.compile("(" + escaped + ")");
        }
        literal = Pattern.compile("[^A-Za-z0-9]")
                .splitAsStream(value)
                .reduce("", (longest, part) -> part.length() > longest.length() ? part : longest);
    }

    String value() {
        return value;
    }

    /** Returns a pattern for the ways to write a character. */
    private static String spellings(int codePoint) {
        String character = Character.toString(codePoint);
        if (character.matches("[A-Za-z0-9]")) {
            return character;
        }
        byte[] bytes = character.getBytes(StandardCharsets.UTF_8);
        List<String> forms = new ArrayList<>();
        forms.add("(?i:" + HexFormat.of().withPrefix("%").formatHex(bytes) + ")");
        forms.add(character
                .chars()
                .mapToObj(unit -> "\\\\+u(?i:" + HexFormat.of().toHexDigits((char) unit) + ")")
                .collect(Collectors.joining()));
        forms.add("\\\\*+(?:&|(?<=\\\\)u0026)(?:amp;)*#?\\w{2,7};");
        forms.add(
                switch (codePoint) {
                    case '\\' -> "(?:\\\\\\\\){1,2}|\\\\";
                    case '\n', '\r', '\t' -> "\\\\+[nrt]|\\s";
                    case ' ' -> "[ +]";
                    case '\'' -> "'\\\\+''|\\\\*'";
                    default -> "\\\\*" + Pattern.quote(character);
                });
        if (bytes.length > 1) {
            forms.add(Pattern.quote(new String(bytes, StandardCharsets.ISO_8859_1))); // a log is read byte by byte
        }
        return "(?:" + String.join("|", forms) + ")\\u200b?"; // a job summary defuses mentions with that space
    }

    /** Returns the text with each occurrence replaced by a function of it. */
    String replaceIn(String text, UnaryOperator<String> replacement) {
        if (!text.contains(literal) && !text.contains(CUT)) {
            return text;
        }
        StringBuilder result = new StringBuilder();
        int copied = 0;
        for (Matcher match = pattern.matcher(text); match.find(); ) {
            if (!isInPath(text, match.start(1), match.end(1)) && !Secrets.isInReference(text, match.start(1))) {
                result.append(text, copied, match.start(1)).append(replacement.apply(match.group(1)));
                copied = match.end(1);
            }
        }
        return copied == 0 ? text : result.append(text, copied, text.length()).toString();
    }

    /** Returns whether a match is in the name of an existing file, which commands and other processes must find. */
    private static boolean isInPath(String text, int start, int end) {
        int from = start;
        while (from > Math.max(0, start - MAX_PATH_LENGTH) && isPathCharacter(text, from - 1)) {
            from--;
        }
        int to = end;
        while (to < text.length() && text.charAt(to) != '/' && isPathCharacter(text, to)) {
            to++;
        }
        String path = text.substring(from, to);
        return (path.contains("/") || text.startsWith("/", to)) && new File(path).exists();
    }

    private static boolean isPathCharacter(String text, int index) {
        return PATH_CHARACTER.matcher(text.substring(index, index + 1)).matches();
    }
}
