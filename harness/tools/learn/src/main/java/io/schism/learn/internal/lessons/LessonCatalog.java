package io.schism.learn.internal.lessons;

import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The lessons of {@code schism learn}: the files {@code NUMBER.md} among the resources of this package and in a
 * lecturer's directory, whose files replace the built-in ones of the same name. An empty file omits its lesson.
 * Immutable.
 */
public final class LessonCatalog {
    private static final int MAX_NUMBER = 99;

    private final Optional<Path> directory;
    private final List<Lesson> lessons = new ArrayList<>();

    /**
     * Reads the lessons.
     *
     * @throws UsageException if a file is malformed; the message names it
     */
    public LessonCatalog(Optional<Path> directory) {
        this.directory = directory;
        if (directory.filter(path -> !Files.isDirectory(path)).isPresent()) {
            throw new UsageException("--lessons (" + directory.get() + ") must be a directory");
        }
        directory.ifPresent(LessonCatalog::checkNames);
        for (int number = 0; number <= MAX_NUMBER; number++) {
            int known = number;
            text(number + ".md")
                    .filter(markdown -> !markdown.isBlank())
                    .ifPresent(markdown -> lessons.add(parse(known, new LessonFile(markdown))));
        }
    }

    /** Rejects a file that looks like a lesson but would not be read. */
    private static void checkNames(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("\\d.*\\.md") && !name.matches("[1-9]?\\d(\\.zh)?\\.md"))
                    .findFirst()
                    .ifPresent(name -> {
                        throw new UsageException(name + ": name a lesson 0.md to " + MAX_NUMBER
                                + ".md, and its translation NUMBER.zh.md");
                    });
        } catch (IOException e) {
            throw new UsageException("--lessons (" + directory + ") cannot be read: " + e, e);
        }
    }

    /** Returns the built-in lessons. */
    public static LessonCatalog builtIn() {
        return new LessonCatalog(Optional.empty());
    }

    private Lesson parse(int number, LessonFile english) {
        Map<String, Map<String, String>> texts = new HashMap<>(Map.of("en", english.texts()));
        for (String language : Lesson.LANGUAGES) {
            // The translation of a built-in lesson does not fit one that replaces it.
            text(number + "." + language + ".md")
                    .filter(_ -> own(number + ".md").isEmpty()
                            || own(number + "." + language + ".md").isPresent())
                    .ifPresent(markdown -> texts.put(language, new LessonFile(markdown).texts()));
        }
        try {
            return new Lesson(number, english.lab(), english.questions(this), texts);
        } catch (InputException e) {
            throw new UsageException(number + ".md: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the text of a schedule file.
     *
     * @throws UsageException if there is no such file
     */
    public String schedule(String name) {
        return text(name).orElseThrow(() -> new UsageException("the lessons have no file " + name));
    }

    /** Returns the lecturer's directory, if there is one. */
    Optional<Path> directory() {
        return directory;
    }

    private Optional<Path> own(String name) {
        return directory.map(path -> path.resolve(name)).filter(Files::isRegularFile);
    }

    private Optional<String> text(String name) {
        return read(name).map(bytes -> new String(bytes, StandardCharsets.UTF_8));
    }

    /** Returns the content of a file, or empty if there is none. */
    Optional<byte[]> read(String name) {
        Optional<Path> own = own(name);
        try (InputStream in =
                own.isPresent() ? Files.newInputStream(own.get()) : LessonCatalog.class.getResourceAsStream(name)) {
            return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + name, e);
        }
    }

    /** Returns all lessons in reading order, which is that of the {@link #chapters}. */
    public List<Lesson> all() {
        return chapters().stream().flatMap(List::stream).toList();
    }

    /** Returns the lessons of each chapter, by number. Chapters are in the order of their first lessons. */
    public List<List<Lesson>> chapters() {
        Map<String, List<Lesson>> byTitle = lessons.stream()
                .collect(Collectors.groupingBy(
                        lesson -> lesson.text("chapter", "en"), LinkedHashMap::new, Collectors.toUnmodifiableList()));
        return List.copyOf(byTitle.values());
    }

    /**
     * Returns the lesson with the given number.
     *
     * @throws UsageException if there is no such lesson; the message lists the valid numbers
     */
    public Lesson byNumber(int number) {
        return lessons.stream()
                .filter(lesson -> lesson.number() == number)
                .findFirst()
                .orElseThrow(() -> new UsageException("there is no lesson " + number + "; choose one of "
                        + lessons.stream()
                                .map(lesson -> Integer.toString(lesson.number()))
                                .collect(Collectors.joining(", "))));
    }
}
