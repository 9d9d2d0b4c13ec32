package io.schism.lockstep.spi.engine.cluster;

import io.schism.base.spi.json.Json;
import io.schism.lockstep.spi.api.ApiSchema;
import io.schism.lockstep.spi.api.SteppedApi;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.schedule.ApiCall;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import shaded.schism.tools.jackson.databind.JsonNode;

/**
 * The calls of an episode to the server's own API, and their replies. No checker knows what a call should return: its
 * replies are only compared with those of another build. Not thread-safe.
 */
public final class ApiCalls {
    private final EpisodeLog log;
    private final List<Exchange> exchanges = new ArrayList<>();
    private final List<Reply> replies = new ArrayList<>();
    private final Set<String> mentioned = new HashSet<>();

    /**
     * What a client has received.
     *
     * @param status how the call ended, such as {@code OK}; empty for an item of a stream
     * @param message an empty object if there is only a status
     */
    public record Reply(Node node, String method, String status, JsonNode message) {}

    private record Item(String lane, JsonNode message) {}

    ApiCalls(EpisodeLog log) {
        this.log = log;
    }

    /** Returns the replies up to the end of the latest step, oldest first. */
    public List<Reply> replies() {
        return Collections.unmodifiableList(replies);
    }

    /** Returns whether a call has been sent, after which the data, members and access rights may be anything. */
    public boolean begun() {
        return !exchanges.isEmpty();
    }

    /** Returns whether a request has named a node, and so may have removed it. */
    boolean mentioned(Node node) {
        return mentioned.contains(node.name());
    }

    /** Sends a request on the open stream of its method and user, or else in a new call. */
    void send(SteppedApi api, Node node, ApiSchema.Method method, ApiCall call) throws IOException {
        call.request().forEach(value -> mentioned.add(value.asString("")));
        Optional<Exchange> stream = openAt(node).stream()
                .filter(open -> method.streamsRequests() && open.method.equals(method) && open.user.equals(call.user()))
                .findFirst();
        Exchange exchange = stream.isPresent() ? stream.get() : new Exchange(api, node, method, call.user());
        if (stream.isEmpty()) {
            exchanges.add(exchange);
        }
        exchange.call.send(call.request().toString());
    }

    /** Cancels the open calls of a method at a node, and returns whether there were any. */
    boolean hangUp(Node node, String method) throws IOException {
        List<Exchange> cancelled = openAt(node).stream()
                .filter(open -> open.method.name().equals(method))
                .toList();
        for (Exchange exchange : cancelled) {
            exchange.open = false;
            exchange.call.cancel();
        }
        return !cancelled.isEmpty();
    }

    /** Ends the open calls of a node that has stopped. */
    void abandon(Node node) {
        openAt(node).forEach(exchange -> exchange.ended("UNAVAILABLE"));
    }

    private List<Exchange> openAt(Node node) {
        return exchanges.stream()
                .filter(exchange -> exchange.open && exchange.node.equals(node))
                .toList();
    }

    /** Records the replies of the current step, in an order that does not depend on the servers' threads. */
    void endStep() {
        exchanges.forEach(Exchange::flush);
    }

    private static void flatten(String path, JsonNode value, Map<String, String> fields) {
        if (value.isEmpty() && !path.isEmpty()) {
            fields.put(path, ApiCall.format(value));
        } else if (value.isArray()) {
            for (int i = 0; i < value.size(); i++) {
                flatten(path + "[" + i + "]", value.get(i), fields);
            }
        } else {
            value.properties()
                    .forEach(field ->
                            flatten((path.isEmpty() ? "" : path + ".") + field.getKey(), field.getValue(), fields));
        }
    }

    private final class Exchange implements SteppedApi.Listener {
        private final Node node;
        private final ApiSchema.Method method;
        private final String user;
        private final List<Item> items = new ArrayList<>();
        private final SteppedApi.Call call;
        private final long asked = log.time();
        private boolean open = true;

        /** The status, until it has been recorded. */
        private String status = "";

        Exchange(SteppedApi api, Node node, ApiSchema.Method method, String user) throws IOException {
            this.node = node;
            this.method = method;
            this.user = user;
            call = api.open(node, method.name(), user, this);
        }

        @Override
        public void received(String lane, String message) {
            items.add(new Item(lane, Json.read(message, JsonNode.class).orElseThrow()));
        }

        @Override
        public void ended(String how) {
            status = how;
            open = false;
        }

        @Override
        public void tokenRejected() {
            log.replied(node + " rejects the token for " + method.name(), Map.of());
        }

        void flush() {
            JsonNode response = Json.plainMapper().createObjectNode();
            if (method.streamsResponses()) {
                items.sort(Comparator.comparing(Item::lane));
                items.forEach(item -> record(new Reply(node, method.name(), "", item.message())));
            } else if (!items.isEmpty()) {
                response = items.get(0).message();
            }
            if (!status.isEmpty()) {
                record(new Reply(node, method.name(), status, response));
            }
            items.clear();
            status = "";
        }

        private void record(Reply reply) {
            replies.add(reply);
            log.received(asked, method.name(), reply.status(), reply.message().toString());
            Map<String, String> fields = new LinkedHashMap<>();
            if (!reply.status().isEmpty()) {
                fields.put("status", reply.status());
            }
            flatten("", reply.message(), fields);
            log.replied(node + (reply.status().isEmpty() ? " streams " : " responds to ") + method.name(), fields);
        }
    }
}
