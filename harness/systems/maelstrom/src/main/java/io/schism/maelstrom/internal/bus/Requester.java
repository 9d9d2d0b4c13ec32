package io.schism.maelstrom.internal.bus;

import io.schism.base.spi.json.Json;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import shaded.schism.tools.jackson.databind.ObjectMapper;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** Sends requests and matches responses by {@code in_reply_to}. A response may come from any node. Thread-safe. */
final class Requester implements MessageBus.Recipient, AutoCloseable {
    /** Parses integers as {@link Long}, the type that histories use. */
    static final ObjectMapper JSON = Json.mapper();

    private final String name;
    private final MessageBus bus;
    private final AtomicLong messageIds = new AtomicLong();
    private final Map<Long, CompletableFuture<Reply>> pending = new ConcurrentHashMap<>();

    private volatile boolean blocked;

    Requester(String name, MessageBus bus) {
        this.name = name;
        this.bus = bus;
    }

    /** Records that an injected fault dropped a request or its response. */
    void blocked() {
        blocked = true;
    }

    /** Returns whether a fault dropped a message since the last request was sent, and clears the flag. */
    boolean getAndClearBlocked() {
        boolean wasBlocked = blocked;
        blocked = false;
        return wasBlocked;
    }

    /** A response and the node that sent it. */
    record Reply(String node, ObjectNode body) {}

    String name() {
        return name;
    }

    /** Sends a request without waiting for the response. */
    void send(String node, String type, Map<String, ?> fields) {
        bus.send(name, node, body(messageIds.incrementAndGet(), type, fields));
    }

    /** Sends a request and returns its response, which may never come. */
    CompletableFuture<Reply> submit(String node, String type, Map<String, ?> fields) {
        long messageId = messageIds.incrementAndGet();
        CompletableFuture<Reply> response = new CompletableFuture<>();
        pending.put(messageId, response);
        bus.send(name, node, body(messageId, type, fields));
        return response.whenComplete((reply, failure) -> pending.remove(messageId));
    }

    private static String body(long messageId, String type, Map<String, ?> fields) {
        ObjectNode body = JSON.createObjectNode().put("type", type).put("msg_id", messageId);
        fields.forEach((key, value) -> body.set(key, JSON.valueToTree(value)));
        return body.toString();
    }

    /** Sends a request and returns the response, or empty on timeout or interruption. */
    Optional<Reply> call(String node, String type, Map<String, ?> fields, Duration timeout) {
        blocked = false;
        long messageId = messageIds.incrementAndGet();
        CompletableFuture<Reply> response = new CompletableFuture<>();
        pending.put(messageId, response);
        try {
            bus.send(name, node, body(messageId, type, fields));
            return Optional.of(response.get(timeout.toNanos(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException | ExecutionException silent) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } finally {
            pending.remove(messageId);
        }
    }

    @Override
    public void receive(Envelope message, long due) {
        long delayNanos = due - System.nanoTime();
        if (delayNanos > 0) {
            CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS).execute(() -> handle(message));
        } else {
            handle(message);
        }
    }

    private void handle(Envelope message) {
        if (!bus.tryDeliver(message)) {
            return;
        }
        ObjectNode body = (ObjectNode) JSON.readTree(message.body());
        if (!body.path("in_reply_to").isIntegralNumber()) {
            String type = body.path("type").asString("");
            // Programs that gossip to every known address also send requests to clients. Such a request is only a
            // warning, unlike a response without in_reply_to.
            boolean response = type.endsWith("_ok") || type.equals("error");
            bus.violations()
                    .add(
                            message.origin(),
                            "no in_reply_to",
                            response ? ProtocolViolations.Severity.ERROR : ProtocolViolations.Severity.WARNING,
                            message.origin() + (response ? " responded to" : " sent a message to")
                                    + " a client without \"in_reply_to\": "
                                    + ProtocolViolations.excerpt(message.body())
                                    + "; it must be the \"msg_id\" of the request");
            return;
        }
        // Ignore late and duplicate responses.
        CompletableFuture<Reply> future = pending.get(body.path("in_reply_to").longValue(-1));
        if (future != null) {
            future.complete(new Reply(message.origin(), body));
        }
    }

    @Override
    public void close() {
        bus.unregister(name, this);
    }
}
