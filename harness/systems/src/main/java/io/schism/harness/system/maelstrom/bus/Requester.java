package io.schism.harness.system.maelstrom.bus;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/** Sends requests and matches responses by {@code in_reply_to}. A response may come from any node. Thread-safe. */
final class Requester implements MessageBus.Recipient, AutoCloseable {
    /** Parses integers as {@link Long}, the type that histories use. */
    static final ObjectMapper JSON = new ObjectMapper().configure(DeserializationFeature.USE_LONG_FOR_INTS, true);

    private final String name;
    private final MessageBus bus;
    private final AtomicLong numbers = new AtomicLong();
    private final Map<Long, CompletableFuture<Reply>> open = new ConcurrentHashMap<>();

    private volatile boolean cutOff;

    Requester(String name, MessageBus bus) {
        this.name = name;
        this.bus = bus;
    }

    /** Records that an injected fault dropped a request or its response. */
    void cutOff() {
        cutOff = true;
    }

    /** Returns whether a fault dropped a message since the last request was sent, and clears the flag. */
    boolean takeCutOff() {
        boolean was = cutOff;
        cutOff = false;
        return was;
    }

    /** A response and the node that sent it. */
    record Reply(String node, ObjectNode body) {}

    String name() {
        return name;
    }

    /** Sends a request without waiting for the response. */
    void tell(String node, String type, Map<String, ?> fields) {
        bus.send(name, node, body(numbers.incrementAndGet(), type, fields));
    }

    private static String body(long number, String type, Map<String, ?> fields) {
        ObjectNode body = JSON.createObjectNode().put("type", type).put("msg_id", number);
        fields.forEach((key, value) -> body.set(key, JSON.valueToTree(value)));
        return body.toString();
    }

    /** Sends a request and returns the response, or empty on timeout or interruption. */
    Optional<Reply> ask(String node, String type, Map<String, ?> fields, Duration patience) {
        cutOff = false;
        long number = numbers.incrementAndGet();
        CompletableFuture<Reply> answer = new CompletableFuture<>();
        open.put(number, answer);
        try {
            bus.send(name, node, body(number, type, fields));
            return Optional.of(answer.get(patience.toNanos(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException | ExecutionException silent) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } finally {
            open.remove(number);
        }
    }

    @Override
    public void receive(Envelope message, long due) {
        long early = due - System.nanoTime();
        if (early > 0) {
            CompletableFuture.delayedExecutor(early, TimeUnit.NANOSECONDS).execute(() -> take(message));
        } else {
            take(message);
        }
    }

    private void take(Envelope message) {
        if (!bus.arrives(message)) {
            return;
        }
        try {
            ObjectNode body = (ObjectNode) JSON.readTree(message.body());
            if (!body.path("in_reply_to").isIntegralNumber()) {
                String type = body.path("type").asText();
                // Programs that gossip to every known address also reach clients; that is only a warning.
                boolean answer = type.endsWith("_ok") || type.equals("error");
                bus.mistakes()
                        .add(
                                message.origin(),
                                "no in_reply_to",
                                answer ? Mistakes.Weight.GRAVE : Mistakes.Weight.HARMLESS,
                                message.origin() + (answer ? " responded to" : " sent a message to")
                                        + " a client without \"in_reply_to\": "
                                        + Mistakes.quoted(message.body())
                                        + "; it must be the \"msg_id\" of the request");
                return;
            }
            // Ignore late and duplicate responses.
            CompletableFuture<Reply> waiting = open.get(body.path("in_reply_to").longValue());
            if (waiting != null) {
                waiting.complete(new Reply(message.origin(), body));
            }
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException(
                    "cannot parse a body that was already validated: " + message.body(), impossible);
        }
    }

    @Override
    public void close() {
        bus.leave(name, this);
    }
}
