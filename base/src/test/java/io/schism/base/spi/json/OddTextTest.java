package io.schism.base.spi.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import shaded.schism.com.fasterxml.jackson.core.JsonGenerator;

class OddTextTest {
    private static final List<String> TEXTS =
            List.of("?", "\ud800", "\ud801", "\udc00\ud800", "\\ud800", "\\\ud800", "\\\\ud800", "\ud83d\ude00", "\0");
    private static final Map<String, String> BY_ITSELF =
            TEXTS.stream().collect(Collectors.toMap(text -> text, text -> text));

    @Test
    void readsBackEveryValueAndKeepsNamesDistinctInARecord() throws IOException {
        assertReadsBack(Json.line(BY_ITSELF).getBytes(UTF_8));
        assertReadsBack(Json.indented(Json.mapper().valueToTree(BY_ITSELF)).getBytes(UTF_8));
    }

    @Test
    void readsBackEveryValueAndKeepsNamesDistinctInAHistory() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator generator = Json.mapper().createGenerator(bytes)) {
            ValueWriter.write(generator, BY_ITSELF);
        }

        assertReadsBack(bytes.toByteArray());
    }

    private static void assertReadsBack(byte[] json) throws IOException {
        assertThat(Json.mapper().readTree(json))
                .extracting(value -> value.asText())
                .containsExactlyInAnyOrderElementsOf(TEXTS);
    }
}
