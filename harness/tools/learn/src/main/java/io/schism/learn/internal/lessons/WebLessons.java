package io.schism.learn.internal.lessons;

import io.schism.core.spi.options.RunConfiguration;
import io.schism.learn.internal.lessons.Experiment.ClusterRun;
import io.schism.learn.internal.play.PageRequest;
import io.schism.learn.internal.play.Stage;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Offers the lessons on the live page, one at a time. Thread-safe. */
public final class WebLessons {
    private final Stage stage;
    private final Phrases phrases;
    private final Scores scores;
    private final Function<Lesson, Optional<String>> missingSystem;
    private final BiFunction<ClusterRun, Integer, RunConfiguration> configurations;
    private volatile List<Listed> catalog;
    private @Nullable WebLesson current;
    private boolean started;
    private boolean stopped;

    /** A lesson in the list of all lessons. */
    record Listed(int number, String title, String summary, boolean available) {}

    /** The data for {@code lessons.js}. {@code current} is null while the learner chooses a lesson. */
    record State(List<Listed> catalog, WebLesson.@Nullable State current) {}

    /**
     * Adds the lessons to a page.
     *
     * @param missingSystem returns a system that a lesson needs but that is not installed
     * @param configurations returns the configuration for an experiment and the number of the attempt
     */
    public WebLessons(
            Stage stage,
            Phrases phrases,
            Scores scores,
            Function<Lesson, Optional<String>> missingSystem,
            BiFunction<ClusterRun, Integer, RunConfiguration> configurations) {
        this.stage = stage;
        this.phrases = phrases;
        this.scores = scores;
        this.missingSystem = missingSystem;
        this.configurations = configurations;
        this.catalog = list();
        stage.addState("lessons", this::state);
        stage.addCommand(
                "lesson", request -> open(LessonCatalog.byNumber(request.number("number", Integer.MAX_VALUE))));
        stage.addCommand("answer", this::answer);
        stage.addCommand("leave", request -> leave());
    }

    /** Says how long a lesson takes. */
    static String describe(Lesson lesson, Phrases phrases) {
        return phrases.format("source.real") + " · " + phrases.format("list.takes", lesson.seconds());
    }

    private List<Listed> list() {
        return LessonCatalog.all().stream()
                .map(lesson -> {
                    Optional<String> missing = missingSystem.apply(lesson);
                    OptionalInt points = scores.of(lesson);
                    String summary = missing.map(system -> phrases.format("list.missing", system))
                                    .orElseGet(() -> describe(lesson, phrases))
                            + (points.isEmpty()
                                    ? ""
                                    : " · ✓ " + phrases.format("list.done", points.getAsInt(), lesson.points()));
                    return new Listed(lesson.number(), phrases.of(lesson).format("title"), summary, missing.isEmpty());
                })
                .toList();
    }

    /**
     * Leaves the current lesson and opens another.
     *
     * @throws IllegalArgumentException if the lesson needs a system that is not installed
     */
    public synchronized void open(Lesson lesson) {
        missingSystem.apply(lesson).ifPresent(system -> {
            throw new IllegalArgumentException(phrases.format("missing", lesson.number(), system));
        });
        leave();
        current = new WebLesson(lesson, phrases, stage, configurations);
        started = false;
        notifyAll();
    }

    private synchronized void leave() {
        if (current != null) {
            current.leave();
        }
        current = null;
    }

    private synchronized void answer(PageRequest request) {
        if (current == null) {
            throw new IllegalStateException("no lesson is open");
        }
        current.answer(request.number("entry", Integer.MAX_VALUE), request.number("choice", Integer.MAX_VALUE));
    }

    private synchronized State state() {
        return new State(catalog, current == null ? null : current.state());
    }

    /** Plays the lessons that the learner opens, until {@link #stop}. Returns after the last cluster has stopped. */
    public void run() {
        for (Optional<WebLesson> lesson = awaitNext(); lesson.isPresent(); lesson = awaitNext()) {
            lesson.get().play(scores);
            catalog = list();
        }
    }

    private synchronized Optional<WebLesson> awaitNext() {
        // Stopping a cluster that is still starting interrupts this thread, which must not end the next lesson.
        Thread.interrupted();
        try {
            while (!stopped && (current == null || started)) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
        started = true;
        return stopped ? Optional.empty() : Optional.ofNullable(current);
    }

    /** Leaves the current lesson, and makes {@link #run} return. */
    public synchronized void stop() {
        stopped = true;
        leave();
        notifyAll();
    }
}
