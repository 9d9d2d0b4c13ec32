package io.schism.explore.internal.command;

import io.schism.base.spi.json.Json;
import io.schism.checkers.Verdict;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.explore.internal.run.Exploration;
import io.schism.explore.internal.run.InconclusiveEpisodes;
import io.schism.explore.internal.run.SavedSchedule;
import io.schism.explore.internal.search.SearchTotals;
import io.schism.lockstep.spi.engine.Tolerance;
import io.schism.results.spi.result.RunScope;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.store.ComparisonFormats;
import io.schism.results.spi.verdict.Decision;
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
        List<Decision> rejected,
        @JsonUnwrapped SavedFiles files,
        String status,
        @Nullable JsonNode comparison,
        @JsonAnyGetter ObjectNode answers) {
    static ExploreJson of(Exploration.Result result) {
        RunOutcome outcome = result.outcome();
        return new ExploreJson(
                outcome.verdict().verdict(),
                result.found()
                        .flatMap(found -> result.reproducer())
                        .map(saved -> saved.story().violation())
                        .orElse(outcome.verdict().reason()),
                outcome.directory().toString(),
                outcome.record().info().seed(),
                Effort.of(result),
                Exercised.of(result.totals()),
                Caveats.of(result),
                RunScope.json(outcome.result()),
                outcome.verdict().rejected(),
                SavedFiles.of(result),
                outcome.verdict().status(),
                result.comparison().map(ComparisonFormats.COMPARISON::members).orElse(null),
                result.change().map(ComparisonFormats.CHANGE::members).orElseGet(Json.mapper()::createObjectNode));
    }

    /** The size and the duration of the search. */
    record Effort(long episodes, long steps, long elections, int jobs, long searchMillis, long serialMillis) {
        static Effort of(Exploration.Result result) {
            return new Effort(
                    result.totals().episodes(),
                    result.totals().steps(),
                    result.totals().elections(),
                    result.jobs(),
                    result.searchTime().toMillis(),
                    result.serialTime().toMillis());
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
                    totals.firstRequests(),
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
        static Caveats of(Exploration.Result result) {
            return new Caveats(
                    result.accepted(),
                    Tolerance.byId(result.totals().tolerated()),
                    result.unconfirmed(),
                    result.inconclusive(),
                    result.disksUnsupportedReason().orElse(null),
                    result.skipped());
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
        static SavedFiles of(Exploration.Result result) {
            return new SavedFiles(
                    result.reproducer().map(saved -> saved.file().toString()).orElse(null),
                    result.reproducer().map(SavedSchedule::steps).orElse(null),
                    result.needs().orElse(null),
                    result.found()
                            .map(found -> Collections.frequency(result.replays(), true))
                            .orElse(null),
                    result.harm().map(harm -> harm.file().toString()).orElse(null));
        }
    }
}
