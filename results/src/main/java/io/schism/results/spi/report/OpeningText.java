package io.schism.results.spi.report;

import static io.schism.results.spi.report.MarkdownText.escape;

import io.schism.base.spi.text.ConsoleText;
import io.schism.base.spi.text.Texts;
import io.schism.checkers.Verdict;
import io.schism.results.spi.page.Page;
import io.schism.results.spi.result.Opening;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Renders an {@link Opening} in each format of text: the title with a subject, the reason, the worst finding and the
 * gaps. {@link Banner} does so for pages. Every method escapes all that it is given. Stateless.
 */
public final class OpeningText {
    private OpeningText() {}

    /**
     * Returns lines for a terminal. All but the first are wrapped, behind a column of labels.
     *
     * @param subject what was tested, such as {@code register on etcd}; may be empty
     */
    public static List<String> console(Opening opening, String subject, boolean colours) {
        return console(opening, subject, List.of(), colours);
    }

    /** Like {@link #console(Opening, String, boolean)}, with paragraphs that explain the reason before the gaps. */
    public static List<String> console(Opening opening, String subject, List<String> explanation, boolean colours) {
        ConsoleStyle style = new ConsoleStyle(colours);
        List<String> lines = new ArrayList<>(List.of(title(opening, subject, style), ""));
        lines.addAll(reason(opening, style));
        explanation.forEach(paragraph -> lines.addAll(style.paragraph("", paragraph)));
        lines.addAll(gaps(opening, Optional.empty(), style));
        return lines;
    }

    static String title(Opening opening, String subject, ConsoleStyle style) {
        return ConsoleText.withoutCommands(
                style.verdict(opening.color(), Texts.oneLine(opening.title())) + after(subject));
    }

    static List<String> reason(Opening opening, ConsoleStyle style) {
        List<String> lines = new ArrayList<>(style.boldParagraph("", opening.reason()));
        opening.furtherFinding().ifPresent(finding -> lines.addAll(style.paragraph("worst", finding)));
        return lines;
    }

    static List<String> gaps(Opening opening, Optional<String> hint, ConsoleStyle style) {
        String end = hint.map(sentence -> ". " + sentence).orElse(".");
        return opening.notTested()
                .map(gaps -> style.paragraph("scope", "Not tested: " + gaps + end))
                .orElse(List.of());
    }

    /** Returns the symbol before the title. A passing result in a warning color is not unknown, and has its own. */
    public static String glyph(Opening opening) {
        return glyph(opening.verdict(), opening.color());
    }

    /** Returns the symbol of a verdict that has the color of another. */
    public static String glyph(Verdict verdict, Verdict color) {
        return color == verdict ? Page.glyph(verdict) : "!";
    }

    /** Returns a heading of the second level and some paragraphs, without a final newline. */
    public static String markdown(Opening opening, String subject) {
        List<String> blocks = new ArrayList<>();
        blocks.add("## " + glyph(opening) + " " + escape(opening.title())
                + (subject.isEmpty() ? "" : ": " + escape(subject)));
        blocks.add("**Result:** " + escape(Abridged.line(opening.reason())));
        opening.furtherFinding()
                .ifPresent(finding -> blocks.add("**Worst finding:** " + escape(Abridged.line(finding))));
        opening.notTested().ifPresent(gaps -> blocks.add("**Not tested:** " + escape(gaps) + "."));
        return String.join("\n\n", blocks);
    }

    /** Returns the text of a {@link JunitXml.Case}, with one fact on each line, and without a final newline. */
    public static String junit(Opening opening, String subject) {
        List<String> lines = new ArrayList<>();
        lines.add(Texts.oneLine(opening.title()) + after(subject));
        lines.add(Texts.oneLine(opening.reason()));
        opening.furtherFinding().ifPresent(finding -> lines.add("Worst finding: " + Texts.oneLine(finding)));
        opening.notTested().ifPresent(gaps -> lines.add("Not tested: " + Texts.oneLine(gaps) + "."));
        return String.join("\n", lines);
    }

    private static String after(String subject) {
        return subject.isEmpty() ? "" : "  " + Texts.oneLine(subject);
    }
}
