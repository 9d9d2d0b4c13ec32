package io.schism.base.spi.text;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes text fit a line: shortens it, wraps it, and removes what would act on a terminal. Stateless. */
public final class Texts {
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}\\x{FFFE}\\x{FFFF}]");
    private static final Pattern WHITE_SPACE = Pattern.compile("\\s+");
    private static final Pattern TERMINAL_CODE = Pattern.compile("\\e\\[[0-?]*+[ -/]*+[@-~]");

    /** Longer than any line of Schism's own, such as a list of all faults. */
    private static final int LONGEST_LINE = 4_000;

    private static final int ABRIDGED_END = 300;
    private static final int ABRIDGED_WORD_END = 30;
    private static final Pattern LONG_WORD = Pattern.compile("\\S{100,}+");

    private Texts() {}

    /**
     * Returns a text of at most {@value #LONGEST_LINE} chars unchanged. A longer one loses the middle of each long word,
     * which leaves a sentence about large values readable, and then its own middle if it would still fill many rows.
     *
     * <p>The limit grows by the length of this program's arguments. A printed command repeats them, for example a long
     * class path, and is useless if it is cut.
     */
    public static String abridge(String text) {
        if (text.length() <= LONGEST_LINE
                || text.length() - LONGEST_LINE
                        <= System.getProperty("sun.java.command", "").length()) {
            return text;
        }
        String shortWords = LONG_WORD
                .matcher(text)
                .replaceAll(word -> Matcher.quoteReplacement(ends(word.group(), ABRIDGED_WORD_END)));
        return ends(shortWords, ABRIDGED_END);
    }

    private static String ends(String text, int length) {
        return text.length() <= 2 * length ? text : head(text, length) + "…" + tail(text, length);
    }

    /**
     * Replaces each half of a surrogate pair that stands alone with its JSON escape. UTF-8 has no bytes for it, so a
     * writer would fail, or write the same {@code ?} for different texts.
     */
    public static String encodable(String text) {
        // Whole pages pass through here, and almost none has a surrogate.
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                return escape(text, character -> false);
            }
        }
        return text;
    }

    /** Like {@link #encodable}, but also escapes the selected chars. */
    public static String escape(String text, IntPredicate selected) {
        StringBuilder escaped = new StringBuilder(0);
        int copied = 0;
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            boolean alone = Character.isSurrogate(next) && !splitsPair(text, i) && !splitsPair(text, i + 1);
            if (alone || selected.test(next)) {
                escaped.append(text, copied, i)
                        .append("\\u")
                        .append(HexFormat.of().toHexDigits(next));
                copied = i + 1;
            }
        }
        return copied == 0 ? text : escaped.append(text, copied, text.length()).toString();
    }

    /**
     * Keeps at most {@code length} chars of a text, and appends {@code …} if it had more. Never splits a surrogate
     * pair.
     */
    public static String truncate(String text, int length) {
        return text.length() <= length ? text : head(text, length) + "…";
    }

    /** Like {@link #truncate}, but the {@code …} counts towards the width. */
    public static String fit(String text, int width) {
        return text.length() <= width ? text : head(text, Math.max(0, width - 1)) + "…";
    }

    /** Returns at most the first {@code length} chars of a text. Never splits a surrogate pair. */
    public static String head(String text, int length) {
        int end = Math.min(length, text.length());
        return text.substring(0, splitsPair(text, end) ? end - 1 : end);
    }

    /** Returns at most the last {@code length} chars of a text. Never splits a surrogate pair. */
    public static String tail(String text, int length) {
        int start = Math.max(0, text.length() - length);
        return text.substring(splitsPair(text, start) ? start + 1 : start);
    }

    private static boolean splitsPair(String text, int index) {
        return index > 0
                && index < text.length()
                && Character.isSurrogatePair(text.charAt(index - 1), text.charAt(index));
    }

    /** Replaces each control or format character, such as a line break or a change of direction, with a space. */
    public static String blankControls(String text) {
        return replaceControls(text, ' ');
    }

    /** Replaces each control or format character with U+FFFD, so that the reader sees where it was. */
    public static String markControls(String text) {
        return replaceControls(text, '\uFFFD');
    }

    /** Collapses white space, {@linkplain #markControls marks} the other control characters, and {@link #abridge}s. */
    public static String oneLine(String text) {
        return markControls(abridge(WHITE_SPACE.matcher(text).replaceAll(" ")));
    }

    /** Replaces each control or format character with a mark. Line separators and whatever XML forbids count as such. */
    public static String replaceControls(String text, char mark) {
        return isPrintableAscii(text) ? text : CONTROL.matcher(text).replaceAll("\\" + mark);
    }

    private static boolean isPrintableAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
                return false;
            }
        }
        return true;
    }

    /** Removes a terminal's control sequences, such as those that set a color or erase a line. */
    public static String withoutColors(String text) {
        // Logs have millions of lines, and indexOf is far cheaper than the pattern.
        return text.indexOf('\033') < 0 ? text : TERMINAL_CODE.matcher(text).replaceAll("");
    }

    /** Joins words into lines of at most {@code width} chars. A longer word gets a line of its own. */
    public static List<String> wrap(List<String> words, int width) {
        List<String> lines = new ArrayList<>();
        for (String word : words) {
            int last = lines.size() - 1;
            if (last >= 0 && lines.get(last).length() + word.length() < width) {
                lines.set(last, lines.get(last) + " " + word);
            } else {
                lines.add(word);
            }
        }
        return lines;
    }
}
