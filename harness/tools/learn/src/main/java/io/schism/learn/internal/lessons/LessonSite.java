package io.schism.learn.internal.lessons;

import io.schism.checkers.Verdict;
import io.schism.core.spi.run.LockStepService.Moment;
import io.schism.learn.internal.lessons.Experiment.ClusterRun;
import io.schism.learn.internal.lessons.Experiment.ExperimentOutcome;
import io.schism.learn.internal.lessons.Lesson.Prediction;
import io.schism.learn.internal.lessons.Lesson.Remedy;
import io.schism.learn.internal.lessons.Lesson.Scene;
import io.schism.learn.internal.lessons.Recordings.Recorded;
import io.schism.results.spi.file.ResourceText;
import io.schism.results.spi.page.Page;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The lessons as static pages, each of which works on its own, without a server or Java. Not thread-safe. */
public final class LessonSite {
    private final LessonCatalog catalog;
    private final Recordings recordings;

    /** The data for {@code lesson.js}. The list of lessons has {@code chapters}, and any other page a lesson. */
    private record Data(
            String language,
            Map<String, String> translations,
            String index,
            List<Chapter> chapters,
            @Nullable Content lesson) {}

    private record Chapter(String title, List<Link> lessons) {}

    private record Link(int number, String title, String file) {}

    private record Content(
            int number,
            String title,
            String introduction,
            List<Question> questions,
            String summary,
            List<Shown> experiments,
            @Nullable Link next) {}

    /** {@code why} explains a prediction, and is empty if each choice has an experiment of its own. */
    private record Question(String text, List<Choice> choices, String why, String yourself) {}

    /** {@code experiment} is an index into {@link Content#experiments}. */
    private record Choice(String text, boolean correct, String why, int experiment) {}

    /**
     * A recorded experiment.
     *
     * @param command runs it again; empty for a hand-written history
     * @param playCommand starts a cluster with its settings, to break by hand; empty unless it ran in real time
     * @param story what to draw of its schedule, if it has one
     */
    private record Shown(
            String outcome,
            boolean violation,
            String software,
            String command,
            String playCommand,
            List<Sentence> lines,
            @Nullable Storyboard story,
            Object run,
            List<Moment> moments) {}

    private record Sentence(@Nullable Long time, String text) {}

    public LessonSite(LessonCatalog catalog, Recordings recordings) {
        this.catalog = catalog;
        this.recordings = recordings;
    }

    /** Returns the name of a page: {@code index} or a number, in a language. */
    public static String file(Object name, String language) {
        return name + (language.equals(Phrases.LANGUAGES.get(0)) ? "" : "." + language) + ".html";
    }

    /** Returns the content of each file by its name. Experiments that have no recording are run first. */
    public Map<String, Supplier<String>> files() {
        Map<String, Supplier<String>> files = new LinkedHashMap<>();
        Map<Experiment, Recorded> recorded = new LinkedHashMap<>();
        catalog.all()
                .forEach(lesson -> lesson.experiments().forEach(one -> recorded.computeIfAbsent(one, recordings::of)));
        for (String language : Phrases.LANGUAGES) {
            Phrases phrases = Phrases.in(language);
            List<Chapter> chapters = new ArrayList<>();
            catalog.chapters(phrases)
                    .forEach((title, lessons) -> chapters.add(new Chapter(
                            title,
                            lessons.stream()
                                    .map(lesson -> link(lesson, phrases))
                                    .toList())));
            files.put(file("index", language), () -> page("Schism", "index", language, chapters, null));
            List<Link> order = chapters.stream()
                    .flatMap(chapter -> chapter.lessons().stream())
                    .toList();
            for (int i = 0; i < order.size(); i++) {
                Link link = order.get(i);
                Link next = i + 1 < order.size() ? order.get(i + 1) : null;
                files.put(link.file(), () -> {
                    Content content = content(catalog.byNumber(link.number()), phrases, recorded, next);
                    return page(link.title(), link.number(), language, List.of(), content);
                });
            }
        }
        for (Experiment experiment : recorded.keySet()) {
            experiment.files().forEach((name, text) -> files.put(name, () -> text));
        }
        return files;
    }

    private static Link link(Lesson lesson, Phrases phrases) {
        return new Link(lesson.number(), phrases.of(lesson).format("title"), file(lesson.number(), phrases.language()));
    }

    private static String page(
            String title, Object name, String language, List<Chapter> chapters, @Nullable Content lesson) {
        Map<String, String> translations = new LinkedHashMap<>();
        Phrases.LANGUAGES.forEach(other -> translations.put(other, file(name, other)));
        return Page.withScripts(
                title,
                resource("lesson.html"),
                resource("/io/schism/learn/internal/play/live.css") + resource("lesson.css"),
                List.of(resource("story.js"), resource("lesson.js")),
                new Data(language, translations, file("index", language), chapters, lesson));
    }

    private static String resource(String name) {
        return ResourceText.read(LessonSite.class, name);
    }

    private static Content content(
            Lesson lesson, Phrases general, Map<Experiment, Recorded> recorded, @Nullable Link next) {
        Phrases phrases = general.of(lesson);
        List<Experiment> experiments = lesson.experiments();
        List<Question> questions = new ArrayList<>();
        Random random = lesson.random();
        for (Scene scene : lesson.scenes()) {
            List<Choice> choices = new ArrayList<>();
            for (char key : ChoiceOrder.of(scene, phrases).shuffled(random).keys()) {
                Experiment experiment =
                        scene instanceof Remedy remedy ? remedy.change(key) : ((Prediction) scene).experiment();
                choices.add(new Choice(
                        phrases.raw(scene.name() + "." + key),
                        key == scene.correctChoice(),
                        phrases.raw(scene.name() + "." + key + ".why"),
                        experiments.indexOf(experiment)));
            }
            questions.add(new Question(
                    phrases.raw(scene.name() + ".question"),
                    choices,
                    scene instanceof Remedy ? "" : phrases.raw(scene.name() + ".why"),
                    phrases.raw(scene.name() + ".yourself")));
        }
        return new Content(
                lesson.number(),
                phrases.raw("title"),
                phrases.raw("introduction"),
                questions,
                phrases.raw("summary"),
                experiments.stream()
                        .map(experiment -> shown(experiment, Objects.requireNonNull(recorded.get(experiment)), phrases))
                        .toList(),
                next);
    }

    private static Shown shown(Experiment experiment, Recorded recorded, Phrases phrases) {
        return new Shown(
                phrases.format(
                        experiment.expected() == ExperimentOutcome.INVALID && recorded.verdict() == Verdict.VALID
                                ? "outcome.application"
                                : experiment.expected().key()),
                experiment.expected() == ExperimentOutcome.INVALID,
                recorded.software(),
                experiment.command(),
                experiment instanceof ClusterRun run ? run.playCommand() : "",
                recorded.lines().stream()
                        .map(line -> new Sentence(line.time(), line.text(phrases)))
                        .toList(),
                experiment.story(recorded, phrases.language()).orElse(null),
                recorded.run(),
                recorded.moments());
    }
}
