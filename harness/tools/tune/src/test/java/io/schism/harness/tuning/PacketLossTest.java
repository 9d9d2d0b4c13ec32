package io.schism.harness.tuning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.harness.environment.NodeConfig;
import io.schism.nemesis.target.Node;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class PacketLossTest {
    @Test
    @Timeout(value = 2, unit = TimeUnit.MINUTES)
    void dropsPacketsUntilClosed() throws IOException {
        assumeTrue(PacketLoss.isSupported(), "needs root and nft (Debian: apt-get install nftables)");
        try (ServerSocket node = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.1"))) {
            int port = node.getLocalPort();
            NodeConfig site =
                    new NodeConfig(new Node("n1"), "127.0.0.1", port, 1, "127.0.0.1", "", "", OptionalInt.empty());

            try (PacketLoss loss = PacketLoss.start(List.of(site), 0.999_999)) {
                assertThatThrownBy(() -> connect(node, 500)).isInstanceOf(SocketTimeoutException.class);
                assertThat(loss.dropped()).isPositive();
            }

            connect(node, 60_000);
        }
    }

    private static void connect(ServerSocket node, int millis) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(node.getLocalSocketAddress(), millis);
        }
    }
}
