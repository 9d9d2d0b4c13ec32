package io.schism.core.spi.run;

import io.schism.api.spi.file.ScratchFiles;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.thread.Deadline;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.ObjectMapper;

/** A headless Chromium driven through the DevTools protocol. Not thread-safe. */
final class Browser implements AutoCloseable, WebSocket.Listener {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int SHIFT = 8;
    private static final ObjectMapper JSON = Json.plainMapper();

    private final Path profile;
    private final Process process;
    private final WebSocket socket;
    private final StringBuilder message = new StringBuilder();
    private final AtomicInteger requestIds = new AtomicInteger();
    private final Map<Integer, CompletableFuture<JsonNode>> responses = new ConcurrentHashMap<>();
    private final List<String> consoleErrors = new CopyOnWriteArrayList<>();

    Browser() throws IOException, InterruptedException {
        profile = ScratchFiles.directory("browser");
        process = new ProcessBuilder(
                        "chromium",
                        "--headless",
                        "--no-sandbox",
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--no-first-run",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-sync",
                        "--hide-scrollbars",
                        "--remote-debugging-port=0",
                        "--user-data-dir=" + profile,
                        "about:blank")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        HttpClient http = HttpClient.newHttpClient();
        socket = http.newWebSocketBuilder().buildAsync(tab(http), this).join();
        for (String domain : List.of("Runtime", "Log", "Page")) {
            call(domain + ".enable", Map.of());
        }
    }

    /** Finds the first tab through the debugging port that Chromium writes to its profile directory. */
    private URI tab(HttpClient http) throws IOException, InterruptedException {
        Path port = profile.resolve("DevToolsActivePort");
        Deadline end = Deadline.after(TIMEOUT);
        while (!end.passed() && process.isAlive()) {
            if (Files.exists(port) && Files.readAllLines(port).size() > 1) {
                URI list = URI.create(
                        "http://127.0.0.1:" + Files.readAllLines(port).get(0) + "/json/list");
                String tabs = http.send(HttpRequest.newBuilder(list).build(), HttpResponse.BodyHandlers.ofString())
                        .body();
                for (JsonNode tab : JSON.readTree(tabs)) {
                    if (tab.path("type").asString().equals("page")) {
                        return URI.create(tab.path("webSocketDebuggerUrl").asString());
                    }
                }
            }
            Thread.sleep(50);
        }
        throw new IOException("chromium did not start");
    }

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
        message.append(part);
        if (last) {
            onMessage(message.toString());
            message.setLength(0);
        }
        from.request(1);
        return null;
    }

    private void onMessage(String text) {
        try {
            JsonNode event = JSON.readTree(text);
            CompletableFuture<JsonNode> waiting =
                    responses.remove(event.path("id").asInt(-1));
            if (waiting != null) {
                waiting.complete(event.path("result"));
            }
            boolean thrown = event.path("method").asString().equals("Runtime.exceptionThrown");
            boolean logged = event.at("/params/entry/level").asString().equals("error")
                    || event.at("/params/type").asString().equals("error");
            if (thrown || logged) {
                consoleErrors.add(text);
            }
        } catch (JacksonException e) {
            consoleErrors.add(text);
        }
    }

    private JsonNode call(String method, Map<String, ?> parameters) {
        int number = requestIds.incrementAndGet();
        CompletableFuture<JsonNode> response = new CompletableFuture<>();
        responses.put(number, response);
        String request = JSON.writeValueAsString(Map.of("id", number, "method", method, "params", parameters));
        socket.sendText(request, true).join();
        return response.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    /** Returns and clears the console errors. */
    List<String> consoleErrors() {
        List<String> all = List.copyOf(consoleErrors);
        consoleErrors.clear();
        return all;
    }

    /** Sets the viewport width in pixels and the color scheme. */
    void setViewport(int width, boolean dark) {
        setViewport(width, 900, dark);
    }

    /** Sets the viewport size in pixels and the color scheme. */
    void setViewport(int width, int height, boolean dark) {
        call(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        Map<String, String> scheme = Map.of("name", "prefers-color-scheme", "value", dark ? "dark" : "light");
        // Without a GPU, animations would take the CPU that a cluster needs.
        Map<String, String> motion = Map.of("name", "prefers-reduced-motion", "value", "reduce");
        call("Emulation.setEmulatedMedia", Map.of("features", List.of(scheme, motion)));
    }

    /** Opens a page and waits until it has drawn. */
    void open(Path page) {
        open(page.toAbsolutePath().toUri());
    }

    /** Opens a page and waits until it has drawn. */
    void open(URI page) {
        String address = page.toString();
        call("Page.navigate", Map.of("url", address));
        until("location.href === '" + address + "' && document.readyState === 'complete'");
        settle();
    }

    /** Waits for pending animation frames to render. */
    void settle() {
        evaluate(
                "new Promise(done => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(() => done(1), 0))))");
    }

    /** Waits until an expression is true. */
    void until(String expression) {
        Deadline end = Deadline.after(TIMEOUT);
        while (!evaluate(expression).asBoolean(false)) {
            if (end.passed()) {
                throw new IllegalStateException("never true: " + expression);
            }
        }
    }

    /** Waits until an expression is truthy, and returns its value. Polls inside the page, which takes little CPU. */
    JsonNode await(String expression) {
        JsonNode value = evaluate("(async () => { for (;;) { const value = " + expression + "; if (value) return value;"
                + " await new Promise(next => setTimeout(next, 50)); } })()");
        if (value.isMissingNode()) {
            throw new IllegalStateException("cannot be evaluated: " + expression);
        }
        return value;
    }

    /** Waits for an element, and clicks its center with the mouse. Clicks again if a layout shift made it miss. */
    void clickOn(String selector) {
        do {
            JsonNode center = await("""
                    (element => {
                      if (!element || element.disabled) return null;
                      element.scrollIntoView({block: 'nearest'});
                      window.hit = false;
                      window.onclick = event => { window.hit = event.composedPath().some(part => part.matches?.('%1$s')); };
                      const box = element.getBoundingClientRect();
                      return [box.x + box.width / 2, box.y + box.height / 2];
                    })(document.querySelector('%1$s'))""".formatted(selector));
            for (String type : List.of("mousePressed", "mouseReleased")) {
                call(
                        "Input.dispatchMouseEvent",
                        Map.of(
                                "type",
                                type,
                                "x",
                                center.get(0),
                                "y",
                                center.get(1),
                                "button",
                                "left",
                                "clickCount",
                                1));
            }
        } while (!evaluate("window.hit").asBoolean());
    }

    /** Presses Enter on the element that has the keyboard focus. */
    void pressEnter() {
        call(
                "Input.dispatchKeyEvent",
                Map.of("type", "keyDown", "key", "Enter", "text", "\r", "windowsVirtualKeyCode", 13));
        call("Input.dispatchKeyEvent", Map.of("type", "keyUp", "key", "Enter", "windowsVirtualKeyCode", 13));
    }

    /** Presses a key that types nothing, such as {@code ArrowRight}. */
    void press(String key) {
        press(key, 0);
    }

    /** Like {@link #press}, while Shift is held. */
    void pressWithShift(String key) {
        press(key, SHIFT);
    }

    private void press(String key, int modifiers) {
        for (String type : List.of("keyDown", "keyUp")) {
            call("Input.dispatchKeyEvent", Map.of("type", type, "key", key, "modifiers", modifiers));
        }
    }

    /** Evaluates a JavaScript expression in the page. */
    JsonNode evaluate(String expression) {
        JsonNode response =
                call("Runtime.evaluate", Map.of("expression", expression, "returnByValue", true, "awaitPromise", true));
        return Objects.requireNonNull(response).at("/result/value");
    }

    @Override
    public void close() throws IOException, InterruptedException {
        socket.abort();
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().waitFor();
        ScratchFiles.remove(profile);
    }
}
