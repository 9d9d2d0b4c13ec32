package io.schism.etcd.internal.access;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.api.spi.relay.TcpRelay;
import io.schism.api.spi.system.ClientAccess;
import io.schism.base.spi.linkage.CauseChain;
import io.schism.base.spi.thread.DaemonThread;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/** The credentials of one instance as etcdctl's variables, and the ports that end its TLS. Thread-safe. */
final class InstanceGrant implements ClientAccess.Grant {
    private static final String THREAD = "schism-instance-access";
    private static final int BUFFER_BYTES = 16 * 1024;

    private final Optional<StandInTls> tls;
    private final Map<String, String> login;
    private final Consumer<String> refusals;
    private final Map<String, Path> files = new TreeMap<>();
    private final Set<Closeable> open = ConcurrentHashMap.newKeySet();

    /** Writes the files to temporary directories that only their owner can read. */
    InstanceGrant(Optional<StandInTls> tls, Map<String, String> login, Consumer<String> refusals) {
        this.tls = tls;
        this.login = login;
        this.refusals = refusals;
        tls.map(StandInTls::files).orElse(Map.of()).forEach((variable, pem) -> {
            try {
                files.put(variable, Files.writeString(ScratchFiles.file("instance", ".pem"), pem));
            } catch (IOException e) {
                throw new EnvironmentException("cannot write the temporary file of " + variable + ": " + e, e);
            }
        });
    }

    @Override
    public Map<String, String> variables(List<String> addresses) {
        Map<String, String> variables = new TreeMap<>(login);
        files.forEach((variable, file) -> variables.put(variable, file.toString()));
        String scheme = tls.isPresent() ? "https://" : "http://";
        variables.put(
                "ETCDCTL_ENDPOINTS", addresses.stream().map(scheme::concat).collect(Collectors.joining(",")));
        return variables;
    }

    @Override
    public List<Path> files() {
        return List.copyOf(files.values());
    }

    @Override
    public InetSocketAddress open(InetSocketAddress node, TcpRelay.Tap requests) {
        try {
            ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
            open.add(listener);
            var _ = DaemonThread.start(THREAD, () -> accept(listener, node, requests));
            return new InetSocketAddress(listener.getInetAddress(), listener.getLocalPort());
        } catch (IOException e) {
            throw new EnvironmentException("cannot listen on the loopback interface: " + e.getMessage(), e);
        }
    }

    private void accept(ServerSocket listener, InetSocketAddress node, TcpRelay.Tap requests) {
        try {
            while (true) {
                Socket instance = listener.accept();
                var _ = DaemonThread.start(THREAD, () -> serve(instance, node, requests));
            }
        } catch (IOException closed) {
            // The instance has been removed.
        }
    }

    private void serve(Socket instance, InetSocketAddress node, TcpRelay.Tap requests) {
        Socket member = new Socket();
        open.addAll(List.of(instance, member));
        // Closing a TLS socket can block, so only the sockets beneath are closed.
        try (instance;
                member) {
            member.connect(node);
            member.setTcpNoDelay(true);
            instance.setTcpNoDelay(true);
            Ends ends = tls.isPresent() ? shakeHands(tls.get(), instance, member) : new Ends(instance, member);
            var _ = DaemonThread.start(THREAD, () -> {
                copy(ends.instance(), ends.member(), (buffer, length) -> requests.forwarded(true, buffer, length));
                shutDown(member);
            });
            Refusals refused = new Refusals(message -> refusals.accept("was refused by etcd (" + message
                    + "); connect with the ETCDCTL_* variables that it gets, and use keys that their user may write"));
            copy(ends.member(), ends.instance(), refused::read);
        } catch (IOException | UncheckedIOException down) {
            // The instance sees its connection close.
        } finally {
            open.removeAll(List.of(instance, member));
        }
    }

    private record Ends(Socket instance, Socket member) {}

    /** The member's handshake happens within the instance's, so it chooses the protocol, and its pause holds both. */
    private Ends shakeHands(StandInTls standIn, Socket instance, Socket member) throws IOException {
        SSLSocket accepted = standIn.accept(instance);
        AtomicReference<SSLSocket> dialed = new AtomicReference<>();
        accepted.setHandshakeApplicationProtocolSelector((socket, offered) -> {
            try {
                if (dialed.get() == null) {
                    dialed.set(standIn.dial(member, offered));
                }
                return Objects.requireNonNull(dialed.get()).getApplicationProtocol();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        try {
            accepted.startHandshake();
        } catch (SSLException e) {
            if (CauseChain.of(e).noneMatch(InstanceGrant::isLostConnection)) {
                refusals.accept(
                        "failed its TLS handshake (" + e.getMessage()
                                + "); connect with TLS, and with the files in its ETCDCTL_CACERT, ETCDCTL_CERT and ETCDCTL_KEY");
            }
            throw e;
        }
        SSLSocket toMember = dialed.get();
        return new Ends(accepted, toMember == null ? standIn.dial(member, List.of()) : toMember);
    }

    private static boolean isLostConnection(Throwable cause) {
        return cause instanceof EOFException
                || cause instanceof SocketException
                || cause instanceof UncheckedIOException;
    }

    private static void copy(Socket from, Socket to, ObjIntConsumer<byte[]> tap) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            for (int count = from.getInputStream().read(buffer);
                    count >= 0;
                    count = from.getInputStream().read(buffer)) {
                tap.accept(buffer, count);
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException reset) {
            // Ends this direction, like the end of its data.
        }
    }

    private static void shutDown(Socket member) {
        try {
            member.shutdownOutput();
        } catch (IOException closed) {
            // The other direction has ended first.
        }
    }

    @Override
    public void close() {
        for (Closeable socket : open) {
            try {
                socket.close();
            } catch (IOException e) {
                // Nothing more can be done with it.
            }
        }
        files.values().forEach(ScratchFiles::removeQuietly);
    }
}
