package io.schism.results.spi.store;

import io.schism.base.spi.file.DirectoryTree;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.RecordedLines;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Enumeration;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The files of a run's history. A short history is {@code history.jsonl}. A long one is a series of segments in
 * {@code history/}, named after the indexes that they hold: {@code FIRST-LAST.jsonl.gz} when complete, and
 * {@code FIRST.jsonl} while being written. A long history has no {@code history.jsonl}, so that no tool mistakes a
 * part of it for the whole.
 *
 * <p>Every change is an atomic rename or a deletion, so the files are readable whenever the writer is killed.
 * Thread-safe; a writer and concurrent readers must share one instance.
 */
public final class HistoryFiles implements HistoryArchive {
    private static final Pattern NAME = Pattern.compile("(\\d{1,18})(?:-(\\d{1,18}))?\\.jsonl(\\.gz)?");
    private static final int BUFFER = 1 << 16;

    private final Path plain;
    private final Path directory;

    /**
     * A file that holds consecutive operations, one per line.
     *
     * @param from the first index
     * @param to the index after the last, or {@link Long#MAX_VALUE} for the newest segment
     */
    public record Segment(long from, long to, Path file) {
        /** Returns whether the file is gzipped. */
        public boolean compressed() {
            return file.toString().endsWith(".gz");
        }
    }

    /** Returns the history whose short form is the given file. */
    HistoryFiles(Path plain) {
        this.plain = plain;
        this.directory = plain.resolveSibling("history");
    }

    /** Returns whether any part of the history exists. */
    public boolean exists() {
        return !segments().isEmpty();
    }

    /** Returns whether the history is split into segments. */
    public boolean segmented() {
        return !Files.exists(plain) && exists();
    }

    /** Returns the file that was written last, which does not exist if there is no history. */
    public Path newestFile() {
        List<Segment> segments = segments();
        return segments.isEmpty() ? plain : segments.getLast().file();
    }

    /** Returns the segments in order. A short history is one segment. */
    public synchronized List<Segment> segments() {
        if (Files.exists(plain)) {
            return List.of(new Segment(0, Long.MAX_VALUE, plain));
        }
        Map<Long, Segment> segments = new TreeMap<>();
        try {
            // If the writer was killed right after compressing a segment, both forms exist.
            DirectoryTree.entries(directory).forEach(file -> {
                Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
                if (name.matches()) {
                    long from = Long.parseLong(name.group(1));
                    long to = name.group(2) == null ? Long.MAX_VALUE : Long.parseLong(name.group(2)) + 1;
                    segments.put(from, new Segment(from, to, file));
                }
            });
        } catch (IOException e) {
            throw new RunStoreException("cannot list", directory, e);
        }
        return List.copyOf(segments.values());
    }

    /** Describes the operations that are missing before the newest segment; empty if none are. */
    public Optional<String> describeMissing() {
        long missing = 0;
        long next = 0;
        for (Segment segment : segments()) {
            missing += Math.max(0, segment.from() - next);
            next = segment.to();
        }
        return missing == 0
                ? Optional.empty()
                : Optional.of(
                        Formats.count(missing, "line") + " of the history were deleted, for example by --disk-budget");
    }

    @Override
    public void read(long from, long to, Consumer<Operation> consumer) {
        try {
            long next = from;
            while (next < to) {
                Segment segment;
                InputStream opened;
                synchronized (this) {
                    long first = next;
                    Optional<Segment> found = segments().stream()
                            .filter(candidate -> candidate.to() > first)
                            .findFirst();
                    if (found.isEmpty() || found.get().from() >= to) {
                        return;
                    }
                    segment = found.get();
                    opened = open(segment);
                }
                try (InputStream in = opened) {
                    skipLines(in, next - segment.from());
                    RecordedLines.read(in, segment.file().toString(), operation -> {
                        if (operation.index() < to) {
                            consumer.accept(operation);
                        }
                        return operation.index() + 1 < to;
                    });
                }
                next = segment.to();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Opens all segments as one uncompressed stream. The history must no longer be written. */
    @SuppressWarnings("JdkObsolete") // SequenceInputStream takes nothing else
    public InputStream open() {
        Iterator<Segment> remaining = segments().iterator();
        return new SequenceInputStream(new Enumeration<>() {
            @Override
            public boolean hasMoreElements() {
                return remaining.hasNext();
            }

            @Override
            public InputStream nextElement() {
                Segment segment = remaining.next();
                try {
                    return open(segment);
                } catch (IOException e) {
                    throw new RunStoreException("cannot read", segment.file(), e);
                }
            }
        });
    }

    private static InputStream open(Segment segment) throws IOException {
        InputStream in = Files.newInputStream(segment.file());
        try {
            return new BufferedInputStream(segment.compressed() ? new GZIPInputStream(in, BUFFER) : in, BUFFER);
        } catch (IOException e) {
            in.close();
            throw e;
        }
    }

    private static void skipLines(InputStream in, long lines) throws IOException {
        byte[] buffer = new byte[BUFFER];
        long left = lines;
        while (left > 0) {
            in.mark(BUFFER);
            int length = in.read(buffer);
            if (length < 0) {
                return;
            }
            for (int i = 0; i < length; i++) {
                if (buffer[i] == '\n' && --left == 0) {
                    in.reset();
                    in.skipNBytes(i + 1L);
                    return;
                }
            }
        }
    }

    /**
     * Completes the newest segment, which must be closed, and creates the next one.
     *
     * @param from the first index of the newest segment
     * @param to the first index of the next segment
     */
    public synchronized OutputStream roll(long from, long to) throws IOException {
        Files.createDirectories(directory);
        Files.move(
                from == 0 ? plain : directory.resolve(number(from) + ".jsonl"),
                directory.resolve(number(from) + "-" + number(to - 1) + ".jsonl"),
                StandardCopyOption.ATOMIC_MOVE);
        return Files.newOutputStream(directory.resolve(number(to) + ".jsonl"));
    }

    /** Replaces a complete segment with its gzipped form. Readers are not blocked meanwhile. */
    public void compress(Segment segment) throws IOException {
        Path target = directory.resolve(segment.file().getFileName() + ".gz");
        Path partial = directory.resolve(target.getFileName() + ".tmp");
        try {
            try (OutputStream out = new FastGzip(Files.newOutputStream(partial))) {
                Files.copy(segment.file(), out);
            }
            try (FileChannel channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
                channel.force(true); // the only other copy is about to be deleted
            }
            synchronized (this) {
                Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
                Files.delete(segment.file());
            }
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    /** Deletes a complete segment. */
    public synchronized void delete(Segment segment) throws IOException {
        Files.delete(segment.file());
    }

    private static String number(long index) {
        return String.format(Locale.ROOT, "%012d", index);
    }

    /** Compresses at a low level, because the cluster needs the CPU. */
    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream out) throws IOException {
            super(out, BUFFER);
            def.setLevel(3);
        }
    }
}
