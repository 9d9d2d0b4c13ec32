package io.schism.tune.internal.command;

import io.schism.base.spi.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import shaded.schism.tools.jackson.databind.JsonNode;

/** The results that an earlier build has stored, whose keys scripts rely on. */
final class StoredResults {
    static final Path DIRECTORY = Path.of("src/test/resources/io/schism/tune/internal/stored");

    private StoredResults() {}

    static String read(String name) throws IOException {
        return Files.readString(DIRECTORY.resolve(name));
    }

    /** Returns the paths of all keys, such as {@code /measured/failovers}. */
    static List<String> keysOf(String json) {
        return keysOf(Json.read(json, JsonNode.class).orElseThrow(), "")
                .distinct()
                .toList();
    }

    private static Stream<String> keysOf(JsonNode value, String path) {
        return value.isArray()
                ? value.valueStream().flatMap(item -> keysOf(item, path))
                : value.propertyStream().flatMap(member -> {
                    String key = path + "/" + member.getKey();
                    return Stream.concat(Stream.of(key), keysOf(member.getValue(), key));
                });
    }
}
