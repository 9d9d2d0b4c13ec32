package io.schism.results.spi.web;

import io.schism.base.spi.file.DirectoryTree;
import io.schism.results.spi.format.ResultFormats;
import io.schism.results.spi.store.RunStoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A result of {@code schism tune} in the list of runs.
 *
 * @param name the name of its directory under {@code tune/}, which is the local time at which it started
 * @param address that name, escaped for a URL
 * @param verdict the verdict whose color its page has
 * @param label the title of its page, such as {@code change} or {@code unhealthy}
 * @param conditions the system, its version and the simulated or measured conditions
 * @param page whether it has a page
 */
record TuningRow(
        String name, String address, String verdict, String label, String conditions, String reason, boolean page) {
    /** Returns the newest results in a runs directory. */
    static List<TuningRow> newest(Path runs, int limit) {
        Path parent = runs.resolve("tune");
        if (!Files.isDirectory(parent, LinkOption.NOFOLLOW_LINKS)) {
            return List.of();
        }
        try {
            return DirectoryTree.entries(parent).stream()
                    .filter(entry -> Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS))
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
        ResultFile result = ResultFile.read(directory.resolve("tune.json"), ResultFormats.TUNING);
        // An older file has no title, color or lead.
        boolean unhealthy =
                result.content().get("health") instanceof Map<?, ?> health && "unhealthy".equals(health.get("status"));
        String label = result.text("title")
                .or(() -> unhealthy ? Optional.of("unhealthy") : result.text("decision"))
                .orElse(result.verdict());
        return new TuningRow(
                name,
                RunFiles.encode(name),
                result.text("color")
                        .orElse(unhealthy && result.verdict().equals("valid") ? "unknown" : result.verdict()),
                label.toLowerCase(Locale.ROOT).replaceAll("[-_]", " "),
                result.text("conditions").orElse(""),
                result.text("lead").or(() -> result.text("reason")).orElse("no result: still running, or interrupted"),
                Files.isRegularFile(directory.resolve("tune.html")));
    }
}
