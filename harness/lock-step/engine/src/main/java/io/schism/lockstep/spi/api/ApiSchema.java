package io.schism.lockstep.spi.api;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The methods that a server offers to its clients, as the server itself describes them. Immutable.
 *
 * @param messages the fields of each request, response and nested message, by the name of its type
 */
public record ApiSchema(List<Method> methods, Map<String, List<Field>> messages) {
    /**
     * A method, with the names of its message types.
     *
     * @param name the service and the method, such as {@code KV/Put}
     */
    public record Method(
            String name, String request, String response, boolean streamsRequests, boolean streamsResponses) {}

    /**
     * A field of a message.
     *
     * @param message the name of its type if it is a {@link Type#MESSAGE}, otherwise empty
     * @param constants its values if it is an {@link Type#ENUM}, otherwise empty
     * @param oneof names the group of fields of which at most one may be set; empty if it is in none
     */
    public record Field(
            String name, Type type, boolean repeated, String message, List<String> constants, String oneof) {
        public Field {
            constants = List.copyOf(constants);
        }
    }

    /** What a field holds. In JSON, bytes are text in ISO 8859-1, and a constant is its name. */
    public enum Type {
        BOOLEAN,
        NUMBER,
        TEXT,
        BYTES,
        ENUM,
        MESSAGE
    }

    public ApiSchema {
        methods = List.copyOf(methods);
        messages = Map.copyOf(messages);
    }

    /** Returns the method with a name such as {@code KV/Put}. */
    public Optional<Method> method(String name) {
        return methods.stream().filter(method -> method.name().equals(name)).findFirst();
    }

    /** Returns the fields of a message type, in the order of their declaration. */
    public List<Field> fields(String message) {
        return messages.getOrDefault(message, List.of());
    }
}
