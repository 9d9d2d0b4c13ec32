package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.Error;
import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.schism.base.spi.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import shaded.schism.tools.jackson.databind.JsonNode;

/** The JSON Schemas in {@code docs/reference/schemas}. */
public enum PublishedSchemas {
    VERDICT("verdict", InputFormat.JSON),
    RESOURCES("resources", InputFormat.JSON),
    TEST("test", InputFormat.YAML),
    DEPLOYMENT("deployment", InputFormat.YAML),
    NIGHTLY("nightly", InputFormat.YAML);

    private final String file;
    private final InputFormat format;

    PublishedSchemas(String name, InputFormat format) {
        this.file = docs() + "/reference/schemas/" + name + ".schema.json";
        this.format = format;
    }

    /** Returns the ways in which a document violates this schema. */
    public List<Error> validate(String document) {
        return SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                .getSchema(read(Path.of(file)), InputFormat.JSON)
                .validate(document, format);
    }

    /** Returns the part of this schema at a JSON pointer. */
    public JsonNode at(String pointer) throws IOException {
        return Json.plainMapper().readTree(read(Path.of(file))).at(pointer);
    }

    /** Asserts that the {@code verdict.json} of a run conforms to its schema. */
    public static void assertValidVerdict(Path run) {
        assertThat(VERDICT.validate(read(run.resolve("verdict.json")))).isEmpty();
    }

    /** Returns the fenced code blocks of one language in a page under {@code docs}. */
    public static List<String> examples(String page, String language) {
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(read(Path.of(docs(), page)))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the path of the documentation. The tests of cli and of the tools run at different depths. */
    private static String docs() {
        return Files.isDirectory(Path.of("../../docs")) ? "../../docs" : "../../../docs";
    }
}
