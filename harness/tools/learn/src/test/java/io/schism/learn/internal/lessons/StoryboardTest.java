package io.schism.learn.internal.lessons;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.json.Json;
import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.learn.internal.lessons.Experiment.Stepped;
import io.schism.learn.internal.lessons.Mark.Kind;
import io.schism.results.spi.store.StoredJson;
import io.schism.results.spi.viewer.ViewerRecording.Member;
import io.schism.results.spi.viewer.ViewerRecording.Trace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the lessons say and draw what their recordings show. */
class StoryboardTest {
    private static final LessonCatalog CATALOG = LessonCatalog.builtIn();
    private static final Map<Stepped, Storyboard> STORIES = new HashMap<>();
    private static final Recordings RECORDINGS = new Recordings(CATALOG, Plugins.installed());
    private static final Pattern NUMBER = Pattern.compile("(?<![n\\d])\\d+(\\.\\d+)?");
    private static final Pattern NAME = Pattern.compile("n\\d|Anna|Ben|Carla");

    /** The numbers that refer to something else than a recording. */
    private static final Pattern REFERENCE = Pattern.compile("(?i)lesson \\d+|第 \\d+ 课|3\\.5");

    private record Traced(Trace trace) {}

    static Stream<Named<Lesson>> lessons() {
        return CATALOG.all().stream().map(lesson -> Named.of("lesson " + lesson.number(), lesson));
    }

    static Stream<Named<Stepped>> schedules() {
        return CATALOG.all().stream()
                .flatMap(StoryboardTest::schedulesOf)
                .distinct()
                .map(one -> Named.of(one.name(), one));
    }

    /** Reading a recording verifies the claims themselves, and the outcome. */
    @ParameterizedTest
    @MethodSource("schedules")
    void backsEachSentenceAndItsNumbersWithVerifiedClaims(Stepped schedule) {
        Storyboard story = storyOf(schedule);
        assertThat(story.breaches().isEmpty()).isEqualTo(schedule.expected() == Verdict.VALID);
        for (String language : Lesson.LANGUAGES) {
            Commentary commentary = Commentary.of(schedule.schedule(), language);
            assertThat(commentary.remarks())
                    .extracting(Commentary.Remark::step)
                    .isNotEmpty()
                    .doesNotHaveDuplicates();
            for (Commentary.Remark remark : commentary.remarks()) {
                String claims = claims(commentary, step -> step == remark.step());
                assertThat(claims).as(remark.text()).isNotEmpty();
                assertThat(find(NUMBER, remark.text())).as(remark.text()).isSubsetOf(find(NUMBER, claims));
                assertThat(find(NAME, remark.text()))
                        .as(remark.text())
                        .isSubsetOf(find(NAME, story.facts().get(remark.step()).toString()));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("lessons")
    void usesOnlyNumbersAndNamesOfItsRecordings(Lesson lesson) {
        StringBuilder shown = new StringBuilder();
        for (Experiment experiment : lesson.experiments()) {
            if (experiment instanceof Stepped schedule) {
                shown.append(claims(Commentary.of(schedule.schedule(), "en"), step -> true))
                        .append(storyOf(schedule).clients())
                        .append(RECORDINGS
                                .of(schedule)
                                .moments()
                                .get(0)
                                .timers()
                                .keySet())
                        .append(schedule.schedule()
                                .lines()
                                .filter(line -> line.matches("(set|#: clock) .*"))
                                .map(line -> line.replace("000ms", "s"))
                                .toList());
            } else if (experiment instanceof Experiment.HandWritten written) {
                shown.append(written.requests()).append(find(NAME, StoredJson.line(RECORDINGS.of(written))));
            }
        }
        List<String> wrong = lesson.questions().stream()
                .flatMap(question -> question.choices().stream())
                .filter(choice -> !choice.correct())
                .map(Lesson.Choice::key)
                .toList();
        lesson.texts()
                .values()
                .forEach(texts -> texts.forEach((key, text) -> {
                    if (key.equals("introduction") || (key.startsWith("q") && !wrong.contains(key))) {
                        for (Pattern kind : List.of(NUMBER, NAME)) {
                            assertThat(find(kind, REFERENCE.matcher(text).replaceAll("")))
                                    .as(text)
                                    .isSubsetOf(find(kind, shown.toString()));
                        }
                    }
                }));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void tellsEachStepOfAnOpeningLessonInOneSentence(int number) {
        Stepped schedule = schedulesOf(CATALOG.byNumber(number)).findFirst().orElseThrow();
        Storyboard story = storyOf(schedule);

        assertThat(story.skipped()).as("stops without a sentence").hasSameSizeAs(story.facts());
        assertThat(story.remarks())
                .allSatisfy(remark -> assertThat(remark.text()).doesNotContain(". "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            accounts | total
            a cache  | Ben.tea
            the lock | lock.remaining
            clock    | Anna.clock
            fsync    | n1.synced
            backup   | backup.log
            """)
    void drawsWhatTheIntroductionIsAbout(String subject, String fact) {
        assertThat(CATALOG.all())
                .filteredOn(lesson -> lesson.text("introduction", "en").contains(subject))
                .isNotEmpty()
                .allSatisfy(lesson -> {
                    Storyboard story = storyOf(schedulesOf(lesson).findFirst().orElseThrow());
                    assertThat(story.clients()).containsExactly("Anna", "Ben");
                    assertThat(story.facts()).anyMatch(facts -> facts.containsKey(fact));
                });
    }

    @ParameterizedTest
    @MethodSource("schedules")
    void namesEveryEntryThatItDraws(Stepped schedule) {
        Storyboard story = storyOf(schedule);
        Trace trace = Json.read(StoredJson.line(RECORDINGS.of(schedule).run()), Traced.class)
                .orElseThrow()
                .trace();
        long setup = 0;
        for (var step : trace.steps()) {
            Member member = step.state();
            if (member != null && !story.hidesServers()) {
                setup = TimeUnit.NANOSECONDS.toSeconds(step.time()) == 0 ? Math.max(setup, member.lastIndex()) : setup;
                for (long index = setup + 1; index <= member.lastIndex(); index++) {
                    assertThat(story.entryNames()).containsKey(index + "/" + member.termAt(index));
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            lost-update   | total=160         | total=165         | the recording has total=160, not 165
            lost-update   | total=160         | sum=160           | there is no fact sum
            lost-update   | require total=170 | require total=160 | did not end as invalid
            lost-update   | draw account      | draw purse        | the mark has the form #: draw
            lost-update   | hide servers      | down n1           | line 5: unknown mark
            expiring-lock | resume Anna       | resume Ben        | Anna acts in step
            expiring-lock | draw file         | draw account      | the account file holds empty
            stale-leader  | n2.role=leader    | n3.role=leader    | n3.role=follower, not leader
            stale-leader  | entry w1 n1       | entry w1 n7       | there is no such node
            """)
    void rejectsCommentsThatContradictTheRecording(String name, String text, String replacement, String reason) {
        String file = name + ".schedule";
        Stepped changed = new Stepped(file, CATALOG.schedule(file).replace(text, replacement), Verdict.INVALID);

        assertThatThrownBy(() -> RECORDINGS.of(changed))
                .hasMessageStartingWith(file)
                .hasMessageContaining(reason);
    }

    private static Stream<Stepped> schedulesOf(Lesson lesson) {
        return lesson.experiments().stream().filter(Stepped.class::isInstance).map(Stepped.class::cast);
    }

    private static Storyboard storyOf(Stepped schedule) {
        return STORIES.computeIfAbsent(schedule, first -> first.storyboard(RECORDINGS.of(first), "en"));
    }

    private static String claims(Commentary commentary, IntPredicate steps) {
        return commentary.marks().stream()
                .filter(mark -> steps.test(mark.step()) && (mark.kind() == Kind.EXPECT || mark.kind() == Kind.REQUIRE))
                .flatMap(mark -> mark.arguments().stream())
                .collect(Collectors.joining(" "));
    }

    private static List<String> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(MatchResult::group).toList();
    }
}
