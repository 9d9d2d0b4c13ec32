package io.schism.api.spi.application;

import io.schism.api.application.ApplicationRequest;
import io.schism.api.application.Payload;
import io.schism.checkers.history.Operation;
import io.schism.statemachine.Route;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A command or query as an operation of the history. Immutable.
 *
 * @param route {@link Route#WRITE} for a command; for a query, whether it must be linearizable or may be stale
 */
public record ApplicationCall(Route route, ApplicationRequest request) {
    /** The functions, in the order of the routes. */
    private static final List<String> FUNCTIONS = List.of("command", "query", "local-query");

    /** Returns the call of an invocation, or empty if it has another function. */
    public static Optional<ApplicationCall> of(Operation invocation) {
        int route = FUNCTIONS.indexOf(invocation.f());
        if (route < 0 || !(invocation.value() instanceof Map<?, ?> json)) {
            return Optional.empty();
        }
        var request = new ApplicationRequest(
                text(json, "name"), text(json, "description"), Payload.parse(text(json, "payload")));
        return Optional.of(new ApplicationCall(Route.values()[route], request));
    }

    private static String text(Map<?, ?> json, String field) {
        return (String) Objects.requireNonNull(json.get(field), field);
    }

    /** Returns the function of the operation. */
    public String f() {
        return FUNCTIONS.get(route.ordinal());
    }

    /** Returns the value of the invocation. */
    public Object json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", request.name());
        json.put("description", request.description());
        json.put("payload", request.payload().toString());
        return json;
    }
}
