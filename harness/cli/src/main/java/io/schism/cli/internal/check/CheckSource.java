package io.schism.cli.internal.check;

import io.schism.base.InputException;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.UsageException;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.HistoryOptions;
import io.schism.checkers.history.HistoryReader;
import io.schism.checkers.history.HistoryStream;
import io.schism.checkers.history.RecordedHistory;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.results.spi.report.Report;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A source of histories and their metadata: a {@link RecordedRun}, a {@link SystemReport}, or a plain file. */
interface CheckSource {
    /** The path that denotes standard input. */
    Path INPUT = Path.of("-");

    /** History file names in a Jepsen store directory, in order of preference. */
    List<String> JEPSEN_HISTORY_FILES =
            List.of("history.edn", "history.edn.gz", "history.json", "history.txt", "history.txt.gz");

    /** The names of files that are always histories. */
    Pattern HISTORY_FILE = Pattern.compile("\\.(jsonl|edn)(\\.gz)?$");

    /**
     * Returns the source at this path.
     *
     * @throws UsageException if the path is a directory without a history; the message suggests a subdirectory with one
     */
    static CheckSource of(Plugins plugins, Path path, HistoryOptions options) {
        if (path.equals(INPUT)) {
            return new PlainFile(path, path, options);
        }
        if (RaftTraceFile.at(path)) {
            return new RaftTraceFile(path);
        }
        Path directory = RunStore.directoryOf(path);
        if (RecordedRun.at(directory)) {
            return RecordedRun.of(plugins, directory, options);
        }
        // Searching the class path for report formats takes longer than checking a short history.
        boolean history = HISTORY_FILE.matcher(path.toString()).find() && !Files.isDirectory(path);
        Optional<CheckSource> report = history ? Optional.empty() : SystemReport.at(plugins, path);
        if (report.isPresent()) {
            return report.get();
        }
        if (!Files.isDirectory(path)) {
            return new PlainFile(path, path, options);
        }
        return JEPSEN_HISTORY_FILES.stream()
                .map(path::resolve)
                .filter(Files::isReadable)
                .findFirst()
                .map(file -> new PlainFile(path, file, options))
                .orElseThrow(() -> noHistoryError(path));
    }

    private static InputException noHistoryError(Path directory) {
        try (Stream<Path> below = Files.walk(directory, 4)) {
            return below.filter(file -> JEPSEN_HISTORY_FILES.contains(String.valueOf(file.getFileName()))
                            || file.endsWith("history.jsonl")
                            || (file.endsWith("history") && Files.exists(file.resolveSibling("run.json"))))
                    .map(file -> new UsageException(
                            directory + " contains several runs; specify one of them, such as " + file.getParent()))
                    .sorted((one, other) ->
                            String.valueOf(other.getMessage()).compareTo(String.valueOf(one.getMessage())))
                    .findFirst()
                    .orElseGet(() -> new UsageException(directory
                            + " contains no history.jsonl or history.edn; specify a run directory or a history file"));
        } catch (IOException | java.io.UncheckedIOException e) {
            return new UsageException(directory + " cannot be read: " + e.getMessage());
        }
    }

    /** Returns the path as given by the user. */
    Path path();

    /** Reads the history of each run in the source; there is at least one. */
    List<RecordedHistory> read() throws IOException;

    /** Returns the history as a stream, or empty if it can only be loaded. */
    default Optional<HistoryStream> stream() {
        return Optional.empty();
    }

    /** Returns why the history cannot be checked at all, if it cannot. The verdict is then unknown. */
    default Optional<String> uncheckableReason() {
        return Optional.empty();
    }

    /** Returns the result of a source that has no history to check. */
    default Optional<CheckResult> resultWithoutHistory() {
        return Optional.empty();
    }

    /** Returns whether {@link #page} needs the whole history in memory. */
    default boolean pageNeedsHistory() {
        return true;
    }

    /** Returns notes that were recorded alongside the history, such as uncaught exceptions in the nodes' logs. */
    default List<String> notes() {
        return List.of();
    }

    /** Returns the time limit of the run that recorded the history, or zero if it is unknown. */
    default Duration timeLimit() {
        return Duration.ZERO;
    }

    /**
     * Returns the checker to use without {@code --model} or {@code --workload}, or empty if the source names no
     * checker.
     *
     * @throws UsageException if the source's metadata is missing, or the checker does not accept the options
     */
    Optional<Checker> defaultChecker(CheckerOptions checkerOptions);

    /**
     * Returns the checker that the user selected, with any adjustments that this source needs.
     *
     * @param name the model or workload name that the user gave
     */
    default Checker adapt(String name, Checker checker) {
        return checker;
    }

    /**
     * Returns whether Schism recorded the history, along with the system, version and faults that a baseline needs.
     * Any other history may have content that the checkers do not model.
     */
    default boolean isOwnRun() {
        return false;
    }

    /** Returns a result of the checker, with what else the source has recorded, such as its problems and its scope. */
    default Observed observed(CheckResult checks) {
        return Observed.of(checks);
    }

    /**
     * Compares the violations with the known bugs and the baseline, if the source says what was tested.
     *
     * @param checker the checker that found them
     */
    default CheckOutput.Checked conclude(CheckOutput.Checked checked, Checker checker, Baseline baseline, Budget budget)
            throws IOException {
        return checked;
    }

    /**
     * Returns this source with each value split into a key and a value, as in {@code jepsen.independent}; empty if the
     * source cannot be read again.
     */
    default Optional<CheckSource> withIndependentKeys() {
        return Optional.empty();
    }

    /**
     * Renders the result as an HTML page.
     *
     * @param command the command line
     */
    default String page(CheckOutput.Checked checked, List<String> command) throws IOException {
        return Report.ofHistory(path().toString(), checked.history(), checked.result(), command);
    }

    /**
     * A history file from any tool.
     *
     * @param path the path as given by the user
     * @param file the history file, which is inside {@code path} if that is a directory; {@link #INPUT} for standard
     *     input
     */
    record PlainFile(Path path, Path file, HistoryOptions options) implements CheckSource {
        @Override
        public List<RecordedHistory> read() throws IOException {
            return file.equals(INPUT)
                    ? HistoryReader.readRuns(System.in, "standard input", options)
                    : HistoryReader.readRuns(file, options);
        }

        @Override
        public Optional<HistoryStream> stream() {
            return file.equals(INPUT) || !Files.isRegularFile(file)
                    ? Optional.empty()
                    : Optional.of(new HistoryStream(() -> Files.newInputStream(file), file.toString(), options));
        }

        @Override
        public Optional<Checker> defaultChecker(CheckerOptions checkerOptions) {
            return Optional.empty();
        }

        @Override
        public Optional<CheckSource> withIndependentKeys() {
            return file.equals(INPUT) || !Files.isRegularFile(file) || options.independentTuples()
                    ? Optional.empty()
                    : Optional.of(new PlainFile(path, file, options.withIndependentTuples(true)));
        }
    }
}
