package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.core.spi.plugin.Plugins;
import io.schism.learn.internal.lessons.Experiment.Stepped;
import io.schism.learn.internal.lessons.LessonCatalog;
import io.schism.learn.internal.lessons.Recordings;
import io.schism.linux.Requires;
import io.schism.linux.spi.step.SteppedProcess;
import io.schism.results.spi.store.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code schism learn} against a real cluster. */
class LearnCommandIT {
    /** Plays the shortest lesson that uses real servers. Its result does not depend on timing luck. */
    @Test
    @Timeout(300)
    void runsLessonOnRealServers(@TempDir Path runs) {
        CommandRun run = CommandRun.of("learn", "14", "--yes", "--lang", "en", "--runs", runs.toString());

        assertThat(run.exit()).as(run.out() + run.err()).isZero();
        assertThat(run.out())
                .contains("INVALID. A guarantee was violated.")
                .containsPattern("Client \\d+ adds up all accounts: \\d+\\. It should be 160\\.")
                .contains("VALID. No guarantee was violated.")
                .containsPattern("\\d+ writes came too late and were rejected");
        assertThat(run.out().lines()).allMatch(line -> line.length() <= 100 || line.startsWith("Report:"));
    }

    /** A schedule diverges if the servers do anything else than it has recorded. */
    @Test
    @Timeout(300)
    void schedulesOfLessonsStillMatchRealServers(@TempDir Path directory) throws IOException {
        Requires.etcd();
        SteppedProcess.unsupportedReason().ifPresent(Assumptions::abort);
        LessonCatalog catalog = new LessonCatalog(Optional.of(directory));
        Recordings recordings = new Recordings(catalog, Plugins.installed(), (run, attempt) -> {
            throw new AssertionError("nothing runs in real time");
        });
        List<Stepped> schedules = catalog.all().stream()
                .flatMap(lesson -> lesson.experiments().stream())
                .filter(Stepped.class::isInstance)
                .map(Stepped.class::cast)
                .distinct()
                .toList();
        Stepped first = schedules.get(0);
        Recordings.Recorded again =
                recordings.record(new Stepped("header", first.schedule().split("\n\n", -1)[0], first.expected()));
        Assumptions.assumeTrue(
                again.software().equals(recordings.of(first).software()),
                "needs the etcd that the lessons were recorded on");

        for (Stepped schedule : schedules) {
            assertThat(Json.object(Json.line(recordings.record(schedule))))
                    .as(schedule.name())
                    .isEqualTo(Json.object(Json.line(recordings.of(schedule))));
        }
        Stepped wrong = new Stepped("wrong.schedule", first.schedule().replace("term=3", "term=4"), first.expected());
        assertThatThrownBy(() -> recordings.of(wrong))
                .hasMessageContainingAll("wrong.schedule", "but the recording has");
        assertThat(directory).isEmptyDirectory();
    }

    /** Runs in real time differ from their recordings, but must have the same outcome. */
    @Tag("soak")
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 6, 7, 8, 9, 10, 11, 12, 13, 15})
    @Timeout(900)
    void recordedOutcomesStillOccur(int lesson, @TempDir Path runs) {
        CommandRun run = CommandRun.of("learn", "" + lesson, "--yes", "--runs", runs.toString());

        assertThat(run.exit()).as(run.out() + run.err()).isZero();
    }
}
