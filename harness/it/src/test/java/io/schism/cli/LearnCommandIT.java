package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.core.spi.plugin.Plugins;
import io.schism.learn.internal.lessons.Experiment;
import io.schism.learn.internal.lessons.Experiment.Stepped;
import io.schism.learn.internal.lessons.LessonCatalog;
import io.schism.learn.internal.lessons.Recordings;
import io.schism.linux.Requires;
import io.schism.lockstep.spi.step.SteppedProcess;
import io.schism.results.spi.store.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code schism learn} against a real cluster. */
class LearnCommandIT {
    /** The result of this test file does not depend on timing luck. */
    @Test
    @Timeout(300)
    void runsLessonOfLecturerInRealTime(@TempDir Path directory) throws IOException {
        Files.writeString(
                directory.resolve("bank.yaml"),
                "{system: ratis, nodes: 3, faults: none, time-limit: 3s, workload: bank-naive}");
        Files.writeString(directory.resolve("19.md"), """
                # Transfers
                Chapter: Banks
                Clients read and then write.
                ## Question
                Does the total change?
                - [x] Yes.
                Experiment (invalid): bank.yaml
                Updates are lost.
                ## Summary
                Use transactions.
                """);

        CommandRun run =
                CommandRun.of("learn", "19", "--yes", "--lang=en", "--lessons=" + directory, "--runs=" + directory);

        assertThat(run.exit()).as(run.out() + run.err()).isZero();
        assertThat(run.out()).contains("INVALID. A guarantee was violated.", "The checker says:", "Use transactions.");
    }

    /** A schedule diverges if the servers do anything else than it has recorded. */
    @Test
    @Timeout(600)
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
        Stepped first = new Stepped(
                "figure-8.schedule", catalog.schedule("figure-8.schedule"), Experiment.ExperimentOutcome.VALID);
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
    @Test
    @Timeout(900)
    void recordedOutcomesStillOccur(@TempDir Path runs) {
        CommandRun run = CommandRun.of("learn", "1", "--yes", "--runs", runs.toString());

        assertThat(run.exit()).as(run.out() + run.err()).isZero();
    }
}
