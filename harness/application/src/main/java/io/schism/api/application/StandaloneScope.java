package io.schism.api.application;

import io.schism.results.spi.result.CheckKind;
import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeItem.Kind;
import java.util.ArrayList;
import java.util.List;

/** Tells what a {@link StandaloneSearch} has checked, and what it needs to pass. Stateless. */
final class StandaloneScope {
    /** The cases with three or more successful commands that a valid verdict needs. */
    static final int MIN_DEEP_CASES = 100;

    private StandaloneScope() {}

    /** Returns what a search has left out even if it has ended early. */
    static Scope exclusions(StandaloneSearch search) {
        return search.excludedFields().isEmpty()
                ? Scope.EMPTY
                : Scope.of(ScopeItem.leftOut(
                        Kind.DATA,
                        "what differs before any command: " + String.join(", ", search.excludedFields()),
                        Cause.EXCUSED,
                        ""));
    }

    /** Returns the scope of a search that has run to one of its limits. */
    static Scope of(Application<?> application, StandaloneSearch search) {
        CheckCounts counts = search.counts();
        List<ScopeItem> items = new ArrayList<>();
        items.add(
                ScopeItem.leftOut(CheckKind.DISK_FAULTS, Cause.NOT_REACHED, "a missing sync shows only in a cluster"));
        items.add(ScopeItem.checked(
                        Kind.WORK, "cases with " + CheckCounts.DEEP + " successful commands", counts.deepCases)
                .needing(MIN_DEEP_CASES)
                .because(
                        Cause.NOT_REACHED, "raise .check()." + (search.outOfTime() ? "timeLimit(...)" : "cases(...)")));
        items.add(ScopeItem.checked(Kind.DATA, "installing snapshots", counts.installs)
                .because(Cause.NOT_REACHED, "in these cases, the leader had none to send"));
        if (!search.externalState().isEmpty()) {
            items.add(ScopeItem.leftOut(
                    Kind.DATA,
                    "the files or databases of " + Excerpts.abbreviate(String.join(", ", search.externalState())),
                    Cause.TARGET,
                    "return their content from state(...)"));
        }
        ScopeItem state = ScopeItem.checked(Kind.DATA, "the state", counts.stateChanged ? counts.states : 0);
        items.add(
                application.queryNames().isEmpty()
                        ? state.requested()
                                .because(
                                        Cause.TARGET,
                                        "no command changed a compared field, and there are no queries;"
                                                + " add one, or select the state with state(...)")
                        : state.because(
                                Cause.TARGET, "no command changed a compared field; select it with state(...)"));
        // A request that always fails can be why cases are shallow, so it comes first once they are many.
        boolean manyCases = counts.cases >= MIN_DEEP_CASES;
        Scope requests = counts.outcomes()
                .scope(application.requestNames(), request -> manyCases && counts.attemptsOf(request) > 0);
        Scope rest = new Scope(items).plus(exclusions(search));
        return manyCases ? requests.plus(rest) : rest.plus(requests);
    }
}
