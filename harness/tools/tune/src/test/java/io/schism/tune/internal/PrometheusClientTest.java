package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.schism.tune.internal.input.PrometheusClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrometheusClientTest {
    @ParameterizedTest
    @CsvSource({"'', Bearer secret", "me:secret@, Basic bWU6c2VjcmV0"})
    void sendsCredentialsOnlyToTheGivenUrl(String user, String authorization) throws IOException {
        List<String> requests = new CopyOnWriteArrayList<>();
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            requests.add(
                    exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath() + " "
                            + exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.getResponseHeaders().add("Location", "/elsewhere");
            exchange.sendResponseHeaders(302, -1);
            exchange.close();
        });
        server.start();
        try {
            PrometheusClient client = new PrometheusClient(
                    "http://" + user + "127.0.0.1:" + server.getAddress().getPort() + "/base/",
                    Map.of("PROMETHEUS_TOKEN", "secret"));

            assertThatThrownBy(() -> client.read(Set.of("up"), "up", "", Duration.ofDays(7)))
                    .hasMessageContaining("HTTP 302")
                    .hasMessageNotContaining("secret");
            assertThat(requests).containsExactly("GET /base/api/v1/query_range " + authorization);
        } finally {
            server.stop(0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "http://u:secret@prometheus:99999",
        "http://my_prometheus:99999",
        "http://host:99999999999",
        "http://[::1"
    })
    void rejectsAMalformedHostOrPort(String url) {
        assertThatThrownBy(() -> new PrometheusClient(url, Map.of()))
                .isInstanceOf(IOException.class)
                .hasMessage("the URL must look like http://prometheus:9090");
    }

    @ParameterizedTest
    @CsvSource({"http://my_prometheus:65535", "http://[::1]:9090/prefix", "https://prometheus"})
    void acceptsAWellFormedHostAndPort(String url) {
        assertThatCode(() -> new PrometheusClient(url, Map.of())).doesNotThrowAnyException();
    }
}
