package io.schism.tune.internal.input;

import io.schism.checkers.history.BoundedGzipStream;
import io.schism.checkers.history.MalformedHistoryException;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.FilterInputStream;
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
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import shaded.schism.org.apache.commons.compress.archivers.ArchiveEntry;
import shaded.schism.org.apache.commons.compress.archivers.ArchiveInputStream;
import shaded.schism.org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import shaded.schism.org.apache.commons.compress.archivers.zip.ZipArchiveInputStream;

/** Finds and opens the files that hold logs and metrics. */
public final class InputFiles {
    /** Longer lines are truncated, so that a data file next to the logs cannot fill the heap. */
    static final int MAX_LINE_LENGTH = 1 << 16;

    private static final String WRITE_TIMES = io.schism.results.spi.logs.LogTimes.SUFFIX;
    private static final String GZIP = "1f8b";
    private static final int MAGIC_BYTES = 4;

    /** Unsupported binary formats, by magic number. Read as text, such a file would look like a log without events. */
    private static final Map<String, String> UNSUPPORTED =
            Map.of("fd377a58", "xz", "28b52ffd", "zstd", "425a68", "bzip2", "504b0304", "zip", "4c504b53", "journal");

    private InputFiles() {}

    /** Returns the paths, which may be pipes, with each directory replaced by the files below it. Follows links. */
    public static List<Path> find(List<Path> paths) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path path : paths) {
            files.addAll(find(path));
        }
        return files;
    }

    private static List<Path> find(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return List.of(path);
        }
        Map<Path, Path> byRealPath = new TreeMap<>();
        Files.walkFileTree(path, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                // Next to the logs, a run directory has their write times and the log of Schism's disk server.
                boolean own = file.toString().endsWith(".log" + WRITE_TIMES) || file.endsWith("nodes/disks.log");
                if (attributes.isRegularFile() && !own) {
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

    /** Receives the content of a file. */
    public interface Visitor {
        /** Reads the content, and may close it. */
        void visit(String name, InputStream content) throws IOException;
    }

    /** Visits a file or pipe, or else each file in a tar or zip archive. Extracts nothing to the disk. */
    public static void visit(Path file, Visitor visitor) throws IOException {
        String name = file.toString();
        try (InputStream bytes = new BufferedInputStream(new FileInputStream(file.toFile()))) {
            if (!name.matches(".*\\.(zip|tar|tgz|tar\\.gz)")) {
                visitor.visit(name, bytes);
                return;
            }
            try (ArchiveInputStream<?> archive = name.endsWith("zip")
                    ? boundedZip(bytes, Files.size(file))
                    : new TarArchiveInputStream(name.endsWith("gz") ? new BoundedGzipStream(bytes, "it") : bytes)) {
                for (ArchiveEntry entry = archive.getNextEntry(); entry != null; entry = archive.getNextEntry()) {
                    visitor.visit(
                            name + "/" + entry.getName().replaceAll("\\p{Cc}", "?"), new FilterInputStream(archive) {
                                @Override
                                public void close() {} // the next entry follows
                            });
                }
            } catch (IOException | MalformedHistoryException e) {
                throw new IOException(name + " cannot be read (" + e.getMessage() + "); extract it first", e);
            }
        }
    }

    /** Guards against decompression bombs, also in the entries that are skipped. */
    private static ZipArchiveInputStream boundedZip(InputStream bytes, long size) {
        return new ZipArchiveInputStream(bytes) {
            private long total;

            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                int count = super.read(buffer, offset, length);
                total += Math.max(0, count);
                BoundedGzipStream.requirePlausibleRatio("it", size, total);
                return count;
            }
        };
    }

    /** Opens a file or pipe. Decompresses gzip, and honors a byte order mark. */
    static BufferedReader open(Path file) throws IOException {
        return open(new FileInputStream(file.toFile()));
    }

    static BufferedReader open(InputStream raw) throws IOException {
        InputStream bytes = new BufferedInputStream(raw) {
            // GZIPInputStream skips the next gzip member of `cat *.gz` if the pipe happens to be empty, so always
            // report available data.
            @Override
            public synchronized int available() {
                return 1;
            }
        };
        try {
            return new BufferedReader(decoded(bytes));
        } catch (IOException e) {
            bytes.close();
            throw e;
        }
    }

    private static Reader decoded(InputStream bytes) throws IOException {
        bytes.mark(MAGIC_BYTES);
        String magic = HexFormat.of().formatHex(bytes.readNBytes(MAGIC_BYTES));
        bytes.reset();
        for (Map.Entry<String, String> format : UNSUPPORTED.entrySet()) {
            if (magic.startsWith(format.getKey())) {
                throw new IOException("the " + format.getValue() + " format is not supported; convert it to text");
            }
        }
        bytes.readNBytes(magic.startsWith("efbbbf") ? 3 : 0);
        return new InputStreamReader(
                magic.startsWith(GZIP) ? new BoundedGzipStream(bytes, "it") : bytes,
                magic.startsWith("fffe") ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
    }
}
