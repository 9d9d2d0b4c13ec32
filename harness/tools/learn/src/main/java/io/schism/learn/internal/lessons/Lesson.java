package io.schism.learn.internal.lessons;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A lesson of {@code schism learn}: a sequence of multiple-choice questions. Immutable.
 *
 * @param number the argument of {@code ./schism learn NUMBER}
 * @param lab the case of the lab that tests what it teaches
 * @param texts its wording by language, under the keys of {@link LessonFile}; English is never missing
 */
public record Lesson(
        int number, Optional<LabLink> lab, List<Question> questions, Map<String, Map<String, String>> texts) {
    /** The ISO codes of the supported languages. The first is the default. */
    public static final List<String> LANGUAGES = List.of("en", "zh");

    public Lesson {
        questions = List.copyOf(questions);
        texts = Map.copyOf(texts);
    }

    /**
     * A question.
     *
     * @param key the key of its text
     * @param choices in the alphabetical order of their English texts, so that the position gives nothing away
     * @param fix whether the learner tries fixes, each with its own experiment, instead of predicting one outcome
     */
    public record Question(String key, List<Choice> choices, boolean fix) {
        public Question {
            choices = List.copyOf(choices);
        }
    }

    /** An answer, the key of its text, and the experiment that the learner sees after choosing it. */
    public record Choice(String key, boolean correct, Experiment experiment) {}

    /** Returns a text, in English if it is not translated, or an empty string if the lesson has none. */
    public String text(String key, String language) {
        Map<String, String> english = texts.getOrDefault(LANGUAGES.get(0), Map.of());
        return texts.getOrDefault(language, english).getOrDefault(key, english.getOrDefault(key, ""));
    }

    /** Returns its experiments, each once. */
    public List<Experiment> experiments() {
        return questions.stream()
                .flatMap(question -> question.choices().stream())
                .map(Choice::experiment)
                .distinct()
                .toList();
    }
}
