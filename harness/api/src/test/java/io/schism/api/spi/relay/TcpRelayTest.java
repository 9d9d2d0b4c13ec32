package io.schism.api.spi.relay;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TcpRelayTest {
    private final TcpRelay relay = new TcpRelay("test-relay");

    @AfterEach
    void closeRelay() {
        relay.close();
    }

    @Test
    void forwardsResponseAfterHandshakeAndHalfClose() throws IOException {
        try (ServerSocket target = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                Socket client = connect(socket -> {
                    socket.connect(target.getLocalSocketAddress());
                    socket.getOutputStream().write(1);
                });
                Socket server = target.accept()) {
            client.getOutputStream().write(2);
            client.shutdownOutput();
            assertThat(server.getInputStream().readAllBytes()).containsExactly(1, 2);

            server.getOutputStream().write(3);
            assertThat(client.getInputStream().read()).isEqualTo(3);

            relay.close();
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void closesClientWhenServerIsUnreachable() throws IOException {
        try (Socket client = connect(socket -> {
            throw new ConnectException();
        })) {
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    private Socket connect(TcpRelay.Dialer dialer) throws IOException {
        InetSocketAddress address = relay.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), dialer);
        Socket client = new Socket(address.getAddress(), address.getPort());
        client.setSoTimeout(60_000);
        return client;
    }
}
