package io.schism.base.spi.secret;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds one secret in arbitrary text, as it is or escaped for JSON, a URL, HTML, Markdown or a shell. Immutable.
 *
 * <p>A value such as {@code 1234} or {@code postgres} also occurs in text that has nothing to do with the secret, and
 * replacing it there would corrupt a history or a verdict. It is found only where it is presented as a secret, or, if
 * it is a long word, {@linkplain #blankWordIn in free text}.
 */
final class EchoPattern {
    private static final Pattern ORDINARY =
            Pattern.compile(".{0,5}|[A-Z]{6,7}|(?=.{6,11}$)([A-Za-z][a-z._ -]*|[\\d.:-]+[a-z]{0,2})");

    /** A word that a log can do without. The names of secrets must stay, because they announce others. */
    private static final Pattern LONG_WORD = Pattern.compile("(?!(?i:" + SecretRule.NAME + ")$)[A-Za-z][\\w.-]{6,}");

    private static final String QUOTE = "(?:\\\\*+(?:['\"]|&quot;|&#x27;|&#39;))";

    /** What presents a value as a secret. An unquoted JSON value is left alone, because only a number can be one. */
    private static final String ANNOUNCEMENT = "(?i:(?:" + SecretRule.NAME + "|(?<!\\S)-a)"
            + "(?:" + QUOTE + " ?[:,] ?" + QUOTE + "|(?:=|&#x3D;|%3D|\\\\+u003D|(?:[:,]| =| is)? )" + QUOTE + "?)"
            + "|(?:://|--user[ =]|-u )[^\\s/:@]{0,64}:)";

    private static final Pattern PATH_CHARACTER = Pattern.compile("[\\w./@+~-]");
    private static final int MAX_PATH_LENGTH = 4096;

    /** Ends a text that a report has shortened, perhaps in the middle of a secret. */
    private static final String CUT = "…";

    private static final int MIN_EXCERPT = 3;

    /** Generous bounds for an announcement, and for one character that is escaped several times over. */
    private static final int MAX_ANNOUNCEMENT_LENGTH = 256;

    private static final int MAX_SPELLING_LENGTH = 64;

    /** A longer pattern could overflow the stack, as that of a private key would. */
    private static final int PIECE_LENGTH = 64;

    private final String value;

    /** Matches the first piece of the secret, as its group. */
    private final Pattern pattern;

    private final List<Pattern> furtherPieces;
    private final Optional<Pattern> word;

    /** The longest part that no escaping changes. Most text lacks it, and is not matched at all. */
    private final String literal;

    EchoPattern(String value) {
        this.value = value;
        List<String> characters =
                value.codePoints().mapToObj(EchoPattern::spellings).toList();
        String escaped = piece(characters, 0);
        furtherPieces = IntStream.iterate(
                        PIECE_LENGTH, start -> start < characters.size(), start -> start + PIECE_LENGTH)
                .mapToObj(start -> Pattern.compile(piece(characters, start)))
                .toList();
        boolean ordinary = ORDINARY.matcher(value).matches();
        word = ordinary && LONG_WORD.matcher(value).matches()
                ? Optional.of(Pattern.compile("(?<![A-Za-z0-9])(" + Pattern.quote(value) + ")(?![A-Za-z0-9])"))
                : Optional.empty();
        if (ordinary) {
            pattern = Pattern.compile(ANNOUNCEMENT + "(" + escaped + ")(?![A-Za-z0-9])");
        } else if (value.matches("\\p{XDigit}+") && furtherPieces.isEmpty()) {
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

    private static String piece(List<String> characters, int start) {
        return IntStream.range(start, Math.min(characters.size(), start + PIECE_LENGTH))
                .mapToObj(i -> i < MIN_EXCERPT ? characters.get(i) : "(?:" + characters.get(i) + "|(?=" + CUT + "))")
                .collect(Collectors.joining());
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
        return replace(pattern, text, replacement);
    }

    /** Returns the text with asterisks in place of a secret that is a long word, even where nothing announces it. */
    String blankWordIn(String text) {
        return word.map(found -> replace(found, text, echo -> "*".repeat(echo.length())))
                .orElse(text);
    }

    private String replace(Pattern first, String text, UnaryOperator<String> replacement) {
        StringBuilder result = new StringBuilder();
        int copied = 0;
        for (Region region : regionsToSearch(text)) {
            Matcher match =
                    first.matcher(text).region(region.start(), region.end()).useTransparentBounds(true);
            while (match.find()) {
                int start = match.start(1);
                int end = start < copied ? -1 : endOfFurtherPieces(text, match.end(1));
                if (end >= 0 && !isInPath(text, start, end) && !Secrets.isInReference(text, start)) {
                    result.append(text, copied, start).append(replacement.apply(text.substring(start, end)));
                    copied = end;
                }
            }
        }
        return copied == 0 ? text : result.append(text, copied, text.length()).toString();
    }

    private record Region(int start, int end) {}

    /** Returns where to search. A text without the {@link #literal} can hold the secret only cut off by an ellipsis. */
    private List<Region> regionsToSearch(String text) {
        if (text.contains(literal)) {
            return List.of(new Region(0, text.length()));
        }
        int reach = MAX_ANNOUNCEMENT_LENGTH + MAX_SPELLING_LENGTH * value.length();
        List<Region> regions = new ArrayList<>();
        for (int cut = text.indexOf(CUT); cut >= 0; cut = text.indexOf(CUT, cut + 1)) {
            int start = Math.max(0, cut - reach);
            boolean overlaps = !regions.isEmpty() && start <= regions.getLast().end();
            regions.add(new Region(overlaps ? regions.removeLast().start() : start, cut));
        }
        return regions;
    }

    /** Returns where the secret ends, or -1 if its further pieces do not follow. */
    private int endOfFurtherPieces(String text, int start) {
        int end = start;
        for (Pattern piece : furtherPieces) {
            Matcher match = piece.matcher(text).region(end, text.length()).useTransparentBounds(true);
            if (!match.lookingAt()) {
                return -1;
            }
            end = match.end();
        }
        return end;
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
