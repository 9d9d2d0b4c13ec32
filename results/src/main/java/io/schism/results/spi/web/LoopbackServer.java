package io.schism.results.spi.web;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/**
 * A web server on 127.0.0.1 that rejects requests whose {@code Host} is not local, against DNS rebinding. Thread-safe.
 */
public final class LoopbackServer implements AutoCloseable {
    /**
     * Matches a local {@code Host} header. Any port is accepted, because a tunnel changes the port and DNS rebinding
     * depends on the host name alone.
     */
    private static final Pattern LOCAL_HOST = Pattern.compile("(?i)(127\\.0\\.0\\.1|localhost|\\[::1])(:\\d+)?");

    static {
        // HttpServer has no other way to limit the time for a request, and reads this once.
        System.setProperty("sun.net.httpserver.maxReqTime", Integer.toString(InputLimit.REQUEST_TIME.value()));
    }

    // HttpServer reads a request on a pool thread, so a few stalled clients would exhaust a fixed pool.
    private final ExecutorService threads = Executors.newCachedThreadPool(DaemonThread.named("schism-web"));
    private final HttpServer server;

    /**
     * Starts the server.
     *
     * @param port the port, or 0 for any free port
     * @throws IOException with a one-line message if the port is in use
     */
    public LoopbackServer(int port, HttpHandler handler) throws IOException {
        try {
            server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
        } catch (IOException e) {
            throw new IOException(
                    "cannot open port " + port + " on 127.0.0.1 (" + e.getMessage() + "); choose another with --port",
                    e);
        }
        server.createContext("/", exchange -> {
            try (exchange) {
                String host = exchange.getRequestHeaders().getFirst("Host");
                if (host != null && LOCAL_HOST.matcher(host).matches()) {
                    handler.handle(exchange);
                } else {
                    HttpReply.text(exchange, HttpReply.FORBIDDEN, "open this server as 127.0.0.1 or localhost");
                }
            }
        });
        server.setExecutor(threads);
        server.start();
    }

    /** Starts a read-only server for a runs directory, whose root is the list of runs. */
    public static LoopbackServer ofRuns(RunStore store, int port) throws IOException {
        return new LoopbackServer(port, new RunServer(store)::handle);
    }

    /** Returns the URL of the root. */
    public URI address() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
