package io.schism.learn.internal.play;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends raw requests, because an HTTP client would not forge a {@code Host} header. */
class StageTest {
    private static final String BODY = "{\"text\":\"hello\"}";

    private final Stage stage = new Stage(Stage.Mode.PLAY, "en", 0);
    private final String root = stage.address().getPath();
    private final String host = stage.address().getAuthority();
    private final String origin = "http://" + host;
    private final List<String> received = new CopyOnWriteArrayList<>();

    @BeforeEach
    void addCommand() {
        stage.addCommand("say", request -> received.add(request.text("text")));
    }

    @AfterEach
    void close() {
        stage.close();
    }

    @Test
    void acceptsCommandFromItsOwnPage() throws IOException {
        assertThat(send(stage, "POST", root + "say", host, origin, BODY)).startsWith("HTTP/1.1 200");
        assertThat(received).containsExactly("hello");
    }

    @Test
    void refusesEverythingWithoutTheToken() throws IOException {
        try (Stage other = new Stage(Stage.Mode.PLAY, "en", 0)) {
            for (String prefix : List.of("/", other.address().getPath(), root.substring(0, root.length() - 2) + "/")) {
                assertThat(send(stage, "POST", prefix + "say", host, origin, BODY))
                        .startsWith("HTTP/1.1 403");
                assertThat(send(stage, "GET", prefix + "state", host, "", "")).startsWith("HTTP/1.1 403");
                assertThat(send(stage, "GET", prefix, host, "", ""))
                        .startsWith("HTTP/1.1 403")
                        .doesNotContain(root);
            }
        }
        assertThat(received).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "http://example.com", "http://127.0.0.1:1", "http://127.0.0.1"})
    void refusesCommandFromAnotherOrigin(String other) throws IOException {
        assertThat(send(stage, "POST", root + "say", host, other, BODY)).startsWith("HTTP/1.1 403");
        assertThat(received).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"example.com", "localhost.example.com", "127.0.0.1.example.com:80"})
    void refusesAnotherHost(String other) throws IOException {
        assertThat(send(stage, "POST", root + "say", other, "http://" + other, BODY))
                .startsWith("HTTP/1.1 403");
        assertThat(send(stage, "GET", root, other, "", "")).startsWith("HTTP/1.1 403");
        assertThat(received).isEmpty();
    }

    @Test
    void refusesCommandByGet() throws IOException {
        assertThat(send(stage, "GET", root + "say", host, origin, BODY)).startsWith("HTTP/1.1 405");
        assertThat(received).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "[1]", "{", "{}", "{\"text\":7}"})
    void rejectsMalformedCommand(String body) throws IOException {
        assertThat(send(stage, "POST", root + "say", host, origin, body)).startsWith("HTTP/1.1 400");
    }

    @Test
    void readOnlyPageHasNoCommands() throws IOException {
        assertThat(send(stage, "POST", root + "heal-all", host, origin, "{}")).startsWith("HTTP/1.1 409");
        try (Stage watching = new Stage(Stage.Mode.WATCH, "en", 0)) {
            String own = watching.address().getAuthority();

            assertThat(send(watching, "POST", watching.address().getPath() + "heal-all", own, "http://" + own, "{}"))
                    .startsWith("HTTP/1.1 404");
        }
    }

    @Test
    void servesPageOnLoopbackThatLoadsNothingElse() throws IOException {
        assertThat(stage.address().getHost()).isEqualTo("127.0.0.1");
        assertThat(send(stage, "GET", root, host, "", ""))
                .startsWith("HTTP/1.1 200")
                .contains("default-src 'none'", "connect-src 'self'", "frame-ancestors 'none'")
                .doesNotContain("<script src")
                .doesNotContainPattern("<link (?![^>]*href=\"data:)");
    }

    /** Returns the whole response. An empty origin omits the header. */
    private static String send(Stage to, String method, String path, String host, String origin, String body)
            throws IOException {
        try (Socket socket = new Socket(to.address().getHost(), to.address().getPort())) {
            String request = method + " " + path + " HTTP/1.1\r\nHost: " + host + "\r\n"
                    + (origin.isEmpty() ? "" : "Origin: " + origin + "\r\n")
                    + "Connection: close\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
