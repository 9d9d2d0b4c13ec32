package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.results.internal.timeline.Timeline;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The evidence for a verdict, limited to a readable amount.
 *
 * @param sections the sections shown
 * @param omittedNote a sentence that counts the omitted evidence; empty if there is none
 * @param drawings the timeline data, by id
 */
record EvidenceSections(List<EvidenceSection> sections, String omittedNote, Map<String, Timeline> drawings) {
    static final int MAX_SECTIONS = 12;

    private static final int MAX_PER_ANOMALY = 3;
    private static final int MAX_IMAGE_BYTES = 700_000;

    /** Returns whether there is any evidence to show. */
    public boolean any() {
        return !sections.isEmpty();
    }

    /** Returns the times of the violations, in nanoseconds since the start of the run. */
    public List<Long> violationTimes() {
        return sections.stream()
                .map(EvidenceSection::moment)
                .filter(moment -> moment >= 0)
                .distinct()
                .sorted()
                .toList();
    }

    static EvidenceSections of(@Nullable CheckResult result, EvidenceSection.Context context) {
        return of(result, context, MAX_SECTIONS);
    }

    static EvidenceSections of(@Nullable CheckResult result, EvidenceSection.Context context, int maxSections) {
        Map<String, Timeline> drawings = new LinkedHashMap<>();
        List<EvidenceSection> sections = new ArrayList<>();
        Map<String, Integer> shown = new LinkedHashMap<>();
        int images = 0;
        long omitted = 0;
        List<CheckerEvidence> all = found(CheckerSection.checkers(result));
        boolean diverged =
                all.stream().anyMatch(found -> found.evidence().anomaly().isDivergence());
        for (CheckerEvidence found : all) {
            String kind = found.checker().checker() + "/" + found.evidence().anomaly();
            int before = shown.merge(kind, 1, Integer::sum);
            String drawing = found.evidence().drawing();
            int size = drawing == null ? 0 : drawing.length() / 3 * 4;
            // Once replicas have diverged, these anomalies accuse the correct ones as often as the faulty one.
            Anomaly anomaly = found.evidence().anomaly();
            boolean consequence = diverged
                    && !sections.isEmpty()
                    && (anomaly.mayFollow(Anomaly.REPLICAS_DIVERGED) || followsDivergence(found, all))
                    && (!anomaly.isDivergence() || before > 1);
            if (sections.size() >= maxSections
                    || consequence
                    || before > MAX_PER_ANOMALY
                    || images + size > MAX_IMAGE_BYTES) {
                omitted++;
                continue;
            }
            images += size;
            // One checker's violations usually share a cause, so expand only the first.
            boolean collapsed = sections.stream()
                    .anyMatch(
                            section -> section.checker().equals(found.checker().checker()));
            sections.add(EvidenceSection.of(
                    sections.size() + 1, collapsed, found.checker(), found.evidence(), context, drawings));
        }
        String note = omitted == 0
                ? ""
                : Formats.count(omitted, "more piece") + " of evidence " + (omitted == 1 ? "is" : "are") + " not shown"
                        + (diverged ? ", such as what follows from the divergence" : "") + "; see verdict.json.";
        return new EvidenceSections(sections, note, drawings);
    }

    /** A checker that has seen replicas diverge has no single state to compare later responses with. */
    private static boolean followsDivergence(CheckerEvidence later, List<CheckerEvidence> all) {
        return all.stream()
                .filter(other -> other.evidence().anomaly().isDivergence()
                        && other.checker().checker().equals(later.checker().checker()))
                .anyMatch(other -> other.evidence().time().orElse(Long.MAX_VALUE)
                        < later.evidence().time().orElse(-1));
    }

    private static List<CheckerEvidence> found(List<CheckResult> results) {
        List<CheckerEvidence> found = new ArrayList<>();
        for (CheckResult result : results) {
            result.evidence().forEach(evidence -> found.add(new CheckerEvidence(result, evidence)));
            found.addAll(found(result.parts()));
        }
        return found;
    }

    private record CheckerEvidence(CheckResult checker, Evidence evidence) {}
}
