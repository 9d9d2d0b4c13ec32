package io.schism.cli.internal.check;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.UsageException;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.HistoryOptions;
import io.schism.checkers.history.HistoryReader;
import io.schism.checkers.history.HistoryStream;
import io.schism.checkers.history.RecordedHistory;
import io.schism.core.spi.verdict.Baseline;
import io.schism.results.spi.report.Report;
import io.schism.results.spi.result.Observed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A source of histories and their metadata: a {@link RecordedRun}, a {@link SystemReport}, or a plain file. */
interface CheckSource {
    /** The path that denotes standard input. */
    Path INPUT = Path.of("-");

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
