package io.schism.learn.internal.lessons;

import java.util.List;
import java.util.stream.Stream;

/**
 * A lesson of {@code schism learn}: a sequence of multiple-choice questions, called scenes. The wording of each
 * question is in {@link Phrases}, under the lesson number and scene name. Immutable.
 *
 * @param number the argument of {@code ./schism learn NUMBER}
 * @param seconds the approximate running time on two cores, excluding waits for input
 */
public record Lesson(int number, int seconds, List<Scene> scenes) {
    public Lesson {
        scenes = List.copyOf(scenes);
    }

    /** A multiple-choice question (a, b, c, …) and the experiments that answer it. */
    public sealed interface Scene {
        /**
         * Returns the name of this question. {@link Phrases} stores the question's wording under keys that start with
         * this name.
         */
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

    /** Returns the names of the systems that the experiments run. */
    public List<String> systems() {
        return scenes.stream()
                .flatMap(scene -> scene instanceof Remedy remedy
                        ? remedy.changes().stream()
                        : Stream.of(((Prediction) scene).experiment()))
                .flatMap(experiment ->
                        experiment instanceof Experiment.ClusterRun run ? Stream.of(run.system()) : Stream.empty())
                .distinct()
                .toList();
    }

    /** Returns the maximum score: one point per question. */
    public int points() {
        return scenes.size();
    }
}
