package io.schism.nightly.internal.kubernetes;

import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces a pod's paths in the files that it sends, so that their commands work on this machine. Immutable.
 *
 * @param originals the user's value of each option that names files, by its value in the pod
 * @param podRuns the directory of the shard's runs, relative to the pod's working directory
 * @param mergedRuns where those runs will be once the shards are merged
 */
record CallerPaths(Map<String, String> originals, String podRuns, Path mergedRuns) {
    /** A larger file is left as it is, because a pod must not be able to fill the caller's memory. */
    private static final long MAX_BYTES = 64 << 20;

    /** Rewrites a file, if it is of a kind that has commands. */
    void restoreIn(Path file) throws IOException {
        switch (String.valueOf(file.getFileName())) {
            case "campaign.jsonl" -> rewrite(file, this::inRecords);
            case "summary.md" -> rewrite(file, text -> inCommands(text, UnaryOperator.identity()));
            case "report.html" ->
                rewrite(
                        file,
                        text -> inCommands(
                                text, path -> path.replace("&", "&amp;").replace("<", "&lt;")));
            default -> {}
        }
    }

    private String inRecords(String text) {
        String restored = text;
        for (Map.Entry<String, String> path : originals.entrySet()) {
            restored = restored.replace(Json.line(path.getKey()), Json.line(path.getValue()));
        }
        return restored;
    }

    private String inCommands(String text, UnaryOperator<String> escape) {
        String restored = replace(text, podRuns, mergedRuns.toString(), escape);
        for (Map.Entry<String, String> path : originals.entrySet()) {
            restored = replace(restored, path.getKey(), path.getValue(), escape);
        }
        return restored;
    }

    private static String replace(String text, String inPod, String here, UnaryOperator<String> escape) {
        return text.replaceAll(
                "(" + Manifests.WORKING_DIRECTORY + "/)?" + Pattern.quote(inPod),
                Matcher.quoteReplacement(escape.apply(CommandLine.of(List.of(here)))));
    }

    private static void rewrite(Path file, UnaryOperator<String> change) throws IOException {
        if (Files.size(file) <= MAX_BYTES) {
            String received = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
            String restored = change.apply(received);
            if (!restored.equals(received)) {
                AtomicFile.write(file, restored);
            }
        }
    }
}
