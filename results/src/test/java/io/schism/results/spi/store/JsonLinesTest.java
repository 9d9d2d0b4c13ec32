package io.schism.results.spi.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.results.spi.format.StoredFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

            assertThat(JsonLines.read(file, StoredFormat.of(Line.class))).containsExactly(new Line(1), new Line(2));
        } finally {
            Thread.interrupted();
        }
    }

    @Test
    void skipsOnlyATornLastLine(@TempDir Path directory) {
        Path file = directory.resolve("lines.jsonl");
        assertThat(JsonLines.read(file, StoredFormat.of(Line.class))).isEmpty();

        AtomicFile.write(file, "{\"number\":1}\n{\"num");
        assertThat(JsonLines.read(file, StoredFormat.of(Line.class))).containsExactly(new Line(1));

        AtomicFile.write(file, "{\"number\":1}");
        JsonLines.add(file, new Line(2));
        assertThat(JsonLines.read(file, StoredFormat.of(Line.class))).containsExactly(new Line(1), new Line(2));
    }

    @Test
    void parsesAgainOnlyAfterAChange(@TempDir Path directory) {
        Path file = directory.resolve("lines.jsonl");
        JsonLines.CachingReader<Line> reader = new JsonLines.CachingReader<>(file, StoredFormat.of(Line.class));
        assertThat(reader.read()).isEmpty();

        JsonLines.add(file, new Line(1));
        List<Line> first = reader.read();
        assertThat(reader.read()).containsExactly(new Line(1)).isSameAs(first);

        AtomicFile.write(file, "{\"number\":2}\n");
        assertThat(reader.read()).containsExactly(new Line(2));

        AtomicFile.write(file, "text\n");
        assertThatThrownBy(reader::read).isInstanceOf(RunStoreException.class);
        assertThatThrownBy(reader::read).as("the damage is reported again").isInstanceOf(RunStoreException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"num\n", "{\"num\n{}\n", "{\"number\":\"two\"}", "{}{}\n", "null\n", "text"})
    void namesADamagedLine(String rest, @TempDir Path directory) {
        Path file = directory.resolve("lines.jsonl");
        AtomicFile.write(file, "{\"number\":1}\n" + rest);

        assertThatThrownBy(() -> JsonLines.read(file, StoredFormat.of(Line.class)))
                .isInstanceOf(RunStoreException.class)
                .hasMessageStartingWith(file + " is damaged at line 2");
    }

    record Unlinked(int number) {
        Unlinked {
            throw new NoClassDefFoundError("lib/Extra");
        }
    }

    @Test
    void doesNotCallAFileDamagedIfTheParserFails(@TempDir Path files) throws IOException {
        Path intact = Files.writeString(files.resolve("intact.json"), "{\"number\": 1}\n");

        assertThatThrownBy(() -> StoredJson.readFile(intact, Unlinked.class))
                .hasMessageStartingWith("cannot read " + intact)
                .hasMessageContaining("needs lib.Extra");
        assertThatThrownBy(() -> JsonLines.readFirst(intact, Runnable.class))
                .hasMessageStartingWith("cannot read " + intact)
                .hasMessageNotContaining("damaged");
    }
}
