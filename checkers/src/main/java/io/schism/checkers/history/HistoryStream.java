package io.schism.checkers.history;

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
import org.jspecify.annotations.Nullable;

/**
 * Reads a history without holding it in memory, as often as needed. Yields the same operations as
 * {@link HistoryReader}. The file must be JSON lines, plain or gzipped, that hold one well-formed run in recorded
 * order, with a process on each line and integer timestamps. Named processes and out-of-order timestamps each cost one
 * more pass over the file, because their interpretation depends on all of it. Thread-safe.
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
    private final Processes processes = new Processes();

    /** The blocks that have been read, by the index of their first operation. */
    private final NavigableMap<Long, Position> positions = new ConcurrentSkipListMap<>();

    /** Whether some completion takes its key from its invocation, so that reading cannot start between the two. */
    private volatile boolean inheritsKeys;

    private volatile Optional<String> dropped = Optional.empty();
    private Processes.@Nullable Numbering numbering;
    private boolean lineOrderVerified;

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
                JsonBlocks blocks = new JsonBlocks(in, JsonBlocks.BLOCK, options, processes, 0)) {
            Position position = Position.START;
            for (List<Operation> batch = blocks.next(); batch != null; batch = blocks.next()) {
                normalize(batch);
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

    /**
     * Describes the partially written last line, if it was dropped. Valid once the history has been read to its end.
     */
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
            return batch.isEmpty() || batch.getLast().index() < to - 1;
        };
        Map.Entry<Long, Position> start = positions.floorEntry(from);
        if (start == null || inheritsKeys) {
            forEachBatch(inRange);
            return;
        }
        try (InputStream in = open(start.getValue());
                JsonBlocks blocks = new JsonBlocks(in, JsonBlocks.BLOCK, options, processes, start.getValue().count)) {
            List<Operation> batch = blocks.next();
            while (batch != null && inRange.test(normalize(batch))) {
                batch = blocks.next();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private InputStream open(Position position) throws IOException {
        InputStream raw = source.open();
        try {
            InputStream in = HistoryReader.open(raw, name);
            if (Format.of(name, in) != Format.JSON) {
                throw new MalformedHistoryException("the format is not JSON lines");
            }
            in.skipNBytes(position.offset);
            return in;
        } catch (IOException | RuntimeException e) {
            raw.close();
            throw e;
        }
    }

    private List<Operation> normalize(List<Operation> batch) {
        if (!options.renames().isEmpty()) {
            batch.replaceAll(operation -> HistoryReader.renamed(operation, options.renames()));
        }
        for (int i = 0; i < batch.size(); i++) {
            Operation operation = batch.get(i);
            if (Processes.isPlaceholder(operation.process())) {
                batch.set(i, operation.withProcess(numbering().numberOf(operation.process())));
            }
        }
        return batch;
    }

    private synchronized Processes.Numbering numbering() {
        if (numbering == null) {
            Processes.Numbering complete = new Processes.Numbering(true);
            scan(batch -> batch.forEach(complete::accept));
            numbering = complete;
        }
        return numbering;
    }

    /** Verifies that logging delay explains the out-of-order timestamps, so that the line order stands. */
    private synchronized void requireLineOrder() {
        if (!lineOrderVerified) {
            TimeOrder.Disorder disorder = new TimeOrder.Disorder();
            scan(batch -> normalize(batch).forEach(disorder::accept));
            if (disorder.contradictsLineOrder()) {
                throw new NotStreamableException("the lines are not in time order");
            }
            lineOrderVerified = true;
        }
    }

    /** Passes all operations to the consumer as they were parsed. */
    private void scan(Consumer<List<Operation>> consumer) {
        try (InputStream in = open(Position.START);
                JsonBlocks blocks = new JsonBlocks(in, JsonBlocks.BLOCK, options, processes, 0)) {
            for (List<Operation> batch = blocks.next(); batch != null; batch = blocks.next()) {
                consumer.accept(batch);
            }
        } catch (IOException e) {
            throw new NotStreamableException(String.valueOf(e.getMessage()));
        }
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
                        requireLineOrder();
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
