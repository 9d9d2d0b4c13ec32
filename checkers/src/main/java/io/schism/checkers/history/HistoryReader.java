package io.schism.checkers.history;

import io.schism.base.InputException;
import io.schism.base.spi.text.TextFiles;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads history files, plain or gzipped: {@code .jsonl} (one operation per line), a JSON array of the same objects
 * (elle-cli), Jepsen's {@code .edn}, {@code history.txt} and logs, Porcupine's rows, and PolySI's text format. The
 * format is detected from the first bytes and the file name. Line order is used unless the timestamps clearly
 * contradict it (see {@link HistoryOptions.Order}). Stateless.
 *
 * <p>The fields are {@code index} (defaults to the operation's index in the file), {@code time} (defaults to -1),
 * {@code process} (a number, a name or {@code nemesis}; if absent, a completion must match one pending operation),
 * {@code type}, {@code f} (defaults to {@code txn} if the value is a list of {@code [f, key, value]}), {@code key},
 * {@code value}, {@code error}, {@code errorKind} and {@code node}. Other fields become
 * {@link Operation#extras}. Assumptions are listed in the {@linkplain RecordedHistory#notes notes}. Unparsable input
 * causes a {@link MalformedHistoryException} with file, line and column.
 *
 * @see HistoryStream
 */
public final class HistoryReader {
    /** The file size in bytes below which parallel reading is not worthwhile. */
    private static final long PARALLEL_THRESHOLD_BYTES = JsonBlocks.BLOCK;

    private HistoryReader() {}

    /**
     * Reads a file with the default options.
     *
     * @throws MalformedHistoryException if a line cannot be parsed or the operations cannot be paired
     */
    public static History read(Path file) throws IOException {
        return read(file, HistoryOptions.ofDefaults()).history();
    }

    /**
     * Reads a file that holds one run.
     *
     * @throws MalformedHistoryException if a line cannot be parsed, the operations cannot be paired, or the file holds
     *     several runs
     */
    public static RecordedHistory read(Path file, HistoryOptions options) throws IOException {
        return singleRun(file.toString(), readRuns(file, options));
    }

    /**
     * Reads a stream that holds one run. Consumes the stream but does not close it.
     *
     * @param name the name of the stream in messages; its extension helps to detect the format
     * @throws MalformedHistoryException as {@link #read(Path, HistoryOptions)} does
     */
    public static RecordedHistory read(InputStream in, String name, HistoryOptions options) throws IOException {
        return singleRun(name, readRuns(in, name, options));
    }

    private static RecordedHistory singleRun(String name, List<RecordedHistory> runs) {
        if (runs.size() > 1) {
            throw new MalformedHistoryException(name + " holds " + runs.size() + " runs; split it, or use readRuns");
        }
        return runs.get(0);
    }

    /**
     * Reads the runs in a file: at least one, and more if it is a log of several tests or a concatenation of histories.
     *
     * @throws MalformedHistoryException if a line cannot be parsed or the operations cannot be paired
     */
    public static List<RecordedHistory> readRuns(Path file, HistoryOptions options) throws IOException {
        String name = file.toString();
        Optional<List<Operation>> operations =
                Files.size(file) < PARALLEL_THRESHOLD_BYTES ? Optional.empty() : readInParallel(file, options);
        if (operations.isPresent()) {
            return recorded(name, Runs.split(operations.get(), false), null, options);
        }
        // Files.newInputStream seeks, which fails on a pipe such as <(zcat history.edn.gz).
        try (InputStream in = Files.isRegularFile(file) ? Files.newInputStream(file) : new FileInputStream(name)) {
            return readRuns(in, name, options);
        }
    }

    private static Optional<List<Operation>> readInParallel(Path file, HistoryOptions options) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            InputStream plain = open(in, file.toString());
            return Format.of(file.toString(), plain) == Format.JSON
                    ? JsonBlocks.read(plain, JsonBlocks.BLOCK, options)
                    : Optional.empty();
        } catch (InputException unreadable) {
            return Optional.empty(); // The sequential reader reports it.
        }
    }

    /**
     * Reads all runs in a stream. Consumes the stream but does not close it.
     *
     * @param name the name of the stream in messages; its extension helps to detect the format
     * @throws MalformedHistoryException if a line cannot be parsed or the operations cannot be paired
     */
    public static List<RecordedHistory> readRuns(InputStream in, String name, HistoryOptions options)
            throws IOException {
        try {
            InputStream plain = open(in, name);
            Processes processes = new Processes();
            OperationFields fields = new OperationFields(options.independentTuples(), processes);
            Format format = Format.of(name, plain);
            OperationSource source = source(format, name, plain, options, fields, processes);
            List<Operation> operations = new ArrayList<>();
            ValueSharing sharing = new ValueSharing();
            AbsentResults absent = new AbsentResults(format == Format.ROWS ? Map.of() : options.renames());
            boolean hasFields = format != Format.ROWS && format != Format.PLUME;
            for (Operation operation = source.next(); operation != null; operation = source.next()) {
                operations.add(sharing.deduplicate(operation));
                absent.accept(operation, !hasFields || fields.hasValue());
            }
            absent.resolve(operations);
            fields.timestamps().scale(operations);
            // RowSource has already applied the renames, because it needs an operation's name to interpret its row.
            HistoryOptions remainingOptions = format == Format.ROWS ? options.withRenames(Map.of()) : options;
            return recorded(name, Runs.split(operations, format == Format.TEXT), source, remainingOptions);
        } catch (InputException e) {
            throw new MalformedHistoryException(String.valueOf(e.getMessage()));
        }
    }

    private static OperationSource source(
            Format format,
            String name,
            InputStream plain,
            HistoryOptions options,
            OperationFields fields,
            Processes processes)
            throws IOException {
        return switch (format) {
            case JSON -> new JsonSource(name, plain, options, fields);
            case EDN -> new EdnSource(name, TextFiles.decode(plain, name, CodingErrorAction.REPORT), fields);
            case TEXT -> new TextSource(name, TextFiles.decode(plain, name, CodingErrorAction.REPLACE), fields);
            case ROWS -> new RowSource(name, plain, options, processes);
            case PLUME -> new PlumeSource(name, TextFiles.decode(plain, name, CodingErrorAction.REPORT), processes);
        };
    }

    private static List<RecordedHistory> recorded(
            String name, List<List<Operation>> runs, @Nullable OperationSource source, HistoryOptions options) {

        List<RecordedHistory> recorded = new ArrayList<>();
        for (List<Operation> run : runs) {
            Assumptions assumptions = new Assumptions();
            String runLabel = "run " + (recorded.size() + 1) + " of " + runs.size();
            if (runs.size() > 1) {
                assumptions.note("This is " + runLabel + " in the file");
            }
            if (source != null) {
                source.describe(assumptions);
                if (!(source instanceof RowSource)) {
                    AbsentResults.describe(run, assumptions);
                }
            }
            if (!options.renames().isEmpty()) {
                run.replaceAll(operation -> renamed(operation, options.renames()));
            }
            try {
                History history = History.of(Processes.normalize(run, options.order(), assumptions));
                recorded.add(
                        assumptions.toRecordedHistory(history, source == null ? Optional.empty() : source.dropped()));
            } catch (MalformedHistoryException e) {
                throw new MalformedHistoryException(
                        name + ": " + (runs.size() > 1 ? runLabel + ": " : "") + e.getMessage());
            }
        }
        return recorded;
    }

    static Operation renamed(Operation operation, Map<String, String> renames) {
        if (operation.process() == Operation.NEMESIS) {
            return operation;
        }
        Object value = operation.value();
        if (value instanceof List<?> steps && OperationFields.isTransaction(steps)) {
            value = steps.stream()
                    .map(step -> (List<?>) step)
                    .map(step -> renames.containsKey(String.valueOf(step.get(0)))
                            ? Arrays.asList(renames.get(String.valueOf(step.get(0))), step.get(1), step.get(2))
                            : step)
                    .toList();
        }
        return operation.withCall(renames.getOrDefault(operation.f(), operation.f()), value);
    }

    /** Returns the history in a stream as UTF-8, with support for marks. */
    static InputStream open(InputStream bytes, String name) throws IOException {
        return Preamble.skip(TextFiles.open(bytes, name));
    }

    /**
     * Deduplicates values that a completion repeats from its invocation, such as the writes of a transaction. Saves a
     * third of the memory of a long transactional history. Not thread-safe.
     */
    static final class ValueSharing {
        private final Map<Integer, @Nullable Object> invoked = new HashMap<>();

        Operation deduplicate(Operation operation) {
            Object value = operation.value();
            if (operation.type() == Operation.Type.INVOKE) {
                invoked.put(operation.process(), value);
            }
            if (operation.type() == Operation.Type.INVOKE || !operation.ofClient() || value == null) {
                return operation;
            }
            return deduplicate(operation, value, invoked.get(operation.process()));
        }

        @SuppressWarnings("ReferenceEquality") // values are to share an instance
        private static Operation deduplicate(Operation completion, Object value, @Nullable Object invoked) {
            if (value == invoked) {
                return completion;
            }
            if (value.equals(invoked)) {
                return completion.withKeyAndValue(completion.key(), invoked);
            }
            if (value instanceof FixedList own && invoked instanceof FixedList other) {
                own.share(other);
            }
            return completion;
        }
    }

    /** An iterator over the operations of one file. Not thread-safe. */
    interface OperationSource {
        /**
         * Returns the next operation, or null at the end.
         *
         * @throws MalformedHistoryException if it cannot be parsed; the message names the file, line and column
         */
        @Nullable Operation next() throws IOException;

        /**
         * Describes the partially written last line that was dropped, if any. Valid once {@link #next} has returned
         * null.
         */
        default Optional<String> dropped() {
            return Optional.empty();
        }

        /**
         * Adds to {@code assumptions} what the file format implies, such as an initial value, and what this source
         * assumed while reading. Call after {@link #next} returns null.
         */
        default void describe(Assumptions assumptions) {}
    }
}
