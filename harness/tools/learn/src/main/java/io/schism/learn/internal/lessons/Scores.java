package io.schism.learn.internal.lessons;

import io.schism.results.spi.file.DirectoryTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import shaded.schism.com.fasterxml.jackson.core.type.TypeReference;
import shaded.schism.com.fasterxml.jackson.databind.ObjectMapper;

/** The best score of each lesson, stored in a per-user file. Not thread-safe. */
public final class Scores {
    private static final TypeReference<TreeMap<Integer, Integer>> POINTS = new TypeReference<>() {};
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path directory;
    private final Path file;

    private Scores(Path directory) {
        this.directory = directory;
        this.file = directory.resolve("learn.json");
    }

    /**
     * Returns the scores stored in {@code $XDG_STATE_HOME/schism}, or in {@code ~/.schism} if that variable is unset.
     */
    public static Scores of(Map<String, String> environment, Path home) {
        String state = environment.getOrDefault("XDG_STATE_HOME", "");
        return new Scores(state.isEmpty() ? home.resolve(".schism") : Path.of(state, "schism"));
    }

    /** Returns the best score of a lesson, or empty if it was never completed. */
    public OptionalInt of(Lesson lesson) {
        Integer points = all().get(lesson.number());
        return points == null ? OptionalInt.empty() : OptionalInt.of(points);
    }

    /** Records a score if it beats the stored one. */
    public void add(Lesson lesson, int points) {
        Map<Integer, Integer> all = all();
        all.merge(lesson.number(), points, Math::max);
        try {
            Files.createDirectories(directory);
            Files.writeString(file, JSON.writeValueAsString(all) + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot save the score to " + file, e);
        }
    }

    /** Deletes all scores, and their directory if it is then empty. */
    public void reset() {
        try {
            Files.deleteIfExists(file);
            if (Files.isDirectory(directory) && DirectoryTree.entries(directory).isEmpty()) {
                Files.delete(directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + file, e);
        }
    }

    /** Loads the scores. An unreadable file is treated as empty, because a lost score does not justify an error. */
    private Map<Integer, Integer> all() {
        try {
            return Files.exists(file) ? JSON.readValue(file.toFile(), POINTS) : new TreeMap<>();
        } catch (IOException unreadable) {
            return new TreeMap<>();
        }
    }
}
