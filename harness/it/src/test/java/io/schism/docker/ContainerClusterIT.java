package io.schism.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.schism.api.cluster.ClusterClient;
import io.schism.checkers.Verdict;
import io.schism.core.ClusterTest;
import io.schism.core.spi.plugin.Plugins;
import io.schism.docker.internal.DockerEngine;
import io.schism.docker.internal.RequiresDocker;
import io.schism.docker.internal.image.LocalImages;
import io.schism.linux.Requires;
import io.schism.linux.spi.image.ImageSpec;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.containers.GenericContainer;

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

        ClusterTest.Outcome outcome = ClusterTest.of(new OneEtcd(image))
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
        assertThat(outcome.record().faults()).anyMatch(fault -> Boolean.TRUE.equals(fault.happened()));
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
            return new ObjectMapper().readTree(response.body());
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
                            new String(Base64.getDecoder().decode(found.asText()), StandardCharsets.UTF_8));
        }
    }
}
