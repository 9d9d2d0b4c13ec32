package io.schism.docker.internal;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.schism.base.spi.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Answers requests of the Docker Engine API on the loopback interface, and records them. It ignores filters. */
public final class StandInEngine implements AutoCloseable {
    private final HttpServer server;
    private final Map<String, Object> answers = new ConcurrentHashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private volatile Optional<String> error = Optional.empty();

    public StandInEngine() {
        try {
            server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        answer("/_ping", "OK");
        answer("/version", Map.of("Version", "29.0.0", "ApiVersion", "1.52", "Arch", "amd64"));
        answer("/info", Map.of("ID", host(), "OSType", "linux", "MemTotal", 1));
        List.of("/images/json", "/containers/json", "/networks").forEach(path -> answer(path, List.of()));
        answer("/volumes", Map.of());
        server.createContext("/", this::handle);
        server.start();
    }

    public String host() {
        return "tcp://127.0.0.1:" + server.getAddress().getPort();
    }

    DockerEngine connect() {
        return DockerEngine.connect(new EngineAddress(URI.create(host()), Optional.empty(), toString()));
    }

    /** Sets what a GET of a path returns, as JSON. */
    void answer(String path, Object body) {
        answers.put(path, body);
    }

    /** Answers all further requests with an error. */
    public void fail(String message) {
        error = Optional.of(message);
    }

    /** Returns the paths that were requested with a method. */
    public List<String> requests(String method) {
        return requests.stream()
                .filter(request -> request.startsWith(method + " "))
                .map(request -> request.substring(method.length() + 1))
                .toList();
    }

    /** Writes a context as {@code docker context create} does, and returns the directory for its TLS files. */
    public static Path createContext(Path config, String name, String host)
            throws IOException, NoSuchAlgorithmException {
        String id = HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8)));
        Files.writeString(
                Files.createDirectories(config.resolve("contexts/meta/" + id)).resolve("meta.json"),
                "{\"Name\":\"%s\",\"Endpoints\":{\"docker\":{\"Host\":\"%s\"}}}".formatted(name, host));
        return config.resolve("contexts/tls/" + id + "/docker");
    }

    /** Selects a context as {@code docker context use} does. */
    public static void useContext(Path config, String name) throws IOException {
        Files.writeString(config.resolve("config.json"), "{\"currentContext\":\"" + name + "\"}");
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath().replaceFirst("^/v1\\.\\d+", "");
            requests.add(exchange.getRequestMethod() + " " + path);
            Object body = exchange.getRequestMethod().equals("GET") ? answers.get(path) : List.of();
            int status = error.isPresent() ? 400 : body == null ? 404 : 200;
            byte[] json = Json.plainMapper()
                    .writeValueAsBytes(status == 200 ? body : Map.of("message", error.orElse("not found")));
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(status, json.length);
            exchange.getResponseBody().write(json);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
