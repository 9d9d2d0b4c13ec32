package io.schism.core.spi.run;

import static io.schism.core.spi.run.BrowserSocket.JSON;

import io.schism.linux.Requires;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** Drives Firefox through WebDriver BiDi, which it speaks without a driver. Its color scheme is always light. */
final class FirefoxBiDi implements BrowserProtocol {
    /** Animations would take the CPU that a cluster needs, and the pages need no host but 127.0.0.1. */
    private static final String PREFERENCES = """
            user_pref("ui.prefersReducedMotion", 1);
            user_pref("general.smoothScroll", false);
            user_pref("network.dns.disabled", true);
            """;

    /** WebDriver's codes for the keys that type nothing. */
    private static final Map<String, String> KEYS = Map.ofEntries(
            Map.entry("Enter", "\uE006"),
            Map.entry("Shift", "\uE008"),
            Map.entry("Escape", "\uE00C"),
            Map.entry("PageUp", "\uE00E"),
            Map.entry("PageDown", "\uE00F"),
            Map.entry("End", "\uE010"),
            Map.entry("Home", "\uE011"),
            Map.entry("ArrowLeft", "\uE012"),
            Map.entry("ArrowUp", "\uE013"),
            Map.entry("ArrowRight", "\uE014"),
            Map.entry("ArrowDown", "\uE015"));

    @SuppressWarnings("NullAway.Init")
    private BrowserSocket socket;

    private String tab = "";

    FirefoxBiDi() {
        Requires.program("firefox", "firefox-esr");
    }

    @Override
    public List<String> command(Path profile) throws IOException {
        Files.writeString(profile.resolve("user.js"), PREFERENCES);
        return List.of(
                "firefox",
                "--headless",
                "--no-remote",
                "--profile",
                profile.toString(),
                "--remote-debugging-port=0",
                "about:blank");
    }

    @Override
    public Optional<URI> address(Path profile) throws IOException {
        Path server = profile.resolve("WebDriverBiDiServer.json");
        String json = Files.exists(server) ? Files.readString(server).strip() : "";
        return json.endsWith("}")
                ? Optional.of(URI.create(
                        "ws://127.0.0.1:" + JSON.readTree(json).path("ws_port").asInt() + "/session"))
                : Optional.empty();
    }

    @Override
    public void attach(BrowserSocket connected) {
        socket = connected;
        socket.call("session.new", Map.of("capabilities", Map.of()));
        socket.call("session.subscribe", Map.of("events", List.of("log.entryAdded")));
        tab = socket.call("browsingContext.create", Map.of("type", "tab"))
                .path("context")
                .asString();
    }

    @Override
    public Optional<String> errorIn(JsonNode event) {
        return Optional.of(event.path("params"))
                .filter(entry -> entry.path("level").asString().equals("error"))
                .map(entry -> (entry.path("type").asString().equals("javascript") ? UNCAUGHT : "") + entry);
    }

    @Override
    public void setViewport(int width, int height, boolean dark) {
        socket.call(
                "browsingContext.setViewport",
                Map.of("context", tab, "viewport", Map.of("width", width, "height", height)));
    }

    @Override
    public void navigate(URI page) {
        socket.call("browsingContext.navigate", Map.of("context", tab, "url", page.toString(), "wait", "complete"));
    }

    @Override
    public void click(int x, int y) {
        perform(
                "pointer",
                List.of(
                        Map.of("type", "pointerMove", "x", x, "y", y),
                        Map.of("type", "pointerDown", "button", 0),
                        Map.of("type", "pointerUp", "button", 0)));
    }

    @Override
    public void press(String key, boolean shift) {
        List<String> keys = shift ? List.of("Shift", key) : List.of(key);
        perform(
                "key",
                Stream.concat(strokes("keyDown", keys), strokes("keyUp", keys.reversed()))
                        .toList());
    }

    private static Stream<Map<String, ?>> strokes(String type, List<String> keys) {
        return keys.stream().map(key -> Map.of("type", type, "value", KEYS.getOrDefault(key, key)));
    }

    private void perform(String device, List<Map<String, ?>> actions) {
        socket.call(
                "input.performActions",
                Map.of("context", tab, "actions", List.of(Map.of("type", device, "id", device, "actions", actions))));
    }

    @Override
    public JsonNode evaluate(String expression) {
        Map<String, ?> script =
                Map.of("expression", expression, "target", Map.of("context", tab), "awaitPromise", true);
        return plain(socket.attempt("script.evaluate", script).at("/result/result"));
    }

    /** Converts a value of the protocol, in which every part names its type. */
    private static JsonNode plain(JsonNode typed) {
        JsonNode value = typed.path("value");
        return switch (typed.path("type").asString()) {
            case "null" -> JSON.nullNode();
            case "array" ->
                JSON.createArrayNode()
                        .addAll(value.valueStream().map(FirefoxBiDi::plain).toList());
            case "object" -> {
                ObjectNode object = JSON.createObjectNode();
                value.forEach(pair -> object.set(pair.get(0).asString(), plain(pair.get(1))));
                yield object;
            }
            default -> value;
        };
    }
}
