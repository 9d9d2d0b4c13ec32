package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import shaded.schism.com.fasterxml.jackson.core.json.JsonReadFeature;
import shaded.schism.com.fasterxml.jackson.databind.ObjectMapper;
import shaded.schism.com.fasterxml.jackson.databind.node.ObjectNode;

class ComposeModelTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {services: {a: {image: "x/etcd:1"}, b: {image: "web"}, c: {image: "web"}}}         | [a:2379]
            {services: {a: {image: "db"}, b: {image: "x", scale: 2, ports: [{target: 80}]}}}   | [b:80]
            {services: {a: {image: "x", ports: [{target: 2380}, {target: 2379}]}}}             | [a:2379]
            {services: {a: {image: "x"}, b: {image: "y"}}, "x-schism": {nodes: ["b", "a:7"], port: 9}} | [b:9, a:7]
            """)
    void findsNodesAndPorts(String json, String expected) throws IOException {
        assertThat(model(json).nodes(List.of(), "etcd", OptionalInt.of(2379))).hasToString(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {services: {a: {image: "x"}, b: {image: "y"}}}               | cannot tell which
            {services: {a: {image: "x", scale: 0}}}                      | has no replicas
            {services: {a: {image: "x", expose: ["1", "2"]}}}            | cannot tell the client port
            {services: {a: {image: "x"}}, "x-schism": {nodes: ["z"]}}    | there is no service z
            {services: {a: {image: "x"}}, "x-schism": {node: ["a"]}}     | x-schism is malformed
            """)
    void refusesToGuess(String json, String expected) {
        assertThatThrownBy(() -> model(json).nodes(List.of(), "etcd", OptionalInt.empty()))
                .hasMessageContaining(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            network_mode: "host"                                                | network_mode: host
            pid: "container:other"                                              | pid: container:other
            privileged: true                                                    | privileged
            uts: "host"                                                         | uts: host
            cap_add: ["IPC_LOCK", "SYS_TIME"]                                   | cap_add: SYS_TIME
            post_start: [{privileged: true}]                                    | post_start
            volumes: [{type: "bind", source: "/var/run", read_only: true}]      | socket
            volumes_from: ["container:other"]                                   | volumes of container:other
            volumes: [{type: "bind", source: "DIR"}]                            | writable
            volumes: [{type: "bind", source: "DIR/a.sock", read_only: true}]    | a socket
            """)
    void refusesServiceThatReachesBeyondTheTest(String setting, String expected) throws IOException {
        Files.createFile(directory.resolve("data"));

        assertThatThrownBy(() -> model("{services: {a: {" + setting + "}}}").isolated(Map.of()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(expected);
    }

    @Test
    void refusesSubnetOfPhysicalNetwork() throws IOException {
        String file = """
                {networks: {lan: {driver: "%s", ipam: {config: [{subnet: "192.0.2.0/24"}]}}}}
                """;

        assertThatThrownBy(() -> model(file.formatted("macvlan")).isolated(Map.of()))
                .hasMessageContaining("physical network");
        assertThat(model(file.formatted("bridge")).isolated(Map.of()).toString())
                .contains("192.0.2.0/24");
    }

    @Test
    void replacesEverythingThatAnotherInstanceCouldShare() throws IOException {
        Files.createFile(directory.resolve("config"));

        ObjectNode isolated = model("""
                {name: "production",
                 services: {a: {container_name: "db", ports: [{target: 1}], networks: {net: null}, labels: {route: "production"},
                   volumes: [{type: "bind", source: "DIR/absent"}, {type: "bind", source: "DIR/config"}]}},
                 volumes: {data: {name: "production", external: true}, nfs: {driver_opts: {device: "production"}}},
                 networks: {net: {name: "production", external: true}}}
                """).isolated(Map.of("run", "1"));

        assertThat(isolated.toString()).doesNotContain("production", "external", "ports", "container_name", "absent");
        assertThat(isolated.at("/services/a/networks/net/aliases/0").asText()).isEqualTo("db");
        assertThat(isolated.at("/services/a/volumes/1/read_only").asBoolean()).isTrue();
        assertThat(isolated.findValuesAsText("run"))
                .as("labels of a service, a network and three volumes")
                .hasSize(5);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a: {MOUNT}                           | /data   |
            a: {MOUNT}, b: {MOUNT}               | /data/a |
            a: {MOUNT}, b: {MOUNT}               | /data   | b
            a: {MOUNT, scale: 2}                 | /data   | a
            a: {MOUNT}, seed: {MOUNT}            | /data/a | seed
            a: {MOUNT}, seed: {MOUNT}            | /other  |
            a: {volumes_from: ["seed:rw"]}       | /data   | seed
            """)
    void findsServiceWhoseFilesADiskWouldHide(String services, String data, @Nullable String expected)
            throws IOException {
        String mount = "volumes: [{source: \"shared\", target: \"/data\"}]";

        assertThat(model("{services: {" + services.replace("MOUNT", mount) + "}}")
                        .otherUserOf("a", data, Set.of("a", "b")))
                .isEqualTo(Optional.ofNullable(expected));
    }

    private ComposeModel model(String json) throws IOException {
        return new ComposeModel(
                Path.of("compose.yaml"),
                new ObjectMapper()
                        .readerFor(ObjectNode.class)
                        .with(JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
                        .readValue(json.replace("DIR", directory.toString())));
    }
}
