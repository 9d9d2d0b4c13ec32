package io.schism.results.spi.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JsonLinesTest {
    record Line(int number) {}

    @Test
    void writesAppendsAndReadsOnInterruptedThread(@TempDir Path directory) {
        Path file = directory.resolve("lines.jsonl");

        Thread.currentThread().interrupt();
        try {
            AtomicFile.write(file, "{\"number\":1}\n{\"num");
            JsonLines.add(file, new Line(2));

            assertThat(JsonLines.read(file, Line.class)).containsExactly(new Line(1), new Line(2));
        } finally {
            Thread.interrupted();
        }
    }
}
