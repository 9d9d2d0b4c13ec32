package io.schism.learn.internal.lessons;

import io.schism.checkers.UsageException;
import io.schism.learn.internal.lessons.Experiment.ClusterRun;
import io.schism.learn.internal.lessons.Experiment.ExperimentOutcome;
import io.schism.learn.internal.lessons.Experiment.HandWritten;
import io.schism.learn.internal.lessons.Experiment.RequiredEvent;
import io.schism.learn.internal.lessons.Experiment.Stepped;
import io.schism.learn.internal.lessons.Lesson.Prediction;
import io.schism.learn.internal.lessons.Lesson.Remedy;
import io.schism.learn.internal.lessons.Lesson.Scene;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The Markdown file of a lesson, which {@code docs/how-to/write-a-lesson.md} describes. A translation has the same
 * sections and choices, and no experiments. Not thread-safe.
 */
final class LessonFile {
    private static final Pattern CHOICE = Pattern.compile("- \\[([ x])] (.+)");
    private static final Pattern EXPERIMENT =
            Pattern.compile("Experiment(?: \\(([a-z-]+)(?:, after ([a-z-]+))?\\))?: (.+)");
    private static final Pattern TEST = Pattern.compile("([\\w-]+\\.yaml)(?: with (.+))?");
    private static final Pattern REQUEST = Pattern.compile("\\d{1,9} (read|write) \\d{1,9} \\d{1,9}-\\d{1,9}");
    private static final int MAX_CHOICES = 4;

    private final Map<String, String> texts = new LinkedHashMap<>();

    /** The experiment of a question or a choice, by its key. */
    private final Map<String, Matcher> experiments = new HashMap<>();

    private final Map<String, Character> answers = new LinkedHashMap<>();

    /** Parses a file. Each section that has choices is a question, and any other is the summary. */
    LessonFile(String markdown) {
        String[] sections = markdown.replace("\r\n", "\n").split("(?m)^## .*$", -1);
        for (String line : sections[0].lines().toList()) {
            if (line.startsWith("# ")) {
                append("title", line.substring("# ".length()));
            } else if (line.startsWith("Chapter: ")) {
                append("chapter", line.substring("Chapter: ".length()));
            } else {
                append("introduction", line);
            }
        }
        for (int i = 1; i < sections.length; i++) {
            if (sections[i].lines().anyMatch(CHOICE.asMatchPredicate())) {
                question("q" + i, sections[i]);
            } else {
                append("summary", sections[i]);
            }
        }
        texts.replaceAll((key, text) -> text.strip().replaceAll("\n{3,}", "\n\n"));
        texts.values().removeIf(String::isEmpty);
    }

    private void question(String name, String section) {
        String choice = "";
        int choices = 0;
        answers.put(name, ' ');
        for (String line : section.lines().toList()) {
            Matcher item = CHOICE.matcher(line);
            Matcher experiment = EXPERIMENT.matcher(line.strip());
            // What is indented below a choice belongs to it.
            choice = line.isBlank() || line.startsWith("  ") ? choice : "";
            if (item.matches()) {
                char letter = (char) ('a' + choices++);
                choice = name + "." + letter;
                append(choice, item.group(2));
                answers.compute(name, (key, old) -> item.group(1).equals("x") ? Character.valueOf(letter) : old);
            } else if (experiment.matches()) {
                experiments.put(choice.isEmpty() ? name : choice, experiment);
            } else if (line.startsWith("Yourself: ")) {
                append(name + ".yourself", line.substring("Yourself: ".length()));
            } else if (!choice.isEmpty()) {
                append(choice + ".why", line.strip());
            } else {
                append(name + (choices == 0 ? ".question" : ".why"), line);
            }
        }
    }

    private void append(String key, String line) {
        texts.merge(key, line, (before, added) -> before + "\n" + added);
    }

    /** Returns the wording, under the keys of {@link Phrases}. */
    Map<String, String> texts() {
        return Map.copyOf(texts);
    }

    /**
     * Returns the questions.
     *
     * @param files the source of the tests and schedules that the lesson names
     * @throws UsageException if a part of the lesson is missing
     */
    List<Scene> scenes(LessonCatalog files) {
        Stream.of("title", "chapter", "introduction", "summary")
                .forEach(key -> require(texts.containsKey(key), "the " + key));
        require(!answers.isEmpty(), "a question");
        List<Scene> scenes = new ArrayList<>();
        answers.forEach((name, answer) -> {
            String where = " in section " + name.substring(1);
            require(texts.containsKey(name + ".question"), "the question" + where);
            require(answer != ' ', "a choice that is marked with [x]" + where);
            boolean remedy = !experiments.containsKey(name);
            require(remedy || texts.containsKey(name + ".why"), "the explanation below the choices" + where);
            List<Experiment> changes = new ArrayList<>();
            for (char letter = 'a'; texts.containsKey(name + "." + letter); letter++) {
                String choice = name + "." + letter;
                require(letter < 'a' + MAX_CHOICES, "a question with at most " + MAX_CHOICES + " choices" + where);
                require(
                        texts.containsKey(choice + ".why") || (!remedy && letter == answer),
                        "an explanation of each choice" + where);
                if (remedy) {
                    changes.add(experiment(choice, where, files));
                }
            }
            scenes.add(
                    remedy
                            ? new Remedy(name, answer, changes)
                            : new Prediction(name, answer, experiment(name, where, files)));
        });
        return scenes;
    }

    private Experiment experiment(String key, String where, LessonCatalog files) {
        Matcher line = experiments.get(key);
        if (line == null) {
            throw new UsageException("expected an experiment for the question, or for each choice" + where);
        }
        ExperimentOutcome expected =
                line.group(1) == null ? ExperimentOutcome.VALID : constant(ExperimentOutcome.values(), line.group(1));
        String what = line.group(3);
        Matcher file = TEST.matcher(what);
        if (file.matches()) {
            RequiredEvent event =
                    line.group(2) == null ? RequiredEvent.FAULTS : constant(RequiredEvent.values(), line.group(2));
            TestSpec changes = file.group(2) == null ? TestSpec.EMPTY : TestFile.parse(file.group(2));
            TestSpec test = files.test(file.group(1)).overriddenBy(changes).without(TestKey.SEED, TestKey.RUNS);
            require(test.has(TestKey.SYSTEM), "a system in " + file.group(1));
            require(changes.inlinePlan().isEmpty(), "a test file of its own for another list of faults" + where);
            List<String> arguments = test.inlinePlan().isEmpty()
                    ? test.arguments()
                    : Stream.concat(Stream.of(file.group(1)), changes.arguments().stream())
                            .toList();
            return new ClusterRun(test, arguments, event, expected);
        }
        if (what.startsWith("history ")) {
            List<String> requests = List.of(what.substring("history ".length()).split(", "));
            require(requests.stream().allMatch(REQUEST.asMatchPredicate()), "requests like 0 write 1 0-10" + where);
            return new HandWritten(requests, expected);
        }
        require(what.matches("[\\w-]+\\.schedule"), "NAME.yaml or NAME.schedule as the experiment" + where);
        return new Stepped(what, files.schedule(what), expected);
    }

    private static <E extends Enum<E>> E constant(E[] constants, String id) {
        return Stream.of(constants)
                .filter(constant ->
                        constant.name().equals(id.toUpperCase(Locale.ROOT).replace('-', '_')))
                .findFirst()
                .orElseThrow(() -> new UsageException("an experiment cannot expect " + id + "; use valid or invalid"));
    }

    private static void require(boolean present, String what) {
        if (!present) {
            throw new UsageException("expected " + what);
        }
    }
}
