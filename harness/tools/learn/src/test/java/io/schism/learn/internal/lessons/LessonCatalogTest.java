package io.schism.learn.internal.lessons;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.schism.checkers.Verdict;
import io.schism.learn.internal.lessons.Commentary.Remark;
import io.schism.learn.internal.lessons.Experiment.Stepped;
import io.schism.learn.internal.lessons.Lesson.Choice;
import io.schism.learn.internal.lessons.Lesson.Question;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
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

            Lab: elections split-vote

            Two nodes time out, in a set like {0}.

            ## Question

            Who wins?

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

        Lesson lesson = catalog.byNumber(23);
        Stepped split = new Stepped("split.schedule", SCHEDULE, Verdict.VALID);
        assertThat(lesson.questions())
                .containsExactly(new Question(
                        "q1", List.of(new Choice("q1.a", false, split), new Choice("q1.b", true, split)), false));
        assertThat(lesson.lab()).contains(new LabLink("split-vote", "how-to/test-your-own-raft.md#stage-1-elections"));
        assertThat(lesson.text("introduction", "zh")).isEqualTo("Two nodes time out, in a set like {0}.");
        assertThat(lesson.text("q1", "zh")).isEqualTo("Who wins?");
        assertThat(lesson.text("q1.a.why", "zh")).isEqualTo("It has one vote.");
        assertThat(lesson.text("q1.why", "zh")).isEqualTo("Each voted for itself.");
        assertThat(catalog.chapters().get(2)).extracting(Lesson::number).containsExactly(9, 10, 11, 12, 23);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [x]                 | [ ]                  | marked with [x] in section 1
            Experiment: split   | Experiment: other    | no file other.schedule
            Experiment: split   | Experiment: ../split | NAME.schedule
            Experiment:         | Experiment (odd):    | (invalid) or no parentheses
            Experiment:         | Run:                 | expected an
            Lab: elections      | Lab: votes           | one of the stages elections,
            Chapter:            | Topic:               | the chapter
            It has one vote.    | ''                   | an explanation of each choice
            """)
    void saysWhatIsWrongWithLesson(String text, String replacement, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> with(LESSON.replace(text, replacement)))
                .withMessageStartingWith("23.md: ")
                .withMessageContaining(reason);
    }

    @Test
    void letsLecturerPrependAndOmitLessons() throws IOException {
        Files.writeString(directory.resolve("0.md"), LESSON.replace("Raft: leader election", "Welcome"));
        Files.writeString(directory.resolve("1.md"), "");

        assertThat(with(LESSON).all()).extracting(Lesson::number).startsWith(0, 2, 3);
    }

    @ParameterizedTest
    @CsvSource({"100.md", "05.md", "5-votes.md", "5.de.md"})
    void rejectsLessonThatItWouldNotRead(String name) throws IOException {
        Files.writeString(directory.resolve(name), LESSON);

        assertThatIllegalArgumentException().isThrownBy(() -> with(LESSON)).withMessageStartingWith(name + ": name a");
    }

    @Test
    void readsCommentsAsFarAsTheyAreTranslated() {
        Commentary commentary = Commentary.of(SCHEDULE, "zh");

        assertThat(commentary.steps()).containsExactly("timeout n2", "timeout n3");
        assertThat(commentary.remarks()).containsExactly(new Remark(1, "n2 参选。"), new Remark(2, "So does n3."));
        assertThat(commentary.marks()).containsExactly(new Mark(8, 1, Mark.Kind.QUESTION, List.of()));
    }

    @Test
    void hasOneSmallRecordingOfEachExperimentAndNoOther() throws IOException {
        List<Path> needed = experiments()
                .filter(Stepped.class::isInstance)
                .map(Stepped.class::cast)
                .map(experiment -> BUILT_IN.resolve(Recordings.file(experiment)))
                .toList();

        try (Stream<Path> stored = Files.list(BUILT_IN.resolve("recordings"))) {
            assertThat(stored)
                    .as("to record: ./schism learn --export DIR --lessons %s", BUILT_IN.toAbsolutePath())
                    .hasSameElementsAs(needed)
                    .allMatch(file -> file.toFile().length() < 10_000);
        }
    }

    @Test
    void numbersLessonsInReadingOrder() {
        assertThat(LessonCatalog.builtIn().all().stream().map(Lesson::number)).isSorted();
    }

    @Test
    void givesNoAnswerAwayByItsLengthOrPosition() {
        List<List<Integer>> lengths = new ArrayList<>();
        List<Integer> answers = new ArrayList<>();
        for (Lesson lesson : LessonCatalog.builtIn().all()) {
            for (Question question : lesson.questions()) {
                List<Integer> own = question.choices().stream()
                        .map(choice -> lesson.text(choice.key(), "en").length())
                        .toList();
                assertThat(Collections.max(own))
                        .as("the longest choice of %s in lesson %d", question.key(), lesson.number())
                        .isLessThanOrEqualTo(Collections.min(own) * 5 / 4 + 1);
                lengths.add(own);
                answers.add(question.choices().stream()
                        .map(Choice::correct)
                        .toList()
                        .indexOf(true));
            }
        }
        double chance = lengths.stream().mapToDouble(own -> 1.0 / own.size()).sum();
        Map<String, ToIntFunction<List<Integer>>> guesses = Map.of(
                "first", own -> 0,
                "last", own -> own.size() - 1,
                "longest", own -> own.indexOf(Collections.max(own)),
                "shortest", own -> own.indexOf(Collections.min(own)));

        guesses.forEach((name, guess) -> assertThat(IntStream.range(0, answers.size())
                        .filter(i -> guess.applyAsInt(lengths.get(i)) == answers.get(i))
                        .count())
                .as("the score of always choosing the %s", name)
                .isLessThanOrEqualTo(Math.round(chance * 1.2)));
    }

    @Test
    void linksEveryLessonOnRaftToTheLab() {
        assertThat(LessonCatalog.builtIn().all())
                .filteredOn(lesson -> lesson.text("chapter", "en").contains("Raft"))
                .isNotEmpty()
                .allMatch(lesson -> lesson.lab().isPresent());
    }

    @Test
    void translatesEveryText() {
        for (Lesson lesson : LessonCatalog.builtIn().all()) {
            assertThat(lesson.texts().get("zh"))
                    .as("lesson %d", lesson.number())
                    .containsOnlyKeys(
                            lesson.texts().getOrDefault("en", Map.of()).keySet());
        }
    }

    private static Stream<Experiment> experiments() {
        return LessonCatalog.builtIn().all().stream()
                .flatMap(lesson -> lesson.experiments().stream())
                .distinct();
    }

    private LessonCatalog with(String markdown) throws IOException {
        Files.writeString(directory.resolve("23.md"), markdown);
        Files.writeString(directory.resolve("split.schedule"), SCHEDULE);
        return new LessonCatalog(Optional.of(directory));
    }
}
