package io.schism.explore.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.core.spi.verdict.Baseline;
import io.schism.explore.RacyStore;
import io.schism.explore.internal.search.SearchFocus;
import io.schism.explore.internal.search.SearchTotals;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.lockstep.spi.schedule.ScheduleFile;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.result.CheckKind;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SearchScopeTest {
    @TempDir
    Path runs;

    @Test
    void oneEpisodeIsUnknown() throws IOException {
        Result run = search("none", Duration.ZERO);

        assertThat(run.verdict()).as(run.reason()).isEqualTo(Verdict.UNKNOWN);
        assertThat(run.reason()).contains("1 of 5 episodes", "allow more time");
        assertThat(run.observed().obstacles()).containsExactly("scope/" + ReferenceComparison.TOO_FEW_EPISODES);
    }

    @Test
    void aShortSearchGoesOnUntilItHasEnoughEpisodes() throws IOException {
        Result run = search("none", Duration.ofMinutes(5));

        assertThat(run.verdict()).as(run.reason()).isEqualTo(Verdict.VALID);
        assertThat(ScopeText.without(run.scope())).isEmpty();
    }

    @Test
    void aSearchThatBypassesTheDiskIsValidWithoutDiskFaults() throws IOException {
        Result run = search("bypass", Duration.ofMinutes(5));

        assertThat(run.verdict()).as(run.reason()).isEqualTo(Verdict.VALID);
        assertThat(ScopeText.without(run.scope())).isEqualTo("without disk faults");
    }

    @Test
    void aReplayIsUnknownIfItsPowerFailureHasSparedAFile() throws IOException {
        assertThat(replay("none").verdict()).isEqualTo(Verdict.VALID);
        Result run = replay("bypass");

        assertThat(run.verdict()).as(run.reason()).isEqualTo(Verdict.UNKNOWN);
        assertThat(run.reason()).contains("state bypasses the simulated disk");
    }

    @Test
    void aGroupOfExtraStepsNeedsACase() throws IOException {
        Set<ExtraSteps> all = EnumSet.allOf(ExtraSteps.class);
        try (EpisodePool pool = new EpisodePool(new RacyStore(), Optional.empty(), 1)) {
            assertThat(scopeOf(pool, all, true).whole().items())
                    .filteredOn(item -> item.kind() == ScopeItem.Kind.FAULT && item.preventsValid())
                    .hasSameSizeAs(all);
        }
    }

    @Test
    void aShortSearchGoesOnUntilEachGroupHasACase() throws IOException {
        Result run = search("none", Duration.ofMinutes(5), EnumSet.allOf(ExtraSteps.class));

        assertThat(run.verdict()).as(run.reason()).isEqualTo(Verdict.VALID);
    }

    @Test
    void crashPointsThatBypassTheDiskAreNoCases() throws IOException {
        Result run = search("bypass", Duration.ofMinutes(5), Set.of(ExtraSteps.CRASH_POINTS));

        assertThat(run.verdict()).as(run.reason()).isEqualTo(Verdict.UNKNOWN);
        assertThat(run.reason()).contains("crash-points", "bypasses the simulated disk");
    }

    @ParameterizedTest
    @CsvSource({"true, true, true", "true, false, false", "false, true, false"})
    void missingDisksAreAnObstacleOnlyForAComparisonThatCouldMountThem(
            boolean compares, boolean canMount, boolean unknown) throws IOException {
        try (EpisodePool pool = new EpisodePool(new RacyStore(), Optional.empty(), 1)) {
            pool.open(Optional.empty());
            SearchScope scope = scopeOf(pool, Set.of(), canMount);
            if (compares) {
                scope.compareChange(0);
            }
            scope.inspectDisks(pool);

            assertThat(scope.whole().ruledOut()).containsExactly(CheckKind.DISK_FAULTS);
            assertThat(scope.whole().items().get(0).preventsValid()).isEqualTo(unknown);
        }
    }

    private SearchScope scopeOf(EpisodePool pool, Set<ExtraSteps> extras, boolean canMount) {
        return new SearchScope(
                target("none"),
                options(Duration.ZERO, extras),
                new SearchTotals(),
                pool.servers(Map.of()),
                () -> canMount);
    }

    private Result replay(String flaw) throws IOException {
        List<ScheduleFile.Line> lines = Stream.of("write n1", "power n1", "heal")
                .map(step -> new ScheduleFile.Line(ScheduleStep.parse(step), Optional.empty()))
                .toList();
        ScheduleFile schedule =
                new ScheduleFile("toy", new ClusterShape(1, 0, true, Map.of()), lines, List.of(), Optional.empty());
        return new ScheduleReplay(target(flaw), schedule).execute().run().result();
    }

    private Result search(String flaw, Duration shrinkLimit) throws IOException {
        return search(flaw, shrinkLimit, Set.of());
    }

    private Result search(String flaw, Duration shrinkLimit, Set<ExtraSteps> extras) throws IOException {
        return new Exploration(target(flaw), options(shrinkLimit, extras), line -> {})
                .execute()
                .run()
                .result();
    }

    private static Exploration.Options options(Duration shrinkLimit, Set<ExtraSteps> extras) {
        return new Exploration.Options(
                OptionalInt.of(1),
                Duration.ZERO,
                shrinkLimit,
                1,
                SearchFocus.of(Optional.of("append")),
                ReferenceOptions.of(Optional.empty(), false),
                Optional.of(extras));
    }

    private LockStepTarget target(String flaw) {
        return new LockStepTarget(
                new RacyStore(),
                Optional.empty(),
                Map.of("flaw", flaw),
                Optional.empty(),
                Baseline.EMPTY,
                runs,
                List.of());
    }
}
