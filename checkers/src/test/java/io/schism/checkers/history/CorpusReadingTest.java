package io.schism.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.ExternalCorpus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that every history in the corpus collected from other tools can be read, and that its EDN and JSON versions
 * are equal.
 */
@Tag(ExternalCorpus.TAG)
class CorpusReadingTest {
    /** A malformed upstream file: in this Elle test, process 0 invokes twice without completing. */
    private static final String NOT_PAIRABLE = "rw-register-checker-test-initial-state.jsonl";

    private static List<Path> files(String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(ExternalCorpus.directory())) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void readsEveryFile() throws IOException {
        for (Path file : files(".jsonl")) {
            if (file.endsWith(NOT_PAIRABLE)) {
                assertThatThrownBy(() -> HistoryReader.read(file))
                        .hasMessageContaining("may have only one pending operation");
                continue;
            }
            assertThat(HistoryReader.read(file).size()).as(file.toString()).isPositive();
        }
    }

    @Test
    void ednAndJsonYieldSameOperations() throws IOException {
        for (Path edn : files(".edn")) {
            Path json = Path.of(edn.toString().replaceAll("\\.edn$", ".jsonl"));
            List<Operation> fromEdn = HistoryReader.read(edn).operations();

            assertThat(fromEdn).as(edn.toString()).isNotEmpty();
            if (Files.exists(json)) {
                assertThat(fromEdn)
                        .as(edn.toString())
                        .usingElementComparator(CorpusReadingTest::compare)
                        .isEqualTo(HistoryReader.read(json).operations());
            }
        }
    }

    /**
     * Returns 0 if two operations have the same process, type, f and value. Only the JSON files have index and time.
     */
    private static int compare(Operation one, Operation other) {
        boolean same = one.process() == other.process()
                && one.type() == other.type()
                && one.f().equals(other.f())
                && Objects.equals(one.value(), other.value());
        return same ? 0 : 1;
    }
}
