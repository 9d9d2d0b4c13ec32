package io.schism.results.spi.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @Test
    void skipsOnlyATornLastLine(@TempDir Path directory) {
        Path file = directory.resolve("lines.jsonl");
        assertThat(JsonLines.read(file, Line.class)).isEmpty();

        AtomicFile.write(file, "{\"number\":1}\n{\"num");
        assertThat(JsonLines.read(file, Line.class)).containsExactly(new Line(1));

        AtomicFile.write(file, "{\"number\":1}");
        JsonLines.add(file, new Line(2));
        assertThat(JsonLines.read(file, Line.class)).containsExactly(new Line(1), new Line(2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"num\n", "{\"num\n{}\n", "{\"number\":\"two\"}", "{}{}\n", "null\n", "text"})
    void namesADamagedLine(String rest, @TempDir Path directory) {
        Path file = directory.resolve("lines.jsonl");
        AtomicFile.write(file, "{\"number\":1}\n" + rest);

        assertThatThrownBy(() -> JsonLines.read(file, Line.class))
                .isInstanceOf(RunStoreException.class)
                .hasMessageStartingWith(file + " is damaged at line 2");
    }
}
