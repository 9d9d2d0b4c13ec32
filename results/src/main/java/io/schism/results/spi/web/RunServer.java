package io.schism.results.spi.web;

import com.sun.net.httpserver.HttpExchange;
import io.schism.results.spi.store.RunIndex;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Serves a runs directory, read-only: a filterable list, reports and files. Thread-safe. */
final class RunServer {
    private static final Set<String> METHODS = Set.of("GET", "HEAD");

    private final RunStore store;
    private final RunIndex index;

    RunServer(RunStore store) {
        this.store = store;
        this.index = store.index();
    }

    void handle(HttpExchange exchange) throws IOException {
        try {
            if (!METHODS.contains(exchange.getRequestMethod())) {
                HttpReply.text(exchange, HttpReply.NOT_ALLOWED, "this server is read-only; use GET or HEAD");
                return;
            }
            Optional<RequestTarget> target = RequestTarget.of(exchange.getRequestURI());
            if (target.isEmpty()) {
                HttpReply.notFound(exchange);
                return;
            }
            route(exchange, target.get());
        } catch (RunStoreException e) {
            HttpReply.text(exchange, HttpReply.INTERNAL_ERROR, String.valueOf(e.getMessage()));
        }
    }

    private void route(HttpExchange exchange, RequestTarget target) throws IOException {
        List<String> path = target.path();
        String first = path.isEmpty() ? "" : path.get(0);
        switch (first) {
            case "" -> HttpReply.html(exchange, RunList.html(index.runs(), store.root(), target));
            case "runs" -> RunFiles.show(exchange, store.root(), path.subList(1, path.size()));
            default -> HttpReply.notFound(exchange);
        }
    }
}
