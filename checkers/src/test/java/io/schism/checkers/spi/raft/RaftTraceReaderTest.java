package io.schism.checkers.spi.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftEvent.Gap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RaftTraceReaderTest {
    @Test
    void endsWithAGapIfCheckingAnEventFails(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("raft.jsonl"), "{\"event\": \"started\", \"member\": \"a\"}");
        List<String> gaps = new ArrayList<>();

        RaftTraceReader.read(file, event -> {
            if (!(event instanceof Gap gap)) {
                throw new IllegalStateException("seeded");
            }
            gaps.add(gap.reason());
        });

        assertThat(gaps).singleElement().asString().contains("line 1 of raft.jsonl", "seeded");
    }
}
