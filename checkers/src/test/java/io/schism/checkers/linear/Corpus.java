package io.schism.checkers.linear;

import io.schism.base.spi.json.JsonStreams;
import io.schism.checkers.ExternalCorpus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.core.JsonParser;
import shaded.schism.tools.jackson.core.JsonToken;

/** Histories with known verdicts from Porcupine and Knossos, read from the {@link ExternalCorpus}. */
final class Corpus {
    private Corpus() {}

    /** An entry of the corpus index. */
    record Row(Path file, String model, @Nullable Object initial, String expected, boolean nullReadIsAny) {}

    /** Returns all linearizability entries. */
    static List<Row> rows() throws IOException {
        Path directory = ExternalCorpus.directory();
        List<Row> rows = new ArrayList<>();
        try (JsonParser parser = JsonStreams.parser(Files.newInputStream(directory.resolve("index.json")))) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.START_OBJECT) {
                Map<?, ?> row = (Map<?, ?>) value(parser);
                if (row.get("expected") instanceof String expected) {
                    rows.add(new Row(
                            directory.resolve((String) row.get("file")),
                            (String) row.get("model"),
                            row.get("initial"),
                            expected,
                            String.valueOf(row.get("null_ok_read")).startsWith("unknown value")));
                }
            }
        }
        return rows;
    }

    private static @Nullable Object value(JsonParser parser) throws IOException {
        switch (parser.currentToken()) {
            case START_OBJECT -> {
                Map<String, @Nullable Object> map = new HashMap<>();
                while (parser.nextToken() != JsonToken.END_OBJECT) {
                    String name = parser.currentName();
                    parser.nextToken();
                    map.put(name, value(parser));
                }
                return map;
            }
            case START_ARRAY -> {
                List<@Nullable Object> list = new ArrayList<>();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    list.add(value(parser));
                }
                return list;
            }
            case VALUE_STRING -> {
                return parser.getString();
            }
            case VALUE_NUMBER_INT -> {
                return parser.getLongValue();
            }
            case VALUE_TRUE, VALUE_FALSE -> {
                return parser.getBooleanValue();
            }
            default -> {
                return null;
            }
        }
    }
}
