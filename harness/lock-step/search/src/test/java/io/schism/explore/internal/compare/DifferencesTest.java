package io.schism.explore.internal.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.explore.internal.search.SearchGuide;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.results.spi.comparison.SideBySide;
import io.schism.results.spi.comparison.SideBySide.StepRow;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DifferencesTest {
    private static Differences compare(ToyBuilds builds, String... episodes) throws IOException {
        Differences differences = new Differences(builds.tested, builds.reference);
        for (String episode : episodes) {
            var unused = differences.add(builds.play(episode), () -> true);
        }
        return differences;
    }

    @ParameterizedTest
    @CsvSource({
        "miscount, write write, a node has a different value of applied",
        "hesitant, write read, 'only on the tested build, read returns an error'",
        "hesitant, write settle, 'only on the tested build, read returns an error'",
        "stale, write write write read, read returns with a different value or node"
    })
    void namesADifferenceThatTheControlLacks(String flaw, String steps, String kind) throws IOException {
        try (ToyBuilds seeded = new ToyBuilds("toy-store", flaw, "none");
                ToyBuilds control = new ToyBuilds("toy-store", flaw, flaw)) {
            assertThat(compare(seeded, steps).groups())
                    .map(group -> group.example().kind())
                    .containsExactly(kind);
            assertThat(compare(control, steps).groups()).isEmpty();
        }
    }

    @Test
    void ignoresWhatABuildLogs() throws IOException {
        try (ToyBuilds builds = new ToyBuilds("toy-store", "assert_log", "none")) {
            assertThat(compare(builds, "write crash read settle").groups()).isEmpty();
        }
    }

    @Test
    void countsADifferenceThatDoesNotRecurAndStillFindsOneThatDoes() throws IOException {
        try (ToyBuilds builds = new ToyBuilds("toy-store", "glitch_hesitant", "none")) {
            Differences differences = compare(builds, "write read", "write read");

            assertThat(differences.unconfirmed()).isOne();
            assertThat(differences.groups())
                    .map(group -> group.example().step())
                    .containsExactly(2);
        }
    }

    @Test
    void listsADeferredDifferenceOnlyAfterAllItsReplays() throws IOException {
        try (ToyBuilds builds = new ToyBuilds("toy-store", "hesitant", "none")) {
            Differences differences = new Differences(builds.tested, builds.reference);
            differences.deferConfirmationAfter(1);

            assertThat(differences.add(builds.play("write read"), () -> true)).isEmpty();
            assertThat(differences.groups()).isEmpty();
            assertThat(differences.unconfirmed()).isOne();

            differences.shrink(differences.candidates().get(0), () -> true, () -> true);
            assertThat(differences.groups()).hasSize(1);
            assertThat(differences.unconfirmed()).isZero();
        }
    }

    @Test
    void groupsByKindAndShrinks() throws IOException {
        try (ToyBuilds builds = new ToyBuilds("toy-store", "miscount_hesitant", "none")) {
            Differences differences =
                    compare(builds, "read", "tick write crash write tick", "write tick tick write", "tick");
            Differences.Group frequent = differences.groups().get(0);
            differences.shrink(frequent, () -> true, () -> true);

            assertThat(differences.groups()).map(Differences.Group::episodes).containsExactly(2L, 1L);
            assertThat(differences.compared()).isEqualTo(4);
            assertThat(frequent.example().builds().sideBySide(2, Map.of()).rows())
                    .containsExactly(
                            new StepRow(1, "write n1", List.of("write 1 succeeds"), List.of("write 1 succeeds")),
                            new StepRow(
                                    2,
                                    "write n1",
                                    List.of("write 2 succeeds", "n1 has applied=3"),
                                    List.of("write 2 succeeds", "n1 has applied=2")));
        }
    }

    @Test
    void proposesToContinueFromADifference() throws IOException {
        try (ToyBuilds builds = new ToyBuilds("toy-store", "hesitant", "none")) {
            Differences differences = compare(builds, "write read tick");
            RandomGenerator random = new SplittableRandom(1);
            List<SearchGuide.Proposal> proposals = Stream.generate(
                            () -> differences.propose(ToyBuilds.SHAPE, () -> ToyBuilds.SHAPE, random))
                    .limit(60)
                    .flatMap(Optional::stream)
                    .toList();

            assertThat(proposals).hasSizeBetween(10, 30).allMatch(differences::countContinuation);
            assertThat(proposals.get(0).prefix()).map(String::valueOf).containsExactly("write n1", "read n1");
            assertThat(differences.groups().get(0).continuations()).isEqualTo(proposals.size());
        }
    }

    @Test
    void showsInjectedErrorsAndViolations() throws IOException {
        try (ToyBuilds builds = new ToyBuilds("toy-store", "hesitant_second", "hesitant")) {
            SideBySide both = EpisodeComparison.of(builds.play("write read read"), builds.reference)
                    .sideBySide(3, Map.of());

            assertThat(both.injected()).containsExactly("step 2: a failed read on n1");
            assertThat(both.rows().get(2).build())
                    .contains("read returns []")
                    .anyMatch(line -> line.startsWith("VIOLATION"));
            assertThat(both.rows().get(2).reference()).containsExactly("read returns [1]");
        }
    }

    @Test
    void anIncompatibleBuildNeitherFailsNorDiffers() throws IOException {
        try (ToyBuilds builds = new ToyBuilds("toy-store", "incompatible", "none")) {
            Episode episode = builds.play("write settle");

            assertThat(episode.failures()).isEmpty();
            assertThat(episode.inconclusiveReason().orElseThrow())
                    .contains("ToyStore", "NoSuchMethodError: toy.Log.append()");
            assertThat(compare(builds, "write settle").groups()).isEmpty();
        }
    }

    @Test
    void stopsComparingOnceAThreadWaitsForALockElsewhere() throws IOException {
        try (ToyBuilds builds = new ToyBuilds("toy-store", "sluggish_verbose_hesitant", "sluggish")) {
            Differences contended = compare(builds, "write write");
            assertThat(contended.groups()).isEmpty();
            assertThat(contended.cutShort()).isOne();
            assertThat(compare(builds, "read write write").groups()).hasSize(1);
        }
    }

    @Test
    void comparesBeyondAWaitThatBothBuildsHave() throws IOException {
        try (ToyBuilds builds = new ToyBuilds("toy-store", "sluggish_miscount", "sluggish")) {
            assertThat(compare(builds, "write write settle").groups()).hasSize(1);
        }
    }

    @Test
    void namesAMissingSyncWithoutAPowerFailure() throws IOException {
        try (ToyBuilds builds = new ToyBuilds("toy-store", "nosync", "none")) {
            Episode episode =
                    builds.tested.runFresh(new ClusterShape(1, 0, true, Map.of()), ToyBuilds.script("read write"));

            assertThat(new Differences(builds.tested, builds.reference).add(episode, () -> true))
                    .contains("only on the reference, a node calls sync on log");
        }
    }
}
