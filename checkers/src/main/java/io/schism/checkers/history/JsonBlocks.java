package io.schism.checkers.history;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.schism.checkers.history.HistoryReader.ValueSharing;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;

/**
 * Parses a large {@code .jsonl} file in parallel, in blocks of whole lines. Gives up on anything but well-formed
 * operations; {@link JsonSource} then rereads the file and reports the error and its location. Thread-safe.
 */
final class JsonBlocks {
    static final int BLOCK = 1 << 19;

    private static final int MAX_LINE_BYTES = 1 << 24;

    /** The placeholder for a missing index, which is assigned after all blocks have been read. */
    private static final long NO_INDEX = -1;

    private final InputStream in;
    private final int size;
    private final boolean independentTuples;
    private final ConcurrentSkipListMap<Integer, List<Operation>> read = new ConcurrentSkipListMap<>();
    private byte[] partialLine = new byte[0];
    private int blocks;
    private volatile boolean needsFallback;

    private JsonBlocks(InputStream in, int size, HistoryOptions options) {
        this.in = in;
        this.size = size;
        this.independentTuples = options.independentTuples();
    }

    /**
     * Returns all operations, or empty if the file must be read sequentially.
     *
     * @param size the approximate block size in bytes
     */
    static Optional<List<Operation>> read(InputStream in, int size, HistoryOptions options) {
        JsonBlocks blocks = new JsonBlocks(in, size, options);
        IntStream.range(0, Runtime.getRuntime().availableProcessors())
                .parallel()
                .forEach(worker -> blocks.work());
        return blocks.needsFallback ? Optional.empty() : Optional.of(blocks.concatenateBlocks());
    }

    private void work() {
        OperationJson.Values values = new OperationJson.Values();
        Block block = new Block();
        try {
            while (!needsFallback && next(block)) {
                read.put(block.number, operations(block, values));
            }
        } catch (IOException | MalformedHistoryException e) {
            needsFallback = true; // The sequential reader reports the error.
        }
    }

    /** A per-thread, reusable buffer whose first {@code length} bytes are whole lines. */
    private static final class Block {
        private int number;
        private byte[] bytes = new byte[0];
        private int length;

        void ensureCapacity(int count) {
            if (bytes.length < count) {
                bytes = Arrays.copyOf(bytes, count);
            }
        }
    }

    /** Fills the block with the next lines. Returns false at the end of the input. */
    private synchronized boolean next(Block block) throws IOException {
        int filled = partialLine.length;
        block.ensureCapacity(filled);
        System.arraycopy(partialLine, 0, block.bytes, 0, filled);
        block.length = 0;
        while (block.length == 0) {
            if (filled > MAX_LINE_BYTES) {
                // Do not buffer a whole file that consists of one line.
                throw new MalformedHistoryException("line is too long for parallel parsing");
            }
            int bytesToRead = Math.max(size, filled);
            block.ensureCapacity(filled + bytesToRead);
            int count = in.readNBytes(block.bytes, filled, bytesToRead);
            if (filled + count == 0) {
                return false;
            }
            block.length = count < bytesToRead ? filled + count : endOfLastLine(block.bytes, filled, filled + count);
            filled += count;
        }
        partialLine = Arrays.copyOfRange(block.bytes, block.length, filled);
        block.number = blocks++;
        return true;
    }

    /** Returns the offset after the last newline in the given range, or 0 if there is none. */
    private static int endOfLastLine(byte[] bytes, int from, int to) {
        int end = to;
        while (end > from && bytes[end - 1] != '\n') {
            end--;
        }
        return end == from ? 0 : end;
    }

    private List<Operation> operations(Block block, OperationJson.Values values) throws IOException {
        List<Operation> operations = new ArrayList<>();
        int start = 0;
        while (start < block.length && Character.isWhitespace(block.bytes[start])) {
            start++;
        }
        if (start + 1 < block.length && (block.bytes[start] != '{' || block.bytes[start + 1] == 0)) {
            // Jackson detects the encoding from a block's first bytes, so it could accept a byte order mark or UTF-16
            // here, which is valid only at the start of a file.
            throw new MalformedHistoryException("expected an operation object");
        }
        OperationFields fields = new OperationFields(independentTuples, new Processes());
        ValueSharing sharing = new ValueSharing();
        try (JsonParser parser = JsonSource.JSON.createParser(block.bytes, start, block.length - start)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token != JsonToken.START_OBJECT) {
                    throw new MalformedHistoryException("expected an operation object");
                }
                Operation operation = fields.read(parser, values, NO_INDEX);
                if (Processes.isPlaceholder(operation.process())) {
                    throw new MalformedHistoryException("named processes must be numbered sequentially");
                }
                operations.add(sharing.deduplicate(operation));
            }
        }
        if (fields.timestamps().hasFractions()) {
            throw new MalformedHistoryException("fractional timestamps must be scaled across all blocks");
        }
        return operations;
    }

    private List<Operation> concatenateBlocks() {
        List<Operation> all =
                new ArrayList<>(read.values().stream().mapToInt(List::size).sum());
        for (List<Operation> block : read.values()) {
            for (Operation operation : block) {
                all.add(operation.index() == NO_INDEX ? operation.withIndex(all.size()) : operation);
            }
        }
        return all;
    }
}
