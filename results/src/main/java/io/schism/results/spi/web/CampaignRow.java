package io.schism.results.spi.web;

import io.schism.base.spi.file.DirectoryTree;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.check.Harm;
import io.schism.results.spi.format.CampaignLine;
import io.schism.results.spi.format.ResultFormats;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.page.RunningMark;
import io.schism.results.spi.result.Opening;
import io.schism.results.spi.store.FirstRun;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.store.VerdictFormats;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * A campaign in the list of runs.
 *
 * @param directory its path relative to the runs directory, escaped for a URL
 * @param page the file name of its page; empty if it has none yet
 * @param label the verdict, or {@code none} if the campaign has not stored one, or {@code running}
 * @param targets the systems, with their versions and settings
 * @param runs the number of runs as its page counts them: without the canary, and with their retries as one
 * @param failing the number of those with a failure; only the campaign's page knows whether it is new
 * @param reason the reason for the verdict, or else the distinct anomalies
 */
record CampaignRow(
        String name,
        String directory,
        String page,
        String verdict,
        String label,
        List<String> targets,
        long runs,
        long failing,
        String reason) {
    private static final String RUNS = "campaign.jsonl";
    /** How far below the served directory a campaign may lie. A tested system's own files lie deeper. */
    static final int MAX_DEPTH = 2;

    private static final String PAGE = "campaign.html";
    private static final StoredFormat<Run> FORMAT = CampaignLine.FORMAT.as(
            line -> new Run(
                    line, line.failures().stream().map(VerdictFormats::read).toList()),
            Run::line);

    /** A line of {@code campaign.jsonl}, with its failures. */
    private record Run(CampaignLine line, List<Failure> failures) {}

    /**
     * Returns the newest campaigns in a runs directory.
     *
     * @param runs the directories that are known to be runs, and need not be searched
     */
    static List<CampaignRow> newest(Path root, Set<Path> runs, int limit) {
        Map<Path, Instant> started = new HashMap<>();
        find(root, runs, MAX_DEPTH).forEach(path -> started.put(path, started(path)));
        return started.entrySet().stream()
                .sorted(Map.Entry.<Path, Instant>comparingByValue()
                        .thenComparing(Map.Entry.comparingByKey())
                        .reversed())
                .limit(limit)
                .map(campaign -> of(root, campaign.getKey()))
                .toList();
    }

    /** Returns whether a directory holds a campaign, whatever its name and place. */
    static boolean isCampaign(Path directory) {
        // It has a page before it has recorded a run.
        return Files.isRegularFile(directory.resolve(RUNS)) || Files.isRegularFile(directory.resolve(PAGE));
    }

    private static List<Path> find(Path directory, Set<Path> runs, int depth) {
        if (isCampaign(directory)) {
            return List.of(directory);
        }
        try {
            return depth == 0
                    ? List.of()
                    : DirectoryTree.entries(directory).stream()
                            .filter(path -> !runs.contains(path))
                            .filter(path ->
                                    Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS) && Files.isReadable(path))
                            .flatMap(path -> find(path, runs, depth - 1).stream())
                            .toList();
        } catch (IOException e) {
            throw new RunStoreException("cannot list the campaigns in", directory, e);
        }
    }

    private static Instant started(Path path) {
        try {
            return FirstRun.startedIn(path.resolve(RUNS)).orElse(Instant.MAX);
        } catch (RunStoreException damaged) {
            return Instant.MAX; // its row reports the damage
        }
    }

    private static long count(Stream<Run> attempts) {
        return attempts.map(run -> run.line.purpose()).distinct().count();
    }

    private static CampaignRow of(Path root, Path path) {
        try {
            return of(
                    root,
                    path,
                    JsonLines.read(path.resolve(RUNS), FORMAT),
                    ResultFile.read(path.resolve("summary.json"), ResultFormats.SUMMARY),
                    RunningMark.isCurrent(path.resolve(PAGE), Instant.now()));
        } catch (RunStoreException e) {
            return of(root, path, List.of(), ResultFile.unreadable(path.resolve(RUNS), e), false);
        }
    }

    private static CampaignRow of(Path root, Path path, List<Run> recorded, ResultFile summary, boolean running) {
        String name = String.valueOf(path.getFileName());
        List<Run> runs = recorded.stream()
                .filter(run -> !(run.line.purpose() instanceof CampaignLine.Canary))
                .toList();
        String label = summary.text("verdict")
                .map(id -> id.equals("accepted") ? id : summary.verdict())
                .orElse("none");
        boolean passed = label.equals("accepted") || label.equals("valid");
        Stream<Harm> harms =
                runs.stream().flatMap(run -> run.failures().stream()).map(failure -> Harm.of(failure.anomaly()));
        String color = passed ? Opening.color(Verdict.VALID, harms).id() : summary.verdict();
        if (running && label.equals("invalid")) {
            label += ", still running";
        } else if (running) {
            label = color = "running";
        }
        return new CampaignRow(
                name,
                path.equals(root)
                        ? "."
                        : StreamSupport.stream(root.relativize(path).spliterator(), false)
                                .map(segment -> RunFiles.encode(segment.toString()))
                                .collect(Collectors.joining("/")),
                Files.isRegularFile(path.resolve(PAGE)) ? PAGE : "",
                color,
                label,
                runs.stream().map(run -> run.line.target()).distinct().sorted().toList(),
                count(runs.stream()),
                count(runs.stream().filter(run -> !run.failures().isEmpty())),
                summary.text("reason")
                        .orElseGet(() -> runs.stream()
                                .flatMap(run -> run.failures().stream())
                                .map(Failure::name)
                                .distinct()
                                .collect(Collectors.joining(", "))));
    }
}
