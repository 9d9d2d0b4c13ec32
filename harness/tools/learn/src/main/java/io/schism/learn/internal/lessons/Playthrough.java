package io.schism.learn.internal.lessons;

import io.schism.learn.internal.lessons.Experiment.ClusterRun;
import io.schism.learn.internal.lessons.Experiment.ExperimentOutcome;
import io.schism.learn.internal.lessons.Experiment.HandWritten;
import io.schism.learn.internal.lessons.Experiment.Stepped;
import io.schism.learn.internal.lessons.Lesson.Prediction;
import io.schism.learn.internal.lessons.Lesson.Remedy;
import io.schism.learn.internal.lessons.Lesson.Scene;
import io.schism.learn.internal.lessons.Phrases.Phrase;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** One playthrough of a lesson, from the first question to the score. Single-use and not thread-safe. */
public final class Playthrough {
    /** The maximum number of attempts to get an experiment's expected outcome. */
    static final int MAX_ATTEMPTS = 4;

    private final Lesson lesson;
    private final Phrases phrases;
    private final Learner learner;
    private final ExperimentRunner runner;
    private final UnaryOperator<ChoiceOrder> shuffle;
    private int points;
    private boolean interactive = true;

    /** The person who takes the lesson. */
    public interface Learner {
        /** Displays one or more paragraphs to the learner. */
        void display(String text);

        /**
         * Waits for the learner's choice, a letter starting at {@code a}. Returns empty in non-interactive mode.
         *
         * @param choices the number of choices
         */
        Optional<Character> choose(int choices);
    }

    /** Runs experiments on real servers. */
    @FunctionalInterface
    public interface ExperimentRunner {
        /**
         * Runs the experiment once.
         *
         * @param attempt the attempt number, starting at 1, so that each attempt can use a different seed
         */
        LessonResult attempt(ClusterRun experiment, int attempt);
    }

    /**
     * Creates a playthrough.
     *
     * @param shuffle reorders the choices of each question
     */
    public Playthrough(
            Lesson lesson,
            Phrases phrases,
            Learner learner,
            ExperimentRunner runner,
            UnaryOperator<ChoiceOrder> shuffle) {
        this.shuffle = shuffle;
        this.lesson = lesson;
        this.phrases = phrases.of(lesson);
        this.learner = learner;
        this.runner = runner;
    }

    /**
     * The result of a playthrough.
     *
     * @param reproduced whether every experiment had its expected outcome
     * @param points the score; empty in non-interactive mode
     */
    public record Result(boolean reproduced, Optional<Integer> points) {}

    /** Plays the lesson. */
    public Result play() {
        print("introduction");
        for (Scene scene : lesson.scenes()) {
            boolean reproduced =
                    scene instanceof Prediction prediction ? predict(prediction) : chooseFix((Remedy) scene);
            if (!reproduced) {
                return new Result(false, Optional.empty());
            }
        }
        print("summary");
        if (!interactive) {
            return new Result(true, Optional.empty());
        }
        points = Math.max(0, points);
        print("score", points, lesson.points());
        return new Result(true, Optional.of(points));
    }

    private boolean predict(Prediction scene) {
        ChoiceOrder order = shuffle.apply(ChoiceOrder.of(scene, phrases));
        char answer = ask(scene, order);
        Optional<LessonResult> observation = observe(scene.experiment());
        observation.ifPresent(result -> {
            show(result);
            boolean correct = answer == scene.correctChoice();
            points += correct ? 1 : 0;
            if (interactive) {
                String verdict = phrases.format(correct ? "right" : "wrong", order.label(scene.correctChoice()));
                learner.display(
                        correct ? verdict : verdict + " " + phrases.format(scene.name() + "." + answer + ".why"));
            }
            print(scene.name() + ".why");
        });
        return observation.isPresent();
    }

    /** Asks the learner to choose a fix until the choice is correct. Each wrong choice costs a point. */
    private boolean chooseFix(Remedy scene) {
        ChoiceOrder order = shuffle.apply(ChoiceOrder.of(scene, phrases));
        while (true) {
            char answer = ask(scene, order);
            Experiment change = scene.change(answer);
            Optional<LessonResult> observation = observe(change);
            if (observation.isEmpty()) {
                return false;
            }
            show(observation.get());
            print(scene.name() + "." + answer + ".why");
            if (answer == scene.correctChoice()) {
                points++;
                return true;
            }
            points--;
            print("choose-again");
        }
    }

    /** Asks the question and returns the chosen answer's letter in the lesson's text file, not its shuffled letter. */
    private char ask(Scene scene, ChoiceOrder order) {
        ask(
                phrases.format(scene.name() + ".question"),
                order.keys().stream()
                        .map(key -> phrases.format(scene.name() + "." + key))
                        .toList());
        Optional<Character> answer = learner.choose(order.keys().size());
        if (answer.isEmpty()) {
            interactive = false;
            print("not-asked", order.label(scene.correctChoice()));
        }
        return answer.map(order::key).orElse(scene.correctChoice());
    }

    /** Runs the experiment, and tells the learner if it does not have the expected outcome. */
    private Optional<LessonResult> observe(Experiment experiment) {
        LessonResult observation = run(experiment);
        if (observation.outcome() == experiment.expected()) {
            return Optional.of(observation);
        }
        if (observation.outcome() == ExperimentOutcome.INVALID) {
            show(observation);
            print("not-expected");
        } else {
            print("not-shown", MAX_ATTEMPTS);
        }
        return Optional.empty();
    }

    private LessonResult run(Experiment experiment) {
        if (experiment instanceof ClusterRun run) {
            return run.observe(attempt -> {
                if (attempt > 1) {
                    print("again");
                }
                return runner.attempt(run, attempt);
            });
        }
        return experiment instanceof Stepped stepped ? replay(stepped) : WrittenHistory.of((HandWritten) experiment);
    }

    /** Tells a schedule by its comments. Its recording has shown the expected outcome. */
    private LessonResult replay(Stepped stepped) {
        print("recorded", stepped.command());
        List<Phrase> story = Commentary.of(stepped.schedule(), phrases.language()).remarks().stream()
                .map(remark -> Phrase.of("saw.step", "%3d".formatted(remark.step()), remark.text()))
                .toList();
        return new LessonResult(stepped.expected(), story, Optional.empty(), Optional.empty());
    }

    /** Displays a question. {@code choices} are in the order of their letters. */
    private void ask(String question, List<String> choices) {
        learner.display(question);
        learner.display(IntStream.range(0, choices.size())
                .mapToObj(i -> "  " + (char) ('a' + i) + "  " + choices.get(i))
                .collect(Collectors.joining("\n")));
    }

    private void show(LessonResult result) {
        print(result.outcome().key());
        if (!result.timeline().isEmpty()) {
            learner.display(result.timeline().stream().map(phrases::format).collect(Collectors.joining("\n")));
        }
        result.report().ifPresent(page -> print("report", page));
    }

    private void print(String key, Object... arguments) {
        learner.display(phrases.format(Phrase.of(key, arguments)));
    }
}
