package io.schism.core.internal.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.ActiveFault;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class InstanceLinksTest {
    @Test
    void holdsBothDirectionsOfOneInstanceUntilHealed() throws IOException {
        try (ServerSocket node = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                InstanceLinks a = new InstanceLinks();
                InstanceLinks b = new InstanceLinks();
                Socket client = connect(a, node);
                Socket server = node.accept()) {
            try (ActiveFault cut = a.cut();
                    Socket other = connect(b, node);
                    Socket otherServer = node.accept()) {
                assertThat(cut.verify().verified()).isTrue();
                client.getOutputStream().write(1);
                server.shutdownOutput();
                other.getOutputStream().write(2);

                assertThat(otherServer.getInputStream().read()).isEqualTo(2);
                assertSilent(client);
                assertSilent(server);
            }
            assertThat(server.getInputStream().read()).isEqualTo(1);
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    private static Socket connect(InstanceLinks links, ServerSocket node) throws IOException {
        InetSocketAddress address = links.to((InetSocketAddress) node.getLocalSocketAddress());
        return new Socket(address.getAddress(), address.getPort());
    }

    private static void assertSilent(Socket socket) throws IOException {
        socket.setSoTimeout(100);
        assertThatThrownBy(() -> socket.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        socket.setSoTimeout(0);
    }
}
