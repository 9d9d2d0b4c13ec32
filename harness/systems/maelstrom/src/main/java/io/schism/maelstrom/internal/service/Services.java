package io.schism.maelstrom.internal.service;

import io.schism.base.spi.json.Json;
import io.schism.maelstrom.internal.bus.Envelope;
import io.schism.maelstrom.internal.bus.Mailbox;
import io.schism.maelstrom.internal.bus.MessageBus;
import io.schism.maelstrom.internal.bus.ProtocolViolations;
import io.schism.maelstrom.internal.bus.ProtocolViolations.Severity;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import shaded.schism.tools.jackson.databind.ObjectMapper;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/**
 * Maelstrom's built-in services: three key-value stores and a timestamp oracle. Nodes send them messages as they would
 * to other nodes. Faults do not affect them.
 */
public final class Services {
    private static final ObjectMapper JSON = Json.mapper();

    private Services() {}

    /** A request handler. Called from a single thread. */
    @FunctionalInterface
    interface Service {
        /** Returns the response body without {@code in_reply_to}, or empty if the request type is not supported. */
        Optional<ObjectNode> respond(String client, ObjectNode request);
    }

    /** Starts {@code lin-kv}, {@code seq-kv}, {@code lww-kv} and {@code lin-tso} and registers them on the bus. */
    public static void register(MessageBus bus) {
        Map<String, Service> services = Map.of(
                "lin-kv", new LinearizableStore(),
                "seq-kv", new SequentialStore(new SplittableRandom()),
                "lww-kv", new LastWriteWinsStore(new SplittableRandom()),
                "lin-tso", new TimestampOracle());
        services.forEach((name, service) -> {
            Mailbox mailbox = new Mailbox(name, message -> serve(bus, name, service, message));
            bus.register(name, mailbox);
        });
    }

    private static void serve(MessageBus bus, String name, Service service, Envelope message) {
        if (!bus.tryDeliver(message)) {
            return;
        }
        ObjectNode request = (ObjectNode) JSON.readTree(message.body());
        Optional<ObjectNode> respond = service.respond(message.src(), request);
        if (respond.isEmpty()) {
            bus.violations()
                    .add(
                            message.origin(),
                            "request to " + name,
                            Severity.WARNING,
                            message.origin() + " sent an unsupported request to " + name + ": "
                                    + ProtocolViolations.excerpt(message.body()) + "; "
                                    + (name.equals("lin-tso")
                                            ? "the only supported type is ts"
                                            : "supported types are read (key), write (key, value) and cas (key, from, to)"));
            if (!request.has("msg_id")) {
                return; // the sender does not expect a response
            }
        }
        ObjectNode reply = respond.orElseGet(() -> error(10, "not supported"));
        if (request.has("msg_id")) {
            reply.set("in_reply_to", request.get("msg_id"));
        }
        bus.send(name, message.src(), reply.toString());
    }

    static ObjectNode error(int code, String text) {
        return of("error").put("code", code).put("text", text);
    }

    static ObjectNode of(String type) {
        return JSON.createObjectNode().put("type", type);
    }

    /** The {@code lin-tso} service: issues strictly increasing timestamps, starting at 0. */
    private static final class TimestampOracle implements Service {
        private long next;

        @Override
        public Optional<ObjectNode> respond(String client, ObjectNode request) {
            return request.path("type").asString("").equals("ts")
                    ? Optional.of(of("ts_ok").put("ts", next++))
                    : Optional.empty();
        }
    }
}
