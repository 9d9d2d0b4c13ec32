package io.schism.etcd.internal.security;

import io.schism.base.spi.linkage.CauseChain;
import io.schism.checkers.UsageException;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** Finds out whether a port speaks TLS, and explains a failed handshake, which gRPC reports as a closed connection. */
final class ClientPort {
    /** The preface of HTTP/2, and an empty SETTINGS frame. */
    private static final byte[] PREFACE =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);

    private static final int TLS_ALERT = 21;

    private ClientPort() {}

    /**
     * Returns whether the port responds to plain HTTP/2. A TLS server hangs up at once, whereas a plain server may wait
     * for the rest of a handshake that it takes for a request.
     *
     * @throws StoreException if the port is closed or silent
     */
    static boolean isPlain(InetSocketAddress address, Duration timeout) {
        try (Socket socket = connect(address, timeout)) {
            socket.getOutputStream().write(PREFACE);
            int first = socket.getInputStream().read();
            return first >= 0 && first != TLS_ALERT;
        } catch (SocketTimeoutException e) {
            throw notReady(e);
        } catch (IOException reset) {
            return false;
        }
    }

    /**
     * Completes a handshake.
     *
     * @throws UsageException if either side rejects the other's certificate
     * @throws StoreException if the port is closed or silent, or does not speak TLS
     */
    static void requireHandshake(InetSocketAddress address, Duration timeout, ContainerTls tls) {
        ContainerTls.Attempt attempt = tls.attempt();
        try (Socket plain = connect(address, timeout);
                SSLSocket socket = (SSLSocket)
                        attempt.sockets().createSocket(plain, address.getHostString(), address.getPort(), true)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            // In TLS 1.3, the server judges the client's certificate after the client has finished its handshake.
            socket.getOutputStream().write(PREFACE);
            if (socket.getInputStream().read() < 0) {
                throw new SSLException("it closes the connection");
            }
        } catch (SocketTimeoutException e) {
            throw notReady(e);
        } catch (IOException e) {
            throw attempt.refusal()
                    .<RuntimeException>map(reason -> new UsageException(reason, e))
                    .orElseGet(() -> notReady(e));
        }
    }

    private static Socket connect(InetSocketAddress address, Duration timeout) {
        Socket socket = new Socket(Proxy.NO_PROXY);
        try {
            socket.setSoTimeout((int) timeout.toMillis());
            socket.connect(new InetSocketAddress(address.getHostString(), address.getPort()), socket.getSoTimeout());
            return socket;
        } catch (IOException e) {
            try (socket) {
                throw notReady(e);
            } catch (IOException unclosed) {
                throw notReady(e);
            }
        }
    }

    private static StoreException notReady(IOException cause) {
        return new StoreException(
                Kind.NOT_SENT, "no connection: " + CauseChain.root(cause).getMessage(), cause);
    }
}
