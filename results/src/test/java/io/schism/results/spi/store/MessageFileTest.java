package io.schism.results.spi.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.results.spi.run.Traffic;
import io.schism.results.spi.run.Traffic.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MessageFileTest {
    @TempDir
    private Path directory;

    @Test
    void keepsContiguousMessagesAroundTheGivenTime() throws IOException {
        Path file = write(LongStream.range(0, 4000)
                .mapToObj(at -> line(at, "\"arrived\":" + (at + 1), "n1", "n2"))
                .collect(Collectors.joining()));

        Traffic traffic = MessageFile.near(file, 3000);

        assertThat(traffic.all()).isEqualTo(4000);
        assertThat(traffic.messages()).extracting(Message::sent).contains(3000L).doesNotContain(0L, 3999L);
        long first = traffic.messages().get(0).sent();
        assertThat(traffic.messages())
                .extracting(Message::sent)
                .containsExactlyElementsOf(
                        LongStream.range(first, first + 1500).boxed().toList());
    }

    @Test
    void skipsClientMessagesAndTruncatedLine() throws IOException {
        Path file = write(
                line(-5, "\"arrived\":2", "c1", "n1") + line(3, "\"lost\":\"cut\"", "n1", "lin-kv") + "{\"id\":3,\"se");

        assertThat(MessageFile.near(file, 0))
                .isEqualTo(new Traffic(1, List.of(new Message("n1", "lin-kv", 3, -1, "cut", "{\"type\":\"read\"}"))));
        assertThat(MessageFile.near(directory.resolve("none"), 0)).isEqualTo(Traffic.NONE);
    }

    @Test
    void centresOnLostWriteRatherThanFinalRead() {
        List<Operation> operations = List.of(
                new Operation(0, 10, 0, Type.INVOKE, "add", null, 7L, null),
                new Operation(1, 20, 0, Type.OK, "add", null, 7L, null),
                new Operation(2, 9000, 1, Type.INVOKE, "read", null, null, null),
                new Operation(3, 9010, 1, Type.OK, "read", null, List.of(), null));
        CheckResult lost = CheckResult.invalid(
                "set",
                "7 was lost",
                Map.of(),
                List.of(new Evidence(Anomaly.LOST_ELEMENT, "", "", operations, Map.of(), null)));

        assertThat(MessageFile.violationOrigin(CheckResult.compose("run", List.of(lost))))
                .hasValue(20);
        assertThat(MessageFile.violationOrigin(CheckResult.valid("set", "all there")))
                .isEmpty();
    }

    private Path write(String lines) throws IOException {
        return Files.writeString(directory.resolve("messages.jsonl"), lines);
    }

    private static String line(long sent, String end, String from, String dest) {
        return "{\"id\":1,\"sent\":" + sent + "," + end + ",\"from\":\"" + from + "\",\"src\":\"" + from
                + "\",\"dest\":\"" + dest + "\",\"body\":{\"type\":\"read\"}}\n";
    }
}
