package io.schism.learn.internal.command;

import io.schism.results.spi.report.CommandLine;
import java.util.ArrayList;
import java.util.List;

/** Breaks text into lines for a terminal, where a Chinese character takes two columns. */
public final class Wrapping {
    /** Punctuation that must not start a line. */
    private static final String CLOSING = "，。；：？！、）」』”’】》";

    /** Punctuation that must not end a line. */
    private static final String OPENING = "（「『“‘【《";

    private static final int IDEOGRAPHS = 0x2E80;

    private Wrapping() {}

    /**
     * Wraps each line to the width in columns. If a line starts with a label followed by two spaces, its continuation
     * lines align with the text after the label.
     */
    public static String wrapped(String text, int width) {
        List<String> lines = new ArrayList<>();
        text.lines().forEach(line -> wrap(line, width, lines));
        return String.join("\n", lines);
    }

    private static void wrap(String text, int width, List<String> lines) {
        String indent = " ".repeat(indent(text));
        StringBuilder line = new StringBuilder();
        int usedColumns = 0;
        int breakable = -1;
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (line.length() > indent.length() && mayBreakBefore(text, i)) {
                breakable = line.length();
            }
            line.append(next);
            usedColumns += columns(next);
            if (usedColumns > width && breakable > 0 && next != ' ') {
                String rest = line.substring(breakable).stripLeading();
                lines.add(line.substring(0, breakable).stripTrailing());
                line.setLength(0);
                line.append(indent).append(rest);
                usedColumns = columns(line);
                breakable = -1;
            }
        }
        lines.add(line.toString().stripTrailing());
    }

    private static int indent(String text) {
        int gap = text.stripLeading().indexOf("  ");
        int before = text.length() - text.stripLeading().length();
        return gap < 0 || gap > 12 ? before : columns(text.substring(0, before + gap)) + 2;
    }

    private static boolean mayBreakBefore(String text, int at) {
        char next = text.charAt(at);
        char last = text.charAt(at - 1);
        if (next == ' ') {
            return false;
        }
        if (last == ' ') {
            return !CommandLine.isUnbreakable(text, at);
        }
        return (next >= IDEOGRAPHS || last >= IDEOGRAPHS) && CLOSING.indexOf(next) < 0 && OPENING.indexOf(last) < 0;
    }

    /** Returns the display width of the text in terminal columns. */
    public static int columns(CharSequence text) {
        return text.chars().map(Wrapping::columns).sum();
    }

    private static int columns(int character) {
        return character >= IDEOGRAPHS ? 2 : 1;
    }
}
