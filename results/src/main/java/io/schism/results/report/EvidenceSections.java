package io.schism.results.report;

import io.schism.checkers.Amounts;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The evidence of a verdict, limited to what a person can read and what fits on a page of 2 MB.
 *
 * @param sections the pieces on the page
 * @param leftOut how many pieces are not, as a sentence; empty when there are none
 * @param drawings data of the drawings, by id
 */
record EvidenceSections(List<EvidenceSection> sections, String leftOut, Map<String, Object> drawings) {
    private static final int MOST = 12;
    private static final int MOST_OF_ONE_KIND = 3;
    private static final int MOST_IMAGES = 700_000;

    /** True when something is shown. */
    boolean any() {
        return !sections.isEmpty();
    }

    /** When the contradictions were complete, in nanoseconds since the start of the run. */
    List<Long> moments() {
        return sections.stream()
                .map(EvidenceSection::moment)
                .filter(moment -> moment >= 0)
                .distinct()
                .sorted()
                .toList();
    }

    static EvidenceSections of(@Nullable CheckResult result, EvidenceSection.Context context) {
        Map<String, Object> drawings = new LinkedHashMap<>();
        List<EvidenceSection> sections = new ArrayList<>();
        Map<String, Integer> shown = new LinkedHashMap<>();
        int images = 0;
        long leftOut = 0;
        for (Found found : found(Headline.checkers(result))) {
            String kind = found.checker().checker() + "/" + found.evidence().title();
            int before = shown.merge(kind, 1, Integer::sum);
            String drawing = found.evidence().drawing();
            int size = drawing == null ? 0 : drawing.length() / 3 * 4;
            if (sections.size() >= MOST || before > MOST_OF_ONE_KIND || images + size > MOST_IMAGES) {
                leftOut++;
                continue;
            }
            images += size;
            // What one checker finds mostly has one cause, so its first finding is open and the others are a line each.
            boolean folded = sections.stream()
                    .anyMatch(
                            section -> section.checker().equals(found.checker().checker()));
            sections.add(EvidenceSection.of(
                    sections.size() + 1, folded, found.checker(), found.evidence(), context, drawings));
        }
        String words = leftOut == 0
                ? ""
                : Amounts.count(leftOut, "more piece") + " of evidence " + (leftOut == 1 ? "is" : "are")
                        + " not shown; see verdict.json.";
        return new EvidenceSections(sections, words, drawings);
    }

    private static List<Found> found(List<CheckResult> results) {
        List<Found> found = new ArrayList<>();
        for (CheckResult result : results) {
            result.evidence().forEach(evidence -> found.add(new Found(result, evidence)));
            found.addAll(found(result.parts()));
        }
        return found;
    }

    private record Found(CheckResult checker, Evidence evidence) {}
}
