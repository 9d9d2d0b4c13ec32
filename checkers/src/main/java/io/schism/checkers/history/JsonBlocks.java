package io.schism.checkers.history;

import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.history.HistoryReader.ValueSharing;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.core.JsonParser;
import shaded.schism.tools.jackson.core.ObjectReadContext;

/**
 * Parses a {@code .jsonl} stream in parallel, in blocks of whole lines, a few blocks ahead of the caller. Plain lines
 * go to {@link PlainLineScanner} and the others to Jackson. Gives up on anything but well-formed operations with a
 * process and an integer timestamp; {@link JsonSource} then rereads the file and reports any error with its location.
 * Not thread-safe.
 */
final class JsonBlocks implements AutoCloseable {
    static final int BLOCK = 1 << 18;

    private static final int MAX_LINE_BYTES = 1 << 24;

    /** The maximum number of parser threads. The caller cannot keep up with more. */
    private static final int MAX_THREADS = 4;

    /** By how many the other lines of a block must outnumber the plain ones for Jackson to parse all the rest. */
    private static final int MAX_SURPLUS_OF_OTHER_LINES = 16;

    /** The placeholder for a missing index, which is assigned when the earlier blocks have been read. */
    private static final long NO_INDEX = -1;

    private final InputStream in;
    private final int size;
    private final HistoryOptions options;
    private final Processes processes;
    private final int threads = Math.min(MAX_THREADS, Runtime.getRuntime().availableProcessors());
    private final Deque<FutureTask<Block>> ahead = new ArrayDeque<>();
    private final Deque<Block> spare = new ArrayDeque<>();
    private @Nullable ExecutorService parsers;
    private byte[] partialLine = new byte[0];
    private boolean exhausted;
    private long offset;
    private long count;
    private long lines;
    private @Nullable String dropped;

    /**
     * Creates a parser. Closing it leaves the stream open.
     *
     * @param size the approximate block size in bytes
     * @param processes supplies the placeholders of named processes
     * @param count the number of operations that precede the stream
     */
    JsonBlocks(InputStream in, int size, HistoryOptions options, Processes processes, long count) {
        this.in = in;
        this.size = size;
        this.options = options;
        this.processes = processes;
        this.count = count;
    }

    /**
     * Returns all operations, with placeholders for named processes, or empty if the file must be read sequentially.
     */
    static Optional<List<Operation>> read(InputStream in, int size, HistoryOptions options) {
        List<Operation> all = new ArrayList<>();
        ValueSharing sharing = new ValueSharing();
        try (JsonBlocks blocks = new JsonBlocks(in, size, options.withTolerateTornEnd(false), new Processes(), 0)) {
            for (List<Operation> block = blocks.next(); block != null; block = blocks.next()) {
                block.forEach(operation -> all.add(sharing.deduplicate(operation)));
            }
            return Optional.of(all);
        } catch (IOException | MalformedHistoryException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns the operations of the next block, or null at the end. The list is valid until the next call.
     *
     * @throws MalformedHistoryException or {@link IOException} if the file must be read sequentially
     */
    @Nullable List<Operation> next() throws IOException {
        while (!exhausted && ahead.size() <= 2 * threads) {
            Block block = spare.isEmpty() ? new Block(options, processes) : spare.pop();
            fill(block);
            FutureTask<Block> task = new FutureTask<>(block);
            ahead.add(task);
            if (!exhausted && threads > 1) {
                parsers().execute(task);
            }
        }
        if (ahead.isEmpty()) {
            return null;
        }
        Block block = await(ahead.remove());
        spare.push(block);
        List<Operation> operations = block.operations;
        for (int i = 0; block.lacksIndexes && i < operations.size(); i++) {
            if (operations.get(i).index() == NO_INDEX) {
                operations.set(i, operations.get(i).withIndex(count + i));
            }
        }
        count += operations.size();
        offset += block.length;
        lines += block.newlines;
        if (block.tornBytes > 0) {
            dropped = JsonSource.describeTorn(block.tornBytes, lines + 1);
        }
        return operations;
    }

    /** Returns the number of bytes in the blocks returned so far. */
    long offset() {
        return offset;
    }

    /** Describes the partially written last line, if it was dropped. */
    Optional<String> dropped() {
        return Optional.ofNullable(dropped);
    }

    @Override
    public void close() {
        if (parsers != null) {
            parsers.shutdownNow();
        }
    }

    private ExecutorService parsers() {
        if (parsers == null) {
            parsers = Executors.newFixedThreadPool(threads - 1, DaemonThread.named("history-parser"));
        }
        return parsers;
    }

    /** Waits for a block, and meanwhile parses those that no other thread has started. */
    private Block await(FutureTask<Block> task) throws IOException {
        task.run();
        for (FutureTask<Block> later : ahead) {
            if (!task.isDone()) {
                later.run();
            }
        }
        try {
            return task.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("reading the history was interrupted");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw new IOException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        }
    }

    /** Fills the block with the next lines. */
    private void fill(Block block) throws IOException {
        int filled = partialLine.length;
        block.ensureCapacity(filled);
        System.arraycopy(partialLine, 0, block.bytes, 0, filled);
        block.length = 0;
        while (block.length == 0 && !exhausted) {
            if (filled > MAX_LINE_BYTES) {
                // Do not buffer a whole file that consists of one line.
                throw new MalformedHistoryException("a line is longer than 16 MB");
            }
            int bytesToRead = Math.max(size - filled, filled);
            block.ensureCapacity(filled + bytesToRead);
            int read = in.readNBytes(block.bytes, filled, bytesToRead);
            exhausted = read < bytesToRead;
            block.length = exhausted ? filled + read : endOfLastLine(block.bytes, filled, filled + read);
            filled += read;
        }
        partialLine = Arrays.copyOfRange(block.bytes, block.length, filled);
        block.bytes[block.length] = 0;
    }

    /** Returns the offset after the last newline in the given range, or 0 if there is none. */
    private static int endOfLastLine(byte[] bytes, int from, int to) {
        int end = to;
        while (end > from && bytes[end - 1] != '\n') {
            end--;
        }
        return end == from ? 0 : end;
    }

    /** A reusable buffer of {@code length} bytes of whole lines and a zero byte, with the means to parse them. */
    private static final class Block implements Callable<Block> {
        private final HistoryOptions options;
        private final Processes processes;
        private final Interner interner = Interner.ofBlock();
        private final PlainLineScanner scanner = new PlainLineScanner(interner);
        private final List<Operation> operations = new ArrayList<>();
        private byte[] bytes = new byte[0];
        private int length;
        private int newlines;
        private int tornBytes;
        private boolean lacksIndexes;

        Block(HistoryOptions options, Processes processes) {
            this.options = options;
            this.processes = processes;
        }

        void ensureCapacity(int count) {
            if (bytes.length <= count + PlainLineScanner.PADDING) {
                bytes = Arrays.copyOf(bytes, count + 1 + PlainLineScanner.PADDING);
            }
        }

        @Override
        public Block call() {
            operations.clear();
            newlines = 0;
            lacksIndexes = false;
            int surplus = 0;
            for (int at = skipWhitespace(0); at < length; at = skipWhitespace(at)) {
                if (bytes[at] != '{') {
                    throw new MalformedHistoryException("a line is not a JSON object");
                }
                Operation plain = options.independentTuples() ? null : scanner.scan(bytes, at, NO_INDEX);
                // The scanner does not know whether a renamed operation needs a value.
                if (plain == null || (plain.value() == null && isRenamed(plain) && isResult(plain))) {
                    at = parseWithJackson(at, ++surplus > MAX_SURPLUS_OF_OTHER_LINES);
                } else {
                    add(plain);
                    at = scanner.end();
                    surplus--;
                }
            }
            return this;
        }

        private boolean isRenamed(Operation operation) {
            return options.renames().containsKey(operation.f());
        }

        private boolean isResult(Operation operation) {
            return AbsentResults.isResult(
                    operation.type(), options.renames().getOrDefault(operation.f(), operation.f()));
        }

        private void add(Operation operation) {
            lacksIndexes |= operation.index() == NO_INDEX;
            operations.add(operation);
        }

        private int skipWhitespace(int from) {
            int at = from;
            while (bytes[at] == '\n' || bytes[at] == ' ' || bytes[at] == '\r' || bytes[at] == '\t') {
                newlines += bytes[at++] == '\n' ? 1 : 0;
            }
            return at;
        }

        /** Parses the object at the offset and, if {@code rest}, those after it. Returns the offset after the last. */
        private int parseWithJackson(int from, boolean rest) {
            OperationFields fields = new OperationFields(options.independentTuples(), processes);
            OperationJson.Values values = new OperationJson.Values(interner, options.keepsDoubles());
            int end = from;
            try (JsonParser parser =
                    JsonSource.JSON.createParser(ObjectReadContext.empty(), bytes, from, length - from)) {
                do {
                    parser.nextToken();
                    Operation operation = fields.read(parser, values, NO_INDEX);
                    if (operation.process() == Processes.MISSING
                            || fields.timestamps().hasFractions()) {
                        throw new MalformedHistoryException("an operation has no process or a fractional timestamp");
                    }
                    if (!fields.hasValue() && isResult(operation)) {
                        throw new MalformedHistoryException("a read has no value, whose meaning depends on the file");
                    }
                    add(operation);
                    int after = from + (int) parser.currentLocation().getByteOffset();
                    for (; end < after; end++) {
                        newlines += bytes[end] == '\n' ? 1 : 0;
                    }
                    end = skipWhitespace(end);
                } while (rest && bytes[end] == '{');
                return end;
            } catch (JacksonException e) {
                int lastLine = endOfLastLine(bytes, 0, length);
                if (!options.tolerateTornEnd() || end < lastLine) {
                    throw e;
                }
                tornBytes = length - lastLine;
                return length;
            }
        }
    }
}
