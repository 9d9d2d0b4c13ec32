package io.schism.maelstrom.internal.bus;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/**
 * The expected shape of a response body. Immutable.
 *
 * @param type the response type, e.g. {@code read_ok}
 * @param fields the required fields other than {@code type} and {@code in_reply_to}
 */
public record ResponseSchema(String type, Map<String, FieldType> fields) {
    /** The required JSON type of a field. */
    public enum FieldType {
        ANY("a value"),
        INTEGER("an integer"),
        /** A list, or null, which is how some languages serialize an empty list. */
        LIST("a list"),
        OBJECT("an object");

        private final String description;

        FieldType(String description) {
            this.description = description;
        }

        private boolean matches(JsonNode value) {
            return switch (this) {
                case ANY -> true;
                case INTEGER -> value.isIntegralNumber();
                case LIST -> value.isArray() || value.isNull();
                case OBJECT -> value.isObject();
            };
        }
    }

    public ResponseSchema {
        fields = Map.copyOf(fields);
    }

    /** Returns the schema of a response with no additional fields. */
    public static ResponseSchema of(String type) {
        return new ResponseSchema(type, Map.of());
    }

    /** Returns the schema of a response with one additional field. */
    public static ResponseSchema of(String type, String field, FieldType kind) {
        return new ResponseSchema(type, Map.of(field, kind));
    }

    /** Describes how the body differs from this schema, or returns empty if it matches. */
    public Optional<String> validate(ObjectNode body) {
        String actualType = body.path("type").asString(body.path("type").toString());
        if (!actualType.equals(type)) {
            return Optional.of(
                    "\"type\" must be \"" + type + "\", not \"" + ProtocolViolations.excerpt(actualType) + "\"");
        }
        for (Map.Entry<String, FieldType> field : new LinkedHashMap<>(fields).entrySet()) {
            JsonNode value = body.get(field.getKey());
            if (value == null) {
                return Optional.of("\"" + field.getKey() + "\" is missing; it must be " + field.getValue().description);
            }
            if (!field.getValue().matches(value)) {
                return Optional.of("\"" + field.getKey() + "\" must be " + field.getValue().description + ", not "
                        + ProtocolViolations.excerpt(value.toString()));
            }
        }
        return Optional.empty();
    }

    /** Returns the first field of the body that this schema does not define, if any. */
    Optional<String> unknownField(ObjectNode body) {
        for (String name : body.propertyNames()) {
            if (!fields.containsKey(name)
                    && !name.equals("type")
                    && !name.equals("msg_id")
                    && !name.equals("in_reply_to")) {
                return Optional.of(name);
            }
        }
        return Optional.empty();
    }
}
