package io.schism.explore.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.core.spi.options.Jobs;
import io.schism.core.spi.verdict.Baseline;
import io.schism.explore.internal.search.SearchFocus;
import io.schism.lockstep.toy.ToyStore;
import io.schism.results.spi.comparison.ChangeReport;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.spec.KnownBug;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("ci")
class ChangeAnalysisTest {
    @TempDir
    Path runs;

    private LockStepTarget target(String flaw) {
        return new LockStepTarget(
                new ToyStore(),
                Optional.empty(),
                Map.of("flaw", flaw),
                Optional.empty(),
                Baseline.EMPTY,
                runs,
                List.of());
    }

    @Test
    void equalBuildsPassIfEqualBehaviorIsExpected() throws IOException {
        aDifferenceFailsTheRunOnlyIfEqualBehaviorIsExpected(true, true, 0, Verdict.VALID);
    }

    @ParameterizedTest
    @CsvSource({"false, false, 1, VALID", "false, true, 1, INVALID"})
    @Tag("slow")
    void aDifferenceFailsTheRunOnlyIfEqualBehaviorIsExpected(
            boolean onBoth, boolean expectsSame, int differences, Verdict verdict) throws IOException {
        LockStepTarget target = target("miscount");
        ReferenceOptions reference = new ReferenceOptions(
                Optional.of("target/test-classes"),
                true,
                onBoth ? target.settings() : Map.of(),
                expectsSame,
                Optional.empty(),
                1);
        Exploration.Options shortest = new Exploration.Options(
                OptionalInt.of(1),
                Duration.ZERO,
                Duration.ofMinutes(5),
                1,
                SearchFocus.NONE,
                reference,
                Optional.empty());

        SearchOutcome result = new Exploration(target, shortest, line -> {}).execute();

        assertThat(result.run().result().verdict()).isEqualTo(verdict);
        assertThat(result.change().orElseThrow().differences())
                .hasSize(differences)
                .allMatch(difference -> Files.exists(result.run().directory().resolve(difference.reproducer())));
    }

    private SearchOutcome compareResponses(String flaw, Optional<String> binary, String baseline) throws IOException {
        LockStepTarget target = new LockStepTarget(
                new ToyStore(),
                binary,
                Map.of("flaw", flaw),
                Optional.empty(),
                new Baseline(KnownBug.parse(baseline)),
                runs,
                List.of());
        Exploration.Options shortest = new Exploration.Options(
                OptionalInt.of(1),
                Duration.ZERO,
                Duration.ofMinutes(5),
                1,
                SearchFocus.of(Optional.of("append")),
                ReferenceOptions.of(Optional.of("target/test-classes"), true),
                Optional.empty());
        return new Exploration(target, shortest, line -> {}).execute();
    }

    private static List<ChangeReport.Response> responsesOf(SearchOutcome result) {
        return result.change().orElseThrow().differences().stream()
                .flatMap(difference -> Stream.ofNullable(difference.response()))
                .toList();
    }

    @Test
    @Tag("slow")
    void anotherResponseFailsTheRunUntilTheBaselineHasTheLineOfItsMessage() throws IOException {
        SearchOutcome failed = compareResponses("picky", Optional.empty(), "[]");
        String reason = failed.run().result().reason();

        assertThat(failed.run().result().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(failed.run().result().rejected()).map(Finding::id).containsExactly("626db54b");
        assertThat(failed.reproducer().orElseThrow().steps()).isEqualTo(3);

        SearchOutcome accepted = compareResponses("picky", Optional.empty(), reason.substring(reason.indexOf("- {id")));

        assertThat(accepted.run().result().verdict()).isEqualTo(Verdict.VALID);
        assertThat(responsesOf(accepted)).singleElement().matches(ChangeReport.Response::accepted);
    }

    @Test
    @Tag("slow")
    void anotherResponseIsTheAnswerIfOnlyASettingDiffers() throws IOException {
        SearchOutcome result = compareResponses("picky", Optional.of("target/test-classes"), "[]");

        assertThat(result.run().result().verdict()).isEqualTo(Verdict.VALID);
        assertThat(responsesOf(result)).map(ChangeReport.Response::build).containsExactly("an error");
    }

    @Test
    void aChangeIsUnknownIfBothLimitsEndBeforeItHasEnoughEpisodes() throws IOException {
        ReferenceOptions reference =
                new ReferenceOptions(Optional.of("target/test-classes"), true, Map.of(), false, Optional.empty(), 1);
        Exploration.Options oneEpisode = new Exploration.Options(
                OptionalInt.of(1), Duration.ZERO, Duration.ZERO, 1, SearchFocus.NONE, reference, Optional.empty());

        SearchOutcome result = new Exploration(target("miscount"), oneEpisode, line -> {}).execute();

        assertThat(result.run().result().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.run().result().reason()).contains("too little was tested: 1 of 10 episodes");
    }

    @Test
    void aChangeWithoutATimeLimitGetsTheEpisodesThatItNeeds() throws IOException {
        ReferenceOptions reference = ReferenceOptions.of(Optional.of("target/test-classes"), true);
        Exploration.Options noTime = new Exploration.Options(
                OptionalInt.of(1), Duration.ZERO, Duration.ZERO, 1, SearchFocus.NONE, reference, Optional.empty());
        Exploration exploration = new Exploration(target("miscount"), noTime, line -> {});
        exploration.playNeededEpisodes();

        SearchOutcome result = exploration.execute();

        assertThat(result.run().result().verdict()).isEqualTo(Verdict.VALID);
        assertThat(result.statistics().totals().episodes()).isGreaterThanOrEqualTo(10);
        assertThat(result.run().directory().resolve("test.yaml")).content().doesNotContain("time-limit");
    }

    @Test
    void anUnexpectedDifferenceEndsTheSearchAndBecomesItsReproducer() throws IOException {
        ReferenceOptions reference =
                new ReferenceOptions(Optional.of("target/test-classes"), true, Map.of(), true, Optional.empty(), 1);
        Duration limit = Duration.ofMinutes(1);
        Exploration.Options options = new Exploration.Options(
                OptionalInt.of(1), limit, limit, 1, SearchFocus.NONE, reference, Optional.empty());

        SearchOutcome result = new Exploration(target("miscount"), options, line -> {}).execute();

        assertThat(result.run().result().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.run().result().reason()).contains("Behavior differs");
        assertThat(result.statistics().totals().episodes()).isOne();
        assertThat(result.reproducer().orElseThrow().file()).exists().hasFileName("reproducer.schedule");
    }

    @Test
    @Tag("slow")
    void aSeedGivesTheSameGuidedEpisodesAndDifferencesForAnyNumberOfJobs() throws IOException {
        SearchOutcome alone = compareWithJobs(1);
        SearchOutcome together = compareWithJobs(3);

        assertThat(together.statistics().jobs()).isEqualTo(3);
        assertThat(together.run().result().reason())
                .isEqualTo(alone.run().result().reason())
                .contains("10 episodes");
        assertThat(together.statistics().totals().cases())
                .isEqualTo(alone.statistics().totals().cases());
        assertThat(together.change().orElseThrow().differences())
                .isNotEmpty()
                .isEqualTo(alone.change().orElseThrow().differences());
        assertThat(together.run().directory().resolve("history.jsonl"))
                .hasSameTextualContentAs(alone.run().directory().resolve("history.jsonl"));
    }

    private SearchOutcome compareWithJobs(int jobs) throws IOException {
        ReferenceOptions reference = ReferenceOptions.of(Optional.of("target/test-classes"), true);
        Exploration.Options shortest = new Exploration.Options(
                OptionalInt.of(1),
                Duration.ZERO,
                Duration.ofMinutes(5),
                1,
                SearchFocus.NONE,
                reference,
                Optional.empty());
        Exploration exploration = new Exploration(target("miscount"), shortest, line -> {});
        exploration.useJobs(Jobs.of(Optional.of(jobs)));
        return exploration.execute();
    }
}
