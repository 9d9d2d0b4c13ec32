package io.schism.nightly.internal.store;

import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What came of planting a violation in a copy of a run's history. It is a metric of that run, so it survives resuming
 * and merging. Of a target's results, the earliest constant prevails.
 */
public enum CanaryResult {
    MISSED("missed", "accepted a planted lost write"),
    LOST_WRITE("lost-write", "detected a planted lost write"),
    REPEATED_RESULT("repeated-result", "detected a planted repetition of a result"),
    INVENTED_VALUE("invented-value", "detected a planted value that nobody wrote"),
    /** The history could not take a plant, or the checkers could not decide it. */
    UNDECIDED("undecided", "were not tested, because the history was unsuitable");

    private static final String SCOPE_ID = "canary";

    private final String metric;
    private final String predicate;

    CanaryResult(String id, String predicate) {
        this.metric = "canary." + id;
        this.predicate = predicate;
    }

    /** Returns the result of a run; empty if nothing was tried with its history. */
    public static Optional<CanaryResult> of(CampaignRun run) {
        return Arrays.stream(values())
                .filter(result -> run.execution().metrics().containsKey(result.metric))
                .findFirst();
    }

    /** Returns the run whose result prevails among those of a target; empty if none has a result. */
    public static Optional<CampaignRun> decisiveRun(String target, List<CampaignRun> runs) {
        return runs.stream()
                .filter(run -> run.target().equals(target) && of(run).isPresent())
                .min(Comparator.comparing(run -> of(run).orElseThrow()));
    }

    /** Returns whether the checkers of some target have detected a plant. */
    public static boolean anyDetected(List<CampaignRun> runs) {
        return runs.stream().flatMap(run -> of(run).stream()).anyMatch(CanaryResult::detected);
    }

    /** Returns the check of a target's checkers, or its gap; nothing while there has been no history to try. */
    public static Scope scope(String target, String exploredAs, List<CampaignRun> runs) {
        List<String> tested = runs.stream().map(CampaignRun::target).toList();
        Optional<ScopeItem> item = decisiveRun(target, runs)
                .flatMap(CanaryResult::of)
                .map(result -> result == UNDECIDED
                        ? gap("no history could take a planted violation")
                        : ScopeItem.checked(ScopeItem.Kind.CHECK, SCOPE_ID, 1))
                .or(() -> Optional.of(gap("it needs a run in real time"))
                        .filter(_ -> tested.contains(exploredAs) && !tested.contains(target)));
        return new Scope(item.stream().toList()).on(target);
    }

    private static ScopeItem gap(String why) {
        return ScopeItem.leftOut(ScopeItem.Kind.CHECK, SCOPE_ID, Omission.Cause.NOT_REACHED, why);
    }

    /** Returns a copy of a run with this result. */
    public CampaignRun addTo(CampaignRun run) {
        return new CampaignRun(
                run.purpose(), run.request(), run.execution().withMetric(metric, 1), run.result(), run.explanation());
    }

    /** Returns whether the checkers have rejected a plant. */
    public boolean detected() {
        return this != MISSED && this != UNDECIDED;
    }

    /** Says what the checkers of a run did, as a clause. */
    public String describe(CampaignRun run) {
        return "the checkers of " + run.workload() + " on " + run.target() + " " + predicate;
    }
}
