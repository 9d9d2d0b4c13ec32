package io.schism.learn.internal.lessons;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * A lesson of {@code schism learn}: a sequence of multiple-choice questions, called scenes. Immutable.
 *
 * @param number the argument of {@code ./schism learn NUMBER}
 * @param texts its wording by language, under the keys of {@link Phrases}; English is never missing
 */
public record Lesson(int number, List<Scene> scenes, Map<String, Map<String, String>> texts) {
    public Lesson {
        scenes = List.copyOf(scenes);
        texts = Map.copyOf(texts);
    }

    /** A multiple-choice question (a, b, c, …) and the experiments that answer it. */
    public sealed interface Scene {
        /** Returns the name of this question, with which the keys of its wording start. */
        String name();

        /** Returns the letter of the correct choice. */
        char correctChoice();
    }

    /** A question that asks the learner to predict the outcome of an experiment. */
    public record Prediction(String name, char correctChoice, Experiment experiment) implements Scene {}

    /**
     * A question that asks the learner to choose a fix. The lesson's experiment is then repeated with the chosen fix.
     *
     * @param changes the experiment with each fix applied: first for choice a, then for choice b, and so on
     */
    public record Remedy(String name, char correctChoice, List<Experiment> changes) implements Scene {
        public Remedy {
            changes = List.copyOf(changes);
        }

        Experiment change(char letter) {
            return changes.get(letter - 'a');
        }
    }

    /** Returns its experiments, each once. */
    public List<Experiment> experiments() {
        return scenes.stream()
                .flatMap(scene -> scene instanceof Remedy remedy
                        ? remedy.changes().stream()
                        : Stream.of(((Prediction) scene).experiment()))
                .distinct()
                .toList();
    }

    /** Returns the names of the systems that the lesson starts in a terminal. */
    public List<String> systems() {
        return experiments().stream()
                .flatMap(experiment ->
                        experiment instanceof Experiment.ClusterRun run ? Stream.of(run.system()) : Stream.empty())
                .distinct()
                .toList();
    }

    /** Returns about how long those systems run on two cores if every answer is correct, in seconds. */
    public long seconds() {
        return scenes.stream()
                .map(scene -> scene instanceof Remedy remedy
                        ? remedy.change(remedy.correctChoice())
                        : ((Prediction) scene).experiment())
                .mapToLong(experiment -> experiment instanceof Experiment.ClusterRun run ? run.expectedSeconds() : 0)
                .sum();
    }

    /** Returns the maximum score: one point per question. */
    public int points() {
        return scenes.size();
    }

    /** Returns the randomness that orders the choices on the lesson's pages, which is the same each time. */
    public Random random() {
        // Random yields similar first values for consecutive seeds, so scramble the number.
        return new Random(new SplittableRandom(number).nextLong());
    }
}
