package io.schism.learn.internal.lessons;

import io.schism.api.environment.EnvironmentException;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.run.TestRun;
import io.schism.learn.internal.lessons.Experiment.ClusterRun;
import io.schism.learn.internal.lessons.Experiment.Outcome;
import io.schism.learn.internal.lessons.Lesson.Scene;
import io.schism.learn.internal.play.PlayOptions;
import io.schism.learn.internal.play.PlayRun;
import io.schism.learn.internal.play.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One playthrough of a lesson on the live page. {@link #play} blocks while the learner thinks; the other methods are
 * thread-safe.
 */
final class WebLesson implements Playthrough.Learner, Playthrough.ExperimentRunner {
    /**
     * The writes per second while the learner operates the cluster. An isolated Ratis 3.3.0 leader steps down only when
     * it has been idle for an election timeout, so these keep it waiting for the learner's read.
     */
    private static final int KEEP_LEADING_RATE = 30;

    private final Lesson lesson;
    private final Phrases phrases;
    private final Stage stage;
    private final BiFunction<ClusterRun, Integer, RunConfiguration> configurations;
    private final List<Entry> entries = new ArrayList<>();
    private String scene = "";
    private Runnable stopRun = () -> {};
    private boolean left;
    private boolean finished;

    /** One item of the lesson so far, as {@code lessons.js} shows it. */
    sealed interface Entry {}

    /** Paragraphs. The tone is {@code plain}, {@code right}, {@code wrong} or {@code task}. */
    record Text(String text, String tone) implements Entry {}

    /** A question. {@code chosen} is the index of the learner's choice, or null while it is open. */
    record Question(
            String text, List<String> choices, @Nullable Integer chosen) implements Entry {}

    /**
     * The result of an experiment.
     *
     * @param source whether it ran on real servers or was written by hand
     * @param look the address of its {@link Illustration}, relative to the page
     * @param report the address of its report, relative to the page
     */
    record Result(
            String text,
            String source,
            boolean violation,
            List<String> lines,
            @Nullable String look,
            @Nullable String report)
            implements Entry {}

    /** The lesson so far. */
    record State(String title, String summary, List<Entry> entries, boolean finished) {}

    /** Ends {@link #play} when the learner leaves. */
    private static final class LeftException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    WebLesson(
            Lesson lesson,
            Phrases phrases,
            Stage stage,
            BiFunction<ClusterRun, Integer, RunConfiguration> configurations) {
        this.lesson = lesson;
        this.phrases = phrases.of(lesson);
        this.stage = stage;
        this.configurations = configurations;
    }

    /** Plays the lesson until it ends or the learner leaves, and records the score. */
    void play(Scores scores) {
        Random random = new Random();
        try {
            new Playthrough(lesson, phrases, this, this, order -> order.shuffled(random))
                    .play()
                    .points()
                    .ifPresent(points -> scores.add(lesson, points));
        } catch (LeftException e) {
            return;
        } catch (EnvironmentException | IllegalArgumentException e) {
            // For example, this machine cannot inject the lesson's fault. Other lessons may still work.
            respond(String.valueOf(e.getMessage()).lines().findFirst().orElse(""), false);
        } finally {
            stage.clear();
        }
        synchronized (this) {
            finished = true;
        }
    }

    /** Ends the lesson, and any run that it has started. */
    synchronized void leave() {
        left = true;
        stopRun.run();
        notifyAll();
    }

    /**
     * Answers the open question.
     *
     * @param entry the index of the question, so that a late click cannot answer the next one
     */
    synchronized void answer(int entry, int choice) {
        if (entry != entries.size() - 1 || !(entries.get(entry) instanceof Question open) || open.chosen() != null) {
            throw new IllegalStateException("this question is not open");
        }
        if (choice >= open.choices().size()) {
            throw new IllegalArgumentException("choice (" + choice + ") must be less than "
                    + open.choices().size());
        }
        entries.set(entry, new Question(open.text(), open.choices(), choice));
        notifyAll();
    }

    synchronized State state() {
        return new State(phrases.format("title"), WebLessons.describe(lesson, phrases), List.copyOf(entries), finished);
    }

    private synchronized void add(Entry entry) {
        entries.add(entry);
    }

    @Override
    public void display(String text) {
        add(new Text(text, "plain"));
    }

    @Override
    public void respond(String text, boolean correct) {
        add(new Text(text, correct ? "right" : "wrong"));
    }

    @Override
    public void ask(Scene asked, String question, List<String> choices) {
        scene = asked.name();
        add(new Question(question, choices, null));
    }

    @Override
    public Optional<Character> choose(int choices) {
        return Optional.of((char) ('a' + awaitChoice()));
    }

    private synchronized int awaitChoice() {
        try {
            while (!left) {
                if (entries.get(entries.size() - 1) instanceof Question question && question.chosen() != null) {
                    return question.chosen();
                }
                wait();
            }
        } catch (InterruptedException e) {
            left = true; // only a stop request interrupts this thread
        }
        throw new LeftException();
    }

    @Override
    public void show(Experiment experiment, LessonResult result, Phrases texts) {
        String look = result.illustration()
                .map(illustration -> {
                    String name = "look-" + UUID.randomUUID();
                    stage.addResource(name, () -> Optional.of(illustration.draw()));
                    return name;
                })
                .orElse(null);
        String source = experiment instanceof ClusterRun ? "real" : "written";
        add(new Result(
                texts.format(result.outcome().key()),
                texts.format("source." + source),
                result.outcome() == Outcome.INVALID,
                result.timeline().stream().map(texts::format).toList(),
                look,
                result.report().map(stage::publish).orElse(null)));
    }

    /** Runs an experiment on real servers. If the question has instructions, the learner may operate them instead. */
    @Override
    public LessonResult attempt(ClusterRun experiment, int attempt) {
        RunConfiguration configuration = configurations.apply(experiment, attempt);
        Supplier<LessonResult> execute;
        Runnable stop;
        if (experiment.scripted()) {
            display(phrases.format("running.script", configuration.nodes()));
            LessonScript script = new LessonScript(experiment, configuration);
            execute = script::execute;
            stop = script.run()::stop;
            stage.showScripted(script.run());
        } else if (phrases.has(scene + ".yourself") && wantsToDoIt()) {
            add(new Text(phrases.format(scene + ".yourself"), "task"));
            PlayRun run = new PlayRun(PlayOptions.like(configuration, PlayOptions.allFaults()), line -> {});
            run.load(KEEP_LEADING_RATE);
            execute = () -> Inspection.of(experiment, run.test().execute());
            stop = run::stop;
            stage.show(run);
        } else {
            display(phrases.format(
                    "running", configuration.nodes(), ClusterRun.expectedSeconds(configuration.timeLimit())));
            TestRun test = new TestRun(configuration, line -> {});
            execute = () -> Inspection.of(experiment, test.execute());
            stop = test::stop;
            stage.show(test);
        }
        onLeave(stop);
        try {
            return execute.get();
        } finally {
            stage.clear();
            onLeave(() -> {});
        }
    }

    private synchronized void onLeave(Runnable stop) {
        if (left) {
            throw new LeftException();
        }
        stopRun = stop;
    }

    private boolean wantsToDoIt() {
        add(new Question(
                phrases.format("how"), List.of(phrases.format("how.watch"), phrases.format("how.yourself")), null));
        return awaitChoice() == 1;
    }
}
