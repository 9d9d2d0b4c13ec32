package io.schism.maelstrom.internal.service;

import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.NullNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/**
 * A read, write or compare-and-set request to a key-value service.
 *
 * @param key the key, which may be any JSON value
 * @param body the complete request body
 */
record KeyRequest(JsonNode key, ObjectNode body) {
    private static final Set<String> TYPES = Set.of("read", "write", "cas");
    private static final int KEY_DOES_NOT_EXIST = 20;
    private static final int PRECONDITION_FAILED = 22;

    /**
     * The result of applying a request.
     *
     * @param response the response body
     * @param written the new value of the key, or null if the request does not write
     */
    record Effect(ObjectNode response, @Nullable JsonNode written) {}

    /**
     * Parses a request, or returns empty for an unsupported type. Missing fields are treated as null, because many JSON
     * libraries omit null fields.
     */
    static Optional<KeyRequest> of(ObjectNode body) {
        return TYPES.contains(body.path("type").asString(""))
                ? Optional.of(new KeyRequest(fieldOrNull(body, "key"), body))
                : Optional.empty();
    }

    private static JsonNode fieldOrNull(ObjectNode body, String field) {
        JsonNode value = body.get(field);
        return value == null ? NullNode.getInstance() : value;
    }

    /** Applies the request to the key's current value, which is null if the key does not exist. */
    Effect applyTo(@Nullable JsonNode value) {
        return switch (body.path("type").asString("")) {
            case "write" -> new Effect(Services.of("write_ok"), fieldOrNull(body, "value"));
            case "read" ->
                value == null
                        ? keyNotFound()
                        : new Effect(Services.of("read_ok").set("value", value), null);
            default -> compareAndSet(value);
        };
    }

    private Effect compareAndSet(@Nullable JsonNode value) {
        if (value == null && !body.path("create_if_not_exists").asBoolean(false)) {
            return keyNotFound();
        }
        JsonNode from = fieldOrNull(body, "from");
        return value == null || value.equals(from)
                ? new Effect(Services.of("cas_ok"), fieldOrNull(body, "to"))
                : new Effect(Services.error(PRECONDITION_FAILED, "expected " + from + ", but found " + value), null);
    }

    private Effect keyNotFound() {
        return new Effect(Services.error(KEY_DOES_NOT_EXIST, "key " + key + " does not exist"), null);
    }
}
