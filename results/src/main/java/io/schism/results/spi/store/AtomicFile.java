package io.schism.results.spi.store;

import io.schism.base.spi.file.Owned;
import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.Texts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.UUID;

/** Replaces files and links atomically: readers see the old or the new version, never a partial one. */
public final class AtomicFile {
    private AtomicFile() {}

    /** Creates or replaces the file, with its secrets masked. */
    public static void write(Path file, String text) {
        Path temporary = temporaryFor(file);
        boolean interrupted = Thread.interrupted(); // it would close the channel
        Optional<Owned> partial = Optional.empty();
        try {
            try (FileChannel channel = FileChannel.open(
                    temporary,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.WRITE)) {
                partial = Optional.of(Owned.recognized(temporary, truncated -> true)); // all its content is ours
                ByteBuffer bytes =
                        ByteBuffer.wrap(Texts.encodable(Secrets.mask(text)).getBytes(StandardCharsets.UTF_8));
                while (bytes.hasRemaining()) {
                    channel.write(bytes);
                }
                channel.force(true); // otherwise a power failure after the rename can leave an empty file
            }
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            try {
                if (partial.isPresent()) {
                    partial.get().delete(); // it would keep a full disk full
                }
            } catch (IOException undeleted) {
                e.addSuppressed(undeleted);
            }
            throw new RunStoreException("cannot write", file, e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Creates or replaces {@code file} as a copy. The next copy reuses what an interrupted one has left beside it. */
    public static void copy(Path source, Path file) throws IOException {
        Path temporary = temporaryFor(file);
        Files.copy(source, temporary, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
        try (FileChannel channel = FileChannel.open(temporary)) {
            channel.force(true);
        }
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    private static Path temporaryFor(Path file) {
        return file.resolveSibling("." + file.getFileName() + ".part");
    }

    /**
     * Points {@code link} at {@code target}. Does nothing if symbolic links are unsupported or another file has that
     * name.
     */
    static void link(Path link, Path target) {
        if (Files.exists(link) && !Files.isSymbolicLink(link)) {
            return;
        }
        Path temporary = link.resolveSibling("." + link.getFileName() + "-" + UUID.randomUUID());
        try {
            Files.createSymbolicLink(temporary, target);
            Files.move(temporary, link, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (UnsupportedOperationException | FileSystemException e) {
            // Links are only a convenience.
        } catch (IOException e) {
            throw new RunStoreException("cannot link", link, e);
        }
    }
}
