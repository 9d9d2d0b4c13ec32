package io.schism.maelstrom.internal.service;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** The {@code lin-kv} service: a single map that processes one request at a time. */
final class LinearizableStore implements Services.Service {
    private final Map<JsonNode, JsonNode> values = new HashMap<>();

    @Override
    public Optional<ObjectNode> respond(String client, ObjectNode body) {
        return KeyRequest.of(body).map(request -> {
            KeyRequest.Effect effect = request.applyTo(values.get(request.key()));
            if (effect.written() != null) {
                values.put(request.key(), effect.written());
            }
            return effect.response();
        });
    }
}
