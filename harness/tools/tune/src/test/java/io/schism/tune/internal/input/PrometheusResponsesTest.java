package io.schism.tune.internal.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.schism.base.spi.text.InputLimit;
import io.schism.cli.CommandRun;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what stores of metrics answer, apart from the samples. */
class PrometheusResponsesTest {
    private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    private final List<HttpExchange> requests = new CopyOnWriteArrayList<>();

    @TempDir
    Path directory;

    PrometheusResponsesTest() throws IOException {}

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "warnings":[],"infos":["a note"] | 0 | HEALTHY | No problem
            "warnings":["a store is down"]   | 2 | UNKNOWN | warned: a store is down
            "isPartial":true                 | 2 | UNKNOWN | warned: the response is partial
            """)
    void approvesNoPartialResponse(String fields, int exit, String status, String phrase) throws IOException {
        String response = quietCluster(fields);
        Path saved = Files.writeString(directory.resolve("range.json"), response);

        CommandRun live = tune("--from-prometheus=" + serve(200, response));
        CommandRun file = tune("--from-metrics=" + saved);

        for (CommandRun run : List.of(live, file)) {
            assertThat(run.out()).startsWith(status).contains(phrase);
            assertThat(run.exit()).isEqualTo(exit);
        }
        assertThat(live.out()).contains("only 36 h of the 7 days asked for");
        assertThat(requests.get(0).getRequestURI().getQuery()).contains("partial_response=false");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            400 | {"status":"error","error":"over 72h\\u001b[2J\\nfor team-a"} | (HTTP 400: over 72h\uFFFD[2J for ***)
            401 | no org id                                                  | (HTTP 401: no org id)
            200 | {"status":"error","error":"timed out"}                     | reports an error (timed out)
            200 | {"warnings":["down"],"data":{"resultType":"matrix"}}       | (the server warned: down)
            """)
    void showsTheReasonAsTextWithoutSecrets(int status, String body, String message) {
        assertThatThrownBy(() -> read(serve(status, body), Map.of("PROMETHEUS_HEADERS", "X-Scope-OrgID: team-a")))
                .hasMessageContaining(message);
        assertThat(requests.get(0).getRequestHeaders().get("X-Scope-OrgID")).containsExactly("team-a");
    }

    @Test
    void hidesASecretThatTheServerEscapes() {
        String url = serve(401, "{\"message\":\"bad k3y\\/Zq7\\u003d in ?t=k3y%2FZq7%3D\"}");

        assertThatThrownBy(() -> read(url, Map.of("PROMETHEUS_TOKEN", "k3y/Zq7=")))
                .hasMessageContaining("bad *** in ?t=***");
    }

    @ParameterizedTest
    @CsvSource({"p%40ss, p@ss", "p@ss, p@ss", "a+b%, a+b%"})
    void decodesThePassword(String written, String meant) throws IOException {
        read(serve(200, quietCluster("\"infos\":[]")).replace("//", "//me:" + written + "@"), Map.of());

        assertThat(requests.get(0).getRequestHeaders().get("Authorization"))
                .containsExactly("Basic " + Base64.getEncoder().encodeToString(("me:" + meant).getBytes(UTF_8)));
    }

    @ParameterizedTest
    @CsvSource({"PROMETHEUS_HEADERS, hunter2", "PROMETHEUS_CA_FILE, pom.xml", "PROMETHEUS_CA_FILE, absent.pem"})
    void namesAMalformedVariable(String name, String value) {
        assertThatThrownBy(() -> read(serve(200, ""), Map.of(name, value)))
                .hasMessageStartingWith(name)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void followsNoRedirect() {
        String url = serve(exchange -> {
            requests.add(exchange);
            exchange.getResponseHeaders().add("Location", "/elsewhere");
            exchange.sendResponseHeaders(307, -1);
        });

        assertThatThrownBy(() -> read(url, Map.of("PROMETHEUS_TOKEN", "hunter2")))
                .hasMessageContaining("HTTP 307");
        assertThat(requests).hasSize(1);
    }

    @Test
    void trustsAPrivateAuthorityOnlyIfItIsNamed() throws Exception {
        Path store = directory.resolve("server.p12");
        char[] password = "secret".toCharArray();
        List<String> keytool = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-keystore", store.toString()));
        keytool.addAll(List.of(
                "-genkeypair -alias own -keyalg EC -dname CN=own -ext san=ip:127.0.0.1 -storepass secret".split(" ")));
        assertThat(new ProcessBuilder(keytool).start().waitFor()).isZero();
        KeyStore keys = KeyStore.getInstance(store.toFile(), password);
        Path authority = Files.writeString(
                directory.resolve("ca.pem"),
                "-----BEGIN CERTIFICATE-----\n"
                        + Base64.getMimeEncoder()
                                .encodeToString(keys.getCertificate("own").getEncoded())
                        + "\n-----END CERTIFICATE-----\n");
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(keys, password);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), null, null);
        HttpsServer secure = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        secure.setHttpsConfigurator(new HttpsConfigurator(context));
        secure.start();
        try {
            String url = "https://127.0.0.1:" + secure.getAddress().getPort();

            assertThatThrownBy(() -> read(url, Map.of())).hasMessageContaining("set PROMETHEUS_CA_FILE");
            assertThatThrownBy(() -> read(url, Map.of("PROMETHEUS_CA_FILE", authority.toString())))
                    .hasMessageContaining("HTTP 404");
        } finally {
            secure.stop(0);
        }
    }

    @ParameterizedTest
    @CsvSource({"PT0.3S, PT1H, RESPONSE_TIME", "PT1H, PT0.3S, METRICS_QUERIES_TIME"})
    void givesUpOnATrickle(Duration response, Duration queries, InputLimit limit) {
        String url = serve(endless(1, Duration.ofMillis(10)));

        assertThatThrownBy(() -> new PrometheusClient(url, Map.of(), response, queries)
                        .read(Set.of("up"), "up", "", Duration.ofDays(7)))
                .hasMessageContaining("exceeds the limit of " + limit);
    }

    @Test
    void givesUpOnAFlood() {
        assertThatThrownBy(() -> read(serve(endless(1 << 16, Duration.ZERO)), Map.of()))
                .hasMessageContaining("exceeds the limit of " + InputLimit.RESPONSE_SIZE);
    }

    private static HttpHandler endless(int chunk, Duration pause) {
        return exchange -> {
            exchange.sendResponseHeaders(200, 0);
            OutputStream body = exchange.getResponseBody();
            while (true) {
                body.write(new byte[chunk]);
                body.flush();
                LockSupport.parkNanos(pause.toNanos());
            }
        };
    }

    /** Returns the last 36 hours of three members without a problem. */
    private static String quietCluster(String fields) {
        long now = Instant.now().getEpochSecond();
        List<String> series = new ArrayList<>();
        for (String member : List.of("m1", "m2", "m3")) {
            String form = "{\"metric\":{\"__name__\":\"%s\",\"instance\":\"" + member + "\"%s},\"values\":[["
                    + (now - 36 * 3600) + ",\"1\"],[" + now + ",\"%d\"]]}";
            series.add(form.formatted("etcd_server_leader_changes_seen_total", "", 1));
            for (String bound : List.of("0.002", "+Inf")) {
                series.add(form.formatted(
                        "etcd_disk_wal_fsync_duration_seconds_bucket", ",\"le\":\"" + bound + "\"", 1_000_000));
            }
        }
        return "{\"data\":{\"resultType\":\"matrix\",\"result\":" + series + "}," + fields + "}";
    }

    private CommandRun tune(String source) {
        return CommandRun.of(
                "tune", "--system=etcd", "--current=100ms/1s", "--no-confirm", "--runs=" + directory, source);
    }

    private static void read(String url, Map<String, String> environment) throws IOException {
        new PrometheusClient(url, environment).read(Set.of("up"), "up", "", Duration.ofDays(7));
    }

    private String serve(int status, String body) {
        return serve(exchange -> {
            requests.add(exchange);
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
            exchange.close();
        });
    }

    private String serve(HttpHandler handler) {
        server.createContext("/", handler);
        server.start();
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }
}
