package io.schism.learn.internal.lessons;

import io.schism.base.spi.file.ResourceText;
import io.schism.checkers.Verdict;
import io.schism.core.spi.run.LockStepService.Moment;
import io.schism.learn.internal.lessons.Commentary.Remark;
import io.schism.learn.internal.lessons.Experiment.Stepped;
import io.schism.learn.internal.lessons.Recordings.Recorded;
import io.schism.results.spi.page.Page;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The lessons as static pages, each of which works on its own, without a server or Java. Thread-safe. */
public final class LessonSite {
    private final LessonCatalog catalog;
    private final Map<Experiment, Recorded> recorded = new LinkedHashMap<>();

    /** The data for {@code lesson.js}. The list of lessons has {@code chapters}, and any other page a lesson. */
    private record Data(
            String language,
            Map<String, String> translations,
            String index,
            List<Chapter> chapters,
            @Nullable Content lesson) {}

    private record Chapter(String title, List<Link> lessons) {}

    /** {@code id} is the name under which a browser keeps the learner's progress. */
    private record Link(int number, String id, String title, String file) {}

    private record Content(
            Link link,
            String introduction,
            List<Question> questions,
            String summary,
            @Nullable LabLink lab,
            List<Shown> experiments,
            @Nullable Link next) {}

    private record Question(String text, boolean fix, List<Choice> choices, String why) {}

    /** {@code experiment} is an index into {@link Content#experiments}. */
    private record Choice(String text, boolean correct, String why, int experiment) {}

    /**
     * A recorded experiment.
     *
     * @param schedule the name of its file; empty for a hand-written history, which has no story either
     * @param hiddenUntil for each {@link Concept} that is new, the first step at which the picture may show it
     */
    private record Shown(
            boolean violation,
            String software,
            String schedule,
            @Nullable Storyboard story,
            Map<String, Integer> hiddenUntil,
            Object run,
            List<Moment> moments) {}

    /** Creates the site. Experiments that have no recording are run first; see {@link Recordings#of}. */
    public LessonSite(LessonCatalog catalog, Recordings recordings) {
        this.catalog = catalog;
        for (Lesson lesson : catalog.all()) {
            lesson.experiments().forEach(experiment -> recorded.computeIfAbsent(experiment, recordings::of));
        }
    }

    /** Returns the name of a page: {@code index} or a number, in a language. */
    public static String file(Object name, String language) {
        return name + (language.equals(Lesson.LANGUAGES.get(0)) ? "" : "." + language) + ".html";
    }

    /** Returns whether a file is an HTML page without the heading that every lesson has. */
    public static boolean isForeignPage(Path file) throws IOException {
        return file.toString().endsWith(".html")
                && Files.exists(file)
                && !Files.readString(file, StandardCharsets.ISO_8859_1).contains("<a id=\"home\">Schism");
    }

    /** Returns the content of each file by its name. */
    public Map<String, Supplier<String>> files() {
        Map<String, Supplier<String>> files = new LinkedHashMap<>();
        for (String language : Lesson.LANGUAGES) {
            List<Chapter> chapters = new ArrayList<>();
            catalog.chapters().forEach(lessons -> {
                List<Link> links =
                        lessons.stream().map(lesson -> link(lesson, language)).toList();
                chapters.add(new Chapter(lessons.get(0).text("chapter", language), links));
            });
            files.put(file("index", language), () -> page("Schism", "index", language, chapters, null));
            for (Lesson lesson : catalog.all()) {
                String title = lesson.text("title", language);
                files.put(
                        file(lesson.number(), language),
                        () -> page(title, lesson.number(), language, List.of(), content(lesson, language)));
            }
        }
        for (Experiment experiment : recorded.keySet()) {
            if (experiment instanceof Stepped stepped) {
                files.put(stepped.name(), stepped::schedule);
            }
        }
        return files;
    }

    /** Returns the page for a URL of an earlier {@code schism learn}. It holds neither a lesson nor the token. */
    public static String restartPage(String language) {
        return Page.withScripts(
                "Schism",
                "<main><p id=\"restarted\"></p></main>",
                "",
                List.of(resource("storage.js"), resource("restart.js")),
                Map.of("language", language));
    }

    private static Link link(Lesson lesson, String language) {
        // Courses can share an origin and a number, and answers mean nothing for other choices.
        List<List<Boolean>> solution = lesson.questions().stream()
                .map(question -> question.choices().stream()
                        .map(choice -> choice.correct())
                        .toList())
                .toList();
        String id = Integer.toHexString(Objects.hash(lesson.text("title", "en"), solution));
        return new Link(lesson.number(), id, lesson.text("title", language), file(lesson.number(), language));
    }

    private static String page(
            String title, Object name, String language, List<Chapter> chapters, @Nullable Content lesson) {
        Map<String, String> translations = new LinkedHashMap<>();
        Lesson.LANGUAGES.forEach(other -> translations.put(other, file(name, other)));
        return Page.withScripts(
                title,
                resource("lesson.html"),
                resource("/io/schism/learn/internal/play/live.css") + resource("lesson.css"),
                Stream.of("storage.js", "progress.js", "story.js", "slides.js", "lesson.js")
                        .map(LessonSite::resource)
                        .toList(),
                new Data(language, translations, file("index", language), chapters, lesson));
    }

    private static String resource(String name) {
        return ResourceText.read(LessonSite.class, name);
    }

    private Content content(Lesson lesson, String language) {
        List<Experiment> experiments = lesson.experiments();
        List<Question> questions = new ArrayList<>();
        for (Lesson.Question question : lesson.questions()) {
            List<Choice> choices = question.choices().stream()
                    .map(choice -> new Choice(
                            lesson.text(choice.key(), language),
                            choice.correct(),
                            lesson.text(choice.key() + ".why", language),
                            experiments.indexOf(choice.experiment())))
                    .toList();
            questions.add(new Question(
                    lesson.text(question.key(), language),
                    question.fix(),
                    choices,
                    lesson.text(question.key() + ".why", language)));
        }
        List<Lesson> all = catalog.all();
        int next = all.indexOf(lesson) + 1;
        Set<Concept> unknown = unknownConcepts(lesson, language);
        return new Content(
                link(lesson, language),
                lesson.text("introduction", language),
                questions,
                lesson.text("summary", language),
                lesson.lab().orElse(null),
                experiments.stream().map(one -> shown(one, unknown, language)).toList(),
                next < all.size() ? link(all.get(next), language) : null);
    }

    /** Returns the concepts that neither an earlier lesson nor the introduction of this one has named. */
    private Set<Concept> unknownConcepts(Lesson lesson, String language) {
        List<String> read = new ArrayList<>(List.of(lesson.text("introduction", language)));
        for (Lesson earlier : catalog.all().subList(0, catalog.all().indexOf(lesson))) {
            read.add(earlier.text("introduction", language));
            read.add(earlier.text("summary", language));
            if (earlier.experiments().get(0) instanceof Stepped opening) {
                Commentary.of(opening.schedule(), language).remarks().forEach(remark -> read.add(remark.text()));
            }
        }
        Set<Concept> unknown = EnumSet.allOf(Concept.class);
        unknown.removeIf(concept -> read.stream().anyMatch(concept::isNamedIn));
        return unknown;
    }

    private Shown shown(Experiment experiment, Set<Concept> unknown, String language) {
        Recorded recording = Objects.requireNonNull(recorded.get(experiment));
        boolean violation = experiment.expected() == Verdict.INVALID;
        if (!(experiment instanceof Stepped stepped)) {
            return new Shown(violation, "", "", null, Map.of(), recording.run(), List.of());
        }
        Storyboard story = stepped.storyboard(recording, language);
        Map<String, Integer> hiddenUntil = new TreeMap<>();
        for (Concept concept : unknown) {
            int step = story.remarks().stream()
                    .filter(remark -> concept.isNamedIn(remark.text()))
                    .mapToInt(Remark::step)
                    .findFirst()
                    .orElse(Integer.MAX_VALUE);
            hiddenUntil.put(concept.id(), step);
        }
        return new Shown(
                violation,
                recording.software(),
                stepped.name(),
                story,
                hiddenUntil,
                recording.run(),
                recording.moments());
    }
}
