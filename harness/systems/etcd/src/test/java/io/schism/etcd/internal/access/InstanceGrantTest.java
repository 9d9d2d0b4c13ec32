package io.schism.etcd.internal.access;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.thread.DaemonThread;
import io.schism.etcd.internal.security.CertificateAuthority;
import io.schism.etcd.internal.security.ClientTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import shaded.schism.io.netty.handler.ssl.JdkSslContext;

/** The member echoes, requires a client certificate, and has none for a loopback address. */
@Timeout(60)
class InstanceGrantTest {
    private final CertificateAuthority authority = CertificateAuthority.create();
    private final BlockingQueue<String> refusals = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> requests = new LinkedBlockingQueue<>();
    private SSLServerSocket member;
    private InstanceGrant grant;
    private InetSocketAddress port;

    @BeforeEach
    void start() throws IOException {
        member = (SSLServerSocket)
                context("member").getServerSocketFactory().createServerSocket(0, 0, InetAddress.getLoopbackAddress());
        member.setNeedClientAuth(true);
        var unused = DaemonThread.start("member", this::echo);
        InetSocketAddress address = (InetSocketAddress) member.getLocalSocketAddress();
        StandInTls tls = new StandInTls(context("locks").getSocketFactory(), List.of(address));
        grant = new InstanceGrant(Optional.of(tls), Map.of("ETCDCTL_USER", "locks"), refusals::add);
        port = grant.open(address, (toServer, buffer, length) -> requests.add(new String(buffer, 0, length, US_ASCII)));
    }

    private SSLContext context(String name) {
        return authority.context(Optional.of(authority.issue(name, List.of(name))));
    }

    private void echo() {
        while (!member.isClosed()) {
            try (Socket client = member.accept()) {
                client.getInputStream().transferTo(client.getOutputStream());
            } catch (IOException closed) {
                // The next client may come.
            }
        }
    }

    @AfterEach
    void stop() throws IOException {
        grant.close();
        member.close();
    }

    private String exchange(Map<String, String> variables) {
        SSLContext context = ((JdkSslContext) ClientTls.of(variables)).context();
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port.getPort())) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            socket.getOutputStream().write("lease".getBytes(US_ASCII));
            return new String(socket.getInputStream().readNBytes(5), US_ASCII);
        } catch (IOException refused) {
            return "";
        }
    }

    @Test
    void verifiesAtLoopbackShowsTheRequestsAndRemovesItsFiles() throws Exception {
        Map<String, String> variables = grant.variables(List.of("127.0.0.1:1"));

        assertThat(variables)
                .containsEntry("ETCDCTL_ENDPOINTS", "https://127.0.0.1:1")
                .containsEntry("ETCDCTL_USER", "locks");
        assertThat(exchange(variables)).isEqualTo("lease");
        assertThat(requests.take()).isEqualTo("lease");
        assertThat(refusals).isEmpty();
        grant.close();
        assertThat(Path.of(variables.get("ETCDCTL_KEY"))).doesNotExist();
    }

    @Test
    void refusesAnInstanceWithoutACertificate() throws Exception {
        assertThat(exchange(Map.of("ETCDCTL_CACERT", grant.variables(List.of()).get("ETCDCTL_CACERT"))))
                .isEmpty();
        assertThat(refusals.take()).contains("failed its TLS handshake", "ETCDCTL_CERT");
        assertThat(requests).isEmpty();
    }

    @Test
    void reportsAnInstanceThatTrustsAnotherAuthority() throws Exception {
        assertThat(exchange(Map.of())).isEmpty();
        assertThat(refusals.take()).contains("failed its TLS handshake");
    }

    @Test
    void reportsAnInstanceThatSpeaksPlainText() throws Exception {
        try (Socket socket = new Socket(port.getAddress(), port.getPort())) {
            socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
            assertThat(refusals.take()).contains("failed its TLS handshake");
        }
    }
}
