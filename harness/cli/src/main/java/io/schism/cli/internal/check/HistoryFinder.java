package io.schism.cli.internal.check;

import io.schism.api.spi.system.ReportFormat;
import io.schism.base.InputException;
import io.schism.base.spi.file.DirectoryTree;
import io.schism.checkers.UsageException;
import io.schism.checkers.history.HistoryOptions;
import io.schism.cli.internal.check.FoundHistories.Entry;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the histories at the paths of a command line. In a directory, the name decides whether a file is a history, so
 * that a damaged one is an error and is never taken for something else. Single use; not thread-safe.
 */
final class HistoryFinder {
    /** History file names in a Jepsen store directory, in order of preference. */
    private static final List<String> JEPSEN_HISTORY_FILES =
            List.of("history.edn", "history.edn.gz", "history.json", "history.txt", "history.txt.gz");

    /** The files that prove a directory to be one run of Schism or Jepsen, whose other files are no histories. */
    private static final List<String> RUN_FILES =
            List.of("run.json", "results.edn", "jepsen.log", "test.jepsen", "test.fressian");

    /** The same without {@code results.edn}, which Jepsen also writes for each key of a run. */
    private static final List<String> WHOLE_RUN_FILES =
            RUN_FILES.stream().filter(name -> !name.equals("results.edn")).toList();

    /** How many levels of a run or a report are searched for other histories. */
    private static final int STRANGER_DEPTH = 4;

    /** The files that mark the directory of a campaign or of tuning, whose histories are all in subdirectories. */
    private static final List<String> SERIES_FILES = List.of("campaign.jsonl", "trials.json");

    /** The name of a part of a long run's history. On its own, it would show reads of values that nobody wrote. */
    private static final Pattern SEGMENT = Pattern.compile("\\d{12}-\\d{12}\\.jsonl(\\.gz)?");

    /** The names of files that are never a {@link SystemReport}. */
    private static final Pattern NO_REPORT = Pattern.compile("\\.(jsonl|edn)(\\.gz)?$");

    /** The names of histories, including those in a form that the reader refuses, which must not be passed over. */
    private static final Pattern HISTORY_NAME = Pattern.compile(
            "\\.(jsonl|ndjson|json|edn|txt|log|jepsen|fressian)(\\.(gz|zst|xz|bz2|zip))?$", Pattern.CASE_INSENSITIVE);

    private final Plugins plugins;
    private final HistoryOptions options;
    private final List<Entry> entries = new ArrayList<>();
    private final List<Path> passedOver = new ArrayList<>();

    /** The real paths that have been visited. */
    private final Set<Path> visited = new HashSet<>();

    private @Nullable List<ReportFormat> formats;

    private HistoryFinder(Plugins plugins, HistoryOptions options) {
        this.plugins = plugins;
        this.options = options;
    }

    /**
     * Returns what the paths hold.
     *
     * @throws UsageException if one of them cannot be opened, or is a directory without a history
     */
    static FoundHistories find(Plugins plugins, List<Path> paths, HistoryOptions options) {
        HistoryFinder finder = new HistoryFinder(plugins, options);
        boolean searched = false;
        for (Path path : paths) {
            Optional<CheckSource> source = finder.sourceAt(path);
            if (source.isPresent()) {
                finder.add(source.get(), true);
            } else {
                finder.search(path);
                searched = true;
            }
        }
        return new FoundHistories(finder.entries, finder.passedOver, searched);
    }

    /** Returns the source at a path, or empty for a directory that is not one history. */
    private Optional<CheckSource> sourceAt(Path path) {
        if (path.equals(CheckSource.INPUT)) {
            return Optional.of(new CheckSource.PlainFile(path, path, options));
        }
        if (RaftTraceFile.at(path)) {
            return Optional.of(new RaftTraceFile(path));
        }
        Path run = RunStore.directoryOf(path);
        if (RecordedRun.at(run)) {
            return Optional.of(RecordedRun.of(plugins, run, options));
        }
        boolean directory = Files.isDirectory(path);
        Optional<CheckSource> report =
                directory || !NO_REPORT.matcher(path.toString()).find() ? reportAt(path) : Optional.empty();
        if (report.isPresent()) {
            return report;
        }
        return directory
                ? JEPSEN_HISTORY_FILES.stream()
                        .map(path::resolve)
                        .filter(Files::isReadable)
                        .findFirst()
                        .map(file -> new CheckSource.PlainFile(path, file, options))
                : Optional.of(new CheckSource.PlainFile(path, path, options));
    }

    private Optional<CheckSource> reportAt(Path path) {
        if (formats == null) {
            // Searching the class path takes longer than checking a short history.
            formats = plugins.services(ReportFormat.class);
        }
        return SystemReport.at(plugins, formats, path);
    }

    private void add(CheckSource source, boolean named) {
        entries.add(new FoundHistories.Opened(source, named));
        Path path = source.path();
        if (!Files.isDirectory(path)) {
            return;
        }
        if (source instanceof SystemReport || holdsAny(path, RUN_FILES)) {
            passOverStrangers(path, source instanceof SystemReport, STRANGER_DEPTH);
            return;
        }
        // Only the name of one file makes this directory a history, so the user may expect the others to be checked.
        Path history = source instanceof CheckSource.PlainFile plain ? plain.file() : path.resolve("history.jsonl");
        try {
            DirectoryTree.entries(path).stream()
                    .filter(other -> !other.equals(history))
                    .forEach(passedOver::add);
        } catch (IOException | UncheckedIOException e) {
            entries.add(unlisted(path));
        }
    }

    /** Notes what cannot be a part of the run or the report around it: another run, or a history file in a report. */
    private void passOverStrangers(Path directory, boolean report, int depth) {
        List<Path> children;
        try {
            children = DirectoryTree.entries(directory);
        } catch (IOException | UncheckedIOException _) {
            return; // A node's data may belong to another user.
        }
        for (Path child : children) {
            if (holdsAny(child, WHOLE_RUN_FILES)
                    || (report && NO_REPORT.matcher(child.toString()).find())) {
                passedOver.add(child);
            } else if (depth > 1 && !Files.isSymbolicLink(child)) {
                passOverStrangers(child, report, depth - 1);
            }
        }
    }

    private static boolean holdsAny(Path directory, List<String> names) {
        return Files.isDirectory(directory) && names.stream().anyMatch(name -> Files.exists(directory.resolve(name)));
    }

    /** Adds everything below a directory. What links lead to comes last, so that it keeps its own name if it has one. */
    private void search(Path root) {
        int firstEntry = entries.size();
        int firstPassedOver = passedOver.size();
        visited.clear();
        Deque<Path> waiting = new ArrayDeque<>(List.of(root));
        while (!waiting.isEmpty()) {
            Path path = waiting.removeFirst();
            try {
                for (Path child : visit(path, root)) {
                    if (Files.isSymbolicLink(child)) {
                        waiting.addLast(child);
                    } else {
                        waiting.addFirst(child);
                    }
                }
            } catch (InputException | RunStoreException e) {
                entries.add(new FoundHistories.Unopened(path, String.valueOf(e.getMessage())));
            } catch (IOException | UncheckedIOException e) {
                entries.add(unlisted(path));
            }
        }
        if (entries.size() == firstEntry) {
            throw new UsageException(root + " contains no history; specify a history file, or a directory with runs or"
                    + " with .jsonl, .json, .edn, .txt or .log files");
        }
        entries.subList(firstEntry, entries.size()).sort(Comparator.comparing(Entry::path));
        passedOver.subList(firstPassedOver, passedOver.size()).sort(Comparator.naturalOrder());
    }

    /** Adds what is at a path, or returns its children if it is a directory to search. */
    private List<Path> visit(Path path, Path root) throws IOException {
        String name = String.valueOf(path.getFileName());
        boolean historyName = HISTORY_NAME.matcher(name).find();
        if (path.equals(root)) {
            visited.add(root.toRealPath());
            return children(root);
        } else if (name.startsWith(".")) {
            passedOver.add(path);
        } else if (Files.isDirectory(path)) {
            return visitDirectory(path, root);
        } else if (!Files.isRegularFile(path) || !Files.isReadable(path)) {
            // Opening a pipe could block forever. Without access to its directory, the type of a path is unknown.
            if (historyName || !(Files.exists(path) || Files.notExists(path))) {
                throw new UsageException(path + " is not a readable file; correct or remove it");
            }
            passedOver.add(path);
        } else {
            Optional<CheckSource> source = historyName ? sourceAt(path) : reportAt(path);
            if (source.isEmpty()) {
                passedOver.add(path);
            } else if (visited.add(path.toRealPath())) {
                add(source.get(), false);
            }
        }
        return List.of();
    }

    private List<Path> visitDirectory(Path path, Path root) throws IOException {
        Path real = path.toRealPath();
        if (!visited.add(real)) {
            return List.of();
        }
        if (root.toRealPath().startsWith(real)) {
            passedOver.add(path); // a link that leads above the directory that the user chose
            return List.of();
        }
        Optional<CheckSource> source = sourceAt(path);
        source.ifPresent(found -> add(found, false));
        return source.isPresent() ? List.of() : children(path);
    }

    private List<Path> children(Path directory) throws IOException {
        List<Path> children = DirectoryTree.entries(directory);
        List<String> names = children.stream()
                .map(child -> String.valueOf(child.getFileName()))
                .toList();
        if (directory.toRealPath().endsWith("history") && names.stream().anyMatch(SEGMENT.asMatchPredicate())) {
            throw new UsageException(directory + " holds the segments of one history; specify its run directory");
        }
        if (Collections.disjoint(names, SERIES_FILES) || !hasRuns(directory)) {
            return children;
        }
        children.stream().filter(child -> !Files.isDirectory(child)).forEach(passedOver::add);
        return children.stream().filter(Files::isDirectory).toList();
    }

    private static boolean hasRuns(Path directory) {
        return Files.isDirectory(directory.resolve("runs")) || RecordedRun.at(directory.resolve("latest"));
    }

    private static Entry unlisted(Path path) {
        return new FoundHistories.Unopened(path, path + " cannot be read; correct its permissions, or remove it");
    }
}
