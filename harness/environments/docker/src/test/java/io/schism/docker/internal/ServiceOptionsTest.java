package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.system.ComposeSettings.ServerOption;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;
import shaded.schism.tools.jackson.dataformat.yaml.YAMLMapper;

class ServiceOptionsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {image: a}                                      | {image: a, environment: {TIMEOUT: "9"}}
            {environment: {TIMEOUT: "1", A: b}}             | {environment: {TIMEOUT: "9", A: b}}
            {command: [db, --timeout=1, --x]}               | {command: [db, --timeout=9, --x]}
            {command: [db, -timeout, "1", --x]}             | {command: [db, --timeout=9, --x]}
            {command: [db, --timeout, --x]}                 | {command: [db, --timeout=9, --x]}
            {command: [db, --timeout]}                      | {command: [db, --timeout=9]}
            {entrypoint: [sh, -c, "db --timeout $$T; x"]}   | {entrypoint: [sh, -c, "db --timeout=9; x"]}
            {command: [sh, -c, "db --timeout='1' --x"]}     | {command: [sh, -c, "db --timeout=9 --x"]}
            {command: [--timeout-a=1, --b-timeout=1]}       | {command: [--timeout-a=1, --b-timeout=1], environment: {TIMEOUT: "9"}}
            """)
    void setsTheOptionWhereTheServiceHasIt(String service, String expected) throws IOException {
        ObjectNode changed = (ObjectNode) yaml(service);

        ServiceOptions.override(changed, new ServerOption("timeout", "TIMEOUT", "9"));

        assertThat(changed).isEqualTo(yaml(expected));
    }

    private static JsonNode yaml(String text) throws IOException {
        return new YAMLMapper().readTree(text);
    }
}
