package io.schism.results.spi.web;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** Sends HTTP responses, with headers that stop a browser from executing a file recorded in a run as a web page. */
final class HttpReply {
    static final int FORBIDDEN = 403;
    static final int NOT_ALLOWED = 405;
    static final int INTERNAL_ERROR = 500;

    static final String HTML = "text/html; charset=utf-8";
    static final String TEXT = "text/plain; charset=utf-8";
    static final String JSON = "application/json; charset=utf-8";

    /** The content security policy for pages that this server renders. Each page also embeds its own policy. */
    private static final String OWN_PAGE_POLICY = "frame-ancestors 'none'";

    /**
     * The content security policy for untrusted pages read from disk. Their inline scripts run in an opaque origin,
     * so they can draw charts but cannot read other runs or load anything.
     */
    private static final String STORED_PAGE_POLICY = "sandbox allow-scripts; default-src 'none';"
            + " script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:; base-uri 'none';"
            + " form-action 'none'; frame-ancestors 'none'";

    private static final String DATA_POLICY = "sandbox; default-src 'none'; frame-ancestors 'none'";

    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final long NO_BODY = -1;

    /** Writes the body. */
    @FunctionalInterface
    interface Body {
        void writeTo(OutputStream out) throws IOException;
    }

    private HttpReply() {}

    static void html(HttpExchange exchange, String page) throws IOException {
        send(exchange, OK, HTML, page);
    }

    /** Sends a one-line error message. */
    static void text(HttpExchange exchange, int status, String line) throws IOException {
        send(exchange, status, TEXT, line + "\n");
    }

    static void notFound(HttpExchange exchange) throws IOException {
        text(exchange, NOT_FOUND, "there is no such page, run or file");
    }

    private static void send(HttpExchange exchange, int status, String type, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        send(
                exchange,
                status,
                type,
                type.equals(HTML) ? OWN_PAGE_POLICY : DATA_POLICY,
                bytes.length,
                out -> out.write(bytes));
    }

    /**
     * Sends a file.
     *
     * @param length in bytes
     */
    static void file(HttpExchange exchange, String type, long length, Body body) throws IOException {
        send(exchange, OK, type, type.equals(HTML) ? STORED_PAGE_POLICY : DATA_POLICY, length, body);
    }

    private static void send(HttpExchange exchange, int status, String type, String policy, long length, Body body)
            throws IOException {
        Headers headers = exchange.getResponseHeaders();
        headers.set("Content-Type", type);
        headers.set("X-Content-Type-Options", "nosniff");
        headers.set("Cross-Origin-Resource-Policy", "same-origin");
        headers.set("Cache-Control", "no-store");
        headers.set("Referrer-Policy", "no-referrer");
        headers.set("Content-Security-Policy", policy);
        if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.sendResponseHeaders(status, NO_BODY);
            return;
        }
        exchange.sendResponseHeaders(status, length == 0 ? NO_BODY : length);
        if (length != 0) {
            try (OutputStream out = exchange.getResponseBody()) {
                body.writeTo(out);
            }
        }
    }
}
