package io.schism.core.spi.run;

import io.schism.api.spi.file.ScratchFiles;
import io.schism.base.spi.thread.Deadline;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import shaded.schism.tools.jackson.databind.JsonNode;

/** A headless Chromium, or Firefox with {@code -Dschism.browser=firefox}. Not thread-safe. */
final class Browser implements AutoCloseable {
    private final BrowserProtocol protocol;
    private final Path profile;
    private final Process process;
    private final BrowserSocket socket;
    private final List<String> consoleErrors = new CopyOnWriteArrayList<>();

    /** Starts the browser, or skips the test if it is not installed. */
    Browser() throws IOException, InterruptedException {
        protocol = switch (System.getProperty("schism.browser", "chromium")) {
            case "chromium" -> new ChromiumDevTools();
            case "firefox" -> new FirefoxBiDi();
            default -> throw new IllegalArgumentException("schism.browser must be chromium or firefox");
        };
        profile = ScratchFiles.directory("browser");
        process = new ProcessBuilder(protocol.command(profile))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            socket = new BrowserSocket(
                    awaitAddress(), event -> protocol.errorIn(event).ifPresent(consoleErrors::add));
            protocol.attach(socket);
        } catch (IOException | InterruptedException | RuntimeException e) {
            kill();
            throw e;
        }
    }

    private URI awaitAddress() throws IOException, InterruptedException {
        Deadline end = Deadline.after(BrowserSocket.TIMEOUT);
        while (!end.passed() && process.isAlive()) {
            Optional<URI> address = protocol.address(profile);
            if (address.isPresent()) {
                return address.get();
            }
            Thread.sleep(50);
        }
        throw new IOException("the browser did not start");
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
        protocol.setViewport(width, height, dark);
    }

    /** Opens a page and waits until it has drawn. */
    void open(Path page) {
        open(page.toAbsolutePath().toUri());
    }

    /** Opens a page and waits until it has drawn. */
    void open(URI page) {
        protocol.navigate(page);
        // A page may change its fragment at once.
        until("location.href.split('#')[0] === '" + page + "'.split('#')[0] && document.readyState === 'complete'");
        settle();
    }

    /** Waits for pending animation frames to render. */
    void settle() {
        evaluate(
                "new Promise(done => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(() => done(1), 0))))");
    }

    /** Waits until an expression is true. */
    void until(String expression) {
        Deadline end = Deadline.after(BrowserSocket.TIMEOUT);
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
                      return [box.x + box.width / 2, box.y + box.height / 2].map(Math.floor);
                    })(document.querySelector('%1$s'))""".formatted(selector));
            protocol.click(center.get(0).asInt(), center.get(1).asInt());
        } while (!evaluate("window.hit").asBoolean());
    }

    /** Presses a key, such as {@code ArrowRight}. */
    void press(String key) {
        protocol.press(key, false);
    }

    /** Like {@link #press}, while Shift is held. */
    void pressWithShift(String key) {
        protocol.press(key, true);
    }

    /** Evaluates a JavaScript expression in the page. */
    JsonNode evaluate(String expression) {
        return protocol.evaluate(expression);
    }

    @Override
    public void close() throws IOException, InterruptedException {
        socket.close();
        kill();
    }

    private void kill() throws IOException, InterruptedException {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().waitFor();
        ScratchFiles.remove(profile);
    }
}
