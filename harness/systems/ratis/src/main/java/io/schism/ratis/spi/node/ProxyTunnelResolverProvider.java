package io.schism.ratis.spi.node;

import io.schism.api.spi.relay.TcpRelay;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * A gRPC name resolver that maps each peer to a loopback port, which leads through this node's HTTP CONNECT proxy.
 * Ratis disables gRPC's own proxy support and creates its channels from the addresses in its log, so name resolution is
 * the only place to redirect them.
 */
final class ProxyTunnelResolverProvider extends NameResolverProvider {
    private static final int MAX_HEADER_LENGTH = 8192;

    private final TcpRelay relay = new TcpRelay("tunnel");
    private final Map<String, SocketAddress> tunnels = new ConcurrentHashMap<>();
    private final int proxyPort;

    private ProxyTunnelResolverProvider(int proxyPort) {
        this.proxyPort = proxyPort;
    }

    /** Returns a resolver that opens each tunnel on first use, because members may be added later. */
    static ProxyTunnelResolverProvider create(int proxyPort) {
        return new ProxyTunnelResolverProvider(proxyPort);
    }

    private SocketAddress open(String name) {
        try {
            return relay.listen(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), proxy -> connect(proxy, name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void connect(Socket proxy, String target) throws IOException {
        proxy.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), proxyPort));
        String request = "CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n\r\n";
        proxy.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        String response = readHeader(proxy.getInputStream());
        if (!response.matches("(?s)HTTP/1\\.[01] 200 .*")) {
            throw new IOException("the proxy refused to connect to " + target + ": " + response);
        }
    }

    /** Reads the HTTP response header one byte at a time, because the bytes after it belong to the tunnelled stream. */
    private static String readHeader(InputStream in) throws IOException {
        StringBuilder header = new StringBuilder();
        while (header.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0 || header.length() > MAX_HEADER_LENGTH) {
                throw new IOException("incomplete response from the proxy: \"" + header + "\"");
            }
            header.append((char) next);
        }
        return header.toString();
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    /** Takes precedence over gRPC's DNS resolver, whose priority is 5. */
    @Override
    protected int priority() {
        return 9;
    }

    @Override
    public String getDefaultScheme() {
        return "dns";
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
        String path = target.getPath();
        return new TunnelResolver(path.startsWith("/") ? path.substring(1) : path);
    }

    /** Resolves one name to a fixed address. */
    private final class TunnelResolver extends NameResolver {
        private final String name;

        TunnelResolver(String name) {
            this.name = name;
        }

        @Override
        public String getServiceAuthority() {
            return name;
        }

        @Override
        public void start(Listener listener) {
            try {
                SocketAddress tunnel = tunnels.computeIfAbsent(name, ProxyTunnelResolverProvider.this::open);
                listener.onAddresses(List.of(new EquivalentAddressGroup(tunnel)), Attributes.EMPTY);
            } catch (UncheckedIOException e) {
                listener.onError(Status.UNAVAILABLE.withDescription("cannot open a tunnel to " + name + ": " + e));
            }
        }

        @Override
        public void shutdown() {
            // Nothing to release.
        }
    }
}
