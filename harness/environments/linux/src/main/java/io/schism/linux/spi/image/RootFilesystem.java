package io.schism.linux.spi.image;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.process.Subprocess;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import shaded.schism.org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import shaded.schism.org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import shaded.schism.org.apache.commons.compress.archivers.tar.TarConstants;

/**
 * Collects the files of an image (local binaries with their shared libraries, directories and small text files) and
 * writes them as a tar build context. Entries are sorted and timestamps are zero, so the archive is reproducible. Not
 * thread-safe.
 */
public final class RootFilesystem {
    private static final Pattern LIBRARY = Pattern.compile("(?:=>\\s*)?(/\\S+)\\s+\\(0x[0-9a-f]+\\)");
    private static final String NO_BASE = "FROM scratch";
    private static final String ROOT = "rootfs";
    private static final int EXECUTABLE_MODE = 0100755;
    private static final int FILE_MODE = 0100644;
    private static final int DIRECTORY_MODE = 040755;
    private static final int STICKY_DIRECTORY_MODE = 041777;

    private final Map<String, Entry> entries = new TreeMap<>();
    private Runnable cleanup = () -> {};
    private final String base;

    /** Creates an empty layer on top of the image that the given Dockerfile instructions build. */
    public RootFilesystem(String base) {
        this.base = base;
    }

    /** Creates a file system that needs no base image. */
    public RootFilesystem() {
        this(NO_BASE);
        text("/etc/passwd", "root:x:0:0:root:/:/bin/sh\nnobody:x:65534:65534:nobody:/:/bin/false\n");
        text("/etc/group", "root:x:0:\nnogroup:x:65534:\n");
        text("/etc/nsswitch.conf", "hosts: files dns\n");
        directory("/tmp", STICKY_DIRECTORY_MODE);
    }

    /** Adds a local binary at the same path in the image, with its shared libraries. */
    public RootFilesystem program(Path program) {
        return programAt(program, program.toString());
    }

    /** Adds a local binary at the given path in the image, with its shared libraries. */
    public RootFilesystem programAt(Path program, String imagePath) {
        entries.put(imagePath, new Entry(program, null, EXECUTABLE_MODE));
        addLibraries(program, program);
        return this;
    }

    /** Adds a local directory tree at the given path. Without a base image, also adds the libraries of its binaries. */
    RootFilesystem tree(Path from, String to) {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : (Iterable<Path>) files.filter(Files::isRegularFile)::iterator) {
                String imagePath = to + "/" + from.relativize(file).toString().replace('\\', '/');
                boolean executable = Files.isExecutable(file);
                entries.put(imagePath, new Entry(file, null, executable ? EXECUTABLE_MODE : FILE_MODE));
                if (base.equals(NO_BASE) && (executable || imagePath.endsWith(".so"))) {
                    addLibraries(file, from);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return this;
    }

    public RootFilesystem file(Path file, String imagePath) {
        entries.put(imagePath, new Entry(file, null, FILE_MODE));
        return this;
    }

    public RootFilesystem content(String imagePath, byte[] bytes) {
        entries.put(imagePath, new Entry(null, bytes, FILE_MODE));
        return this;
    }

    /** Adds an executable script. */
    public RootFilesystem script(String imagePath, String content) {
        entries.put(imagePath, new Entry(null, content.getBytes(StandardCharsets.UTF_8), EXECUTABLE_MODE));
        return this;
    }

    RootFilesystem text(String imagePath, String content) {
        return content(imagePath, content.getBytes(StandardCharsets.UTF_8));
    }

    public RootFilesystem directory(String imagePath) {
        return directory(imagePath, DIRECTORY_MODE);
    }

    private RootFilesystem directory(String imagePath, int mode) {
        entries.put(imagePath + "/", new Entry(null, new byte[0], mode));
        return this;
    }

    /** Adds the shared libraries of a binary, except those under the given directory, which the caller adds. */
    private void addLibraries(Path program, Path directory) {
        try {
            // The exit code is ignored: ldd fails for a static program, which needs no libraries.
            String output = Subprocess.run(Duration.ofMinutes(1), "ldd", program.toString())
                    .output();
            for (String line : output.lines().toList()) {
                Matcher library = LIBRARY.matcher(line);
                if (library.find() && !Path.of(library.group(1)).normalize().startsWith(directory)) {
                    entries.putIfAbsent(library.group(1), new Entry(Path.of(library.group(1)), null, EXECUTABLE_MODE));
                }
            }
        } catch (IOException e) {
            throw new EnvironmentException(
                    "cannot find the libraries of " + program + " (" + e.getMessage()
                            + "); building an image requires ldd",
                    e);
        }
    }

    /** Sets an action that deletes temporary files after the archive is written, even if writing fails. */
    RootFilesystem afterWrite(Runnable step) {
        cleanup = step;
        return this;
    }

    /** Writes the archive and closes the stream. */
    public void writeTo(OutputStream out) throws IOException {
        try {
            write(new BufferedOutputStream(out, 1 << 16)); // a tar stream writes 512 bytes at a time
        } finally {
            cleanup.run();
        }
    }

    private void write(OutputStream out) throws IOException {
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(out, StandardCharsets.UTF_8.name())) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
            byte[] dockerfile = (base + "\nCOPY " + ROOT + "/ /\n").getBytes(StandardCharsets.UTF_8);
            put(tar, "Dockerfile", new Entry(null, dockerfile, FILE_MODE));
            for (Map.Entry<String, Entry> entry : entries.entrySet()) {
                put(tar, ROOT + entry.getKey(), entry.getValue());
            }
        }
    }

    private static void put(TarArchiveOutputStream tar, String name, Entry entry) throws IOException {
        TarArchiveEntry header =
                new TarArchiveEntry(name, name.endsWith("/") ? TarConstants.LF_DIR : TarConstants.LF_NORMAL);
        header.setMode(entry.mode);
        header.setModTime(0L);
        header.setSize(entry.size());
        tar.putArchiveEntry(header);
        if (!header.isDirectory()) {
            entry.copyTo(tar);
        }
        tar.closeArchiveEntry();
    }

    private record Entry(@Nullable Path file, byte @Nullable [] content, int mode) {
        long size() throws IOException {
            return file != null ? Files.size(file) : text().length;
        }

        void copyTo(OutputStream out) throws IOException {
            if (file != null) {
                Files.copy(file, out);
                return;
            }
            out.write(text());
        }

        private byte[] text() {
            return content == null ? new byte[0] : content;
        }
    }

    /** Adds those of the named libraries that are in the directory of the C library, which must already be added. */
    public RootFilesystem besideLibc(List<String> names) {
        for (String imagePath : List.copyOf(entries.keySet())) {
            if (imagePath.endsWith("/libc.so.6")) {
                names.stream()
                        .map(Path.of(imagePath)::resolveSibling)
                        .filter(Files::exists)
                        .forEach(library ->
                                entries.putIfAbsent(library.toString(), new Entry(library, null, EXECUTABLE_MODE)));
            }
        }
        return this;
    }
}
