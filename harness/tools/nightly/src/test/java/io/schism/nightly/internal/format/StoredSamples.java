package io.schism.nightly.internal.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.json.Json;
import io.schism.results.spi.format.FormatException;
import io.schism.results.spi.format.StoredFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** The campaigns that earlier builds have stored. */
public final class StoredSamples {
    public static final Path ROOT = Path.of("src/test/resources/io/schism/nightly/internal/format/stored");

    private StoredSamples() {}

    /** Returns a file that a killed campaign has left behind. */
    public static String ofKilledCampaign(String file) throws IOException {
        return Files.readString(ROOT.resolve("unversioned-killed").resolve(file));
    }

    /** Asserts that a format reads a file without a version, writes the same keys, and refuses other files. */
    public static <T> void assertKeepsKeys(String unversioned, StoredFormat<T> format) throws IOException {
        String written = Json.line(format.write(format.read(unversioned)));

        assertThat(Json.read(written, JsonNode.class))
                .contains(Json.read(unversioned, ObjectNode.class).orElseThrow().put("formatVersion", 1L));
        assertThat(format.read(written)).isEqualTo(format.read(unversioned));
        assertThatThrownBy(() -> format.read("{\"formatVersion\":99}"))
                .isInstanceOf(FormatException.class)
                .hasMessageContaining("format version 99");
        assertThatThrownBy(() -> format.read("{}"))
                .isInstanceOf(FormatException.class)
                .hasMessageContaining("lacks the key");
    }
}
