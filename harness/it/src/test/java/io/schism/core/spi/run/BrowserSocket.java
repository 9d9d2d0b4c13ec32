package io.schism.core.spi.run;

import io.schism.base.spi.json.Json;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.ObjectMapper;

/** Exchanges commands and events with a browser, in the form that both protocols share. Not thread-safe. */
final class BrowserSocket implements AutoCloseable, WebSocket.Listener {
    static final Duration TIMEOUT = Duration.ofSeconds(120);
    static final ObjectMapper JSON = Json.plainMapper();

    private final WebSocket socket;
    private final Consumer<JsonNode> events;
    private final StringBuilder message = new StringBuilder();
    private final Map<Integer, CompletableFuture<JsonNode>> responses = new ConcurrentHashMap<>();
    private int lastId;

    /** Connects to a browser. Its events arrive on another thread. */
    BrowserSocket(URI address, Consumer<JsonNode> events) {
        this.events = events;
        socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(address, this)
                .join();
    }

    /** Sends a command that must succeed, and returns its result. */
    JsonNode call(String method, Map<String, ?> parameters) {
        JsonNode response = attempt(method, parameters);
        if (response.has("error")) {
            throw new IllegalStateException(method + " " + parameters + " failed: " + response);
        }
        return response.path("result");
    }

    /** Sends a command, and returns the whole response, which may be an error. */
    JsonNode attempt(String method, Map<String, ?> parameters) {
        CompletableFuture<JsonNode> response = new CompletableFuture<>();
        responses.put(++lastId, response);
        socket.sendText(JSON.writeValueAsString(Map.of("id", lastId, "method", method, "params", parameters)), true)
                .join();
        return response.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
        message.append(part);
        if (last) {
            JsonNode received = JSON.readTree(message.toString());
            message.setLength(0);
            CompletableFuture<JsonNode> waiting =
                    responses.remove(received.path("id").asInt(-1));
            if (waiting == null) {
                events.accept(received);
            } else {
                waiting.complete(received);
            }
        }
        from.request(1);
        return null;
    }

    @Override
    public void close() {
        socket.abort();
    }
}
