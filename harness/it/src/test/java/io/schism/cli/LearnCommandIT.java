package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.json.Json;
import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.learn.internal.lessons.Experiment.Stepped;
import io.schism.learn.internal.lessons.LessonCatalog;
import io.schism.learn.internal.lessons.Recordings;
import io.schism.learn.internal.lessons.Recordings.Recorded;
import io.schism.linux.Requires;
import io.schism.lockstep.spi.step.SteppedProcess;
import io.schism.results.spi.store.StoredJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code schism learn} against a real cluster. */
class LearnCommandIT {
    @Test
    @Timeout(300)
    void recordsAndExportsLessonOfLecturer(@TempDir Path lessons, @TempDir Path site) throws IOException {
        Requires.etcd();
        SteppedProcess.unsupportedReason().ifPresent(Assumptions::abort);
        Files.writeString(lessons.resolve("lonely.schedule"), """
                system etcd
                cluster voters=3
                stop n2
                stop n3
                write n1
                # The write has to wait.
                #: expect client.outcome=pending
                """);
        Files.writeString(lessons.resolve("30.md"), """
                # A lonely leader
                Chapter: Outages
                Both followers crash.
                ## Question
                Does a write succeed?
                - [x] No.
                Experiment: lonely.schedule
                One of three is no quorum.
                ## Summary
                Keep a majority running.
                """);

        CommandRun run = CommandRun.of("learn", "--lessons=" + lessons, "--export=" + site);

        assertThat(run.exit()).as(run.out() + run.err()).isZero();
        assertThat(lessons.resolve("recordings")).isDirectoryContaining("glob:**.json.gz");
        assertThat(Files.readString(site.resolve("30.html"))).contains("The write has to wait.", "write n1");
    }

    /** A schedule diverges if the servers do anything else than it has recorded. */
    @Test
    @Timeout(600)
    void schedulesOfLessonsStillMatchRealServers(@TempDir Path directory) throws IOException {
        Optional<String> etcd = Optional.of(NeedsEtcd.program("3.7"));
        SteppedProcess.unsupportedReason().ifPresent(Assumptions::abort);
        LessonCatalog catalog = new LessonCatalog(Optional.of(directory));
        Recordings recordings = new Recordings(catalog, Plugins.installed());
        List<Stepped> schedules = catalog.all().stream()
                .flatMap(lesson -> lesson.experiments().stream())
                .filter(Stepped.class::isInstance)
                .map(Stepped.class::cast)
                .distinct()
                .toList();

        for (Stepped schedule : schedules) {
            Recorded stored = recordings.of(schedule);
            Recorded again = recordings.record(
                    schedule, etcd.filter(_ -> stored.software().startsWith("etcd")));

            // A later patch release must behave the same.
            assertThat(Json.object(StoredJson.line(again).replace(again.software(), stored.software())))
                    .as(schedule.name())
                    .isEqualTo(Json.object(StoredJson.line(stored)));
        }
        Stepped first = new Stepped("figure-8.schedule", catalog.schedule("figure-8.schedule"), Verdict.VALID);
        Stepped wrong = new Stepped("wrong.schedule", first.schedule().replace("term=3", "term=4"), first.expected());
        assertThatThrownBy(() -> recordings.of(wrong))
                .hasMessageContainingAll("wrong.schedule", "but the recording has");
        assertThat(directory).isEmptyDirectory();
    }
}
