package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

class ComposeCommandTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "x-month: 08", "x-mode: !override 0440", "---\nservices: {}"})
    void opensOnlyNetworksThatTheFileOpens(String rest, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("compose.yaml"), """
                x-base: &base {extends: {file: "${BASE}", service: base}}
                services:
                  a: {<<: *base, ports: !reset []}
                networks:
                  open: {internal: false}
                  variable: {internal: "${CLOSED}"}
                  plain:
                  unset: {internal: ~}
                """ + rest);
        ObjectNode model = Json.plainMapper().readValue("""
                {"services": {}, "networks": {"open": {}, "variable": {"internal": true}, "plain": {}, "unset": {}}}
                """, ObjectNode.class);

        ComposeCommand.restoreInternal(model, ComposeCommand.asWritten(file));

        JsonNode networks = new ComposeIsolation(new ComposeModel(file, model))
                .isolated(Map.of(), "")
                .path("networks");
        assertThat(networks.properties())
                .filteredOn(network -> !network.getValue().path("internal").asBoolean())
                .extracting(Map.Entry::getKey)
                .containsExactly("open");
    }
}
