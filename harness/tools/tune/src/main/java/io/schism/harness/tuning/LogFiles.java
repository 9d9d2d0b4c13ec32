package io.schism.harness.tuning;

import io.schism.checkers.history.BoundedGzipStream;
import io.schism.checkers.history.MalformedHistoryException;
import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;

/** Finds log files and streams their lines. */
final class LogFiles {
    /** Longer lines are truncated, so that a data file next to the logs cannot fill the heap. */
    private static final int MAX_LINE_LENGTH = 1 << 16;

    private static final String WRITE_TIMES = io.schism.results.logs.LogTimes.SUFFIX;
    private static final String GZIP = "1f8b";
    private static final int MAGIC_BYTES = 4;

    /** Unsupported binary formats, by magic number. Read as text, such a file would look like a log without events. */
    private static final Map<String, String> UNSUPPORTED =
            Map.of("fd377a58", "xz", "28b52ffd", "zstd", "425a68", "bzip2", "504b0304", "zip", "4c504b53", "journal");

    private LogFiles() {}

    /**
     * Returns the path itself, which may be a pipe, or the regular files below it if it is a directory. Follows
     * symbolic links and returns each file once.
     */
    static List<Path> find(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return List.of(path);
        }
        Map<Path, Path> byRealPath = new TreeMap<>();
        Files.walkFileTree(path, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                // A run directory has an index of write times next to each log.
                if (attributes.isRegularFile() && !file.toString().endsWith(".log" + WRITE_TIMES)) {
                    byRealPath.putIfAbsent(file.toRealPath(), file);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
                if (e instanceof FileSystemLoopException) {
                    return FileVisitResult.CONTINUE;
                }
                throw new IOException(file + " cannot be read (" + e.getClass().getSimpleName() + ")", e);
            }
        });
        return List.copyOf(byRealPath.values());
    }

    /**
     * Passes each line and its number, starting at 1, to the consumer. Decompresses gzip.
     *
     * @throws IOException if the file cannot be read to its end or has an unsupported format
     */
    static void read(Path file, ObjLongConsumer<String> consumer) throws IOException {
        try (Reader text = new InputStreamReader(open(file), StandardCharsets.UTF_8)) {
            StringBuilder line = new StringBuilder();
            char[] buffer = new char[8192];
            long number = 0;
            for (int count = text.read(buffer); count >= 0; count = text.read(buffer)) {
                for (int i = 0; i < count; i++) {
                    if (buffer[i] == '\n') {
                        consumer.accept(line.toString(), ++number);
                        line.setLength(0);
                    } else if (line.length() < MAX_LINE_LENGTH) {
                        line.append(buffer[i]);
                    }
                }
            }
            consumer.accept(line.toString(), ++number);
        } catch (MalformedHistoryException tooLarge) {
            throw new IOException(tooLarge.getMessage(), tooLarge);
        }
    }

    /** Opens a file or pipe, and decompresses it if it is in gzip format. */
    static InputStream open(Path file) throws IOException {
        InputStream bytes = new BufferedInputStream(new FileInputStream(file.toFile())) {
            // GZIPInputStream skips the next gzip member of `cat *.gz` if the pipe happens to be empty, so always
            // report available data.
            @Override
            public synchronized int available() {
                return 1;
            }
        };
        try {
            return decompressed(bytes);
        } catch (IOException e) {
            bytes.close();
            throw e;
        }
    }

    private static InputStream decompressed(InputStream bytes) throws IOException {
        bytes.mark(MAGIC_BYTES);
        String magic = HexFormat.of().formatHex(bytes.readNBytes(MAGIC_BYTES));
        bytes.reset();
        for (Map.Entry<String, String> format : UNSUPPORTED.entrySet()) {
            if (magic.startsWith(format.getKey())) {
                throw new IOException("the " + format.getValue() + " format is not supported; convert it to text");
            }
        }
        return magic.startsWith(GZIP) ? new BoundedGzipStream(bytes, "it") : bytes;
    }
}
