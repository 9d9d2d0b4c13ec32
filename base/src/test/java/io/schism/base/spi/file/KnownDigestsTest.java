package io.schism.base.spi.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.thread.Deadline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownDigestsTest {
    private static final Clock LATER = Clock.offset(Clock.systemUTC(), Duration.ofHours(1));
    private static final String PLANTED = "0".repeat(64);

    @TempDir
    Path cache;

    private Path program;

    @BeforeEach
    void writeProgram(@TempDir Path directory) throws IOException {
        program = Files.writeString(directory.resolve("server"), "one");
    }

    @Test
    void doesNotReadAnUnchangedFileAgain() throws IOException {
        String digest = digest(LATER);
        Files.writeString(entry(), Files.readString(entry()).replace(digest, PLANTED));

        assertThat(digest).isEqualTo(Sha256.of(program));
        assertThat(digest(LATER)).isEqualTo(PLANTED);
    }

    @Test
    void noticesNewContentWithTheSameInodeSizeAndModificationTime() throws IOException {
        String old = digest(LATER);
        FileTime modified = Files.getLastModifiedTime(program);
        Object changed = Files.getAttribute(program, "unix:ctime");

        // The clock that is ahead skips the time in which the file system's clock ticks.
        assertThat(Deadline.after(Duration.ofSeconds(30))
                        .await(() -> !overwrite(modified).equals(changed), Duration.ofMillis(1)))
                .isTrue();

        assertThat(digest(LATER)).isEqualTo(Sha256.of(program)).isNotEqualTo(old);
    }

    @Test
    void storesNothingAboutAFileThatHasJustChanged() throws IOException {
        Instant written = Files.getLastModifiedTime(program).toInstant();

        assertThat(digest(Clock.fixed(written.plusSeconds(2), ZoneOffset.UTC))).isEqualTo(Sha256.of(program));
        assertThat(cache).isEmptyDirectory();
    }

    @Test
    void readsTheFileIfTheCacheIsTornOrMissing() throws IOException {
        String digest = digest(LATER);
        Files.writeString(entry(), Files.readString(entry()).substring(0, 50));

        assertThat(digest(LATER)).isEqualTo(digest);
        assertThat(new KnownDigests(cache.resolve("missing"), LATER).digest(List.of(program)))
                .isEqualTo(digest);
    }

    /** Returns the new time of the file's last status change. */
    private Object overwrite(FileTime modified) {
        try {
            Files.setLastModifiedTime(Files.writeString(program, "two"), modified);
            return Files.getAttribute(program, "unix:ctime");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String digest(Clock clock) throws IOException {
        return new KnownDigests(cache, clock).digest(List.of(program));
    }

    private Path entry() throws IOException {
        return DirectoryTree.entries(cache).get(0);
    }
}
