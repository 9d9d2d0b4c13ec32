package io.schism.maven.spi;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Resolves from a repository on the loopback interface that requires a password. */
class MavenRepositoriesTest {
    private static final String JAR = "g/a/1/a-1.jar";
    private static final String CREDENTIALS =
            "<servers><server><id>company</id><username>ann</username><password>secret</password></server></servers>";

    @TempDir
    Path home;

    private final Map<String, String> files = new ConcurrentHashMap<>();
    private HttpServer server;
    private String url;

    @BeforeEach
    void startRepository() throws Exception {
        publish(JAR, "remote");
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", this::respond);
        server.start();
        url = "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @AfterEach
    void stopRepository() {
        server.stop(0);
    }

    @Test
    void downloadsWithTheCredentialsOfTheMirrorAndLeavesTheLocalRepositoryAlone() throws IOException {
        assertThat(jar(CREDENTIALS)).hasContent("remote").startsWith(home.resolve("downloads"));
        assertThat(home.resolve(".m2/repository")).doesNotExist();
    }

    @Test
    void namesTheRepositoryThatRejectsThePassword() {
        assertThatIOException()
                .isThrownBy(() -> jar(CREDENTIALS.replace("secret", "guess")))
                .withMessageContainingAll("g:a:jar:1", "company", "401")
                .withMessageNotContaining("guess");
    }

    @Test
    void sendsNoCredentialsToAnotherMirror() throws IOException {
        try (MavenRepositories maven = open(CREDENTIALS, Optional.of(URI.create(url)))) {
            assertThatIOException().isThrownBy(() -> maven.jar("g:a:1")).withMessageContaining("401");
        }
    }

    @Test
    void usesTheProxy() throws IOException {
        url = "http://127.0.0.1:1";
        String proxy = "<proxies><proxy><host>127.0.0.1</host><port>%d</port></proxy></proxies>";

        assertThat(jar(CREDENTIALS + proxy.formatted(server.getAddress().getPort())))
                .hasContent("remote");
    }

    @Test
    void usesOnlyTheLocalRepositoryWhenOffline() throws IOException {
        String settings = CREDENTIALS + "<offline>true</offline><localRepository>${user.home}/local</localRepository>";
        assertThatIOException().isThrownBy(() -> jar(settings)).withMessageContaining("offline");

        write("local/" + JAR, "local");
        assertThat(jar(settings)).hasContent("local");
    }

    @Test
    void rejectsAWrongOrMissingChecksum() {
        files.put(JAR, "damaged");
        assertThatIOException().isThrownBy(() -> jar(CREDENTIALS)).withMessageContaining("Checksum validation failed");

        files.remove(JAR + ".sha1");
        assertThatIOException().isThrownBy(() -> jar(CREDENTIALS)).withMessageContaining("no checksums");
    }

    @Test
    void locatesAnErrorInTheSettingsWithoutQuotingThem() {
        assertThatIOException()
                .isThrownBy(() -> jar(CREDENTIALS.replace("</password>", "")))
                .withMessageContaining("settings.xml, line 1")
                .withMessageNotContaining("secret");
    }

    @Test
    void resolvesTheDependenciesOfOneGroup() throws Exception {
        publishPom("g", "a", "<dependency>" + id("other", "b") + "</dependency>");
        publishPom("other", "b", "<dependency>" + id("g", "c") + "</dependency>");
        publishPom("g", "c", "");
        publish("g/c/1/c-1.jar", "transitive");

        try (MavenRepositories maven = open(CREDENTIALS, Optional.empty())) {
            assertThat(maven.jarsWithDependencies(List.of("g:a:1"), "g"))
                    .map(Files::readString)
                    .containsExactlyInAnyOrder("remote", "transitive");
        }
    }

    @Test
    void failsWhenAPomIsMissing() throws IOException {
        try (MavenRepositories maven = open(CREDENTIALS, Optional.empty())) {
            assertThatIOException()
                    .isThrownBy(() -> maven.jarsWithDependencies(List.of("g:a:1"), "g"))
                    .withMessageStartingWith("Could not find artifact g:a:pom:1");
        }
    }

    private Path jar(String settings) throws IOException {
        try (MavenRepositories maven = open(settings, Optional.empty())) {
            return maven.jar("g:a:1");
        }
    }

    private MavenRepositories open(String settings, Optional<URI> mirror) throws IOException {
        write(".m2/settings.xml", """
                <settings>%s
                  <mirrors><mirror><id>company</id><mirrorOf>central</mirrorOf><url>%s</url></mirror></mirrors>
                </settings>
                """.formatted(settings, url));
        return MavenRepositories.open(home, Map.of(), mirror, home.resolve("downloads"));
    }

    private void write(String path, String content) throws IOException {
        Files.createDirectories(home.resolve(path).getParent());
        Files.writeString(home.resolve(path), content);
    }

    private static String id(String group, String artifact) {
        return "<groupId>%s</groupId><artifactId>%s</artifactId><version>1</version>".formatted(group, artifact);
    }

    private void publishPom(String group, String artifact, String dependencies) throws NoSuchAlgorithmException {
        publish(
                "%s/%s/1/%2$s-1.pom".formatted(group, artifact),
                "<project><modelVersion>4.0.0</modelVersion>%s<dependencies>%s</dependencies></project>"
                        .formatted(id(group, artifact), dependencies));
    }

    private void publish(String path, String content) throws NoSuchAlgorithmException {
        byte[] checksum = MessageDigest.getInstance("SHA-1").digest(content.getBytes(UTF_8));
        files.put(path, content);
        files.put(path + ".sha1", HexFormat.of().formatHex(checksum));
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String expected = "Basic " + Base64.getEncoder().encodeToString("ann:secret".getBytes(UTF_8));
            String content = files.get(exchange.getRequestURI().getPath().substring(1));
            if (!expected.equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                exchange.getResponseHeaders().add("WWW-Authenticate", "Basic realm=\"company\"");
                exchange.sendResponseHeaders(401, -1);
            } else if (content == null) {
                exchange.sendResponseHeaders(404, -1);
            } else {
                exchange.sendResponseHeaders(200, content.length());
                exchange.getResponseBody().write(content.getBytes(UTF_8));
            }
        }
    }
}
