package io.schism.explore.internal.command;

import io.schism.base.spi.json.Json;
import io.schism.checkers.Verdict;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.explore.internal.run.InconclusiveEpisodes;
import io.schism.explore.internal.run.Investigation;
import io.schism.explore.internal.run.SavedSchedule;
import io.schism.explore.internal.run.SearchOutcome;
import io.schism.explore.internal.run.SearchStatistics;
import io.schism.explore.internal.search.SearchTotals;
import io.schism.lockstep.spi.engine.MemberTransitions.FirstRequest;
import io.schism.lockstep.spi.engine.Tolerance;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.store.CheckerList;
import io.schism.results.spi.store.ComparisonFormats;
import io.schism.results.spi.store.VerdictFormats;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonAnyGetter;
import shaded.schism.com.fasterxml.jackson.annotation.JsonInclude;
import shaded.schism.com.fasterxml.jackson.annotation.JsonUnwrapped;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** The output of {@code explore --json}. Its parts are written as one flat object. */
@JsonInclude(JsonInclude.Include.NON_NULL)
record ExploreJson(
        Verdict verdict,
        String reason,
        String directory,
        long seed,
        @JsonUnwrapped Effort effort,
        @JsonUnwrapped Exercised exercised,
        @JsonUnwrapped Caveats caveats,
        List<?> scope,
        List<?> rejected,
        @JsonUnwrapped SavedFiles files,
        String status,
        @Nullable JsonNode comparison,
        @JsonAnyGetter ObjectNode answers) {
    static ExploreJson of(SearchOutcome result) {
        RunOutcome outcome = result.run();
        return new ExploreJson(
                outcome.result().verdict(),
                result.failingSchedule()
                        .map(saved -> saved.story().violation())
                        .orElse(outcome.result().reason()),
                outcome.directory().toString(),
                outcome.record().info().seed(),
                Effort.of(result.statistics()),
                Exercised.of(result.statistics().totals()),
                Caveats.of(result.statistics()),
                CheckerList.json(outcome.result().scope()),
                VerdictFormats.json(outcome.result().rejected()),
                SavedFiles.of(result),
                outcome.result().status(),
                result.comparison().map(ComparisonFormats.COMPARISON::members).orElse(null),
                result.change().map(ComparisonFormats.CHANGE::members).orElseGet(Json.mapper()::createObjectNode));
    }

    /** The size and the duration of the search. */
    record Effort(long episodes, long steps, long elections, int jobs, long searchMillis, long serialMillis) {
        static Effort of(SearchStatistics search) {
            return new Effort(
                    search.totals().episodes(),
                    search.totals().steps(),
                    search.totals().elections(),
                    search.jobs(),
                    search.searchTime().toMillis(),
                    search.serialTime().toMillis());
        }
    }

    /** What its episodes checked. */
    record Exercised(
            long storeEpisodes,
            long sharedClockEpisodes,
            long parked,
            Map<String, Long> firstRequests,
            long served,
            Map<String, Long> storeCases,
            Map<String, Long> cases) {
        static Exercised of(SearchTotals totals) {
            return new Exercised(
                    totals.storeEpisodes(),
                    totals.sharedClockEpisodes(),
                    totals.parked(),
                    totals.firstRequests(FirstRequest::id),
                    totals.served(),
                    totals.workloadCases(),
                    totals.cases());
        }
    }

    /** What it tolerated or left out. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Caveats(
            Map<String, Long> accepted,
            Map<String, Long> tolerated,
            int unconfirmed,
            InconclusiveEpisodes.Summary inconclusive,
            @Nullable String disksUnsupportedReason,
            List<String> skipped) {
        static Caveats of(SearchStatistics search) {
            return new Caveats(
                    search.accepted(),
                    Tolerance.byId(search.totals().tolerated()),
                    search.unconfirmed(),
                    search.inconclusive(),
                    search.disksUnsupportedReason().orElse(null),
                    search.skipped());
        }
    }

    /** The schedules of its failure. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record SavedFiles(
            @Nullable String reproducer,
            @Nullable Integer reproducerSteps,
            @Nullable Needs needs,
            @Nullable Integer confirmedReplays,
            @Nullable String harm) {
        static SavedFiles of(SearchOutcome result) {
            return new SavedFiles(
                    result.reproducer().map(saved -> saved.file().toString()).orElse(null),
                    result.reproducer().map(SavedSchedule::steps).orElse(null),
                    result.investigation().map(Investigation::needs).orElse(null),
                    result.investigation()
                            .map(found -> Collections.frequency(found.replays(), true))
                            .orElse(null),
                    result.investigation()
                            .flatMap(Investigation::harm)
                            .map(harm -> harm.file().toString())
                            .orElse(null));
        }
    }
}
