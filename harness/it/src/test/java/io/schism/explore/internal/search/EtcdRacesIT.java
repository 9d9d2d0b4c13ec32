package io.schism.explore.internal.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Verdict;
import io.schism.etcd.internal.EtcdProvider;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.explore.internal.change.SourceFunction;
import io.schism.explore.internal.engine.Episode;
import io.schism.explore.internal.engine.Stepper;
import io.schism.explore.internal.schedule.ClusterShape;
import io.schism.explore.internal.schedule.EpisodeKind;
import io.schism.explore.internal.schedule.EpisodeWorkload;
import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.explore.internal.schedule.StepKind;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.results.Failure;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Parks the goroutines of a release of etcd. {@code GoPreemptionIT} has the seeded race. */
@Tag("smoke")
@Timeout(300)
class EtcdRacesIT {
    private static final String PARK_APPLY = "park n1 etcdserver.EtcdServer.applyEntryNormal:return";

    private final EpisodePool pool = new EpisodePool(new EtcdProvider(), Optional.of("3.7"), 1);

    @BeforeEach
    void open() throws IOException {
        NeedsEtcd.version("3.7");
        assumeTrue(System.getProperty("os.arch").equals("amd64"), "needs x86-64");
        pool.open(Optional.empty());
    }

    @AfterEach
    void close() throws IOException {
        pool.close();
    }

    @Test
    void aParkedApplyLoopHoldsUpTheNextWriteUntilItContinues() throws IOException {
        Episode episode = play(PARK_APPLY, "write n1", "write n1", "unpark n1", "heal");

        assertThat(episode.lines().subList(2, 4))
                .map(line -> line.reaction().orElseThrow())
                .containsExactly("nothing", "write 2 succeeds");
        assertThat(episode.result().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void aParkedGoroutineHoldsUpNoShutdown() throws IOException {
        Episode episode = play(PARK_APPLY, "write n1", "restart n1", "heal");

        assertThat(episode.parks()).hasSize(1);
        assertThat(episode.steps()).hasSize(4);
        assertThat(episode.result().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void closingAWatchStreamReachesTheServerAndLeavesTheNextOneWorking() throws IOException {
        String watch = "request n1 changes {\"from\":2}";

        Episode episode = play(
                watch,
                "park n1 mvcc.watchStream.Close:Lock",
                "cancel n1 stream",
                "unpark n1",
                watch,
                "write n1",
                "settle");

        assertThat(episode.parks()).hasSize(1);
        assertThat(episode.lines().get(5).reaction()).hasValue("watch delivers revisions [2]; write 1 succeeds");
        assertThat(episode.result().verdict()).isEqualTo(Verdict.VALID);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theTourParksGoroutinesInAChangedFunctionOfACorrectBuild(int voters) throws IOException {
        Map<String, String> settings = pool.settingSpace().usual();
        Tour tour = Tour.ofRaces(
                        pool.servers(settings),
                        OptionalInt.of(voters),
                        Set.of(new SourceFunction("lease/lessor", "Revoke")))
                .get(0);

        Episode episode = pool.runFresh(shapeOf(voters), cluster -> tour.play(cluster, new SplittableRandom(1), false));

        assertThat(episode.parks())
                .map(park -> park.stop().name())
                .contains("lease.lessor.Revoke:Lock", "lease.lessor.Revoke:Unlock#2");
        assertThat(episode.result().verdict()).as(episode.result().reason()).isEqualTo(Verdict.VALID);
    }

    /** The goal stands for a failure that needs all three writes and a parked goroutine. */
    @Test
    void shrinkingTriesTheLastRaceOnOneNodeFirst() throws IOException {
        List<ScheduleStep> steps = Stream.of(
                        "write n2", PARK_APPLY, "write n1", "unpark n1", PARK_APPLY, "write n1", "unpark n1")
                .map(ScheduleStep::parse)
                .toList();
        Failure failure = new Failure("seeded", Anomaly.of("race"), "", 1, "seeded");
        AtomicBoolean reproduced = new AtomicBoolean();
        ScheduleShrinker.Goal goal = trial -> {
            reproduced.set(trial.counts().steps().getOrDefault(StepKind.WRITE, 0L) == 3
                    && !trial.parks().isEmpty());
            return reproduced.get()
                    ? Optional.of(new Hit(trial, failure, trial.steps().size()))
                    : Optional.empty();
        };
        Hit original = new Hit(pool.runFresh(shapeOf(3), Stepper.Script.of(steps)), failure, steps.size());

        Episode shrunk = ScheduleShrinker.shrink(pool, original, goal, () -> !reproduced.get())
                .episode();

        assertThat(shrunk.shape().voters()).isOne();
        assertThat(shrunk.steps())
                .map(ScheduleStep::toString)
                .containsExactly("write n1", "write n1", PARK_APPLY, "write n1", "unpark n1");
    }

    private Episode play(String... lines) throws IOException {
        List<ScheduleStep> steps = Stream.of(lines).map(ScheduleStep::parse).toList();
        return pool.runFresh(shapeOf(1), Stepper.Script.of(steps));
    }

    private ClusterShape shapeOf(int voters) {
        return new ClusterShape(
                voters, 0, false, pool.settingSpace().usual(), new EpisodeKind(EpisodeWorkload.STORE, true));
    }
}
