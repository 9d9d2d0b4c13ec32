package io.schism.learn.internal.lessons;

import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.learn.internal.lessons.Experiment.HandWritten;
import io.schism.learn.internal.lessons.Experiment.Stepped;
import io.schism.learn.internal.lessons.Lesson.Choice;
import io.schism.learn.internal.lessons.Lesson.Question;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The Markdown file of a lesson, which {@code docs/how-to/write-a-lesson.md} describes. A translation has the same
 * sections and choices, and no experiments or lab case. Not thread-safe.
 *
 * <p>The keys of its texts are {@code title}, {@code chapter}, {@code introduction} and {@code summary}, {@code q1} for
 * the question of the first section, and {@code q1.a} for its first choice. An explanation adds {@code .why}.
 */
final class LessonFile {
    private static final Pattern CHOICE = Pattern.compile("- \\[([ x])] (.+)");
    private static final Pattern EXPERIMENT = Pattern.compile("Experiment(?: \\((.*)\\))?: (.+)");
    private static final Pattern REQUEST = Pattern.compile("[0-2] (read|write) \\d{1,9} \\d{1,9}-\\d{1,9}");
    private static final int MAX_CHOICES = 4;

    private final Map<String, String> texts = new LinkedHashMap<>();
    private final List<String> questions = new ArrayList<>();
    private final Set<String> correct = new HashSet<>();

    /** The experiment of a question or a choice, by its key. */
    private final Map<String, Matcher> experiments = new HashMap<>();

    private Optional<String> lab = Optional.empty();

    /** Parses a file. Each section that has choices is a question, and any other is the summary. */
    LessonFile(String markdown) {
        String[] sections = markdown.replace("\r\n", "\n").split("(?m)^## .*$", -1);
        for (String line : sections[0].lines().toList()) {
            if (line.startsWith("# ")) {
                append("title", line.substring("# ".length()));
            } else if (line.startsWith("Chapter: ")) {
                append("chapter", line.substring("Chapter: ".length()));
            } else if (line.startsWith("Lab: ")) {
                lab = Optional.of(line.substring("Lab: ".length()));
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
        questions.add(name);
        for (String line : section.lines().toList()) {
            Matcher item = CHOICE.matcher(line);
            Matcher experiment = EXPERIMENT.matcher(line.strip());
            // What is indented below a choice belongs to it.
            choice = line.isBlank() || line.startsWith("  ") ? choice : "";
            if (item.matches()) {
                choice = name + "." + (char) ('a' + choices++);
                append(choice, item.group(2));
                if (item.group(1).equals("x")) {
                    correct.add(choice);
                }
            } else if (experiment.matches()) {
                experiments.put(choice.isEmpty() ? name : choice, experiment);
            } else if (!choice.isEmpty()) {
                append(choice + ".why", line.strip());
            } else {
                append(choices == 0 ? name : name + ".why", line);
            }
        }
    }

    private void append(String key, String line) {
        texts.merge(key, line, (before, added) -> before + "\n" + added);
    }

    /** Returns the wording, by key. */
    Map<String, String> texts() {
        return Map.copyOf(texts);
    }

    /** Returns the case of the lab, or throws a {@link UsageException} if its line is malformed. */
    Optional<LabLink> lab() {
        return lab.map(LabLink::parse);
    }

    /**
     * Returns the questions.
     *
     * @param files the source of the schedules that the lesson names
     * @throws UsageException if a part of the lesson is missing
     */
    List<Question> questions(LessonCatalog files) {
        Stream.of("title", "chapter", "introduction", "summary")
                .forEach(key -> require(texts.containsKey(key), "the " + key));
        require(!questions.isEmpty(), "a question");
        return questions.stream().map(name -> validated(name, files)).toList();
    }

    private Question validated(String name, LessonCatalog files) {
        String where = " in section " + name.substring(1);
        boolean fix = !experiments.containsKey(name);
        List<Choice> choices = new ArrayList<>();
        for (char letter = 'a'; texts.containsKey(name + "." + letter); letter++) {
            String key = name + "." + letter;
            choices.add(new Choice(key, correct.contains(key), experiment(fix ? key : name, where, files)));
        }
        require(texts.containsKey(name), "the question" + where);
        require(choices.size() <= MAX_CHOICES, "a question with at most " + MAX_CHOICES + " choices" + where);
        require(choices.stream().filter(Choice::correct).count() == 1, "one choice that is marked with [x]" + where);
        require(fix || texts.containsKey(name + ".why"), "the explanation below the choices" + where);
        for (Choice choice : choices) {
            require(
                    texts.containsKey(choice.key() + ".why") || (!fix && choice.correct()),
                    "an explanation of each choice" + where);
        }
        choices.sort(
                Comparator.comparing(choice -> texts.getOrDefault(choice.key(), ""), String.CASE_INSENSITIVE_ORDER));
        return new Question(name, choices, fix);
    }

    private Experiment experiment(String key, String where, LessonCatalog files) {
        Matcher line = experiments.get(key);
        if (line == null) {
            throw new UsageException("expected an experiment for the question, or for each choice" + where);
        }
        require(line.group(1) == null || line.group(1).equals("invalid"), "(invalid) or no parentheses" + where);
        Verdict expected = line.group(1) == null ? Verdict.VALID : Verdict.INVALID;
        String what = line.group(2);
        if (what.startsWith("history ")) {
            List<String> requests = List.of(what.substring("history ".length()).split(", "));
            require(requests.stream().allMatch(REQUEST.asMatchPredicate()), "requests like 0 write 1 0-10" + where);
            return new HandWritten(requests, expected);
        }
        require(what.matches("[\\w-]+\\.schedule"), "NAME.schedule as the experiment" + where);
        return new Stepped(what, files.schedule(what), expected);
    }

    private static void require(boolean present, String what) {
        if (!present) {
            throw new UsageException("expected " + what);
        }
    }
}
