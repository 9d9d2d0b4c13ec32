package io.schism.results.spi.report;

import io.schism.base.spi.text.ConsoleText;
import io.schism.base.spi.text.Texts;
import io.schism.checkers.Verdict;
import java.util.ArrayList;
import java.util.List;

/**
 * Lays out a summary for a terminal: a column of labels, and text beside it. Immutable.
 *
 * @param colours whether to use ANSI colours
 */
record ConsoleStyle(boolean colours) {
    private static final int INDENT = 8;
    private static final int WIDTH = 80;
    private static final String BOLD = "\u001b[1m";
    private static final String RESET = "\u001b[0m";

    /** Returns text in the colour of a verdict. */
    String verdict(Verdict verdict, String text) {
        String colour = switch (verdict) {
            case VALID -> "\u001b[1;32m";
            case INVALID -> "\u001b[1;31m";
            case UNKNOWN -> "\u001b[1;33m";
        };
        return styled(colour, text);
    }

    /** Returns a label, followed by text that is wrapped in its own column. */
    List<String> paragraph(String label, String text) {
        return wrap(label, CommandLine.unbreakableParts(Texts.oneLine(text)), "");
    }

    List<String> boldParagraph(String label, String text) {
        return wrap(label, CommandLine.unbreakableParts(Texts.oneLine(text)), BOLD);
    }

    /** Returns comma-separated items, with line breaks only between items. */
    List<String> list(List<String> items) {
        List<String> parts = new ArrayList<>();
        items.forEach(item -> parts.add(Texts.oneLine(item) + (parts.size() + 1 < items.size() ? "," : "")));
        return wrap("", parts, "");
    }

    /** Returns a label and text that is not wrapped. */
    String line(String label, String text) {
        return ConsoleText.withoutCommands(pad(label) + Texts.markControls(Texts.abridge(text.stripTrailing())));
    }

    /** Returns a command without wrapping or abridging it, so that it can be copied. */
    String command(String label, String command) {
        return ConsoleText.withoutCommands(
                pad(label) + styled(BOLD, Texts.blankControls(command).stripTrailing()));
    }

    private List<String> wrap(String label, List<String> words, String style) {
        List<String> lines = new ArrayList<>(Texts.wrap(words, WIDTH - INDENT));
        for (int i = 0; i < lines.size(); i++) {
            lines.set(i, pad(i == 0 ? label : "") + styled(style, ConsoleText.withoutCommands(lines.get(i))));
        }
        return lines;
    }

    private static String pad(String label) {
        return label + " ".repeat(INDENT - label.length());
    }

    private String styled(String style, String text) {
        return colours && !style.isEmpty() ? style + text + RESET : text;
    }
}
