package io.schism.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the parallel reader with the sequential reader, which is the reference. */
class JsonBlocksTest {
    private static final List<String> VALUES = List.of(
            "null",
            "7",
            "-1",
            "9007199254740993",
            "0.5",
            "true",
            "\"é \\\" \\n\"",
            "[[\"append\",1,2],[\"r\",1,null]]",
            "{\"at\":3,\"kvs\":[]}",
            "[]",
            "{}",
            "123456789012345678901234567890");
    private static final String MUTATION_CHARACTERS = "{}[]\",:\\\n 0-e\u0000";

    @TempDir
    Path directory;

    /** Generates mostly well-formed operations, with at most one pending operation per process. */
    private static String lines(Random random) {
        StringBuilder text = new StringBuilder();
        int count = 2 * random.nextInt(12);
        boolean indexed = random.nextInt(4) > 0;
        for (int i = 0; i < count; i++) {
            text.append(indexed ? "{\"index\":" + i + "," : "{")
                    .append(random.nextInt(9) == 0 ? "\n" : "")
                    .append("\"process\":")
                    .append(i / 2 % 3)
                    .append(i % 2 == 0 ? ",\"type\":\"invoke\"" : ",\"type\":\"ok\"")
                    .append(",\"f\":\"write\",\"extra\":1,\"value\":")
                    .append(VALUES.get(random.nextInt(random.nextInt(9) == 0 ? VALUES.size() : VALUES.size() - 1)))
                    .append(random.nextBoolean() ? "}\n" : " } \n\n");
        }
        return text.toString();
    }

    private static Optional<List<Operation>> readSequentially(byte[] bytes) throws IOException {
        try {
            return Optional.of(HistoryReader.read(new ByteArrayInputStream(bytes), "h", HistoryOptions.ofDefaults())
                    .history()
                    .operations());
        } catch (MalformedHistoryException malformed) {
            return Optional.empty();
        }
    }

    private static Optional<List<Operation>> readInBlocks(byte[] bytes, int size) {
        return JsonBlocks.read(new ByteArrayInputStream(bytes), size, HistoryOptions.ofDefaults());
    }

    @Test
    @Tag("slow")
    void resultIsIndependentOfBlockSize() throws IOException {
        int comparisons = 0;
        for (int seed = 0; seed < 2000; seed++) {
            Random random = new Random(seed);
            byte[] bytes = lines(random).getBytes(StandardCharsets.UTF_8);
            if (bytes.length > 0 && random.nextBoolean()) {
                bytes[random.nextInt(bytes.length)] =
                        (byte) MUTATION_CHARACTERS.charAt(random.nextInt(MUTATION_CHARACTERS.length()));
            }

            Optional<List<Operation>> read = readInBlocks(bytes, 1 + random.nextInt(400));

            if (read.isPresent() && canBePaired(read.get())) {
                assertThat(read).as("seed " + seed).isEqualTo(readSequentially(bytes));
                comparisons++;
            }
        }
        assertThat(comparisons).isGreaterThan(500);
    }

    private static boolean canBePaired(List<Operation> operations) {
        try {
            return History.of(operations).size() == operations.size();
        } catch (MalformedHistoryException unpaired) {
            return false;
        }
    }

    @Test
    void readsWellFormedLinesWithoutFallback() {
        String line = "{\"process\":0,\"type\":\"invoke\",\"f\":\"read\"}\n"
                + "{\"process\":0,\"type\":\"ok\",\"f\":\"read\",\"value\":1}\n";
        byte[] bytes = line.repeat(50).getBytes(StandardCharsets.UTF_8);

        assertThat(readInBlocks(bytes, 64))
                .hasValueSatisfying(operations -> assertThat(operations)
                        .hasSize(100)
                        .extracting(Operation::index)
                        .isSorted()
                        .endsWith(99L));
    }

    @Test
    void fallsBackForSingleLineFile() {
        byte[] line = " ".repeat(40_000_000).getBytes(StandardCharsets.UTF_8);

        assertThat(readInBlocks(line, 1000)).isEmpty();
    }

    @Test
    void fallsBackForByteOrderMarkInsideFile() throws IOException {
        String line = "{\"process\":0,\"type\":\"invoke\",\"f\":\"read\"}\n";
        byte[] bytes = (line + "\uFEFF" + line.replace("0", "1")).getBytes(StandardCharsets.UTF_8);

        assertThat(readSequentially(bytes)).isEmpty();
        assertThat(readInBlocks(bytes, line.length())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"process\":0,\"type\":\"invoke\"}\n",
                "{\"process\":\n",
                "{\"process\":0,\"type\":\"ok\",\"f\":\"read\"}\n"
            })
    void reportsSameErrorForLargeAndSmallFiles(String malformed) throws IOException {
        String pair =
                "{\"process\":0,\"type\":\"invoke\",\"f\":\"read\"}\n{\"process\":0,\"type\":\"ok\",\"f\":\"read\"}\n";
        String text = pair.repeat(30_000) + malformed + pair;
        Path file = Files.writeString(directory.resolve("h.jsonl"), text);
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);

        assertThatThrownBy(() -> HistoryReader.read(file))
                .isInstanceOf(MalformedHistoryException.class)
                .satisfies(e -> assertThatThrownBy(() -> HistoryReader.read(
                                new ByteArrayInputStream(bytes), file.toString(), HistoryOptions.ofDefaults()))
                        .hasMessage(e.getMessage()));
    }
}
