package io.schism.harness.lessons;

import io.schism.harness.lessons.Experiment.OnServers;
import io.schism.harness.lessons.Experiment.Outcome;
import io.schism.harness.lessons.Experiment.Simulated;
import io.schism.harness.lessons.Experiment.Written;
import io.schism.harness.lessons.Lesson.Prediction;
import io.schism.harness.lessons.Lesson.Remedy;
import io.schism.harness.lessons.Lesson.Scene;
import io.schism.harness.lessons.Phrases.Phrase;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** One lesson, from its first question to its score. Used by one thread, once. */
public final class Play {
    /** How often an experiment is tried until it shows what it must. */
    static final int ATTEMPTS = 4;

    private final Lesson lesson;
    private final Phrases phrases;
    private final Learner learner;
    private final Laboratory laboratory;
    private final UnaryOperator<ChoiceOrder> shuffle;
    private int points;
    private boolean asked = true;

    /** Who takes the lesson. */
    public interface Learner {
        /** Shows some paragraphs. */
        void read(String text);

        /**
         * Waits for an answer, a letter from {@code a} on; empty when nobody is there to be asked.
         *
         * @param choices how many there are
         */
        Optional<Character> choose(int choices);
    }

    /** Carries out experiments on real servers. */
    @FunctionalInterface
    public interface Laboratory {
        /**
         * Tries it once.
         *
         * @param attempt counts from 1, so that each can have a seed of its own
         */
        LessonResult attempt(OnServers experiment, int attempt);
    }

    /**
     * Creates a playthrough.
     *
     * @param shuffle reorders the choices of each question
     */
    public Play(
            Lesson lesson,
            Phrases phrases,
            Learner learner,
            Laboratory laboratory,
            UnaryOperator<ChoiceOrder> shuffle) {
        this.shuffle = shuffle;
        this.lesson = lesson;
        this.phrases = phrases.of(lesson);
        this.learner = learner;
        this.laboratory = laboratory;
    }

    /**
     * How a lesson ended.
     *
     * @param shown whether every experiment showed what it must
     * @param points those that were earned; empty when nobody was asked
     */
    public record Result(boolean shown, Optional<Integer> points) {}

    /** Plays it. */
    public Result play() {
        tell("introduction");
        for (Scene scene : lesson.scenes()) {
            boolean shown = scene instanceof Prediction prediction ? predict(prediction) : mend((Remedy) scene);
            if (!shown) {
                return new Result(false, Optional.empty());
            }
        }
        tell("summary");
        if (!asked) {
            return new Result(true, Optional.empty());
        }
        points = Math.max(0, points);
        tell("score", points, lesson.points());
        return new Result(true, Optional.of(points));
    }

    private boolean predict(Prediction scene) {
        ChoiceOrder order = shuffle.apply(ChoiceOrder.of(scene, phrases));
        char answer = ask(scene, order);
        Optional<LessonResult> seen = observe(scene.experiment());
        seen.ifPresent(observation -> {
            show(observation);
            boolean right = answer == scene.right();
            points += right ? 1 : 0;
            if (asked) {
                tell(right ? "right" : "wrong", order.label(scene.right()));
            }
            tell(scene.name() + ".why");
        });
        return seen.isPresent();
    }

    /** A change that does not help costs a point, and another may be chosen. */
    private boolean mend(Remedy scene) {
        ChoiceOrder order = shuffle.apply(ChoiceOrder.of(scene, phrases));
        while (true) {
            char answer = ask(scene, order);
            Experiment change = scene.change(answer);
            Optional<LessonResult> seen = observe(change);
            if (seen.isEmpty()) {
                return false;
            }
            show(seen.get());
            tell(scene.name() + "." + answer + ".why");
            if (answer == scene.right()) {
                points++;
                return true;
            }
            points--;
            tell("choose-again");
        }
    }

    /** Asks the question and returns the key of the chosen answer. */
    private char ask(Scene scene, ChoiceOrder order) {
        String choices = order.keys().stream()
                .map(key -> "  " + order.label(key) + "  " + phrases.say(scene.name() + "." + key))
                .collect(Collectors.joining("\n"));
        learner.read(phrases.say(scene.name() + ".question"));
        learner.read(choices);
        Optional<Character> answer = learner.choose(order.keys().size());
        if (answer.isEmpty()) {
            asked = false;
            tell("not-asked", order.label(scene.right()));
        }
        return answer.map(order::key).orElse(scene.right());
    }

    /**
     * Tries until it shows what it must. A run that should have been valid and is not is never tried again: that would make a violation
     * disappear.
     */
    private Optional<LessonResult> observe(Experiment experiment) {
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            LessonResult seen = attempt(experiment, attempt);
            if (seen.outcome() == experiment.expected()) {
                return Optional.of(seen);
            }
            if (seen.outcome() == Outcome.INVALID) {
                show(seen);
                tell("not-expected");
                return Optional.empty();
            }
            if (attempt < ATTEMPTS) {
                tell("again");
            }
        }
        tell("not-shown", ATTEMPTS);
        return Optional.empty();
    }

    private LessonResult attempt(Experiment experiment, int attempt) {
        if (experiment instanceof Simulated simulated) {
            return SimulatedElections.of(simulated);
        }
        return experiment instanceof Written written
                ? WrittenHistory.of(written)
                : laboratory.attempt((OnServers) experiment, attempt);
    }

    private void show(LessonResult seen) {
        tell("outcome." + seen.outcome().name().toLowerCase(Locale.ROOT).replace('_', '-'));
        if (!seen.story().isEmpty()) {
            learner.read(seen.story().stream().map(phrases::say).collect(Collectors.joining("\n")));
        }
        seen.report().ifPresent(page -> tell("report", page));
    }

    private void tell(String key, Object... arguments) {
        learner.read(phrases.say(Phrase.of(key, arguments)));
    }
}
