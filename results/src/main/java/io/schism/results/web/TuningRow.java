package io.schism.results.web;

import com.fasterxml.jackson.databind.JsonNode;
import io.schism.results.store.Json;
import io.schism.results.store.RunStoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A result of {@code schism tune} in the list of runs.
 *
 * @param name the name of its directory under {@code tune/}, which is the local time at which it started
 * @param address that name, escaped for a URL
 * @param conditions the system, its version and the simulated or measured conditions
 * @param page whether it has a page
 */
record TuningRow(String name, String address, String verdict, String conditions, String reason, boolean page) {
    /** Returns the newest results in a runs directory. */
    static List<TuningRow> newest(Path runs, int limit) {
        Path parent = runs.resolve("tune");
        if (!Files.isDirectory(parent, LinkOption.NOFOLLOW_LINKS)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(parent)) {
            return entries.filter(entry -> Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS))
                    .sorted(Comparator.reverseOrder())
                    .limit(limit)
                    .map(TuningRow::of)
                    .toList();
        } catch (IOException e) {
            throw new RunStoreException("cannot list", parent, e);
        }
    }

    private static TuningRow of(Path directory) {
        String name = String.valueOf(directory.getFileName());
        Optional<JsonNode> result = read(directory.resolve("tune.json"));
        return new TuningRow(
                name,
                RunFiles.encode(name),
                text(result, "verdict")
                        .filter(Set.of("valid", "invalid")::contains)
                        .orElse("unknown"),
                text(result, "conditions").or(() -> text(result, "software")).orElse(""),
                text(result, "reason").orElse("no result: still running, or interrupted"),
                Files.isRegularFile(directory.resolve("tune.html")));
    }

    private static Optional<String> text(Optional<JsonNode> result, String key) {
        return result.map(object -> object.path(key).textValue());
    }

    private static Optional<JsonNode> read(Path file) {
        try {
            return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                    ? Json.read(Files.readString(file), JsonNode.class)
                    : Optional.empty();
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }
}
