package io.schism.results.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JsonLinesTest {
    record Line(int number) {}

    @Test
    void readsAndAppendsOnInterruptedThread(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("lines.jsonl"), "{\"number\":1}\n{\"num");

        Thread.currentThread().interrupt();
        try {
            JsonLines.add(file, new Line(2));

            assertThat(JsonLines.read(file, Line.class)).containsExactly(new Line(1), new Line(2));
            assertThat(JsonLines.readTail(file, Line.class, 16)).containsExactly(new Line(2));
        } finally {
            Thread.interrupted();
        }
    }
}
