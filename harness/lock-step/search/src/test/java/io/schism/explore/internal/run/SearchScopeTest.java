package io.schism.explore.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.core.spi.verdict.Baseline;
import io.schism.explore.RacyStore;
import io.schism.explore.internal.search.SearchFocus;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleFile;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.result.RunScope;
import io.schism.results.spi.result.ScopeText;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.RunVerdict;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SearchScopeTest {
    @TempDir
    Path runs;

    @Test
    void oneEpisodeIsUnknown() throws IOException {
        RunVerdict run = search("none", Duration.ZERO);

        assertThat(run.verdict()).as(run.reason()).isEqualTo(Verdict.UNKNOWN);
        assertThat(run.reason()).contains("1 of 5 episodes", "allow more time");
        assertThat(Assessment.obstacles(run.result())).containsExactly("scope/" + ReferenceComparison.TOO_FEW_EPISODES);
    }

    @Test
    void aShortSearchGoesOnUntilItHasEnoughEpisodes() throws IOException {
        RunVerdict run = search("none", Duration.ofMinutes(5));

        assertThat(run.verdict()).as(run.reason()).isEqualTo(Verdict.VALID);
        assertThat(ScopeText.without(RunScope.of(run.result()))).isEmpty();
    }

    @Test
    void aSearchThatBypassesTheDiskIsValidWithoutDiskFaults() throws IOException {
        RunVerdict run = search("bypass", Duration.ofMinutes(5));

        assertThat(run.verdict()).as(run.reason()).isEqualTo(Verdict.VALID);
        assertThat(ScopeText.without(RunScope.of(run.result()))).isEqualTo("without disk faults");
    }

    @Test
    void aReplayIsUnknownIfItsPowerFailureHasSparedAFile() throws IOException {
        assertThat(replay("none").verdict()).isEqualTo(Verdict.VALID);
        RunVerdict run = replay("bypass");

        assertThat(run.verdict()).as(run.reason()).isEqualTo(Verdict.UNKNOWN);
        assertThat(run.reason()).contains("state bypasses the simulated disk");
    }

    private RunVerdict replay(String flaw) throws IOException {
        List<ScheduleFile.Line> lines = Stream.of("write n1", "power n1", "heal")
                .map(step -> new ScheduleFile.Line(ScheduleStep.parse(step), Optional.empty()))
                .toList();
        ScheduleFile schedule =
                new ScheduleFile("toy", new ClusterShape(1, 0, true, Map.of()), lines, List.of(), Optional.empty());
        return new ScheduleReplay(target(flaw), schedule).execute().outcome().verdict();
    }

    private RunVerdict search(String flaw, Duration shrinkLimit) throws IOException {
        Exploration.Options options = new Exploration.Options(
                OptionalInt.of(1),
                Duration.ZERO,
                shrinkLimit,
                1,
                SearchFocus.of(Optional.of("append")),
                ReferenceOptions.of(Optional.empty(), false),
                Optional.of(Set.of()));
        return new Exploration(target(flaw), options, line -> {})
                .execute()
                .outcome()
                .verdict();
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
