package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.json.Json;
import io.schism.checkers.UsageException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import shaded.schism.tools.jackson.core.json.JsonReadFeature;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

class ComposeModelTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            network_mode: "host"                                                | network_mode: host
            pid: "container:other"                                              | pid: container:other
            privileged: true                                                    | privileged
            uts: "host"                                                         | uts: host
            cap_add: ["IPC_LOCK", "SYS_TIME"]                                   | cap_add: SYS_TIME
            post_start: [{privileged: true}]                                    | post_start
            volumes: [{type: "bind", source: "/var/run", read_only: true}]      | socket
            volumes_from: ["container:other"]                                   | volumes_from: container:other
            volumes: [{type: "bind", source: "DIR/a.sock", read_only: true}]    | a socket
            pre_start: [{command: ["a"]}, {privileged: true}]                   | pre_start.privileged
            pre_start: [{network_mode: "host"}]                                 | pre_start.network_mode: host
            pre_start: [{networks: {other: null}}]                              | pre_start.networks
            pre_start: [{volumes: [{type: "bind", source: "DIR/a.sock"}]}]      | a socket
            pid: "host", pre_start: [{pid: "host"}]                             | has pid: host
            pre_stop: [{privileged: true}]                                      | pre_stop.privileged
            cap_add: ["BPF"]                                                    | cap_add: BPF
            security_opt: ["no-new-privileges:true", "systempaths=unconfined"]  | security_opt: systempaths
            deploy: {resources: {reservations: {devices: [{count: 1}]}}}        | deploy.resources.reservations.devices
            build: {entitlements: ["security.insecure"]}                        | build.entitlements
            volumes: [{type: "npipe"}]                                          | volumes.type: npipe
            volumes: [{type: "bind", source: "DIR", bind: {recursive: "writable"}}] | volumes.bind.recursive: writable
            secrets: [{source: "socket"}]                                       | a socket
            future: false                                                       | has future
            networks: {n: {future: 1}}                                          | networks.n.future
            """)
    void refusesServiceThatReachesBeyondTheTest(String setting, String expected) throws IOException {
        ComposeModel model = model("{secrets: {socket: {file: \"DIR/a.sock\"}}, services: {a: {" + setting + "}}}");

        assertThat(new ComposeIsolation(model).obstacles("a"))
                .singleElement()
                .asString()
                .contains(expected);
        assertThatThrownBy(() -> new ComposeIsolation(model).isolated(Map.of(), "helper"))
                .isInstanceOf(IllegalStateException.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jobs: {backup: {}}                      | jobs
            volumes: {v: {future: 1}}               | volumes.v.future
            networks: {n: {ipam: {driver: "dhcp"}}} | networks.n.ipam.driver: dhcp
            secrets: {s: {driver: "vault"}}         | secrets.s.driver
            configs: {c: {future: 1}}               | configs.c.future
            """)
    void refusesFileWithUnknownKeyOutsideItsServices(String section, String expected) throws IOException {
        ComposeModel model = model("{services: {a: {}}, " + section + "}");

        assertThatThrownBy(() -> new LeftOut(model))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("cannot isolate " + expected + " from");
    }

    @Test
    void passesExtensionsAndTheUsersOwnNames() throws IOException {
        ComposeModel model = model("""
                {"x-a": {privileged: true}, volumes: {devices: {"x-b": 1}},
                 networks: {devices: {ipam: {options: {own: "1"}}}},
                 services: {a: {"x-c": 1, unset: null, environment: {privileged: "1"}, build: {"x-d": 1},
                   networks: {devices: null}, pre_start: [{"x-e": 1}]}}}
                """);

        assertThat(new LeftOut(model).notes()).isEmpty();
    }

    @Test
    void isolatesHookLikeItsService() throws IOException {
        Files.createFile(directory.resolve("config"));

        ObjectNode isolated = new ComposeIsolation(model("""
                {services: {a: {image: "production", build: {context: "."}, networks: {n: null}, hostname: "a",
                  volumes: [{type: "bind", source: "DIR", target: "/data"}],
                  pre_start: [{image: "production", networks: {n: null}, hostname: "a", labels: {route: "production"},
                    volumes: [{type: "bind", source: "DIR", target: "/host"},
                              {type: "bind", source: "DIR/config", target: "/config", bind: {selinux: "Z"}}]}]}}}
                """)).isolated(Map.of(), "helper");

        JsonNode hook = isolated.at("/services/a/pre_start/0");
        assertThat(hook.propertyNames()).containsExactly("volumes");
        assertThat(hook.at("/volumes/0/source")).isEqualTo(isolated.at("/services/a/volumes/0/source"));
        assertThat(hook.at("/volumes/0/type").asString()).isEqualTo("volume");
        assertThat(hook.at("/volumes/1/read_only").asBoolean()).isTrue();
        assertThat(hook.at("/volumes/1/bind/selinux").asString()).isEqualTo("z");

        new ComposeOverlay(isolated).mount("a", new UserContainers.DiskVolume("disk", "/data"), Set.of(), Set.of(), "");
        assertThat(hook.path("volumes").findValuesAsString("source")).contains("disk");
    }

    @ParameterizedTest
    @CsvSource({"'', true", "'internal: true', true", "'external: true', true", "'internal: false', false"})
    void closesNetworkUnlessFileOpensIt(String setting, boolean closed) throws IOException {
        JsonNode network = new ComposeIsolation(
                        model("{services: {a: {networks: {n: null}}}, networks: {n: {" + setting + "}}}"))
                .isolated(Map.of(), "helper")
                .at("/networks/n");

        assertThat(network.path("internal").asBoolean()).isEqualTo(closed);
        assertThat(network.path("driver_opts").has(Egress.NO_GATEWAY)).isEqualTo(closed);
    }

    @Test
    void writesNoTagOfTheUser() throws IOException {
        ComposeModel model = model("""
                {services: {
                  a: {image: "shop", build: {context: ".", tags: ["shop:2"], cache_to: ["shop:cache"]}},
                  b: {image: "shop:latest"},
                  c: {image: "db", pull_policy: "always"}}}
                """);

        assertThat(new ComposeIsolation(model).isolated(Map.of(), "helper").toString())
                .doesNotContain("shop", "always");
        assertThat(model.without(List.of("a")).isBuilt("b")).isTrue();
        assertThat(model.image("c")).isEqualTo("db");
        assertThat(model.repository("a")).isEqualTo("shop");
    }

    @Test
    void refusesSubnetOfPhysicalNetwork() throws IOException {
        String file = """
                {services: {a: {networks: {lan: null}}},
                 networks: {lan: {driver: "%s", ipam: {config: [{subnet: "192.0.2.0/24"}]}}}}
                """;
        ComposeModel physical = model(file.formatted("macvlan"));

        assertThat(new ComposeIsolation(physical).obstacles("a"))
                .singleElement()
                .asString()
                .contains("physical network");
        assertThat(new ComposeIsolation(physical.without(List.of("a")))
                        .isolated(Map.of(), "helper")
                        .toString())
                .doesNotContain("192.0.2.0");
        assertThat(new ComposeIsolation(model(file.formatted("bridge")))
                        .isolated(Map.of(), "helper")
                        .toString())
                .contains("192.0.2.0/24");
    }

    @ParameterizedTest
    @CsvSource({".gitkeep, 0, EMPTY", "config, 10, COPY", "wal, 64000000, NOT_COPIED"})
    void neverMountsDirectoryWritable(String name, long bytes, ComposeMounts.Substitute expected) throws IOException {
        try (RandomAccessFile file =
                new RandomAccessFile(directory.resolve(name).toFile(), "rw")) {
            file.setLength(bytes);
        }
        ComposeModel model = model("{services: {a: {volumes: [{type: \"bind\", source: \"DIR\", target: \"/x\"}]}}}");

        assertThat(new ComposeMounts(model).mounts("a", expected)).containsExactly("/x");
        assertThat(new ComposeIsolation(model)
                        .isolated(Map.of(), "helper")
                        .toString()
                        .contains("cp --archive"))
                .isEqualTo(expected == ComposeMounts.Substitute.COPY);
        assertThat(new ComposeIsolation(model).isolated(Map.of(), "helper").findParents("source"))
                .filteredOn(mount -> mount.path("type").asString().equals("bind"))
                .hasSize(1)
                .allMatch(mount -> mount.path("read_only").asBoolean());
    }

    @ParameterizedTest
    @CsvSource({"/x, true", "/x/group/current, true", "/x/new, false", "/xy, false", "/, false"})
    void findsCopiedFilesThatADiskWouldHide(String data, boolean expected) throws IOException {
        Files.createFile(
                Files.createDirectories(directory.resolve("group/current")).resolve("log"));
        ComposeModel model = model("{services: {a: {volumes: [{type: \"bind\", source: \"DIR\", target: \"/x\"}]}}}");

        assertThat(new ComposeMounts(model).hasCopiedFiles("a", data)).isEqualTo(expected);
    }

    @Test
    void replacesEverythingThatAnotherInstanceCouldShare() throws IOException {
        Files.createFile(directory.resolve("config"));

        ObjectNode isolated = new ComposeIsolation(model("""
                {name: "production",
                 services: {a: {container_name: "db", ports: [{target: 1}], networks: {net: null}, labels: {route: "production"},
                   volumes: [{type: "bind", source: "DIR/absent"}, {type: "bind", source: "DIR/config"}]}},
                 volumes: {data: {name: "production", external: true}, nfs: {driver_opts: {device: "production"}}},
                 networks: {net: {name: "production", external: true}}}
                """)).isolated(Map.of("run", "1"), "helper");

        assertThat(isolated.toString()).doesNotContain("production", "external", "ports", "container_name", "absent");
        assertThat(isolated.at("/services/a/networks/net/aliases/0").asString()).isEqualTo("db");
        assertThat(isolated.at("/services/a/volumes/1/read_only").asBoolean()).isTrue();
        assertThat(isolated.findValuesAsString("run"))
                .as("labels of a service, a network and three volumes")
                .hasSize(5);
    }

    @ParameterizedTest
    @CsvSource({"size=1g, true", "bind, false"})
    void keepsTheOptionsOfAVolumeOnlyIfTheyMakeItATmpfs(String options, boolean kept) throws IOException {
        ComposeModel model =
                model("{volumes: {data: {driver_opts: {type: \"tmpfs\", device: \"DIR\", o: \"" + options + "\"}}}}");

        ObjectNode isolated = new ComposeIsolation(model).isolated(Map.of(), "helper");

        assertThat(isolated.at("/volumes/data").has("driver_opts")).isEqualTo(kept);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a: {MOUNT}                           | /data   |
            a: {MOUNT}, b: {MOUNT}               | /data/a |
            a: {MOUNT}, b: {MOUNT}               | /data   | b
            a: {MOUNT, scale: 2}                 | /data   | a
            a: {MOUNT}, seed: {MOUNT}            | /data/a | seed
            a: {MOUNT}, seed: {MOUNT}            | /other  |
            a: {MOUNT}, job: {MOUNT}             | /data   |
            a: {volumes_from: ["seed:rw"]}       | /data   | seed
            """)
    void findsServiceWhoseFilesADiskWouldHide(String services, String data, @Nullable String expected)
            throws IOException {
        String mount = "volumes: [{source: \"shared\", target: \"/data\"}]";

        assertThat(new ComposeMounts(model("{services: {" + services.replace("MOUNT", mount) + "}}"))
                        .otherUserOf("a", data, Set.of("a", "b"), Set.of("job")))
                .isEqualTo(Optional.ofNullable(expected));
    }

    private ComposeModel model(String json) throws IOException {
        return new ComposeModel(
                Path.of("compose.yaml"),
                Json.plainMapper()
                        .readerFor(ObjectNode.class)
                        .with(JsonReadFeature.ALLOW_UNQUOTED_PROPERTY_NAMES)
                        .readValue(json.replace("DIR", directory.toString())));
    }
}
