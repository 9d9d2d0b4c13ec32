package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.docker.StandInImages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tunes a product that runs under Compose and only generates IDs. etcd stands in for it. */
@Timeout(400)
class TuneProductIT {
    private static final Path ETCD = Path.of("../../examples/compose/etcd.yaml");

    private static final String ADAPTER = """
            import io.schism.api.cluster.*;
            import io.schism.api.process.*;
            import io.schism.api.system.*;
            import java.net.URI;
            import java.net.http.*;
            import java.time.Duration;
            import java.util.*;

            public class Ids extends ProcessCluster implements ElectionTimeout {
                private static final HttpClient HTTP =
                        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

                public String name() { return "ids"; }

                public OptionalInt defaultClientPort() { return OptionalInt.of(2379); }

                public Guarantees supportedWorkloads() { return Guarantees.of("unique-ids"); }

                protected Map<String, String> settings() { return Map.of("election-ms", "1000"); }

                public Duration electionTimeout() { return Duration.ofMillis(Long.parseLong(setting("election-ms"))); }

                public Map<String, String> timeoutSettings(Duration timeout) {
                    return Map.of("election-ms", "" + timeout.toMillis());
                }

                public ClusterClient client() {
                    return new ClusterClient() {
                        private ClientContext context;

                        public void open(ClientContext opened) { context = opened; }

                        public Object invoke(String operation, List<Object> arguments) throws Exception {
                            URI uri = URI.create("http://" + context.hostAndPort() + "/v3/kv/put");
                            HttpRequest put = HttpRequest.newBuilder(uri)
                                    .POST(HttpRequest.BodyPublishers.ofString("{\\"key\\": \\"aWQ=\\"}"))
                                    .timeout(context.timeout())
                                    .build();
                            String body = HTTP.send(put, HttpResponse.BodyHandlers.ofString()).body();
                            return Long.valueOf(body.replaceAll("(?s).*revision\\\\W+([0-9]+).*", "$1"));
                        }
                    };
                }
            }
            """;

    @TempDir
    Path directory;

    @BeforeEach
    void compileAdapter() throws IOException {
        StandInImages.requireCompose();
        Path source = Files.writeString(directory.resolve("Ids.java"), ADAPTER);
        String classes = Files.createDirectory(directory.resolve("classes")).toString();
        String classPath = System.getProperty("java.class.path");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-d", classes, "-cp", classPath, source.toString()))
                .isZero();
    }

    /** A pause of 4 s deposes the leader at a timeout of 1 s, but not at 7 s. Roles come from the peer traffic. */
    @Test
    void measuresEachTimeoutInTheContainers() throws Exception {
        Path file = Files.writeString(
                directory.resolve("compose.yaml"),
                Files.readString(ETCD).replace("ETCD_DATA_DIR: /data", "ETCD_ELECTION_TIMEOUT: ${SCHISM_ELECTION_MS}"));

        ForkedJvm.Result result = tune(file);

        assertThat(result.output())
                .contains("UNKNOWN  The current setting fails", "Too few failovers were measured (1)")
                .containsPattern("1 s \\(current\\) +invalid +1 .* 1 of 1")
                .containsPattern("7 s +unknown +1 .* 0 of 1");
        assertThat(result.exit()).isEqualTo(2);
    }

    @Test
    void rejectsComposeFileThatIgnoresTheSetting() throws Exception {
        ForkedJvm.Result result = tune(ETCD);

        assertThat(result.output()).contains("setting election-ms does not reach the nodes; use ${SCHISM_ELECTION_MS}");
        assertThat(result.exit()).isEqualTo(64);
    }

    private ForkedJvm.Result tune(Path file) throws Exception {
        return ForkedJvm.run(
                Map.of("ETCD_IMAGE", StandInImages.of("etcd")),
                "--plugin",
                directory.resolve("classes").toString(),
                "tune",
                "--system=ids",
                "--compose=" + file,
                "--try=7s",
                "--pause=4s",
                "--rtt=10ms",
                "--budget=1s",
                "--runs=" + directory);
    }
}
