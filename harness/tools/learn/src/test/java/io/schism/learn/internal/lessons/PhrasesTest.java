package io.schism.learn.internal.lessons;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.learn.internal.lessons.Lesson.Prediction;
import io.schism.learn.internal.lessons.Lesson.Remedy;
import io.schism.learn.internal.lessons.Lesson.Scene;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that every lesson message exists in every language, with the same placeholders. */
class PhrasesTest {
    private static final Pattern ARGUMENT = Pattern.compile("\\{\\d}");

    static Stream<Arguments> lessons() {
        return Phrases.LANGUAGES.stream()
                .flatMap(language -> LessonCatalog.builtIn().all().stream()
                        .map(lesson -> Arguments.of(language, Named.of("lesson " + lesson.number(), lesson))));
    }

    @ParameterizedTest
    @MethodSource("lessons")
    void hasSameKeysAndPlaceholdersAsEnglish(String language, Lesson lesson) {
        Phrases english = Phrases.in("en").of(lesson);
        Phrases other = Phrases.in(language).of(lesson);

        assertThat(lesson.texts().get(language))
                .containsOnlyKeys(lesson.texts().get("en").keySet());
        assertThat(other.keys()).isEqualTo(english.keys());
        for (String key : english.keys()) {
            assertThat(arguments(other, key)).as(key).isEqualTo(arguments(english, key));
        }
    }

    private static Set<String> arguments(Phrases phrases, String key) {
        return new TreeSet<>(ARGUMENT.matcher(phrases.raw(key))
                .results()
                .map(match -> match.group())
                .toList());
    }

    /**
     * Plays each lesson and picks every wrong fix before the right one, so that all of the lesson's messages are
     * displayed.
     */
    @ParameterizedTest
    @MethodSource("lessons")
    void hasNoMissingOrUnusedTexts(String language, Lesson lesson) {
        StringBuilder answers = new StringBuilder();
        Set<String> requiredKeys = new TreeSet<>(Set.of("title", "chapter", "introduction", "summary"));
        for (Scene scene : lesson.scenes()) {
            requiredKeys.add(scene.name() + ".question");
            if (scene instanceof Remedy remedy) {
                for (char letter = 'a'; letter < 'a' + remedy.changes().size(); letter++) {
                    requiredKeys.add(scene.name() + "." + letter);
                    requiredKeys.add(scene.name() + "." + letter + ".why");
                    answers.append(letter == remedy.correctChoice() ? "" : letter);
                }
            } else {
                requiredKeys.add(scene.name() + ".why");
                ChoiceOrder.of(scene, Phrases.in(language).of(lesson)).keys().stream()
                        .filter(letter -> letter != scene.correctChoice())
                        .forEach(letter -> requiredKeys.add(scene.name() + "." + letter + ".why"));
            }
            answers.append(scene.correctChoice());
        }
        List<String> output = new ArrayList<>();

        Playthrough.Result result = new Playthrough(
                        lesson,
                        Phrases.in(language),
                        new ScriptedLearner(answers.toString(), output),
                        (experiment, attempt) ->
                                new LessonResult(experiment.expected(), List.of(), Optional.empty(), Optional.empty()),
                        order -> order)
                .play();

        assertThat(result.reproduced()).isTrue();
        assertThat(output).noneMatch(ARGUMENT.asPredicate());
        Set<String> lessonKeys = new TreeSet<>(Phrases.in(language).of(lesson).keys());
        lessonKeys.removeAll(Phrases.in(language).keys());
        lesson.scenes().stream()
                .filter(Prediction.class::isInstance)
                .forEach(scene -> lessonKeys.removeIf(key -> key.matches(Pattern.quote(scene.name()) + "\\.[a-d]")));
        lesson.scenes().forEach(scene -> lessonKeys.remove(scene.name() + ".yourself"));
        assertThat(lessonKeys).isEqualTo(requiredKeys);
    }
}
