package io.schism.harness.commands.check;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.HistoryOptions;
import io.schism.checkers.history.HistoryReader;
import io.schism.checkers.history.RecordedHistory;
import io.schism.harness.commands.console.UsageException;
import io.schism.results.report.EvidencePage;
import io.schism.results.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Where a history comes from, and what is known of it besides: a {@link RecordedRun}, an {@link EtcdReportFiles}, or a file of which nothing else is known. */
interface CheckSource {
    /** Stands for standard input. */
    Path INPUT = Path.of("-");

    /** The histories in a folder of Jepsen's, the best first. */
    List<String> OF_JEPSEN = List.of("history.edn", "history.edn.gz", "history.json", "history.txt", "history.txt.gz");

    /**
     * What is at this path.
     *
     * @throws UsageException when that is a folder without a history; the message names one that has
     */
    static CheckSource of(Path path, HistoryOptions options) {
        if (path.equals(INPUT)) {
            return new PlainFile(path, path, options);
        }
        Path directory = RunStore.directoryOf(path);
        if (RecordedRun.at(directory)) {
            return RecordedRun.of(directory, options);
        }
        Optional<CheckSource> report = EtcdReportFiles.at(path);
        if (report.isPresent()) {
            return report.get();
        }
        if (!Files.isDirectory(path)) {
            return new PlainFile(path, path, options);
        }
        return OF_JEPSEN.stream()
                .map(path::resolve)
                .filter(Files::isReadable)
                .findFirst()
                .map(file -> new PlainFile(path, file, options))
                .orElseThrow(() -> nothingIn(path));
    }

    private static UsageException nothingIn(Path folder) {
        try (Stream<Path> below = Files.walk(folder, 4)) {
            return below.filter(file ->
                            OF_JEPSEN.contains(String.valueOf(file.getFileName())) || file.endsWith("history.jsonl"))
                    .map(file -> new UsageException(
                            folder + " holds several runs; give one of them, such as " + file.getParent()))
                    .sorted((one, other) ->
                            String.valueOf(other.getMessage()).compareTo(String.valueOf(one.getMessage())))
                    .findFirst()
                    .orElseGet(() -> new UsageException(
                            folder + " holds no history.jsonl or history.edn; give a run directory or a history file"));
        } catch (IOException | java.io.UncheckedIOException e) {
            return new UsageException(folder + " cannot be read: " + e.getMessage());
        }
    }

    /** As it was given. */
    Path path();

    /** Reads the history of each run in the source; there is at least one. */
    List<RecordedHistory> read() throws IOException;

    /**
     * What judges it when neither {@code --model} nor {@code --workload} is given; empty when that is not known.
     *
     * @throws UsageException when it should be known and is not, or does not take the options
     */
    Optional<Checker> ownChecker(CheckerOptions given);

    /**
     * What judges it when the user has chosen a checker.
     *
     * @param name as it was chosen
     */
    default Checker chosen(String name, Checker checker) {
        return checker;
    }

    /** The same with values taken apart into key and value; empty when it can only be read once. */
    default Optional<CheckSource> withKeysApart() {
        return Optional.empty();
    }

    /**
     * The verdict as a page of HTML.
     *
     * @param command the command that was typed, word by word
     */
    default String page(CheckOutput.Checked checked, List<String> command) {
        return EvidencePage.html(path().toString(), checked.history(), checked.result(), command);
    }

    /**
     * A history file, recorded by anybody.
     *
     * @param path as it was given
     * @param file that file, or the history in that folder; {@link #INPUT} for standard input
     */
    record PlainFile(Path path, Path file, HistoryOptions options) implements CheckSource {
        @Override
        public List<RecordedHistory> read() throws IOException {
            return file.equals(INPUT)
                    ? HistoryReader.readRuns(System.in, "standard input", options)
                    : HistoryReader.readRuns(file, options);
        }

        @Override
        public Optional<Checker> ownChecker(CheckerOptions given) {
            return Optional.empty();
        }

        @Override
        public Optional<CheckSource> withKeysApart() {
            return file.equals(INPUT) || !Files.isRegularFile(file) || options.independentTuples()
                    ? Optional.empty()
                    : Optional.of(new PlainFile(path, file, options.withIndependentTuples(true)));
        }
    }
}
