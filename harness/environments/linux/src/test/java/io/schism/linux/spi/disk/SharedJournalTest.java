package io.schism.linux.spi.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SharedJournalTest {
    @TempDir
    Path directory;

    private static FileOperation write(int seed) {
        byte[] data = new byte[300_000];
        new Random(seed).nextBytes(data);
        return new FileOperation(
                new Node("n1"),
                FileOperation.Kind.WRITE,
                FileOperation.Phase.AFTER,
                "log",
                "",
                1,
                seed,
                ByteBuffer.wrap(data));
    }

    @Test
    void readsExactlyUpToAPositionAcrossTheEndOfTheRing() throws IOException {
        SharedJournal reader = SharedJournal.create(directory.resolve("journal"), 1);
        SharedJournal writer = new SharedJournal(directory.resolve("journal"));
        writer.append(write(0));
        for (int i = 0; i < 8; i++) {
            long position = reader.position();
            writer.append(write(i + 1));
            List<FileOperation> read = new ArrayList<>();
            assertThat(reader.usage()).isBetween(0.57, 0.58);

            assertThat(reader.readTo(position, (age, operation) -> read.add(operation)))
                    .isTrue();
            assertThat(read).containsExactly(write(i));
        }
    }

    @Test
    void endsInsteadOfOverwritingUnreadOperations() throws IOException {
        SharedJournal journal = SharedJournal.create(directory.resolve("journal"), 1);
        journal.append(write(0));
        long early = journal.position();
        for (int i = 1; i < 5; i++) {
            journal.append(write(i));
        }
        List<FileOperation> read = new ArrayList<>();

        assertThat(journal.readTo(early, (age, operation) -> read.add(operation)))
                .isTrue();
        journal.append(write(5));
        assertThat(journal.readTo(journal.position(), (age, operation) -> read.add(operation)))
                .isFalse();
        assertThat(read).containsExactly(write(0));
    }
}
