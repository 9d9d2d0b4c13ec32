package io.schism.checkers.history;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reads a history without holding it in memory, as often as needed. Yields the same operations as
 * {@link HistoryReader}, but only if that needs no knowledge of the whole file: the file must be JSON lines, plain or
 * gzipped, that hold one well-formed run in recorded order, with numbered processes and integer timestamps.
 * Thread-safe.
 */
public final class HistoryStream implements HistoryArchive {
    /** Opens the history from its start. */
    @FunctionalInterface
    public interface Source {
        InputStream open() throws IOException;
    }

    /** Thrown if the history must be read with {@link HistoryReader}, which also reports any errors in it. */
    public static final class NotStreamableException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public NotStreamableException(String reason) {
            super(reason, null, false, false);
        }
    }

    /** The start of a block: its offset in bytes, and the number of operations before it. */
    private record Position(long offset, long count) {
        static final Position START = new Position(0, 0);
    }

    private final Source source;
    private final String name;
    private final HistoryOptions options;

    /** The blocks that have been read, by the index of their first operation. */
    private final NavigableMap<Long, Position> positions = new ConcurrentSkipListMap<>();

    /** Whether some completion takes its key from its invocation, so that reading cannot start between the two. */
    private volatile boolean inheritsKeys;

    private volatile Optional<String> dropped = Optional.empty();

    /**
     * Creates a stream. Reads nothing yet.
     *
     * @param name the name of the file; its extension helps to detect the format
     */
    public HistoryStream(Source source, String name, HistoryOptions options) {
        this.source = source;
        this.name = name;
        this.options = options;
    }

    /**
     * Passes the operations to the consumer, a few thousand at a time, until it returns false. They meet the
     * requirements of {@link io.schism.checkers.IncrementalCheck#accept}. The consumer must not keep the list.
     *
     * @throws NotStreamableException as soon as the history turns out not to be streamable
     */
    public void forEachBatch(Predicate<List<Operation>> consumer) {
        if (options.order() == HistoryOptions.Order.TIME) {
            throw new NotStreamableException("the operations must be sorted");
        }
        Validator validator = new Validator();
        try (InputStream in = open(Position.START);
                JsonBlocks blocks = new JsonBlocks(in, JsonBlocks.BLOCK, options, 0)) {
            Position position = Position.START;
            for (List<Operation> batch = blocks.next(); batch != null; batch = blocks.next()) {
                rename(batch);
                validator.validate(batch);
                if (!batch.isEmpty()) {
                    positions.put(batch.get(0).index(), position);
                }
                position = new Position(blocks.offset(), position.count + batch.size());
                if (!consumer.test(batch)) {
                    return;
                }
            }
            dropped = blocks.dropped();
        } catch (IOException | MalformedHistoryException e) {
            throw new NotStreamableException(String.valueOf(e.getMessage()));
        }
    }

    /** Describes the partially written last line, if it was dropped. Valid once the history has been read to its end. */
    public Optional<String> dropped() {
        return dropped;
    }

    /** {@inheritDoc} The range must have been passed by {@link #forEachBatch}. */
    @Override
    public void read(long from, long to, Consumer<Operation> consumer) {
        Predicate<List<Operation>> inRange = batch -> {
            for (Operation operation : batch) {
                if (operation.index() >= from && operation.index() < to) {
                    consumer.accept(operation);
                }
            }
            return batch.isEmpty() || batch.get(batch.size() - 1).index() < to - 1;
        };
        Map.Entry<Long, Position> start = positions.floorEntry(from);
        if (start == null || inheritsKeys) {
            forEachBatch(inRange);
            return;
        }
        try (InputStream in = open(start.getValue());
                JsonBlocks blocks = new JsonBlocks(in, JsonBlocks.BLOCK, options, start.getValue().count)) {
            List<Operation> batch = blocks.next();
            while (batch != null && inRange.test(rename(batch))) {
                batch = blocks.next();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private InputStream open(Position position) throws IOException {
        InputStream raw = source.open();
        try {
            InputStream in = HistoryReader.decompressIfGzipped(new BufferedInputStream(raw), name, Long.MAX_VALUE);
            if (Format.of(name, in) != Format.JSON) {
                throw new MalformedHistoryException("the format is not JSON lines");
            }
            in.skipNBytes(position.offset);
            return in;
        } catch (IOException | MalformedHistoryException e) {
            raw.close();
            throw e;
        }
    }

    private List<Operation> rename(List<Operation> batch) {
        if (!options.renames().isEmpty()) {
            batch.replaceAll(operation -> HistoryReader.renamed(operation, options.renames()));
        }
        return batch;
    }

    /** Verifies that {@link HistoryReader} would neither split, reorder, complete nor reject the operations. */
    private final class Validator {
        private final PendingInvocations pending = new PendingInvocations();
        private final boolean byLines = options.order() == HistoryOptions.Order.LINES;
        private long index = -1;
        private long time = -1;

        void validate(List<Operation> batch) {
            for (int i = 0; i < batch.size(); i++) {
                Operation operation = batch.get(i);
                if (operation.index() <= index) {
                    throw new NotStreamableException("the indexes do not increase");
                }
                index = operation.index();
                if (!byLines && operation.time() >= 0 && TimeOrder.needsTime(operation)) {
                    if (operation.time() < time) {
                        throw new NotStreamableException("the lines are not in time order");
                    }
                    time = operation.time();
                }
                Operation invocation = operation.ofClient() ? pending.pair(operation) : operation;
                boolean inherits = operation.key() == null && invocation.key() != null;
                if (inherits) {
                    inheritsKeys = true;
                    batch.set(i, operation.withKeyAndValue(invocation.key(), operation.value()));
                }
                if (!invocation.f().equals(operation.f())
                        || (operation.key() != null && !operation.key().equals(invocation.key()))) {
                    throw new NotStreamableException("a completion does not match its invocation");
                }
            }
        }
    }
}
