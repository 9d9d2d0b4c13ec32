package io.schism.harness.lessons;

import java.util.List;

/**
 * A lesson. Texts are looked up by lesson number and scene name. Immutable.
 *
 * @param number the argument of {@code ./schism learn NUMBER}
 * @param seconds the approximate running time on two cores, excluding input; 0 if no servers are started
 */
public record Lesson(int number, int seconds, List<Scene> scenes) {
    public Lesson {
        scenes = List.copyOf(scenes);
    }

    /** A multiple-choice question (a, b, c, …) and the experiments that answer it. */
    public sealed interface Scene {
        /** Returns the prefix of this scene's text keys. */
        String name();

        /** Returns the letter of the correct choice. */
        char correctChoice();
    }

    /** A scene in which the learner predicts the outcome of an experiment. */
    public record Prediction(String name, char correctChoice, Experiment experiment) implements Scene {}

    /**
     * A scene in which the learner chooses a fix, and the experiment is repeated with that fix.
     *
     * @param changes the experiment for each choice, in letter order
     */
    public record Remedy(String name, char correctChoice, List<Experiment> changes) implements Scene {
        public Remedy {
            changes = List.copyOf(changes);
        }

        Experiment change(char letter) {
            return changes.get(letter - 'a');
        }
    }

    /** Returns the maximum score: one point per question. */
    public int points() {
        return scenes.size();
    }
}
