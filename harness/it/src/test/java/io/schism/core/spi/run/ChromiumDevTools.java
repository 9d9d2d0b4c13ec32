package io.schism.core.spi.run;

import io.schism.linux.Requires;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import shaded.schism.tools.jackson.databind.JsonNode;

/** Drives Chromium through the DevTools protocol. */
final class ChromiumDevTools implements BrowserProtocol {
    private static final int SHIFT = 8;

    @SuppressWarnings("NullAway.Init")
    private BrowserSocket socket;

    ChromiumDevTools() {
        Requires.program("chromium", "chromium");
    }

    @Override
    public List<String> command(Path profile) {
        return List.of(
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
                "about:blank");
    }

    /** Finds the first tab through the debugging port that Chromium writes to its profile directory. */
    @Override
    public Optional<URI> address(Path profile) throws IOException, InterruptedException {
        Path port = profile.resolve("DevToolsActivePort");
        if (!Files.exists(port) || Files.readAllLines(port).size() < 2) {
            return Optional.empty();
        }
        URI list = URI.create("http://127.0.0.1:" + Files.readAllLines(port).getFirst() + "/json/list");
        try (HttpClient http = HttpClient.newHttpClient()) {
            String tabs = http.send(HttpRequest.newBuilder(list).build(), HttpResponse.BodyHandlers.ofString())
                    .body();
            return BrowserSocket.JSON
                    .readTree(tabs)
                    .valueStream()
                    .filter(tab -> tab.path("type").asString().equals("page"))
                    .map(tab -> URI.create(tab.path("webSocketDebuggerUrl").asString()))
                    .findFirst();
        }
    }

    @Override
    public void attach(BrowserSocket connected) {
        socket = connected;
        for (String domain : List.of("Runtime", "Log", "Page")) {
            socket.call(domain + ".enable", Map.of());
        }
    }

    @Override
    public Optional<String> errorIn(JsonNode event) {
        if (event.path("method").asString().equals("Runtime.exceptionThrown")) {
            return Optional.of(UNCAUGHT + event);
        }
        boolean logged = event.at("/params/entry/level").asString().equals("error")
                || event.at("/params/type").asString().equals("error");
        return logged ? Optional.of(event.toString()) : Optional.empty();
    }

    @Override
    public void setViewport(int width, int height, boolean dark) {
        socket.call(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        Map<String, String> scheme = Map.of("name", "prefers-color-scheme", "value", dark ? "dark" : "light");
        // Without a GPU, animations would take the CPU that a cluster needs.
        Map<String, String> motion = Map.of("name", "prefers-reduced-motion", "value", "reduce");
        socket.call("Emulation.setEmulatedMedia", Map.of("features", List.of(scheme, motion)));
    }

    @Override
    public void navigate(URI page) {
        socket.call("Page.navigate", Map.of("url", page.toString()));
    }

    @Override
    public void click(int x, int y) {
        for (String type : List.of("mousePressed", "mouseReleased")) {
            socket.call(
                    "Input.dispatchMouseEvent",
                    Map.of("type", type, "x", x, "y", y, "button", "left", "clickCount", 1));
        }
    }

    @Override
    public void press(String key, boolean shift) {
        for (String type : List.of("keyDown", "keyUp")) {
            Map<String, Object> event = new HashMap<>(Map.of("type", type, "key", key, "modifiers", shift ? SHIFT : 0));
            if (key.equals("Enter")) { // it activates a button only with its code and text
                event.putAll(Map.of("windowsVirtualKeyCode", 13, "text", type.equals("keyDown") ? "\r" : ""));
            }
            socket.call("Input.dispatchKeyEvent", event);
        }
    }

    @Override
    public JsonNode evaluate(String expression) {
        return socket.attempt(
                        "Runtime.evaluate",
                        Map.of("expression", expression, "returnByValue", true, "awaitPromise", true))
                .at("/result/result/value");
    }
}
