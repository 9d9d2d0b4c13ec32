package io.schism.results.spi.report;

import io.schism.base.spi.text.Texts;
import java.util.regex.Pattern;

/** Quotes untrusted text for GitHub's Markdown. Thread-safe. */
public final class MarkdownText {
    private static final Pattern BACKTICKS = Pattern.compile("`+");

    private MarkdownText() {}

    /** Returns the text as one line without markup or mentions, for a paragraph or a table cell. */
    public static String escape(String text) {
        return Texts.oneLine(text)
                .replaceAll("[\\\\`*_{}\\[\\]#|~!$]", "\\\\$0")
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("@", "@\u200b");
    }

    /** Returns a code block whose fence is longer than any run of backticks in it, without a final newline. */
    public static String block(String language, String content) {
        int longest = BACKTICKS
                .matcher(content)
                .results()
                .mapToInt(found -> found.group().length())
                .max()
                .orElse(0);
        String fence = "`".repeat(Math.max(3, longest + 1));
        return fence + language + "\n" + content + "\n" + fence;
    }
}
