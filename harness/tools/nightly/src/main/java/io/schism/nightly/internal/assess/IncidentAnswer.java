package io.schism.nightly.internal.assess;

import io.schism.nemesis.spi.run.OrdinaryIncident;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.IncidentOutages;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What the ordinary incidents have shown on one target. Immutable.
 *
 * @param survived those that were checked in a conclusive run, while no run of incidents had a failure
 * @param withFailure the other checked ones. A failure, even an accepted one, may be due to any incident of its run.
 * @param notTried those that no run has checked
 * @param longestOutage among the checked ones; empty if there is none
 */
public record IncidentAnswer(
        String target,
        List<OrdinaryIncident> survived,
        List<OrdinaryIncident> withFailure,
        List<NotTried> notTried,
        Optional<Outage> longestOutage) {
    /** An incident that was left out, not reached or not completed. The detail of {@code why} is a clause. */
    public record NotTried(OrdinaryIncident incident, Omission why) {}

    /** The longest time for which an incident has left reads or writes without a success. */
    public record Outage(OrdinaryIncident incident, Duration duration) {}

    public IncidentAnswer {
        survived = List.copyOf(survived);
        withFailure = List.copyOf(withFailure);
        notTried = List.copyOf(notTried);
    }

    /**
     * Returns an entry for each target; none for a campaign whose plan is older than the incidents.
     *
     * @param scope {@link CampaignScope#tested}
     * @param runs the runs of the campaign, as the gate has assessed them
     */
    public static List<IncidentAnswer> of(Scope scope, List<CampaignRun> runs) {
        List<ScopeItem> items = scope.items().stream()
                .filter(item -> item.kind() == ScopeItem.Kind.INCIDENT)
                .toList();
        return items.stream()
                .map(ScopeItem::target)
                .distinct()
                .map(target -> on(
                        target,
                        items.stream()
                                .filter(item -> item.target().equals(target))
                                .toList(),
                        runs.stream()
                                .filter(run -> run.incidents() && run.target().equals(target))
                                .toList()))
                .toList();
    }

    private static IncidentAnswer on(String target, List<ScopeItem> items, List<CampaignRun> runs) {
        List<OrdinaryIncident> checked = new ArrayList<>();
        List<NotTried> notTried = new ArrayList<>();
        for (ScopeItem item : items) {
            OrdinaryIncident incident = OrdinaryIncident.withId(item.id()).orElseThrow();
            if (item.isGap()) {
                notTried.add(new NotTried(incident, item.omission().orElse(new Omission(item.cause(), ""))));
            } else {
                checked.add(incident);
            }
        }
        boolean failed = runs.stream().anyMatch(CampaignRun::hasFailure);
        Optional<Outage> longest = checked.stream()
                .flatMap(incident -> runs.stream()
                        .flatMap(run -> IncidentOutages.of(incident, run).stream())
                        .map(duration -> new Outage(incident, duration)))
                .max(Comparator.comparing(Outage::duration));
        return new IncidentAnswer(
                target, failed ? List.of() : checked, failed ? checked : List.of(), notTried, longest);
    }
}
