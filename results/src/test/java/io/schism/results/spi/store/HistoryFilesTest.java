package io.schism.results.spi.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.HistoryOptions;
import io.schism.checkers.history.HistoryReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses three segments of 2,000 operations: one compressed, one complete, and one still being written. */
class HistoryFilesTest {
    @TempDir
    Path run;

    private HistoryFiles files;

    @BeforeEach
    void writeSegments() throws IOException {
        files = new HistoryFiles(run.resolve("history.jsonl"));
        write(Files.newOutputStream(run.resolve("history.jsonl")), 0);
        assertThat(files.segmented()).isFalse();
        write(files.roll(0, 2_000), 2_000);
        write(files.roll(2_000, 4_000), 4_000);
        files.compress(files.segments().get(0));
    }

    @Test
    void readsAnyRange() {
        assertThat(files.segmented()).isTrue();
        assertThat(files.describeMissing()).isEmpty();
        for (long[] range : new long[][] {{0, 6_000}, {1_999, 2_001}, {2_000, 4_000}, {1_501, 5_003}, {7, 7}}) {
            assertThat(indexes(range[0], range[1])).isEqualTo(range(range[0], range[1]));
        }
        assertThat(indexes(5_990, Long.MAX_VALUE)).isEqualTo(range(5_990, 6_000));
    }

    @Test
    void readsWhatAKilledWriterLeaves() throws IOException {
        Path complete = files.segments().get(1).file();
        byte[] plain = Files.readAllBytes(complete);
        files.compress(files.segments().get(1));
        Files.write(complete, plain);
        Files.writeString(run.resolve("history/000000004000-000000005999.jsonl.gz.tmp"), "partial");
        Files.writeString(files.newestFile(), "{\"index\":6000,\"ti", StandardOpenOption.APPEND);

        assertThat(indexes(0, Long.MAX_VALUE)).isEqualTo(range(0, 6_000));
        try (InputStream in = files.open()) {
            HistoryOptions options = HistoryOptions.ofDefaults().withTolerateTornEnd(true);
            assertThat(HistoryReader.read(in, "history.jsonl", options)
                            .history()
                            .size())
                    .isEqualTo(6_000);
        }
    }

    @Test
    void reportsDeletedSegments() throws IOException {
        files.delete(files.segments().get(1));

        assertThat(files.describeMissing()).get().asString().startsWith("2,000 lines");
        assertThat(indexes(1_999, 4_001)).containsExactly(1_999L, 4_000L);
    }

    private List<Long> indexes(long from, long to) {
        List<Long> indexes = new ArrayList<>();
        files.read(from, to, operation -> indexes.add(operation.index()));
        return indexes;
    }

    private static List<Long> range(long from, long to) {
        return LongStream.range(from, to).boxed().toList();
    }

    private static void write(OutputStream file, long from) throws IOException {
        StringBuilder lines = new StringBuilder();
        for (long index = from; index < from + 2_000; index++) {
            lines.append("{\"index\":" + index + ",\"time\":" + index + ",\"process\":0,\"type\":\""
                    + (index % 2 == 0 ? "invoke" : "ok") + "\",\"f\":\"write\",\"value\":1}\n");
        }
        try (file) {
            file.write(lines.toString().getBytes(StandardCharsets.UTF_8));
        }
    }
}
