package io.schism.lockstep.spi.engine.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.toy.ToyStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InternalErrorsTest {
    @Test
    void selectsTheProgrammingErrorsOfTheLibraryByTheMethodThatThrewThem() {
        String log = """
                WARN org.raft.Peer - send failed
                java.io.IOException: java.lang.IllegalStateException: 6 -> 4
                \tat lock-step//org.raft.Wrapper.wrap(Wrapper.java:1)
                Caused by: java.lang.IllegalStateException: 6 -> 4
                \tat lock-step//org.raft.Preconditions.check(Preconditions.java:2)
                \tat lock-step//org.raft.Index.raise(Index.java:3)
                Exception in thread "apply" java.lang.NullPointerException
                \tat java.base/java.util.Objects.requireNonNull(Objects.java:4)
                \tat lock-step//org.raft.Log$Segment.lambda$load$1(Log.java:5)
                java.lang.InterruptedException
                \tat lock-step//org.raft.Timer.run(Timer.java:6)
                java.lang.IllegalStateException: thrown by the adapter
                \tat lock-step//io.schism.ratis.Adapter.respond(Adapter.java:7)
                INFO a peer responded with java.lang.IllegalStateException: closed
                """;

        assertThat(InternalErrors.in(log))
                .containsOnlyKeys("IllegalStateException in Index.raise", "NullPointerException in Log$Segment.load");
    }

    @ParameterizedTest
    @CsvSource({
        "'panic: runtime error: index out of range', true",
        "'java.lang.NullPointerException: log', true",
        "'{\"level\":\"fatal\",\"msg\":\"discovery failed\"}', true",
        "'Caused by: java.nio.file.NoSuchFileException: raft-meta', true",
        "'{\"level\":\"warn\",\"msg\":\"failed to verify flags\"}', false",
        "'flag provided but not defined: -panic', false",
        "'java.lang.IllegalArgumentException: unknown option', false"
    })
    void tellsABugFromARejectedSetting(String line, boolean bug) {
        assertThat(InternalErrors.showsBug(List.of("starting", line))).isEqualTo(bug);
    }

    @ParameterizedTest
    @CsvSource({"assert_flood, check-logs, 1", "assert_once, write n1, 0", "flood, write n1, 0"})
    void aWatchedEpisodeEndsEarlyOnlyAtAnErrorThatFloodsTheLog(String flaw, String secondStep, int failures)
            throws IOException {
        try (EpisodePool pool = new EpisodePool(new ToyStore(), Optional.empty(), 1)) {
            pool.open(Optional.empty());
            Episode episode = pool.runFresh(new ClusterShape(1, 0, false, Map.of("flaw", flaw)), cluster -> {
                cluster.watchLogs();
                cluster.apply(ScheduleStep.parse("write n1"));
                cluster.apply(ScheduleStep.parse("write n1"));
            });

            assertThat(episode.steps()).map(ScheduleStep::toString).containsExactly("write n1", secondStep);
            assertThat(episode.failures()).hasSize(failures);
            assertThat(episode.counts().tolerated().getOrDefault(Tolerance.FLOODED, 0L))
                    .isEqualTo(failures);
        }
    }

    @ParameterizedTest
    @CsvSource({"none, 0, 0", "misuse, 1, 0", "misuse_twice, 1, 1"})
    void countsAnErrorOfTheHarnessAndReportsOneOfTheServerBesideIt(String flaw, int counted, int failures)
            throws IOException {
        try (EpisodePool pool = new EpisodePool(new ToyStore(), Optional.empty(), 1)) {
            pool.open(Optional.empty());
            Episode episode = pool.runFresh(new ClusterShape(1, 0, false, Map.of("flaw", flaw)), cluster -> {
                cluster.apply(ScheduleStep.parse("write n1"));
                cluster.apply(ScheduleStep.parse("check-logs"));
            });

            assertThat(episode.counts().of(Tolerance.HARNESS_ERROR)).isEqualTo(counted);
            assertThat(episode.failures()).hasSize(failures);
        }
    }

    @ParameterizedTest
    @CsvSource({"org.example.Server, true", "io.schism.Adapter, false"})
    void aFailedAssertionAtTheFirstStartIsABugUnlessTheAdapterRaisedIt(String type, boolean bug) {
        List<String> log =
                List.of("Caused by: java.lang.IllegalStateException: no role", "\tat " + type + ".start(A.java:1)");

        assertThat(InternalErrors.showsBug(log)).isEqualTo(bug);
    }
}
