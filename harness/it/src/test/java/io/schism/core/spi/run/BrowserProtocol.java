package io.schism.core.spi.run;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import shaded.schism.tools.jackson.databind.JsonNode;

/** How {@link Browser} starts one kind of browser, and operates its first tab. Not thread-safe. */
sealed interface BrowserProtocol permits ChromiumDevTools, FirefoxBiDi {
    /** Starts the text of an exception that no script has caught. */
    String UNCAUGHT = "uncaught: ";

    /** Prepares an empty profile directory, and returns the command that starts the browser with it. */
    List<String> command(Path profile) throws IOException;

    /** Returns the address of the browser's socket, or empty while it is starting. */
    Optional<URI> address(Path profile) throws IOException, InterruptedException;

    /** Takes control of the tab. Precedes all methods below. */
    void attach(BrowserSocket socket);

    /** Returns the error that an event reports from the console, if any. Thread-safe. */
    Optional<String> errorIn(JsonNode event);

    void setViewport(int width, int height, boolean dark);

    void navigate(URI page);

    void click(int x, int y);

    /** Presses a key, by its name in {@code KeyboardEvent.key}. */
    void press(String key, boolean shift);

    /** Returns the value of an expression or its promise, or a missing node if it is undefined or throws. */
    JsonNode evaluate(String expression);
}
