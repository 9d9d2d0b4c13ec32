package io.schism.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OperationNodeTest {
    @Test
    void namesNodeWhenRecordedAndProcessOtherwise(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("history.jsonl"), """
                {"process":0,"type":"invoke","f":"write","value":1,"node":"n2"}
                {"process":3,"type":"invoke","f":"write","value":2}
                {"process":4,"type":"invoke","f":"write","value":3,"node":{"host":"a"}}
                """);

        assertThat(HistoryReader.read(file).operations())
                .extracting(Operation::origin)
                .containsExactly("on n2", "by process 3", "by process 4");
    }
}
