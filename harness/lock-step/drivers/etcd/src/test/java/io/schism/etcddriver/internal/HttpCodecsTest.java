package io.schism.etcddriver.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.etcddriver.internal.UnixSockets.Receiver;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpCodecsTest {
    /** Delivers a response byte by byte, and then ends it. A bar stands for a line break. */
    private static void deliver(String response, Receiver receiver) throws IOException {
        for (byte next : response.replace("|", "\r\n").getBytes(UTF_8)) {
            receiver.received(null, ByteBuffer.wrap(new byte[] {next}));
        }
        receiver.ended();
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP/1.0 200 OK||body, true body",
        "HTTP/1.0 503 Service Unavailable||no leader, false no leader",
        "HTTP/1.0 200 OK|Content-Length: 9||body, false connection closed",
        "HTTP/1.0 200 OK|Content-, false connection closed",
        "'', false connection closed"
    })
    void succeedsOnlyWithCompleteResponse(String response, String expected) throws IOException {
        List<String> results = new ArrayList<>();

        deliver(response, HttpCodecs.responseReceiver((ok, body) -> results.add(ok + " " + body)));

        assertThat(results).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"200 OK, body", "410 Gone, ''"})
    void streamsOnlyBodyOfSuccessfulResponse(String status, String expected) throws IOException {
        StringBuilder body = new StringBuilder();

        deliver("HTTP/1.0 " + status + "||body", HttpCodecs.streamReceiver(piece -> body.append(UTF_8.decode(piece))));

        assertThat(body).hasToString(expected);
    }

    @Test
    void relaysStatusAndBody() throws IOException {
        StringBuilder relayed = new StringBuilder();

        deliver(
                "HTTP/1.0 404 Not Found||no lease",
                HttpCodecs.rawResponseReceiver(whole -> relayed.append(UTF_8.decode(whole))));

        assertThat(relayed).startsWith("HTTP/1.0 404 Not Found\r\n").endsWith("\r\n\r\nno lease");
    }
}
