package io.schism.nightly.internal.plan;

import io.schism.nemesis.spi.run.OrdinaryIncident;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.IncidentOutages;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeItem.Kind;
import java.util.List;
import java.util.stream.Stream;

/** Decides which ordinary {@link OrdinaryIncident}s a target has, and adds up those that its runs have checked. Stateless. */
final class IncidentRuns {
    /** The workloads that detect a lost write, the best first. The final reads of {@code set} cover every write. */
    private static final List<String> WORKLOADS = List.of("set", "append", "register");

    private IncidentRuns() {}

    /** Returns the incidents whose faults the target has and the matrix selects, in order. */
    static List<OrdinaryIncident> on(CampaignTarget target) {
        return Stream.of(OrdinaryIncident.values())
                .filter(incident -> target.faults().contains(incident.fault()))
                .filter(incident -> incident != OrdinaryIncident.CRASH_OF_ALL
                        || !target.faults().contains(OrdinaryIncident.POWER_FAILURE.fault()))
                .toList();
    }

    /** Returns the incidents of a target that none of these runs has checked. */
    static List<OrdinaryIncident> unchecked(CampaignTarget target, List<CampaignRun> runs) {
        return on(target).stream()
                .filter(incident -> checks(incident, target, runs) == 0)
                .toList();
    }

    static String workload(CampaignTarget target) {
        return Stream.of(WORKLOADS, RunChooser.general(target), target.workloads())
                .flatMap(List::stream)
                .filter(target.workloads()::contains)
                .findFirst()
                .orElseThrow();
    }

    /** Returns whether the verdict depends on a target's incidents. A short campaign on an upgrade asks only about that. */
    static boolean areRequired(CampaignTarget target, boolean isShort) {
        return !isShort || target.builds().upgrade() == null;
    }

    /** Returns an item for each incident: its checks on a target, or why it has none. */
    static Scope scope(CampaignTarget target, List<CampaignRun> runs, boolean required) {
        List<OrdinaryIncident> planned = on(target);
        Stream<ScopeItem> offered = planned.stream()
                .map(incident -> ScopeItem.checked(Kind.INCIDENT, incident.id(), checks(incident, target, runs))
                        .needing(required ? 1 : 0))
                .map(item -> item.isGap() ? item.because(Cause.NOT_REACHED, whyUnchecked(target, runs)) : item);
        Stream<ScopeItem> leftOut = Stream.of(OrdinaryIncident.values())
                .filter(incident -> incident != OrdinaryIncident.CRASH_OF_ALL && !planned.contains(incident))
                .map(incident -> leftOut(incident, target));
        return new Scope(Stream.concat(offered, leftOut).toList()).on(target.name());
    }

    private static ScopeItem leftOut(OrdinaryIncident incident, CampaignTarget target) {
        Omission why = target.omissionOf(incident.fault())
                .orElse(new Omission(Cause.TARGET, incident.fault() + " is not available"));
        boolean replaced =
                incident == OrdinaryIncident.POWER_FAILURE && on(target).contains(OrdinaryIncident.CRASH_OF_ALL);
        return ScopeItem.leftOut(
                Kind.INCIDENT,
                incident.id(),
                why.cause(),
                (why.cause() == Cause.NOT_REACHED ? incident.fault() + " is " : "")
                        + why.detail()
                        + (replaced ? "; all members are killed instead" : ""));
    }

    private static String whyUnchecked(CampaignTarget target, List<CampaignRun> runs) {
        return attempts(target, runs).reversed().stream()
                .findFirst()
                .map(last -> last.hasFailure()
                        ? "the run of the incidents failed first"
                        : last.inconclusive()
                                ? "its run was inconclusive: " + last.incomplete()
                                : "clients were not seen to be served after it")
                .orElse(Requirements.MORE_TIME + " or --max-runs");
    }

    /** Returns those of a campaign's runs that were to take a target through its incidents. */
    static List<CampaignRun> attempts(CampaignTarget target, List<CampaignRun> runs) {
        return runs.stream()
                .filter(run -> run.incidents() && run.target().equals(target.name()))
                .toList();
    }

    private static long checks(OrdinaryIncident incident, CampaignTarget target, List<CampaignRun> runs) {
        return attempts(target, runs).stream()
                .filter(run -> IncidentOutages.of(incident, run).isPresent())
                .count();
    }
}
