package io.schism.explore.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.StatusRule;
import io.schism.explore.internal.compare.InconclusiveTrials;
import io.schism.explore.internal.compare.Reference;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.Cutoff;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.toy.ToyStore;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("ci")
class InconclusiveEpisodesTest {

    private static final ClusterShape SHAPE = new ClusterShape(1, 0, false, Map.of());
    private static final ScheduleStep WRITE = ScheduleStep.parse("write n1");
    private static final Stepper.Script THREE_WRITES = Stepper.Script.of(List.of(WRITE, WRITE, WRITE));

    @TempDir
    Path runs;

    private static ToyStore store(String flaw) {
        return new ToyStore() {
            @Override
            public String name() {
                return "toy-store";
            }

            @Override
            protected Map<String, String> settings() {
                return Map.of("flaw", flaw);
            }
        };
    }

    private static Episode play(String flaw, Stepper.Script script) throws IOException {
        try (EpisodePool pool = new EpisodePool(store(flaw), Optional.empty(), 1)) {
            pool.open(Optional.empty());
            return pool.runFresh(SHAPE, script);
        }
    }

    /** Searches nine passing episodes, and gets stuck either in a tenth or in a replay. */
    private InconclusiveEpisodes search(String testedFlaw, String referenceFlaw, boolean inReplay) throws IOException {
        try (EpisodePool pool = new EpisodePool(store(testedFlaw), Optional.empty(), 1);
                Reference reference = referenceFlaw == null
                        ? null
                        : new Reference(store(referenceFlaw), Optional.empty(), Map.of(), Map.of())) {
            pool.open(Optional.empty());
            if (reference != null) {
                reference.open(1);
            }
            LockStepTarget target = new LockStepTarget(
                    store(testedFlaw), Optional.empty(), Map.of(), Optional.empty(), Baseline.EMPTY, runs, List.of());
            SearchProgress progress = new SearchProgress(line -> {});
            InconclusiveEpisodes inconclusive = new InconclusiveEpisodes(
                    pool,
                    Optional.ofNullable(reference),
                    new LockStepRun(target, "explore", 0, pool, Map.of()),
                    progress,
                    progress.running().within(Duration.ofHours(1)));
            List<Episode> episodes = new ArrayList<>(Collections.nCopies(9, play("none", THREE_WRITES)));
            if (inReplay) {
                pool.runFresh(SHAPE, THREE_WRITES);
            } else {
                episodes.add(play("restless", THREE_WRITES));
            }
            for (Episode episode : episodes) {
                progress.totals().add(episode);
                inconclusive.add(episode);
            }
            inconclusive.finish(true);
            return inconclusive;
        }
    }

    @ParameterizedTest
    @CsvSource({"restless, none, NEW", "restless, , NEW", "restless, restless, OLD", "none, none, "})
    void leavesTheSearchUnknownOnlyIfTheTestedBuildIsTheCause(String tested, String reference, Status status)
            throws IOException {
        InconclusiveEpisodes inconclusive = search(tested, reference, false);

        assertThat(inconclusive.doubt().isPresent()).isEqualTo(status == Status.NEW);
        assertThat(inconclusive.summary().episodes()).isOne();
        assertThat(inconclusive.summary().saved())
                .map(InconclusiveEpisodes.Saved::status)
                .containsExactly(status);
        assertThat(runs)
                .isDirectoryRecursivelyContaining("glob:**/inconclusive-1.schedule")
                .isDirectoryRecursivelyContaining("glob:**/inconclusive-1/threads.txt")
                .isDirectoryRecursivelyContaining("glob:**/inconclusive-1/nodes/n1/output.log");
    }

    @Test
    void comparesAStuckReplayToo() throws IOException {
        InconclusiveEpisodes inconclusive = search("restless", "none", true);

        assertThat(inconclusive.summary().replays()).isOne();
        assertThat(inconclusive.doubt().orElseThrow()).contains("stuck in step 3", "inconclusive-1.schedule");
    }

    @ParameterizedTest
    @CsvSource({"0, 0, false", "1, 1, true", "2, 10, false", "3, 59, true", "3, 60, false", "51, 1000, true"})
    void toleratesOnlyAFew(long inconclusive, long episodes, boolean frequent) {
        assertThat(InconclusiveEpisodes.areFrequent(inconclusive, episodes)).isEqualTo(frequent);
    }

    /** A reference with an unreadable log cannot follow the steps after a crash. */
    @ParameterizedTest
    @CsvSource({"unreadable_log, ", "none, UNDECIDED"})
    void anEpisodeThatIsStuckWithOneSeedCountsOnlyIfTheReferenceCompletesIt(String referenceFlaw, Status status)
            throws IOException {
        Stepper.Script script = Stepper.Script.of(List.of(ScheduleStep.parse("crash n1"), WRITE));
        Cutoff open = new Cutoff(() -> true);
        try (EpisodePool pool = new EpisodePool(store(unluckyFlaw(script)), Optional.empty(), 1);
                Reference reference = new Reference(store(referenceFlaw), Optional.empty(), Map.of(), Map.of())) {
            pool.open(Optional.empty());
            reference.open(1);
            InconclusiveTrials trials = new InconclusiveTrials(pool, Optional.of(reference), open);

            assertThat(trials.compare(pool.runFresh(SHAPE, script), open).map(StatusRule::of))
                    .isEqualTo(Optional.ofNullable(status));
        }
    }

    /** Returns the flaw with which a script gets stuck under the default seed. */
    private static String unluckyFlaw(Stepper.Script script) throws IOException {
        for (int number = 0; number < ToyStore.UNLUCKY_NUMBERS; number++) {
            if (play("unlucky_" + number, script).stuck().isPresent()) {
                return "unlucky_" + number;
            }
        }
        throw new AssertionError("no number is unlucky");
    }
}
