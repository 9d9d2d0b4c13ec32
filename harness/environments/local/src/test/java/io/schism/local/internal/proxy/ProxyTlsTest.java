package io.schism.local.internal.proxy;

import static io.schism.local.internal.proxy.ProxyFixture.A;
import static io.schism.local.internal.proxy.ProxyFixture.B;
import static io.schism.local.internal.proxy.ProxyFixture.read;
import static io.schism.local.internal.proxy.ProxyFixture.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.schism.api.spi.tap.PeerKeys;
import io.schism.api.spi.tap.PeerKeys.Identity;
import io.schism.api.spi.tap.Tappable;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node A dials node B with TLS. Each trusts only the other's certificate, unless a test says otherwise. */
@Timeout(60)
final class ProxyTlsTest implements Tappable.Tap, PeerKeys.Source {
    private static final String ESTABLISHED = "HTTP/1.1 200 Connection established\r\n\r\n";
    private static final Identity OF_A = SelfSigned.identity("a");
    private static final Identity OF_B = SelfSigned.identity("b");
    private static final Identity OTHER = SelfSigned.identity("other");

    private final ProxyFixture wire = new ProxyFixture();
    private final StringBuffer seen = new StringBuffer();
    private final BlockingQueue<Accepted> accepted = new LinkedBlockingQueue<>();
    private volatile Identity usedByB = OF_B;
    private volatile Identity fileOfB = OF_B;
    private volatile Identity trustedByB = OF_A;
    private volatile boolean readable = true;
    private volatile int peerPort = wire.serverB.getLocalPort();
    private volatile Consumer<SSLSocket> settingsOfB = socket -> {};

    private record Accepted(Socket tcp, SSLSocket tls) {}

    ProxyTlsTest() throws IOException {}

    @BeforeEach
    void terminate() {
        wire.proxy.tap(this);
        wire.proxy.terminateTls(this);
    }

    @AfterEach
    void close() throws IOException {
        assertThat(wire.proxy.defect()).isEmpty();
        wire.close();
    }

    @Override
    public Optional<PeerKeys> load(Node node) throws IOException {
        if (!readable) {
            throw new IOException("no such file");
        }
        return Optional.of(
                node.equals(A)
                        ? new PeerKeys(Set.of(), Optional.of(OTHER), Optional.of(OF_A))
                        : new PeerKeys(Set.of(peerPort), Optional.of(fileOfB), Optional.of(OTHER)));
    }

    @Override
    public Tappable.Flow connecting(Node client, Node server) {
        return new Tappable.Flow() {
            @Override
            public Tappable.Flow accepted() {
                return this;
            }

            @Override
            public void sent(ByteBuffer bytes) {
                seen.append(StandardCharsets.ISO_8859_1.decode(bytes.duplicate()));
            }
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void showsPlainTextWhileEachNodeSeesTheOthersCertificate(String version) throws Exception {
        serve();
        SSLSocket client = dial(OF_B);
        client.setEnabledProtocols(new String[] {version});

        SSLSocket server = exchange(client).tls;

        assertThat(seen).hasToString("pingpong");
        assertThat(client.getSession().getPeerCertificates()).containsExactlyElementsOf(OF_B.chain());
        assertThat(server.getSession().getPeerCertificates()).containsExactlyElementsOf(OF_A.chain());
        assertThat(server.getSession().getProtocol()).isEqualTo(version);
        assertThat(wire.proxy.tlsPassedThrough()).isEmpty();
    }

    @Test
    void carriesMoreThanItsBuffersHoldAndThenAHalfClose() throws Exception {
        serve();
        SSLSocket client = dial(OF_B);
        SSLSocket server = exchange(client).tls;
        byte[] data = new byte[4 * Pipe.CAPACITY];
        new Random(1).nextBytes(data);

        Future<?> sent = inBackground(() -> {
            client.getOutputStream().write(data);
            client.shutdownOutput();
            return true;
        });

        assertThat(server.getInputStream().readAllBytes()).isEqualTo(data);
        sent.get();
        write(server, "done");
        assertThat(read(client, 4)).isEqualTo("done");
    }

    @Test
    void passesOnAReset() throws Exception {
        serve();
        SSLSocket client = dial(OF_B);
        Socket server = exchange(client).tcp;

        server.setSoLinger(true, 0);
        server.close();

        assertThatIOException().isThrownBy(() -> read(client, 1)).withMessageContaining("reset");
    }

    @Test
    void partitionHoldsAHandshake() throws Exception {
        SSLSocket client = dial(OF_B);
        Socket server = wire.accept();
        Future<?> handshake;
        try (var partition = wire.proxy.impair(new LinkImpairment.Drop(), List.of(new Link(A, B)))) {
            handshake = inBackground(() -> {
                client.startHandshake();
                return true;
            });
            assertThat(ProxyFixture.silent(server)).isTrue();
            assertThat(handshake).isNotDone();
            assertThat(partition.affected()).isPositive();
        }

        answer(server);
        handshake.get();
        exchange(client);
        assertThat(seen).hasToString("pingpong");
    }

    @Test
    void failsIfTheNodesShareNoVersion() throws Exception {
        settingsOfB = socket -> socket.setEnabledProtocols(new String[] {"TLSv1.3"});
        serve();
        SSLSocket client = dial(OF_B);
        client.setEnabledProtocols(new String[] {"TLSv1.2"});

        assertThatIOException().isThrownBy(client::startHandshake);
    }

    @Test
    void failsIfTheTargetDistrustsTheInitiator() throws Exception {
        trustedByB = OTHER;
        serve();
        SSLSocket client = dial(OF_B);

        assertThatIOException().isThrownBy(() -> read(client, 1));
        assertThat(accepted).isEmpty();
    }

    @Test
    void keepsTerminatingAfterANodeHasRejectedACertificateThatHadWorked() throws Exception {
        serve();
        exchange(dial(OF_B));

        assertThatIOException().isThrownBy(dial(OTHER)::startHandshake);

        exchange(dial(OF_B));
        assertThat(seen).hasToString("pingpongpingpong");
    }

    @Test
    void readsTheFilesAgainWhenANodeChangesItsCertificate() throws Exception {
        serve();
        exchange(dial(OF_B));
        usedByB = OTHER;
        fileOfB = OTHER;

        exchange(dial(OTHER));

        assertThat(seen).hasToString("pingpongpingpong");
    }

    @Test
    void passesThroughAndSaysWhyIfTheFilesAreUnreadable() throws Exception {
        readable = false;

        assertPassesThrough();
        assertThat(wire.proxy.tlsPassedThrough().orElseThrow().message()).endsWith("certificates of b: no such file");
    }

    @Test
    void passesThroughAndSaysWhyIfANodeUsesOtherFiles() throws Exception {
        fileOfB = OTHER;

        assertPassesThrough();
        assertThat(wire.proxy.tlsPassedThrough().orElseThrow().message()).contains("another certificate");
    }

    @Test
    void leavesOtherPortsAlone() throws Exception {
        peerPort = 1;

        assertPassesThrough();
        assertThat(wire.proxy.tlsPassedThrough()).isEmpty();
    }

    @Test
    void leavesPlainTextAloneWhoeverSpeaksFirst() throws Exception {
        Socket client = tunnel();
        write(wire.accept(), "hello");
        assertThat(read(client, 5)).isEqualTo("hello");

        write(tunnel(), "GET");
        assertThat(read(wire.accept(), 3)).isEqualTo("GET");
        assertThat(seen).hasToString("helloGET");
    }

    private void assertPassesThrough() throws Exception {
        serve();
        exchange(dial(OF_B));
        assertThat(seen).startsWith("\u0016\u0003").doesNotContain("ping");
    }

    private Accepted exchange(SSLSocket client) throws IOException, InterruptedException {
        write(client, "ping");
        Accepted server = accepted.take();
        while (!isPinged(server.tls)) {
            server = accepted.take();
        }
        write(server.tls, "pong");
        assertThat(read(client, 4)).isEqualTo("pong");
        return server;
    }

    private static boolean isPinged(SSLSocket server) {
        try {
            return read(server, 4).equals("ping");
        } catch (IOException abandonedByTheProxy) {
            return false;
        }
    }

    private Socket tunnel() throws IOException {
        Socket socket = wire.connect(wire.forwardA);
        write(socket, "CONNECT b.peer:2380 HTTP/1.1\r\n\r\n");
        assertThat(read(socket, ESTABLISHED.length())).isEqualTo(ESTABLISHED);
        return socket;
    }

    private SSLSocket dial(Identity trusted) throws IOException, GeneralSecurityException {
        return (SSLSocket) context(OF_A, trusted).getSocketFactory().createSocket(tunnel(), "b.peer", 2380, true);
    }

    /** Answers connections until the fixture closes. */
    private void serve() {
        var unused = inBackground(() -> {
            while (true) {
                answer(wire.serverB.accept());
            }
        });
    }

    private void answer(Socket tcp) throws IOException, GeneralSecurityException {
        SSLSocket tls =
                (SSLSocket) context(usedByB, trustedByB).getSocketFactory().createSocket(tcp, null, true);
        tls.setNeedClientAuth(true);
        settingsOfB.accept(tls);
        try {
            tls.startHandshake();
            accepted.add(new Accepted(tcp, tls));
        } catch (IOException refused) {
            tcp.close();
        }
    }

    private static Future<?> inBackground(Callable<?> task) {
        FutureTask<?> future = new FutureTask<>(task);
        var unused = DaemonThread.start("node", future);
        return future;
    }

    private static SSLContext context(Identity own, Identity trusted) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("own", own.key(), new char[0], own.chain().toArray(Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, new char[0]);
        store.deleteEntry("own");
        store.setCertificateEntry("trusted", trusted.chain().get(0));
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }
}
