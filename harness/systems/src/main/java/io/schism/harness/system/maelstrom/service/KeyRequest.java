package io.schism.harness.system.maelstrom.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A read, write or compare-and-set request to a key-value service.
 *
 * @param key the key, which may be any JSON value
 * @param body the complete request body
 */
record KeyRequest(JsonNode key, ObjectNode body) {
    private static final Set<String> TYPES = Set.of("read", "write", "cas");
    private static final int MISSING = 20;
    private static final int ANOTHER_VALUE = 22;

    /**
     * The result of applying a request.
     *
     * @param answer the response body
     * @param written the new value of the key, or null if the request does not write
     */
    record Effect(ObjectNode answer, @Nullable JsonNode written) {}

    /**
     * Parses a request, or returns empty for an unsupported type. Missing fields are treated as null, because many JSON
     * libraries omit null fields.
     */
    static Optional<KeyRequest> of(ObjectNode body) {
        return TYPES.contains(body.path("type").asText())
                ? Optional.of(new KeyRequest(given(body, "key"), body))
                : Optional.empty();
    }

    private static JsonNode given(ObjectNode body, String field) {
        JsonNode value = body.get(field);
        return value == null ? NullNode.getInstance() : value;
    }

    /** Applies the request to the key's current value, which is null if the key does not exist. */
    Effect on(@Nullable JsonNode value) {
        return switch (body.path("type").asText()) {
            case "write" -> new Effect(Services.of("write_ok"), given(body, "value"));
            case "read" ->
                value == null ? missing() : new Effect(Services.of("read_ok").set("value", value), null);
            default -> compareAndSet(value);
        };
    }

    private Effect compareAndSet(@Nullable JsonNode value) {
        if (value == null && !body.path("create_if_not_exists").asBoolean()) {
            return missing();
        }
        JsonNode from = given(body, "from");
        return value == null || value.equals(from)
                ? new Effect(Services.of("cas_ok"), given(body, "to"))
                : new Effect(Services.error(ANOTHER_VALUE, "expected " + from + ", but found " + value), null);
    }

    private Effect missing() {
        return new Effect(Services.error(MISSING, "key " + key + " does not exist"), null);
    }
}
