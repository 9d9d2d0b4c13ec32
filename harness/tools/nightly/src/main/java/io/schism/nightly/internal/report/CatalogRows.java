package io.schism.nightly.internal.report;

import io.schism.nightly.internal.assess.CampaignAssessment;
import io.schism.nightly.internal.assess.CauseView;
import io.schism.nightly.internal.assess.FindingCard;
import io.schism.nightly.internal.assess.ListedBug;
import io.schism.nightly.internal.assess.RunLinks;
import io.schism.nightly.internal.assess.Sighting;
import io.schism.nightly.internal.store.ClientHarm;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.Needs;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds what the catalog knows about the bugs of the targets to the {@link Overview}. Stateless. */
final class CatalogRows {
    private static final String TAG = "not seen";

    private CatalogRows() {}

    /** Returns a row for each bug that can harm a client and that no run has shown, the most harmful first. */
    static List<Overview.Row> unseen(CampaignAssessment assessed) {
        Set<String> seen = Stream.of(
                        assessed.survey().causes().stream().map(CauseView::id),
                        assessed.unclassified().stream().map(CauseView::id),
                        assessed.kinds().stream().map(FindingCard::bug))
                .flatMap(ids -> ids)
                .collect(Collectors.toSet());
        Map<List<String>, List<ListedBug>> groups = assessed.scope().knownBugs().stream()
                .filter(listed -> !seen.contains(listed.bug().id()))
                .filter(ListedBug::mayHarm)
                .sorted(Comparator.comparing(listed -> listed.harm().orElse(ClientHarm.NONE)))
                .collect(Collectors.groupingBy(
                        listed -> List.of(listed.bug().id(), listed.action()),
                        LinkedHashMap::new,
                        Collectors.toList()));
        return groups.values().stream().map(CatalogRows::row).toList();
    }

    /** Returns the row of a cause that was seen. If the catalog lists its bug, it says who must act. */
    static Overview.Row withActor(Overview.Row row, CampaignAssessment assessed) {
        CauseView cause = row.causes().get(0);
        return assessed.scope().knownBugs().stream()
                .filter(listed -> listed.bug().id().equals(cause.id())
                        && listed.bug()
                                .advice(listed.version())
                                .equals(cause.finding().diagnosis().advice())
                        && cause.exposure() == Sighting.Exposure.OWN_SETTINGS)
                .findFirst()
                .map(listed -> new Overview.Row(
                        row.tag(),
                        row.harm(),
                        row.title(),
                        row.software(),
                        row.needs(),
                        listed.action(),
                        row.anchor(),
                        row.causes(),
                        row.details()))
                .orElse(row);
    }

    private static Overview.Row row(List<ListedBug> builds) {
        ListedBug first = builds.get(0);
        KnownBug bug = first.bug();
        return new Overview.Row(
                TAG,
                first.harm().map(ClientHarm::label).orElse("Not rated"),
                bug.reason(),
                builds.stream().map(ListedBug::software).distinct().collect(Collectors.joining(", ")),
                (bug.documented() ? "Documented behavior " : "Known bug ") + bug.id() + ", which no run has shown"
                        + bug.needs()
                                .map(faults -> "; " + new Needs(faults, Map.of(), true).summarize())
                                .orElse("")
                        + ".",
                first.action(),
                "",
                List.of(),
                RunLinks.detailsCommand(bug.id()));
    }
}
