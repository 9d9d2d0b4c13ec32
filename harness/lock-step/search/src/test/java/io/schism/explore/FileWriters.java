package io.schism.explore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.File;
import java.io.FileWriter;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Formatter;
import java.util.Locale;

/** The ways in which a program can replace a file without syncing it. */
final class FileWriters {
    private FileWriters() {}

    private interface Opener {
        Writer open(File file, Charset charset) throws IOException;
    }

    static void write(String way, Path path, String text) throws IOException {
        File file = path.toFile();
        Opener reference = FileWriter::new;
        switch (way) {
            case "writer" -> append(new FileWriter(file, UTF_8), text);
            case "reference" -> append(reference.open(file, UTF_8), text);
            case "print-writer" -> append(new PrintWriter(file.getPath(), UTF_8), text);
            case "print-stream" -> append(new PrintStream(file, UTF_8), text);
            case "formatter" -> {
                try (Formatter out = new Formatter(file, UTF_8, Locale.ROOT)) {
                    out.format("%s", text);
                }
            }
            case "copy" -> Files.copy(new ByteArrayInputStream(text.getBytes(UTF_8)), path, REPLACE_EXISTING);
            case "copy-file" ->
                Files.copy(Files.writeString(path.resolveSibling("next"), text), path, REPLACE_EXISTING);
            case "temporary" ->
                Files.move(
                        Files.writeString(Files.createTempFile(path.getParent(), null, null), text), path, ATOMIC_MOVE);
            default -> throw new IllegalArgumentException(way);
        }
    }

    private static <T extends Appendable & Closeable> void append(T out, String text) throws IOException {
        try (out) {
            out.append(text);
        }
    }
}
