package io.schism.local.internal.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.spi.tap.Tappable;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ProxyTapTest implements Tappable.Tap {
    private static final String ESTABLISHED = "HTTP/1.1 200 Connection established\r\n\r\n";

    private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    private final BlockingQueue<Tappable.Piece> pieces = new LinkedBlockingQueue<>();
    private volatile boolean intercepting;

    @Override
    public Tappable.Flow connecting(Node client, Node server) {
        return new Tappable.Flow() {
            @Override
            public Tappable.Flow accepted() {
                return connecting(server, client);
            }

            @Override
            public void sent(ByteBuffer bytes) {
                seen.add(client + " sent " + StandardCharsets.US_ASCII.decode(bytes.duplicate()));
            }

            @Override
            public boolean intercepts() {
                return intercepting;
            }

            @Override
            public void intercepted(Tappable.Piece piece) {
                pieces.add(piece);
            }

            @Override
            public void delivering(long total) {
                if (total > 0) {
                    seen.add(server + " gets " + total);
                }
            }
        };
    }

    private Socket connect(ProxyFixture wire) throws IOException {
        wire.proxy.tap(this);
        wire.pair();
        Socket client = wire.connect(wire.forwardA);
        ProxyFixture.write(client, "CONNECT b.peer:2380 HTTP/1.1\r\n\r\n");
        assertThat(ProxyFixture.read(client, ESTABLISHED.length())).isEqualTo(ESTABLISHED);
        return client;
    }

    private Tappable.Piece intercept(Socket sender, String text) throws IOException, InterruptedException {
        ProxyFixture.write(sender, text);
        return pieces.take();
    }

    @Test
    void deliversInterceptedPiecesAsTheyAreHandedBackAndThenTheEndOfTheStream()
            throws IOException, InterruptedException {
        try (ProxyFixture wire = new ProxyFixture()) {
            Socket client = connect(wire);
            Socket server = wire.accept();
            intercepting = true;
            Tappable.Piece first = intercept(client, "1");
            intercepting = false;
            Tappable.Piece second = intercept(client, "2");
            Tappable.Piece third = intercept(client, "3");
            client.shutdownOutput();

            third.forward();
            assertThat(ProxyFixture.read(server, 1)).isEqualTo("3");
            second.discard();
            first.forward();

            assertThat(server.getInputStream().readAllBytes()).asString().isEqualTo("1");
        }
    }

    @Test
    void deliversNothingAfterAPieceThatResetTheConnection() throws IOException, InterruptedException {
        try (ProxyFixture wire = new ProxyFixture()) {
            Socket client = connect(wire);
            Socket server = wire.accept();
            intercepting = true;
            Tappable.Piece first = intercept(client, "1");
            Tappable.Piece second = intercept(client, "2");

            first.resetConnection();
            second.forward();

            assertThatThrownBy(server.getInputStream()::read).isInstanceOf(SocketException.class);
            assertThatThrownBy(client.getInputStream()::read).isInstanceOf(SocketException.class);
            assertThat(seen).isEmpty();
        }
    }

    @Test
    void showsOnlyPeerBytesAndDeliversThemAfterTheHeal() throws IOException, InterruptedException {
        try (ProxyFixture wire = new ProxyFixture()) {
            Socket client = connect(wire);
            Socket server = wire.accept();

            try (var partition =
                    wire.proxy.impair(new LinkImpairment.Drop(), List.of(new Link(ProxyFixture.A, ProxyFixture.B)))) {
                ProxyFixture.write(client, "?");
                assertThat(seen.take()).isEqualTo("a sent ?");
                ProxyFixture.write(server, "!");
                assertThat(ProxyFixture.read(client, 1)).isEqualTo("!");
            }

            assertThat(ProxyFixture.read(server, 1)).isEqualTo("?");
            assertThat(seen).containsExactly("b sent !", "a gets 1", "b gets 1");
        }
    }
}
