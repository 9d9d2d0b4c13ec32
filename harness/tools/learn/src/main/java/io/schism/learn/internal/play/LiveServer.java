package io.schism.learn.internal.play;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import io.schism.api.environment.EnvironmentException;
import io.schism.base.InputException;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.text.InputLimit;
import io.schism.checkers.UsageException;
import io.schism.results.spi.store.StoredJson;
import io.schism.results.spi.web.LoopbackServer;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import shaded.schism.tools.jackson.core.JacksonException;

/**
 * Serves pages, the JSON that they fetch, and the commands that they send. Thread-safe.
 *
 * <p>The server listens only on 127.0.0.1, and has three more defenses:
 *
 * <ul>
 *   <li>Every path starts with a random token, which keeps out other users of the machine.
 *   <li>The {@code Host} header must be local, which defeats DNS rebinding.
 *   <li>A command must carry the page's own {@code Origin}, which defeats cross-site requests even if the token leaks.
 * </ul>
 */
public final class LiveServer implements AutoCloseable {
    private static final int TOKEN_BYTES = 16;

    private static final String HTML = "text/html; charset=utf-8";

    /** The page embeds its own policy; a header is the only way to forbid framing. */
    private static final String PAGE_POLICY = "frame-ancestors 'none'";

    /** A report runs in an opaque origin, so its scripts cannot send commands. */
    private static final String REPORT_POLICY = "sandbox allow-scripts; frame-ancestors 'none'";

    private static final String DATA_POLICY = "sandbox; default-src 'none'; frame-ancestors 'none'";

    private final LoopbackServer server;
    private final String prefix;
    private final Map<String, Supplier<Reply>> resources = new ConcurrentHashMap<>();
    private final Map<String, Consumer<PageRequest>> commands = new ConcurrentHashMap<>();

    private volatile Reply withoutToken =
            Reply.text(403, "the token is missing or wrong; open the URL that Schism printed");

    private record Reply(int status, String type, String policy, String body) {
        static Reply text(int status, String line) {
            return new Reply(status, "text/plain; charset=utf-8", DATA_POLICY, line + "\n");
        }
    }

    /**
     * Starts the server.
     *
     * @param port the port, or 0 for any free port
     * @throws EnvironmentException if the port is in use
     */
    public LiveServer(int port) {
        byte[] token = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(token);
        prefix = "/" + HexFormat.of().formatHex(token) + "/";
        try {
            server = new LoopbackServer(port, this::handle);
        } catch (IOException e) {
            throw new EnvironmentException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns the URL of the page, which includes the token. */
    public URI address() {
        return server.address().resolve(prefix);
    }

    /**
     * Serves a page under a name, which is empty for the first. A name that ends in {@code .schedule} is plain text.
     */
    public void page(String name, Supplier<String> content) {
        resources.put(
                name,
                () -> name.endsWith(".schedule")
                        ? Reply.text(200, content.get())
                        : new Reply(200, HTML, PAGE_POLICY, content.get()));
    }

    /** Sets the page that refuses a request without the token. Anyone on this machine can read it. */
    public void refuseWith(String page) {
        withoutToken = new Reply(403, HTML, PAGE_POLICY, page);
    }

    /** Serves a value as JSON; an empty one is {@code null}. */
    void json(String name, Supplier<Optional<?>> value) {
        resources.put(
                name,
                () -> new Reply(
                        200,
                        "application/json; charset=utf-8",
                        DATA_POLICY,
                        StoredJson.line(value.get().orElse(null))));
    }

    /** Serves the report of a run. */
    void report(String name, Path file) {
        resources.put(name, () -> {
            try {
                return new Reply(200, HTML, REPORT_POLICY, Files.readString(file));
            } catch (IOException e) {
                return Reply.text(404, file + " cannot be read");
            }
        });
    }

    /**
     * Accepts a command. It may throw {@link UsageException} or {@link IllegalStateException} with a message
     * for the user.
     */
    void command(String name, Consumer<PageRequest> command) {
        commands.put(name, command);
    }

    private void handle(HttpExchange exchange) throws IOException {

        Reply reply;
        try {
            reply = reply(exchange);
        } catch (RuntimeException e) {
            reply = Reply.text(500, "the request failed: " + e);
        }
        Headers headers = exchange.getResponseHeaders();
        headers.set("Content-Type", reply.type());
        headers.set("Content-Security-Policy", reply.policy());
        headers.set("X-Content-Type-Options", "nosniff");
        headers.set("Cross-Origin-Resource-Policy", "same-origin");
        headers.set("Referrer-Policy", "same-origin");
        headers.set("Cache-Control", "no-store");
        byte[] body = reply.body().getBytes(StandardCharsets.UTF_8);
        boolean head = exchange.getRequestMethod().equals("HEAD");
        exchange.sendResponseHeaders(reply.status(), head ? -1 : body.length);
        if (!head) {
            exchange.getResponseBody().write(body);
        }
    }

    private Reply reply(HttpExchange exchange) throws IOException {
        String host = exchange.getRequestHeaders().getFirst("Host");
        String path = String.valueOf(exchange.getRequestURI().getRawPath());
        if (!hasToken(path)) {
            return withoutToken;
        }
        String name = path.substring(prefix.length());
        Supplier<Reply> resource = resources.get(name);
        Consumer<PageRequest> command = commands.get(name);
        String method = exchange.getRequestMethod();
        if (resource != null && (method.equals("GET") || method.equals("HEAD"))) {
            return resource.get();
        }
        if (command == null || !method.equals("POST")) {
            return resource == null && command == null
                    ? Reply.text(404, "there is no such page or command")
                    : Reply.text(405, "pages need GET, and commands need POST");
        }
        if (!("http://" + host).equals(exchange.getRequestHeaders().getFirst("Origin"))) {
            return Reply.text(403, "commands are accepted only from the page itself");
        }
        return execute(command, exchange.getRequestBody().readNBytes(InputLimit.REQUEST_SIZE.value() + 1));
    }

    private boolean hasToken(String path) {
        return path.length() >= prefix.length()
                && MessageDigest.isEqual(
                        prefix.getBytes(StandardCharsets.UTF_8),
                        path.substring(0, prefix.length()).getBytes(StandardCharsets.UTF_8));
    }

    private static Reply execute(Consumer<PageRequest> command, byte[] body) {
        if (body.length > InputLimit.REQUEST_SIZE.value()) {
            return Reply.text(413, InputLimit.REQUEST_SIZE.exceededBy("the command"));
        }
        try {
            command.accept(new PageRequest(Json.object(new String(body, StandardCharsets.UTF_8))));
            return Reply.text(200, "accepted");
        } catch (JacksonException e) {
            return Reply.text(400, "a command must be a JSON object");
        } catch (InputException e) {
            return Reply.text(400, String.valueOf(e.getMessage()));
        } catch (IllegalStateException | EnvironmentException e) {
            return Reply.text(409, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void close() {
        server.close();
    }
}
