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

/** One playthrough of a lesson, from the first question to the score. Single-use and not thread-safe. */
public final class Play {
    /** The maximum number of attempts to get an experiment's expected outcome. */
    static final int ATTEMPTS = 4;

    private final Lesson lesson;
    private final Phrases phrases;
    private final Learner learner;
    private final Laboratory laboratory;
    private final UnaryOperator<ChoiceOrder> shuffle;
    private int points;
    private boolean asked = true;

    /** The person who takes the lesson. */
    public interface Learner {
        /** Displays one or more paragraphs to the learner. */
        void read(String text);

        /**
         * Waits for the learner's choice, a letter starting at {@code a}. Returns empty in non-interactive mode.
         *
         * @param choices the number of choices
         */
        Optional<Character> choose(int choices);
    }

    /** Runs experiments on real servers. */
    @FunctionalInterface
    public interface Laboratory {
        /**
         * Runs the experiment once.
         *
         * @param attempt the attempt number, starting at 1, so that each attempt can use a different seed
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
     * The result of a playthrough.
     *
     * @param shown whether every experiment had its expected outcome
     * @param points the score; empty in non-interactive mode
     */
    public record Result(boolean shown, Optional<Integer> points) {}

    /** Plays the lesson. */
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
        seen.ifPresent(result -> {
            show(result);
            boolean right = answer == scene.right();
            points += right ? 1 : 0;
            if (asked) {
                tell(right ? "right" : "wrong", order.label(scene.right()));
            }
            tell(scene.name() + ".why");
        });
        return seen.isPresent();
    }

    /** Asks for a fix until the learner picks the correct one. Each wrong choice costs a point. */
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
     * Runs the experiment until it has the expected outcome or the attempts run out. An unexpectedly invalid run is
     * never retried, because that could hide a violation.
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
