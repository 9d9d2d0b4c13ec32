package io.schism.explore.internal.command;

import io.schism.core.spi.verdict.RunOutcome;
import io.schism.explore.internal.run.SearchOutcome;
import io.schism.explore.internal.run.SearchStatistics;
import io.schism.explore.internal.search.SearchTotals;
import io.schism.lockstep.spi.engine.cluster.MemberTransitions.FirstRequest;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.store.CheckerList;
import io.schism.results.spi.store.ComparisonFormats;
import io.schism.results.spi.store.VerdictFormats;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** The output of {@code explore --json}. */
final class ExploreJson {
    private ExploreJson() {}

    static Map<String, Object> of(SearchOutcome search) {
        RunOutcome run = search.run();
        Result result = run.result();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("verdict", result.verdict());
        json.put(
                "reason",
                search.failingSchedule().map(saved -> saved.story().violation()).orElse(result.reason()));
        json.put("directory", run.directory().toString());
        json.put("seed", run.record().info().seed());
        addStatistics(search.statistics(), json);
        json.put("scope", CheckerList.json(result.scope()));
        json.put("rejected", VerdictFormats.json(result.rejected()));
        search.reproducer().ifPresent(saved -> {
            json.put("reproducer", saved.file().toString());
            json.put("reproducerSteps", saved.steps());
        });
        search.investigation().ifPresent(found -> {
            json.put("needs", found.needs());
            json.put("confirmedReplays", Collections.frequency(found.replays(), true));
            found.harm().ifPresent(harm -> json.put("harm", harm.file().toString()));
        });
        json.put("status", result.status());
        search.comparison().ifPresent(found -> json.put("comparison", ComparisonFormats.COMPARISON.members(found)));
        search.change()
                .ifPresent(found -> ComparisonFormats.CHANGE.members(found).forEachEntry(json::put));
        return json;
    }

    /** Adds the size and the duration of the search, what its episodes checked, and what it tolerated or left out. */
    private static void addStatistics(SearchStatistics search, Map<String, Object> json) {
        SearchTotals totals = search.totals();
        json.put("episodes", totals.episodes());
        json.put("steps", totals.steps());
        json.put("elections", totals.elections());
        json.put("jobs", search.jobs());
        json.put("searchMillis", search.searchTime().toMillis());
        json.put("serialMillis", search.serialTime().toMillis());
        json.put("storeEpisodes", totals.storeEpisodes());
        json.put("sharedClockEpisodes", totals.sharedClockEpisodes());
        json.put("parked", totals.parked());
        json.put("firstRequests", totals.firstRequests(FirstRequest::id));
        json.put("served", totals.served());
        json.put("storeCases", totals.workloadCases());
        json.put("cases", totals.cases());
        json.put("accepted", search.accepted());
        json.put("tolerated", Tolerance.byId(totals.tolerated()));
        json.put("unconfirmed", search.unconfirmed());
        json.put("inconclusive", search.inconclusive());
        search.disksUnsupportedReason().ifPresent(reason -> json.put("disksUnsupportedReason", reason));
        json.put("skipped", search.skipped());
    }
}
