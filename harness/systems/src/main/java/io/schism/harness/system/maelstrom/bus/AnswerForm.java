package io.schism.harness.system.maelstrom.bus;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The expected shape of a response body. Immutable.
 *
 * @param type the response type, e.g. {@code read_ok}
 * @param fields the required fields other than {@code type} and {@code in_reply_to}
 */
public record AnswerForm(String type, Map<String, Kind> fields) {
    /** The required JSON type of a field. */
    public enum Kind {
        ANY("a value"),
        INTEGER("an integer"),
        /** A list, or null, which is how some languages serialize an empty list. */
        LIST("a list"),
        OBJECT("an object");

        private final String words;

        Kind(String words) {
            this.words = words;
        }

        private boolean fits(JsonNode value) {
            return switch (this) {
                case ANY -> true;
                case INTEGER -> value.isIntegralNumber();
                case LIST -> value.isArray() || value.isNull();
                case OBJECT -> value.isObject();
            };
        }
    }

    public AnswerForm {
        fields = Map.copyOf(fields);
    }

    /** Returns the schema of a response with no additional fields. */
    public static AnswerForm of(String type) {
        return new AnswerForm(type, Map.of());
    }

    /** Returns the schema of a response with one additional field. */
    public static AnswerForm of(String type, String field, Kind kind) {
        return new AnswerForm(type, Map.of(field, kind));
    }

    /** Describes how the body differs from this schema, or returns empty if it matches. */
    Optional<String> fault(ObjectNode body) {
        String given = body.path("type").asText();
        if (!given.equals(type)) {
            return Optional.of("\"type\" must be \"" + type + "\", not \"" + Mistakes.quoted(given) + "\"");
        }
        for (Map.Entry<String, Kind> field : new LinkedHashMap<>(fields).entrySet()) {
            JsonNode value = body.get(field.getKey());
            if (value == null) {
                return Optional.of("\"" + field.getKey() + "\" is missing; it must be " + field.getValue().words);
            }
            if (!field.getValue().fits(value)) {
                return Optional.of("\"" + field.getKey() + "\" must be " + field.getValue().words + ", not "
                        + Mistakes.quoted(value.toString()));
            }
        }
        return Optional.empty();
    }

    /** Returns the first field of the body that this schema does not define, if any. */
    Optional<String> foreign(ObjectNode body) {
        for (String name : (Iterable<String>) body::fieldNames) {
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
