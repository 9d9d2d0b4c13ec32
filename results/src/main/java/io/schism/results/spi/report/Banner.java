package io.schism.results.spi.report;

import io.schism.results.spi.result.Opening;
import java.util.List;

/**
 * The model of the partial {@code banner}, which renders an {@link Opening} as the head of a page: {@code
 * {{#banner}}{{>banner}}{{/banner}}}. The template escapes every value. Immutable.
 *
 * @param remarks what this page adds below the opening
 * @param context a closing line in small type; may be empty
 * @param linksScope whether the page has a {@link ScopeTable}
 * @param copiesIssue whether the page has a bug report for the clipboard
 */
public record Banner(
        Opening opening,
        String heading,
        List<Remark> remarks,
        String context,
        boolean linksScope,
        boolean copiesIssue) {
    public Banner {
        remarks = List.copyOf(remarks);
    }

    /**
     * One line of a banner.
     *
     * @param label its start, in bold; may be empty
     * @param section the id of the section that has the details; may be empty
     */
    public record Remark(String label, String text, String section) {}

    String color() {
        return opening.color().id();
    }

    String glyph() {
        return OpeningText.glyph(opening);
    }

    String finding() {
        return opening.furtherFinding().orElse("");
    }

    String notTested() {
        return opening.notTested().orElse("");
    }
}
