package io.schism.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;
import io.schism.api.Await;
import io.schism.api.cluster.ClusterClient;
import io.schism.base.spi.json.Json;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.core.ClusterTest;
import io.schism.core.RunningCluster;
import io.schism.core.TestRecords;
import io.schism.core.spi.plugin.Plugins;
import io.schism.docker.internal.DockerEngine;
import io.schism.docker.internal.RequiresDocker;
import io.schism.docker.internal.image.LocalImages;
import io.schism.linux.Requires;
import io.schism.linux.spi.image.ImageSpec;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import shaded.schism.tools.jackson.databind.JsonNode;

/** Tests etcd as a user-defined system: one container and a minimal client for its JSON API. */
@Timeout(300)
class ContainerClusterIT {
    private static final int PORT = 2379;

    @TempDir
    Path runs;

    @Test
    void killsAndRestartsContainersWithoutViolation() {
        Requires.etcd();
        RequiresDocker.containers();
        LocalImages images = new LocalImages(DockerEngine.connect().client(), line -> {});
        String image = images.buildIfMissing(
                ImageSpec.of(Plugins.installed().system("etcd").create(), Optional.empty()));

        ClusterTest.TestResult outcome = ClusterTest.of(new OneEtcd(image))
                .faults("kill")
                .faultInterval(Duration.ofSeconds(3))
                .timeLimit(Duration.ofSeconds(10))
                .seed(1)
                .runs(runs)
                .run();

        // The only node is killed, so the verdict may be unknown if too few operations succeed.
        assertThat(outcome.result().verdict())
                .as(ClusterTest.explanation(outcome))
                .isNotEqualTo(Verdict.INVALID);
        assertThat(TestRecords.of(outcome).faults()).anyMatch(fault -> fault.verified());
    }

    @Test
    void injectsFaultsOnRequestIntoContainersThatItStarts() throws Exception {
        try (Network network = Network.newNetwork()) {
            List<GenericContainer<?>> members = members(network, "a", "b", "c");
            RunningCluster cluster = ClusterTest.of(ContainerCluster.of("etcd", members))
                    .workload("none")
                    .runs(runs)
                    .start();
            try (cluster) {
                String leader = cluster.leader();
                try (var partition = cluster.isolate(leader)) {
                    Await.until("another node leads", () -> !cluster.leader().equals(leader));
                    assertThat(responds(cluster.address(leader))).isTrue();
                }
                try (var cut = cluster.cutClients("n1");
                        var delay = cluster.delay("n2", Duration.ofMillis(20));
                        var skew = cluster.skewClock("n3", Duration.ofHours(-1))) {
                    assertThat(responds(cluster.address("n1"))).isFalse();
                }
                cluster.pause("n2").close();
                cluster.cutPower("n1", "n2", "n3").close();
                cluster.awaitReady();
            }

            assertThat(TestRecords.of(cluster.finish()).faults()).hasSize(6).allMatch(fault -> fault.verified());
            assertThat(cluster.directory().resolve("raft.jsonl.gz")).isNotEmptyFile();
            assertThat(members).allMatch(member -> member.getExposedPorts().equals(List.of(PORT)));
        }
    }

    @Test
    void losesDataBelowTmpfsThatAModifierMounts() throws Exception {
        try (Network network = Network.newNetwork()) {
            List<GenericContainer<?>> members = members(network, "a");
            members.get(0)
                    .withCreateContainerCmdModifier(command -> Objects.requireNonNull(command.getHostConfig())
                            .withMounts(List.of(
                                    new Mount().withType(MountType.TMPFS).withTarget("/tmp"))));

            ClusterTest.TestResult outcome = ClusterTest.of(ContainerCluster.of("etcd", members))
                    .workload("set")
                    .faults("kill")
                    .faultInterval(Duration.ofSeconds(3))
                    .timeLimit(Duration.ofSeconds(10))
                    .seed(1)
                    .runs(runs)
                    .run();

            assertThat(outcome.result().verdict()).isEqualTo(Verdict.INVALID);
            assertThat(ClusterTest.explanation(outcome).replaceAll("\\s+", " "))
                    .contains("The data directory /tmp/data of n1 was lost", "on tmpfs");
        }
    }

    /** The keys are on the members' disks, where only their owner may read them. */
    @Test
    void checksRaftUnderPeerTls() throws Exception {
        try (Network network = Network.newNetwork()) {
            List<GenericContainer<?>> members = members(network, "a", "b", "c");
            for (GenericContainer<?> member : members) {
                member.withEnv("ETCD_PEER_AUTO_TLS", "true")
                        .setCommand(Stream.of(member.getCommandParts())
                                .map(word -> word.endsWith(":2380") ? word.replace("http:", "https:") : word)
                                .toArray(String[]::new));
            }

            ClusterTest.TestResult outcome = ClusterTest.of(ContainerCluster.of("etcd", members))
                    .faults("none")
                    .timeLimit(Duration.ofSeconds(5))
                    .runs(runs)
                    .run();

            assertThat(outcome.result().parts().stream()
                            .filter(part -> part.checker().equals(ProtocolReport.NAME))
                            .flatMap(part -> part.details(ProtocolReport.class).stream()))
                    .singleElement()
                    .satisfies(raft -> {
                        assertThat(raft.notChecked()).isEmpty();
                        assertThat(raft.findings()).isEmpty();
                        assertThat(raft.cases().get("ack-synced")).isPositive();
                    });
        }
    }

    @Test
    void leavesRunningContainerUsableAndTestsItAgain() throws Exception {
        try (Network network = Network.newNetwork();
                GenericContainer<?> member = members(network, "a").get(0)) {
            member.start();
            String mapped = member.getHost() + ":" + member.getMappedPort(PORT);
            ContainerCluster containers = ContainerCluster.of("etcd", List.of(member));

            try (RunningCluster cluster = ClusterTest.of(containers)
                    .timeLimit(Duration.ofSeconds(1))
                    .runs(runs)
                    .start()) {
                Await.until("the workload has ended", () -> !cluster.hasTimeLeft());
                assertThatThrownBy(() -> cluster.cutPower("n1")).hasMessageContaining("running already");
                cluster.cutClients("n1").close();
                cluster.kill("n1").close();
            }

            assertThat(responds(mapped)).isTrue();
            // The registers of the first run would be stale reads in this one.
            ClusterTest.of(containers)
                    .timeLimit(Duration.ofSeconds(1))
                    .runs(runs)
                    .verify();
        }
    }

    /** Returns members that run as a user other than root. */
    private static List<GenericContainer<?>> members(Network network, String... names) throws IOException {
        Requires.etcd();
        RequiresDocker.containers();
        String image = StandInImages.of("etcd");
        String all =
                Stream.of(names).map(name -> name + "=http://" + name + ":2380").collect(Collectors.joining(","));
        return Stream.of(names)
                .<GenericContainer<?>>map(name -> new GenericContainer<>(image)
                        .withNetwork(network)
                        .withNetworkAliases(name)
                        .withExposedPorts(PORT)
                        .withCreateContainerCmdModifier(command -> command.withUser("65534"))
                        .waitingFor(Wait.forHttp("/version"))
                        .withCommand(
                                "etcd",
                                "--name=" + name,
                                "--data-dir=/tmp/data",
                                "--initial-cluster=" + all,
                                "--listen-client-urls=http://0.0.0.0:" + PORT,
                                "--advertise-client-urls=http://" + name + ":" + PORT,
                                "--listen-peer-urls=http://0.0.0.0:2380",
                                "--initial-advertise-peer-urls=http://" + name + ":2380"))
                .toList();
    }

    private static boolean responds(String address) {
        try {
            var connection =
                    URI.create("http://" + address + "/version").toURL().openConnection();
            connection.setReadTimeout(2000);
            connection.getInputStream().close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static final class OneEtcd extends ContainerCluster {
        private final HttpClient http = HttpClient.newHttpClient();

        OneEtcd(String image) {
            super(List.of(new GenericContainer<>(image)
                    .withExposedPorts(PORT)
                    .withCommand(
                            "etcd",
                            "--data-dir=/data",
                            "--listen-client-urls=http://0.0.0.0:" + PORT,
                            "--advertise-client-urls=http://127.0.0.1:" + PORT)));
        }

        @Override
        public ClusterClient client() {
            return (operation, arguments) -> {
                String key = (String) arguments.get(0);
                return switch (operation) {
                    case "read" -> value(call("range", "{\"key\":\"%s\"}".formatted(base64(key))));
                    case "write" -> call("put", put(key, arguments.get(1)));
                    case "cas" ->
                        call("txn", """
                            {"compare":[{"key":"%s","target":"VALUE","value":"%s"}],"success":[{"requestPut":%s}]}""".formatted(base64(key), base64(arguments.get(1)), put(key, arguments.get(2))))
                                .path("succeeded")
                                .asBoolean();
                    default -> throw new IllegalArgumentException(operation);
                };
            };
        }

        private JsonNode call(String method, String body) throws Exception {
            HttpRequest request = HttpRequest.newBuilder(
                            URI.create("http://" + address("n1", PORT) + "/v3/kv/" + method))
                    .timeout(Duration.ofSeconds(1))
                    .POST(HttpRequest.BodyPublishers.ofString(body))
                    .build();
            var response = http.send(request, BodyHandlers.ofString());
            if (response.statusCode() != 200) {
                throw new IllegalStateException(response.body());
            }
            return Json.plainMapper().readTree(response.body());
        }

        private static String put(String key, Object value) {
            return "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(base64(key), base64(value));
        }

        private static String base64(Object text) {
            return Base64.getEncoder().encodeToString(text.toString().getBytes(StandardCharsets.UTF_8));
        }

        private static @Nullable Object value(JsonNode range) {
            JsonNode found = range.path("kvs").path(0).path("value");
            return found.isMissingNode()
                    ? null
                    : (Object) Long.valueOf(
                            new String(Base64.getDecoder().decode(found.asString()), StandardCharsets.UTF_8));
        }
    }
}
