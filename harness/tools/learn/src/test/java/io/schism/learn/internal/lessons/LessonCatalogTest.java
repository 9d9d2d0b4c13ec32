package io.schism.learn.internal.lessons;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.schism.learn.internal.lessons.Commentary.Comment;
import io.schism.learn.internal.lessons.Experiment.HandWritten;
import io.schism.learn.internal.lessons.Experiment.Outcome;
import io.schism.learn.internal.lessons.Experiment.Stepped;
import io.schism.learn.internal.lessons.Lesson.Prediction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LessonCatalogTest {
    private static final Path BUILT_IN = Path.of("src/main/resources/io/schism/learn/internal/lessons");

    private static final String SCHEDULE = """
            # Not a remark.
            system etcd
            cluster voters=3

            timeout n2
            # n2 stands.
            # zh: n2 参选。
            #: question
            timeout n3
            # So does n3.
            """;

    private static final String LESSON = """
            # Split votes

            Chapter: Raft: leader election

            Two nodes time out, in a set like {0}.

            ## Question

            Who wins?

                n2 | n3

            - [ ] n2.

              It has one vote.

            - [x] Nobody.

            Experiment: split.schedule

            Each voted for itself.

            ## Summary

            Timeouts are random.
            """;

    @TempDir
    Path directory;

    @Test
    void addsLessonOfLecturerToItsChapter() throws IOException {
        LessonCatalog catalog = with(LESSON);

        Lesson lesson = catalog.byNumber(19);
        Phrases phrases = Phrases.in("zh").of(lesson);
        assertThat(lesson.scenes())
                .containsExactly(new Prediction("q1", 'b', new Stepped("split.schedule", SCHEDULE, Outcome.VALID)));
        assertThat(phrases.format("introduction")).isEqualTo("Two nodes time out, in a set like {0}.");
        assertThat(phrases.format("q1.question")).isEqualTo("Who wins?\n\n    n2 | n3");
        assertThat(phrases.format("q1.a.why")).isEqualTo("It has one vote.");
        assertThat(phrases.format("q1.why")).isEqualTo("Each voted for itself.");
        assertThat(catalog.chapters(Phrases.in("en")).get("Raft: leader election"))
                .extracting(Lesson::number)
                .containsExactly(2, 4, 5, 6, 19);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [x]                 | [ ]                  | marked with [x] in section 1
            Experiment: split   | Experiment: other    | no file other.schedule
            Experiment: split   | Experiment: ../split | NAME.schedule
            Experiment:         | Experiment (odd):    | cannot expect odd
            Experiment:         | Run:                 | expected an
            Chapter:            | Topic:               | the chapter
            It has one vote.    | ''                   | an explanation of each choice
            """)
    void saysWhatIsWrongWithLesson(String text, String replacement, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> with(LESSON.replace(text, replacement)))
                .withMessageStartingWith("19.md: ")
                .withMessageContaining(reason);
    }

    @Test
    void readsCommentsAsFarAsTheyAreTranslated() {
        assertThat(Commentary.of(SCHEDULE, "zh"))
                .isEqualTo(new Commentary(
                        List.of(new Comment(1, "n2 参选。"), new Comment(2, "So does n3.")),
                        List.of(new Comment(1, "question"))));
    }

    @Test
    void hasOneSmallRecordingOfEachExperimentAndNoOther() throws IOException {
        List<Path> needed = experiments()
                .filter(experiment -> !(experiment instanceof HandWritten))
                .map(experiment -> BUILT_IN.resolve(Recordings.file(experiment)))
                .toList();

        try (Stream<Path> stored = Files.list(BUILT_IN.resolve("recordings"))) {
            assertThat(stored)
                    .as("to record: ./schism learn --export DIR --lessons %s", BUILT_IN.toAbsolutePath())
                    .hasSameElementsAs(needed)
                    .allMatch(file -> file.toFile().length() < 10_000);
        }
    }

    /** The marks only tell the viewer what to draw, so nothing else keeps them true. */
    @Test
    void noStepInvolvesNodeThatIsDrawnAsDownOrLinkThatIsDrawnAsCut() {
        experiments().filter(Stepped.class::isInstance).map(Stepped.class::cast).forEach(stepped -> {
            Set<String> down = new HashSet<>();
            List<Set<String>> cut = new ArrayList<>();
            for (String line : stepped.schedule().lines().toList()) {
                List<String> words = List.of(line.split(" -> ", -1)[0].strip().split("[ >]"));
                if (line.startsWith("#: down")) {
                    down.addAll(nodes(words.get(2)));
                } else if (line.startsWith("#: up")) {
                    down.removeAll(nodes(words.get(2)));
                } else if (line.startsWith("#: cut")) {
                    nodes(words.get(2)).forEach(a -> nodes(words.get(3)).forEach(b -> cut.add(Set.of(a, b))));
                } else if (line.startsWith("#: reconnect")) {
                    cut.clear();
                } else if (!line.startsWith("#") && !line.startsWith("crash")) {
                    assertThat(words).as(stepped.name()).noneMatch(down::contains);
                    assertThat(cut).as("%s: %s", stepped.name(), line).noneMatch(words::containsAll);
                }
            }
        });
    }

    private static List<String> nodes(String list) {
        return List.of(list.split(","));
    }

    private static Stream<Experiment> experiments() {
        return LessonCatalog.builtIn().all().stream()
                .flatMap(lesson -> lesson.experiments().stream())
                .distinct();
    }

    private LessonCatalog with(String markdown) throws IOException {
        Files.writeString(directory.resolve("19.md"), markdown);
        Files.writeString(directory.resolve("split.schedule"), SCHEDULE);
        return new LessonCatalog(Optional.of(directory));
    }
}
