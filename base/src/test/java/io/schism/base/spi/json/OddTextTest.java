package io.schism.base.spi.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import shaded.schism.tools.jackson.core.JsonGenerator;
import shaded.schism.tools.jackson.databind.JsonNode;

class OddTextTest {
    private static final List<String> TEXTS =
            List.of("?", "\ud800", "\ud801", "\udc00\ud800", "\\ud800", "\\\ud800", "\\\\ud800", "\ud83d\ude00", "\0");
    private static final Map<String, String> BY_ITSELF =
            TEXTS.stream().collect(Collectors.toMap(text -> text, text -> text));

    @Test
    void readsBackEveryValueAndKeepsNamesDistinctInARecord() {
        assertReadsBack(Json.line(BY_ITSELF).getBytes(UTF_8));
        assertReadsBack(Json.indented(Json.mapper().valueToTree(BY_ITSELF)).getBytes(UTF_8));
    }

    @Test
    void readsBackEveryValueAndKeepsNamesDistinctInAHistory() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator generator = JsonStreams.generator(bytes)) {
            ValueWriter.write(generator, BY_ITSELF);
        }

        assertReadsBack(bytes.toByteArray());
    }

    @Test
    void escapesBothHalvesOfASurrogatePairInAHistory() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator generator = JsonStreams.generator(bytes)) {
            ValueWriter.write(generator, "/\ud83d\ude00");
        }

        assertThat(bytes.toString(UTF_8)).isEqualTo("\"/\\uD83D\\uDE00\"");
    }

    private static void assertReadsBack(byte[] json) {
        assertThat(Json.mapper().readTree(json))
                .extracting(JsonNode::stringValue)
                .containsExactlyInAnyOrderElementsOf(TEXTS);
    }
}
