package io.schism.tune.internal.input;

import io.schism.base.InputException;
import io.schism.base.spi.text.Decompression;
import io.schism.base.spi.text.TextFiles;
import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CodingErrorAction;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Finds and opens the files that hold logs and metrics. */
public final class InputFiles {
    private static final String WRITE_TIMES = io.schism.results.spi.logs.LogTimes.SUFFIX;

    private InputFiles() {}

    /** Returns the paths, which may be pipes, with each directory replaced by the files below it. Follows links. */
    public static List<Path> find(List<Path> paths) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path path : paths) {
            files.addAll(find(path));
        }
        return files;
    }

    /** Returns the text of a file. A program may print any bytes, so those that are invalid are replaced. */
    public static BufferedReader text(InputStream content, String file) throws IOException {
        return TextFiles.decode(TextFiles.open(content, file), file, CodingErrorAction.REPLACE);
    }

    /** Explains a line of {@link #text} that was not understood, if it has zero bytes or invalid ones. */
    public static Optional<IOException> blameEncoding(String file, String line) {
        return line.contains("\0") || line.contains("\uFFFD")
                ? Optional.of(new IOException(file + " is not UTF-8 text; decompress it, or save it as UTF-8"))
                : Optional.empty();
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

    /** Visits a file or pipe, or else each file in a tar or zip archive. */
    public static void visit(Path file, Decompression.EntryVisitor visitor) throws IOException {
        try (InputStream bytes = new FileInputStream(file.toFile())) {
            if (!Decompression.isArchive(file)) {
                visitor.visit(file.toString(), bytes);
                return;
            }
        }
        try {
            Decompression.forEachEntry(file, (name, content) -> visitor.visit(file + "/" + name, content));
        } catch (InputException e) {
            throw new IOException(e.getMessage(), e);
        } catch (IOException e) {
            throw new IOException(file + " cannot be read (" + e.getMessage() + "); extract it first", e);
        }
    }
}
