package io.schism.docker.internal.tunnel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class TunnelTest {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Closeable> open = new ArrayList<>();
    private Tunnel tunnel;
    private volatile boolean permitted = true;

    private record Ends(Socket client, Socket server) {}

    @BeforeEach
    void connectBothEnds() throws IOException {
        Ends link = socketPair();
        tunnel = new Tunnel(link.client.getInputStream(), link.client.getOutputStream());
        Tunnel far = new Tunnel(link.server.getInputStream(), link.server.getOutputStream());
        threads.execute(() -> tunnel.run(address -> false));
        threads.execute(() -> far.run(address -> permitted));
    }

    @AfterEach
    void close() throws IOException {
        for (Closeable each : open) {
            each.close();
        }
        threads.shutdownNow();
    }

    @Test
    void servesOtherConnectionsWhileOneIsUnreadAndThenDeliversItIntact() throws Exception {
        byte[] bytes = new byte[16 << 20];
        new Random(1).nextBytes(bytes);
        Ends unread = tunneled();
        var writing = threads.submit(() -> {
            unread.client.getOutputStream().write(bytes);
            unread.client.shutdownOutput();
            return true;
        });

        Ends other = tunneled();
        other.client.getOutputStream().write(7);

        assertThat(other.server.getInputStream().read()).isEqualTo(7);
        assertThat(Arrays.equals(unread.server.getInputStream().readAllBytes(), bytes))
                .isTrue();
        assertThat(writing.get()).isTrue();
    }

    @Test
    void deliversResponseAfterHalfClose() throws IOException {
        Ends ends = tunneled();
        ends.client.shutdownOutput();
        assertThat(ends.server.getInputStream().read()).isEqualTo(-1);

        ends.server.getOutputStream().write(7);
        ends.server.close();

        assertThat(ends.client.getInputStream().readAllBytes()).containsExactly(7);
    }

    @Test
    void resetsClientWhenConnectionIsRefused() throws IOException {
        Ends local = socketPair();

        tunnel.forward(local.server, "127.0.0.1", 1);

        assertThatThrownBy(() -> local.client.getInputStream().read()).isInstanceOf(IOException.class);
    }

    @Test
    void resetsClientWhenFarEndDoesNotPermitAddress() throws IOException {
        permitted = false;
        Ends local = socketPair();
        tunnel.forward(local.server, "127.0.0.1", listen().getLocalPort());

        assertThatThrownBy(() -> local.client.getInputStream().read()).isInstanceOf(IOException.class);
    }

    @Test
    void resetsClientWhenHostIsDisconnected() throws IOException {
        Ends ends = tunneled();

        tunnel.disconnect("127.0.0.1");

        assertThatThrownBy(() -> ends.client.getInputStream().read()).isInstanceOf(IOException.class);
    }

    private Ends tunneled() throws IOException {
        Ends local = socketPair();
        ServerSocket listener = listen();
        tunnel.forward(local.server, "127.0.0.1", listener.getLocalPort());
        return new Ends(local.client, closeLater(listener.accept()));
    }

    private Ends socketPair() throws IOException {
        ServerSocket listener = listen();
        return new Ends(closeLater(new Socket("127.0.0.1", listener.getLocalPort())), closeLater(listener.accept()));
    }

    private ServerSocket listen() throws IOException {
        return closeLater(new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1")));
    }

    private <T extends Closeable> T closeLater(T resource) {
        open.add(resource);
        return resource;
    }
}
