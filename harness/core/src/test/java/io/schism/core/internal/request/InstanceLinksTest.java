package io.schism.core.internal.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.ActiveFault;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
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

    @Test
    void resetsOpenAndNewConnectionsUntilHealed() throws IOException {
        try (ServerSocket node = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                InstanceLinks links = new InstanceLinks();
                Socket client = connect(links, node);
                Socket server = node.accept()) {
            client.getOutputStream().write(new byte[] {1, 2, 3});
            assertThat(server.getInputStream().readNBytes(3)).hasSize(3);
            assertThat(links.firstSent(new byte[] {2, 3})).isPresent();
            assertThat(links.firstSent(new byte[] {3, 2})).isEmpty();
            assertThat(links.connectedNodes()).containsExactly("n1");

            try (ActiveFault unused = links.refuse("n1"::equals)) {
                assertThatThrownBy(() -> client.getInputStream().read()).isInstanceOf(SocketException.class);
                assertThatThrownBy(() -> {
                            try (Socket refused = connect(links, node)) {
                                var unusedByte = refused.getInputStream().read();
                            }
                        })
                        .isInstanceOf(SocketException.class);
                assertThat(links.connectedNodes()).isEmpty();
            }
            try (Socket again = connect(links, node);
                    Socket accepted = node.accept()) {
                again.getOutputStream().write(4);
                assertThat(accepted.getInputStream().read()).isEqualTo(4);
            }
        }
    }

    @Test
    void holdsALinkThatIsCreatedDuringAPartition() throws IOException {
        try (ServerSocket node = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                InstanceLinks links = new InstanceLinks();
                ActiveFault cut = links.cut();
                Socket client = connect(links, node)) {
            node.setSoTimeout(100);
            assertThatThrownBy(node::accept).isInstanceOf(SocketTimeoutException.class);

            node.setSoTimeout(0);
            client.getOutputStream().write(1);
            heal(cut);
            try (Socket server = node.accept()) {
                assertThat(server.getInputStream().read()).isEqualTo(1);
            }
        }
    }

    private static void heal(ActiveFault fault) {
        fault.close();
    }

    private static Socket connect(InstanceLinks links, ServerSocket node) throws IOException {
        InetSocketAddress address = links.to("n1", (InetSocketAddress) node.getLocalSocketAddress());
        return new Socket(address.getAddress(), address.getPort());
    }

    private static void assertSilent(Socket socket) throws IOException {
        socket.setSoTimeout(100);
        assertThatThrownBy(() -> socket.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        socket.setSoTimeout(0);
    }
}
