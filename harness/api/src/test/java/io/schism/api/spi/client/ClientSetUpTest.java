package io.schism.api.spi.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.environment.EnvironmentException;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientSetUpTest {
    @Test
    void doesNotBlameTheAdapterForANodeThatDoesNotRespond() {
        assertThatThrownBy(() -> failWith(new SocketTimeoutException())).isInstanceOf(EnvironmentException.class);
        assertThatThrownBy(() -> failWith(new IOException(new ConnectException())))
                .isInstanceOf(EnvironmentException.class);
        assertThatThrownBy(() -> failWith(new IOException("HTTP 400"))).isInstanceOf(AdapterException.class);
    }

    private static void failWith(Exception error) {
        Node leader = new Node("n1");
        ClientSetUp.run(
                node -> {
                    throw error;
                },
                List.of(leader),
                leader,
                Duration.ofMinutes(1));
    }
}
