package io.schism.results.spi.report;

import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.results.spi.page.Page;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The template model for one checker's result.
 *
 * @param name the checker's name, prefixed by its parents: {@code independent / linearizable}
 * @param glyph the verdict as a symbol
 * @param details the checker's details
 */
record CheckerSection(String name, String verdict, String glyph, String reason, DetailTree details) {
    private static final int MAX_SECTIONS = 60;

    /** Returns whether the checker reported any details. */
    boolean hasDetails() {
        return details.object();
    }

    /**
     * Returns at most {@value #MAX_SECTIONS} sections. An invalid or unknown result is followed by the results of its
     * nested checkers, worst verdict first. Those of a valid result are omitted, because its reason summarizes them.
     */
    static List<CheckerSection> of(List<CheckResult> checkers, TimeFormat times) {
        List<CheckerSection> sections = new ArrayList<>();
        checkers.forEach(checker -> add(sections, "", checker, times));
        return sections;
    }

    private static void add(List<CheckerSection> sections, String prefix, CheckResult result, TimeFormat times) {
        if (sections.size() >= MAX_SECTIONS) {
            return;
        }
        String name = prefix + result.checker();
        Optional<String> status = ProtocolSection.statusOf(result);
        sections.add(new CheckerSection(
                name,
                status.orElse(result.verdict().id()),
                status.isPresent() ? "–" : Page.glyph(result.verdict()),
                result.reason(),
                DetailTree.of(result.details(), times)));
        if (result.verdict() == Verdict.VALID) {
            return;
        }
        result.parts().stream()
                .sorted((a, b) -> b.verdict().compareTo(a.verdict()))
                .forEach(part -> add(sections, name + " / ", part, times));
    }

    /** Returns the results of the individual checkers. */
    static List<CheckResult> checkers(@Nullable CheckResult result) {
        if (result == null) {
            return List.of();
        }
        return result.parts().isEmpty() ? List.of(result) : result.parts();
    }
}
