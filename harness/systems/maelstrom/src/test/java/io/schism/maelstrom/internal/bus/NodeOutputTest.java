package io.schism.maelstrom.internal.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.text.InputLimit;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeOutputTest {
    @Test
    void reportsALongLineOnceAndReadsOn() throws IOException {
        List<String> tooLong = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        String flood = "x".repeat(InputLimit.MESSAGE_LENGTH.value() + 100_000);

        new NodeOutput(tooLong::add).read(new StringReader("a\n" + flood + "\nb\n"), lines::add);

        assertThat(lines).containsExactly("a", "b");
        assertThat(tooLong).singleElement().asString().startsWith("xxx");
    }

    @Test
    void ignoresPartialLastLine() throws IOException {
        String longLine = "x".repeat(20_000);
        List<String> lines = new ArrayList<>();

        new NodeOutput(start -> {}).read(new StringReader("{\"a\":1}\n\n" + longLine + "\n{\"src"), lines::add);

        assertThat(lines).containsExactly("{\"a\":1}", longLine);
    }

    @Test
    void detectsCompleteMessageWithoutNewline() throws IOException {
        NodeOutput lines = new NodeOutput(start -> {});

        lines.read(new StringReader("{\"src\":\"n0\""), line -> {});
        assertThat(lines.unterminatedMessage(0)).isEmpty();

        lines.read(new StringReader(",\"dest\":\"c0\",\"body\":{}}"), line -> {});
        assertThat(lines.unterminatedMessage(0)).contains("{\"src\":\"n0\",\"dest\":\"c0\",\"body\":{}}");
    }
}
