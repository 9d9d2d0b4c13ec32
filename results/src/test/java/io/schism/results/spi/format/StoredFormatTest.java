package io.schism.results.spi.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.json.Json;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.store.StoredJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import shaded.schism.com.fasterxml.jackson.annotation.JsonInclude;

class StoredFormatTest {
    record Part(String id) {}

    record Sample(
            String name,
            long count,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Part> parts,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean done) {}

    private static final StoredFormat<Sample> FORMAT = StoredFormat.of(Sample.class)
            .then(sample -> sample.set("name", sample.remove("title")))
            .then(sample -> sample.put("count", sample.path("name").asString().length()));

    @TempDir
    Path directory;

    @Test
    void writesTheVersionFirst() {
        assertThat(Json.line(FORMAT.write(new Sample("a", 7, List.of(), false))))
                .isEqualTo("{\"formatVersion\":3,\"name\":\"a\",\"count\":7}");
    }

    @Test
    void migratesEachLineFromItsOwnVersion() throws IOException {
        Path file = Files.writeString(directory.resolve("samples.jsonl"), """
                {"title":"ab"}
                {"formatVersion":2,"name":"ab"}
                {"formatVersion":3,"name":"ab","count":2}
                """);

        assertThat(JsonLines.read(file, FORMAT)).hasSize(3).containsOnly(new Sample("ab", 2, List.of(), false));
    }

    @Test
    void convertsRecordsAndNamesTheFileOfAnInvalidOne() throws IOException {
        StoredFormat<Integer> numbers =
                StoredFormat.of(Part.class).as(part -> Integer.valueOf(part.id()), id -> new Part(id.toString()));
        Path file = Files.writeString(directory.resolve("number.json"), Json.line(numbers.write(7)));
        assertThat(StoredJson.readFile(file, numbers)).contains(7);

        Files.writeString(file, "{\"id\":\"seven\"}");

        assertThatThrownBy(() -> StoredJson.readFile(file, numbers))
                .isInstanceOf(RunStoreException.class)
                .hasMessageContainingAll(file + " has an invalid value", "seven");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"formatVersion":4,"other":1}                               | has format version 4, but this Schism reads only up to version 3; upgrade Schism
            {"formatVersion":3,"name":"a","count":1,"size":1}           | has the key "size", which format version 3 does not have; restore the file, or upgrade Schism
            {"formatVersion":3,"name":"a"}                              | lacks the key "count", which format version 3 requires; restore the file
            {"formatVersion":3,"name":"a","count":1,"parts":[{"di":1}]} | lacks the key "parts.id", which format version 3 requires; restore the file
            {"formatVersion":"next"}                                    | is damaged; restore or remove it
            []                                                          | is damaged; restore or remove it
            """)
    void refusesWhatItCouldMisread(String content, String message) throws IOException {
        Path file = Files.writeString(directory.resolve("sample.json"), content);

        assertThatThrownBy(() -> StoredJson.readFile(file, FORMAT))
                .isInstanceOf(RunStoreException.class)
                .hasMessage(file + " " + message);
    }
}
