package io.schism.local.internal.proxy;

import io.schism.local.internal.proxy.Connection.Route;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the head of an HTTP forward proxy request and opens a connection to the target that it names. Confined to the
 * event loop.
 */
final class ForwardProxy {
    private static final int MAX_HEAD_BYTES = 32 * 1024;
    private static final String ESTABLISHED = "HTTP/1.1 200 Connection established\r\n\r\n";

    private final EventLoop loop;
    private final ProxySocket near;
    private final Function<String, @Nullable Route> routes;
    private byte[] head = new byte[1024];
    private int count;

    ForwardProxy(EventLoop loop, ProxySocket near, Function<String, @Nullable Route> routes) {
        this.loop = loop;
        this.near = near;
        this.routes = routes;
    }

    void start() {
        near.handler(this::ready);
        near.setInterest(SelectionKey.OP_READ, true);
    }

    private void ready(SelectionKey key) {
        ByteBuffer bytes = loop.scratch();
        bytes.limit(MAX_HEAD_BYTES - count);
        try {
            if (near.channel().read(bytes) < 0) {
                near.close();
                return;
            }
        } catch (IOException e) {
            near.close();
            return;
        }
        bytes.flip();
        if (count + bytes.remaining() > head.length) {
            head = Arrays.copyOf(head, Math.min(MAX_HEAD_BYTES, 2 * (count + bytes.remaining())));
        }
        int bytesRead = bytes.remaining();
        bytes.get(head, count, bytesRead);
        count += bytesRead;
        int length = RequestHead.length(head, count);
        if (length < 0) {
            if (count == MAX_HEAD_BYTES) {
                refuse("431 Request Header Fields Too Large", "more than " + MAX_HEAD_BYTES + " bytes of header");
            }
            return;
        }
        try {
            route(RequestHead.parse(head, length), length);
        } catch (RequestHead.MalformedException e) {
            refuse("400 Bad Request", String.valueOf(e.getMessage()));
        }
    }

    private void route(RequestHead request, int length) {
        Route baseRoute = routes.apply(request.authority());
        if (baseRoute == null) {
            refuse("502 Bad Gateway", request.authority() + " is not a node of this cluster");
            return;
        }
        String body = new String(head, length, count - length, StandardCharsets.ISO_8859_1);
        Route route = new Route(
                baseRoute.forward(),
                baseRoute.backward(),
                baseRoute.target(),
                baseRoute.observer(),
                request.rewritten() + body,
                request.tunnel() ? ESTABLISHED : "",
                baseRoute.tls());
        new Connection(loop, near, route).start();
    }

    private void refuse(String status, String reason) {
        String response = "HTTP/1.1 " + status + "\r\nConnection: close\r\nContent-Type: text/plain\r\nContent-Length: "
                + (reason.length() + 1) + "\r\n\r\n" + reason + "\n";
        try {
            // A few hundred bytes always fit into the empty send buffer of a new socket.
            near.channel().write(Connection.bytes(response));
            near.channel().shutdownOutput();
        } catch (IOException e) {
            near.reset();
            return;
        }
        // Closing with unread input would send a reset, which could discard the response.
        near.handler(this::drain);
    }

    private void drain(SelectionKey key) {
        try {
            if (near.channel().read(loop.scratch()) < 0) {
                near.close();
            }
        } catch (IOException e) {
            near.close();
        }
    }

    /**
     * The head of a request to an HTTP forward proxy (RFC 9112 § 3.2.2 and § 3.2.3): either {@code CONNECT host:port},
     * or an absolute-form request, which is rewritten to origin form. The rewritten request has {@code Connection:
     * close}, because clients reuse a proxy connection for all targets and the next request could be for another node,
     * over another link.
     *
     * @param authority the target, as {@code host:port}
     * @param tunnel whether the method is CONNECT
     * @param rewritten the head to send to the origin server; empty for a tunnel
     */
    record RequestHead(String authority, boolean tunnel, String rewritten) {
        private static final Set<String> HOP_BY_HOP =
                Set.of("connection", "keep-alive", "proxy-connection", "proxy-authorization", "proxy-authenticate");
        private static final String SCHEME = "http://";

        /** Thrown for a request that is not a valid forward proxy request. */
        static final class MalformedException extends Exception {
            private static final long serialVersionUID = 1;

            MalformedException(String message) {
                super(message);
            }
        }

        /** Returns the length of the head including the terminating empty line, or -1 if it is incomplete. */
        static int length(byte[] bytes, int count) {
            for (int i = 3; i < count; i++) {
                if (bytes[i] == '\n' && bytes[i - 1] == '\r' && bytes[i - 2] == '\n' && bytes[i - 3] == '\r') {
                    return i + 1;
                }
            }
            return -1;
        }

        /** Parses a complete head. */
        static RequestHead parse(byte[] bytes, int length) throws MalformedException {
            String[] lines = new String(bytes, 0, length, StandardCharsets.ISO_8859_1).split("\r\n");
            String[] request = lines[0].split(" ");
            if (request.length != 3 || !request[2].startsWith("HTTP/1.")) {
                throw new MalformedException("the request line (" + lines[0] + ") must be METHOD TARGET HTTP/1.x");
            }
            if (request[0].equals("CONNECT")) {
                return new RequestHead(withPort(request[1], 443), true, "");
            }
            String target = request[1];
            if (!target.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
                throw new MalformedException("the target (" + target + ") must be absolute, http://host:port/path");
            }
            String rest = target.substring(SCHEME.length());
            int end = endOfAuthority(rest);
            String path = rest.substring(end);
            if (!path.startsWith("/")) {
                path = "/" + path;
            }
            StringBuilder head = new StringBuilder(length + 32);
            head.append(request[0])
                    .append(' ')
                    .append(path)
                    .append(' ')
                    .append(request[2])
                    .append("\r\n");
            for (int i = 1; i < lines.length; i++) {
                int colon = lines[i].indexOf(':');
                if (colon < 1) {
                    throw new MalformedException("the header line (" + lines[i] + ") must be NAME: VALUE");
                }
                if (!HOP_BY_HOP.contains(lines[i].substring(0, colon).toLowerCase(Locale.ROOT))) {
                    head.append(lines[i]).append("\r\n");
                }
            }
            head.append("Connection: close\r\n\r\n");
            return new RequestHead(withPort(rest.substring(0, end), 80), false, head.toString());
        }

        private static int endOfAuthority(String rest) {
            for (int i = 0; i < rest.length(); i++) {
                if (rest.charAt(i) == '/' || rest.charAt(i) == '?') {
                    return i;
                }
            }
            return rest.length();
        }

        private static String withPort(String authority, int defaultPort) {
            String lower = authority.toLowerCase(Locale.ROOT);
            return lower.contains(":") ? lower : lower + ":" + defaultPort;
        }
    }
}
